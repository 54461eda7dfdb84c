import * as campaign from "../../engine/harness/campaign/campaign.ts";
import { type Released, upgradeArgument, type WithFields, withDefaults } from "./upgrade.ts";

type Added = "exemptObjects" | "firstReached" | "firstRuns";
type Summand = Parameters<typeof campaign.addTotals>[1];
type ReleasedBatch = WithFields<campaign.BatchResult, { readonly sums: Released<campaign.RunTotals, Added> }>;

const emptyTables = () => ({ exemptObjects: {}, firstReached: {}, firstRuns: {} });
const upgradeSummand = withDefaults<Summand, Added>(emptyTables());
const upgradeSums = withDefaults<campaign.RunTotals, Added>(emptyTables());

/**
 * Adds the missing tables to a campaign's run totals from an earlier release. Changes the totals in place, because the
 * caller reads the new sums from them. Each gets new tables, which must not be shared.
 */
function upgradeTarget(totals: Released<campaign.RunTotals, Added>): campaign.RunTotals {
  return Object.assign(totals, { ...emptyTables(), ...totals });
}

function upgradeBatch(batch: ReleasedBatch): campaign.BatchResult {
  return { ...batch, sums: upgradeSums(batch.sums) };
}

export const addRun = upgradeArgument(campaign.addRun, 0, upgradeTarget);
export const addTotals = upgradeArgument(upgradeArgument(campaign.addTotals, 0, upgradeTarget), 1, upgradeSummand);
export const joinBatches = upgradeArgument(campaign.joinBatches, 0, (batches: readonly ReleasedBatch[]) =>
  batches.map(upgradeBatch),
);

export class BatchCollector extends campaign.BatchCollector {
  override add(batch: ReleasedBatch): void {
    super.add(upgradeBatch(batch));
  }
}
