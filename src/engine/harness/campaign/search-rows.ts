/** The totals of each search of a campaign, and the addresses of its attempts. */
import * as Schema from "effect/Schema";
import { described, optional } from "../../simulator/schema.ts";

export const SearchRowSchema = Schema.Struct({
  name: Schema.String,
  noun: described(Schema.String, "The word for one attempt of the search, such as `walk`."),
  isMain: optional(Schema.Boolean, "Whether its attempts are the numbered runs of the campaign."),
  attempts: Schema.Int,
  screened: optional(Schema.Int, "The executions outside the simulator, among which it has chosen its attempts."),
  events: Schema.Int,
  wallSeconds: described(Schema.Number, "The time that all workers together have spent on it."),
  hash: described(
    Schema.String.check(Schema.isPattern(/^[0-9a-f]{16}$/)),
    "A hash of the trace hashes of all its attempts.",
  ),
  omitted: optional(Schema.String, "The reason why the campaign has left the search out."),
});

export type SearchRow = typeof SearchRowSchema.Type;

export const AttemptAddressSchema = Schema.Struct({
  search: Schema.String,
  index: described(Schema.Int, "The position among the attempts of that search for one run, from 0."),
});

/** Identifies an attempt, such as a walk, among those that belong to one run. The run itself has no address. */
export type AttemptAddress = typeof AttemptAddressSchema.Type;

/** The names of the searches that are directed at a change. Their attempts depend on the base revision. */
export const DIRECTED_SEARCHES = { components: "directed-component-runs", variations: "directed-runs" } as const;

export function isDirected(search: string | undefined): boolean {
  return search === DIRECTED_SEARCHES.components || search === DIRECTED_SEARCHES.variations;
}

/** The totals of a search that has made no attempt. */
export const NO_ATTEMPTS = { attempts: 0, events: 0, wallSeconds: 0, hash: "0".repeat(16) };

/** Formats an address as `replay --attempt` takes it. */
export function formatAddress({ search, index }: AttemptAddress): string {
  return `${search}/${index}`;
}

/**
 * Names a run: `run 9`. Its number is enough to replay any of its attempts.
 *
 * @param namesAttempt whether to add the address of an attempt, as in `run 9 (walks/94)`
 */
export function describeRun(
  { run, attempt }: { readonly run: number | null; readonly attempt?: AttemptAddress | undefined },
  namesAttempt = true,
): string {
  if (run === null) return "a saved scenario";
  return attempt === undefined || !namesAttempt ? `run ${run}` : `run ${run} (${formatAddress(attempt)})`;
}

/** Adds up the rows with the same name. Their hashes are added too, so the order of batches and shards does not matter. */
export function addSearchRows(rows: readonly SearchRow[]): readonly SearchRow[] {
  const byName = new Map<string, SearchRow>();
  for (const row of rows) {
    const { attempts, events, wallSeconds, hash } = byName.get(row.name) ?? NO_ATTEMPTS;
    const screened = (byName.get(row.name)?.screened ?? 0) + (row.screened ?? 0);
    byName.set(row.name, {
      ...row,
      ...(screened > 0 && { screened }),
      attempts: attempts + row.attempts,
      events: events + row.events,
      wallSeconds: wallSeconds + row.wallSeconds,
      hash: BigInt.asUintN(64, BigInt(`0x${hash}`) + BigInt(`0x${row.hash}`))
        .toString(16)
        .padStart(16, "0"),
    });
  }
  return [...byName.values()];
}

/** Whether a campaign makes only side searches. Its `runs` then count run numbers, and not generated runs. */
export function lacksMainSearch(rows: readonly SearchRow[] = []): boolean {
  return rows.some(({ isMain, omitted }) => isMain && omitted !== undefined);
}
