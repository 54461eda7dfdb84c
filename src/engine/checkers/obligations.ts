import { joinNames } from "../narration/text.ts";
import { addCounts } from "../simulator/collections.ts";

/**
 * The sizes of a test, in ascending order. A `part` is a shard or a few given scenarios, and a `large` test is a
 * `whole` one of at least the default size.
 */
export const TEST_SIZES = ["part", "whole", "large"] as const;

export type TestSize = (typeof TEST_SIZES)[number];

export interface Obligation {
  /** Says in one sentence what must happen. */
  readonly text: string;
  /** Says in one sentence what to do if it did not happen. */
  readonly remedy: string;
  /** Whether a test that does not meet the obligation is undecided, or passes with a limited extent. */
  readonly unmet: "undecided" | "extent";
  /** A test below this size may miss the obligation by chance, which only limits its extent. Defaults to `whole`. */
  readonly sizeMin?: TestSize;
  /** Says what did not happen, as a clause. Without this function, the subject is that clause. */
  reason?(subject: string, runs: number): string;
  /** Returns the nouns that follow "without" in the verdict line of a pass. */
  without?(subjects: readonly string[]): readonly string[];
  /** Returns the words that follow "with" in that line. */
  with?(subjects: readonly string[]): string;
  /** Set if a pass also prints the reason, as a remark. */
  readonly isRemarked?: true;
}

export const OBLIGATIONS = {
  "property/can-fail": {
    text: "Each of your conditions fails for some damaged copy of the states that it has seen.",
    remedy: "Correct the condition, so that it rejects a wrong state.",
    unmet: "extent",
    reason: (id) => `${id} never failed, even on damaged states`,
    with: (ids) => `${joinNames(ids, 3)} never failing`,
    isRemarked: true,
  },
  "property/undoubted": {
    text: "Some run refutes each doubt that a monitor raises about its property.",
    remedy: "Read the remark, and correct the condition if it checks nothing.",
    unmet: "extent",
    with: () => "a condition that may check nothing",
    isRemarked: true,
  },
} as const satisfies Readonly<Record<string, Obligation>>;

export type ObligationId = keyof typeof OBLIGATIONS;

/** How often each obligation was met. A key is an id, followed by a space and the subject if there is one. */
export type ObligationCounts = Readonly<Record<string, number>>;

/**
 * Declares an obligation, and says how often it was met.
 *
 * @param subject the thing that it concerns, such as a kind of fault or the id of a property
 */
export function countOf(id: ObligationId, subject = "", count = 0): ObligationCounts {
  return { [subject === "" ? id : `${id} ${subject}`]: count };
}

/** Adds up the counts of several monitors, attempts or shards. Returns undefined if they have none. */
export function joinCounts(parts: Iterable<ObligationCounts | undefined>): ObligationCounts | undefined {
  let all: Record<string, number> | undefined;
  for (const part of parts) if (part !== undefined) all = addCounts(all ?? {}, part);
  return all !== undefined && Object.keys(all).length > 0 ? all : undefined;
}

/** Returns the counts of one obligation by its subjects. */
export function countsBySubject(counts: ObligationCounts | undefined, id: ObligationId): Record<string, number> {
  const own = Object.entries(counts ?? {}).filter(([key]) => key === id || key.startsWith(`${id} `));
  return Object.fromEntries(own.map(([key, count]) => [key.slice(id.length + 1), count]));
}

/** Returns the subjects for which an obligation is declared, but not met. */
export function unmetSubjects(counts: ObligationCounts | undefined, id: ObligationId): readonly string[] {
  return Object.entries(countsBySubject(counts, id)).flatMap(([subject, count]) => (count > 0 ? [] : subject));
}

/** The reverse of {@link countsBySubject}. */
export function countsOf(id: ObligationId, bySubject: Readonly<Record<string, number>> = {}): ObligationCounts {
  return Object.assign({}, ...Object.entries(bySubject).map(([subject, count]) => countOf(id, subject, count)));
}
