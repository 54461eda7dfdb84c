/**
 * Generates the arrival times of clients in groups. With uniformly random times, two requests would hardly ever be in
 * progress together.
 */
import type { ProcessId } from "../../../models/kernel/index.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Profile } from "../../engine/harness/suite/suite.ts";

/** The arrival of one request, or the start of one client function. */
export interface Arrival<Kind> {
  readonly kind: Kind;
  readonly atMs: number;
  readonly to: ProcessId;
  /**
   * The seed for the generated request or client input. Arrivals with the same seed repeat each other, like a double
   * click.
   */
  readonly seed: number;
}

/**
 * The number of requests in a burst and in a flood. A burst is larger than the usual pool of ten connections, and a
 * flood exceeds the usual rate limit of 100.
 */
const BURST = { min: 12, max: 40 };
const FLOOD = { min: 105, max: 130 };
/**
 * The number of client functions in a burst. It is lower than for requests, because each function sends several
 * requests.
 */
const CLIENT_BURST = { min: 11, max: 16 };
/**
 * The maximum number of groups of nearly simultaneous client requests or client functions that are generated for one
 * run, not counting a burst.
 */
const GROUPS_MAX = 6;

/**
 * Generates groups of one to four arrivals within a few milliseconds. Two runs in five also have a burst, and one in
 * twenty a flood, if the profile allows that many operations.
 *
 * @returns at most `operationsMax` arrivals, sorted by time
 */
export function arrivals<Kind extends "request" | "client">(
  kinds: readonly Kind[],
  asked: readonly ProcessId[],
  { chaosMsMax, operationsMax }: Profile,
): Arbitrary<readonly Arrival<Kind>[]> {
  const host = fc.constantFrom(...asked);
  const seed = fc.integer();
  const group = (kind: Kind, { min, max }: typeof BURST): Arbitrary<readonly Arrival<Kind>[]> =>
    fc
      .record({
        startMs: fc.integer({ min: 0, max: chaosMsMax }),
        spreadMs: fc.constantFrom(0, 0, 2, 10, 50),
        to: fc.option(host, { freq: 2 }),
        seed: fc.option(seed, { freq: 2 }),
        members: fc.array(fc.record({ percent: fc.nat(100), to: host, seed }), {
          minLength: min,
          maxLength: max,
          size: "max",
        }),
      })
      .map(({ startMs, spreadMs, members, ...common }) =>
        members.map((own) => ({
          kind,
          atMs: Math.min(chaosMsMax, startMs + Math.round((spreadMs * own.percent) / 100)),
          to: common.to ?? own.to,
          seed: common.seed ?? own.seed,
        })),
      );
  const anyKind = (sizeOf: (kind: Kind) => typeof BURST) => fc.oneof(...kinds.map((kind) => group(kind, sizeOf(kind))));
  const large = (size: typeof BURST) =>
    operationsMax < size.max ? fc.constant([]) : anyKind((kind) => (kind === "client" ? CLIENT_BURST : size));
  const small = fc.oneof(
    anyKind(() => ({ min: 1, max: 1 })),
    anyKind(() => ({ min: 2, max: 4 })),
  );
  const burst = fc.oneof(
    { weight: 11, arbitrary: fc.constant([]) },
    { weight: 8, arbitrary: large(BURST) },
    { weight: 1, arbitrary: large(FLOOD) },
  );
  const maxLength = Math.max(GROUPS_MAX, Math.floor(operationsMax / 16));
  return fc
    .noBias(fc.tuple(burst, fc.array(small, { minLength: 2, maxLength, size: "max" })))
    .map(([many, groups]) => [...many, ...groups.flat()].slice(0, operationsMax).sort((a, b) => a.atMs - b.atMs));
}
