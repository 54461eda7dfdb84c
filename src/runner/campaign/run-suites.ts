import type { CampaignResult } from "../../harness/result.ts";
import { totalsOf } from "../../harness/shards.ts";
import { decideVerdict } from "../../harness/verdict.ts";
import { NODE_VERSION, VERSION } from "../../loader/project.ts";

type Derived = "format" | "seatrial" | "node" | "reasons" | keyof ReturnType<typeof totalsOf>;

/** The result of a campaign that this process has made, with its totals and its verdict. */
export function campaignResultOf(facts: Omit<CampaignResult, Derived>): CampaignResult {
  return decideVerdict({
    format: 1,
    seatrial: VERSION,
    node: NODE_VERSION,
    ...totalsOf(facts.suites),
    ...facts,
    reasons: [],
  });
}
