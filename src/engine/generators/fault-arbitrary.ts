import { type Arbitrary, fc } from "../harness/suite/fast-check.ts";
import { CLOCK_JUMPS_MS } from "../simulator/fault-kinds.ts";
import type { Fault, FaultPointSpec } from "../simulator/faults.ts";
import { merged, ofKind, weighted } from "./arbitrary.ts";

/**
 * An action (effect) of a process, such as sending a certain kind of message, at which a generated fault may be
 * injected.
 */
export type EffectPoint = Pick<FaultPointSpec, "effect"> & { readonly detail: string };

/** Kinds of fault that every system supports. The others need connections, separate files, or voters. */
export const COMMON_FAULTS: readonly Fault["kind"][] = [
  ...(["crash", "kill", "pause", "slow", "partition", "link", "clog", "storm"] as const),
  ...(["slowDisk", "fullDisk", "corrupt", "clockRate", "clockJump"] as const),
];

/** Effects of a Raft member during which messages or writes are in flight. */
export const RAFT_POINTS: readonly EffectPoint[] = [
  { effect: "send", detail: "requestVote" },
  { effect: "send", detail: "requestVoteReply" },
  { effect: "send", detail: "appendEntries" },
  { effect: "send", detail: "appendEntriesReply" },
  { effect: "send", detail: "installSnapshot" },
  { effect: "send", detail: "timeoutNow" },
  { effect: "persist", detail: "hardState" },
  { effect: "persist", detail: "entries" },
  { effect: "persist", detail: "snapshot" },
];

/**
 * The settings from which random faults are generated for a system: the length of the fault phase, the possible targets
 * and trigger points, and the possible clock rates.
 */
export interface FaultContext {
  readonly chaosMs: number;
  readonly electionTimeoutMs: number;
  /** All processes. */
  readonly processes: readonly string[];
  /** The processes that `partial` faults separate into groups. Default: all. */
  readonly members?: readonly string[];
  /** Generates the pair of processes whose connection a `refuse` fault affects. Defaults to any two processes. */
  readonly connecting?: Arbitrary<{ readonly from: string; readonly to: string }>;
  /**
   * Generates the target of a fault that starts at a fixed time. A fault that an action of some process triggers
   * targets that process instead.
   */
  readonly target: Arbitrary<string>;
  /**
   * Generates the target of a disk fault that starts at a fixed time. A fault that an action of some process triggers
   * targets that process instead.
   */
  readonly diskTarget: Arbitrary<string>;
  readonly points: readonly EffectPoint[];
  /** Possible rates of a clock; 1 is normal speed. */
  readonly clockRates: readonly number[];
  /** Whether the network duplicates and reorders no messages by itself, so that `link` faults have to. */
  readonly isNetworkOrderly?: boolean;
  /** The time from SIGTERM to SIGKILL. Default: {@link DEFAULT_GRACE_MS}. */
  readonly graceMs?: number;
}

/** The default time from SIGTERM to SIGKILL, which is the same as that of `docker stop`. */
const DEFAULT_GRACE_MS = 10_000;

/** Up to `maxLength` faults of these kinds. */
export function faultListArbitrary(
  kinds: readonly Fault["kind"][],
  context: FaultContext,
  maxLength: number,
): Arbitrary<Fault[]> {
  if (kinds.length === 0) return fc.constant([]);
  return fc.array(fc.oneof(...kinds.map((kind) => faultArbitrary(kind, context))), { maxLength, size: "max" });
}

/** A fault of one kind. */
export function faultArbitrary(kind: Fault["kind"], context: FaultContext): Arbitrary<Fault> {
  const { electionTimeoutMs, processes, target, graceMs = DEFAULT_GRACE_MS } = context;
  const atMs = fc.integer({ min: 0, max: context.chaosMs });
  const process = fc.constantFrom(...processes);
  // Either shorter than an election timeout, or up to six times as long.
  const durationMs = fc.oneof(
    fc.integer({ min: 1, max: electionTimeoutMs }),
    fc.integer({ min: electionTimeoutMs, max: electionTimeoutMs * 6 }),
  );
  const onProcess = triggerAndTarget(atMs, target, context.points);
  const onDisk = triggerAndTarget(atMs, context.diskTarget, context.points);
  const rate = fc.constantFrom(0.01, 0.1, 0.3);
  const link = { atMs, durationMs, from: target, to: process };
  switch (kind) {
    case "crash":
      return ofKind(kind, onProcess, { downMs: durationMs, torn: fc.boolean() });
    case "kill":
      return ofKind(kind, onProcess, { downMs: durationMs });
    case "pause":
      return ofKind(kind, onProcess, { durationMs });
    case "slow":
      return ofKind(kind, onProcess, { durationMs, stepUs: fc.constantFrom(500, 5000) });
    case "partition":
      return fc.oneof(
        ofKind(kind, onProcess, { durationMs, direction: directions }).map(({ target, ...rest }) => ({
          ...rest,
          side: [target],
        })),
        fc.record({
          kind: fc.constant(kind),
          atMs,
          durationMs,
          direction: directions,
          side: fc.subarray([...processes], { minLength: 1, maxLength: Math.max(1, processes.length - 1) }),
        }),
      );
    case "link":
      return fc.record({
        kind: fc.constant(kind),
        ...link,
        loss: rate,
        delayMs: fc.constantFrom(0, 10, 100),
        ...(context.isNetworkOrderly && { duplicate: rate, reorder: rate }),
      });
    case "clog":
      return fc.record({ kind: fc.constant(kind), ...link });
    case "storm":
      return fc.record({ kind: fc.constant(kind), atMs, durationMs, loss: rate, duplicate: rate, reorder: rate });
    case "slowDisk":
      return ofKind(kind, onDisk, { durationMs, syncMs: fc.constantFrom(5, 50) });
    case "fullDisk":
    case "hungDisk":
      return ofKind(kind, onDisk, { durationMs });
    case "diskError":
      return ofKind(kind, onDisk, { durationMs, calls: fc.constantFrom("sync", "write", "read") });
    case "corrupt":
      return ofKind(kind, onDisk, {});
    case "partial":
      return partlyConnected(context.members ?? processes)
        .map((groups) => ({ kind, groups }))
        .chain((fault) => fc.record({ atMs, durationMs }).map((when) => ({ ...fault, ...when })));
    case "refuse":
      return fc
        .tuple(context.connecting ?? fc.record({ from: target, to: process }), fc.record({ atMs, durationMs }))
        .map(([between, when]) => ({ kind, ...when, ...between }));
    case "crashByFile":
      return ofKind(kind, onDisk, { downMs: durationMs });
    case "clockRate":
      return ofKind(kind, onProcess, { durationMs, rate: fc.constantFrom(...context.clockRates) });
    case "clockJump":
      return ofKind(kind, onProcess, { byMs: fc.constantFrom(...CLOCK_JUMPS_MS) });
    case "terminate":
      return ofKind(kind, onProcess, { graceMs: fc.constant(graceMs), downMs: durationMs });
    case "rollingRestart": {
      const order = fc.shuffledSubarray([...processes], { minLength: processes.length });
      const downMs = fc.integer({ min: 0, max: Math.min(electionTimeoutMs, 500) });
      return fc.record({ kind: fc.constant(kind), atMs, order, graceMs: fc.constant(graceMs), downMs });
    }
    case "reset":
      return ofKind(kind, onProcess, { connection });
    case "halfOpen":
      return ofKind(kind, onProcess, { connection, durationMs });
  }
}

/**
 * Groups for a `partial` fault: either two halves with one common member, or a ring in which each member only hears the
 * adjacent ones. In a ring of five or more, each member hears a majority, but no two hear the same one.
 */
function partlyConnected(members: readonly string[]): Arbitrary<string[][]> {
  const order = fc.shuffledSubarray([...members], { minLength: members.length });
  return fc.tuple(order, fc.constantFrom("bridge", "ring")).map(([order, shape]) => {
    const middle = Math.floor(order.length / 2);
    if (shape === "bridge") return [order.slice(0, middle + 1), order.slice(middle)];
    const reach = Math.max(1, Math.floor(order.length / 4));
    return order.map((_, i) => Array.from({ length: reach + 1 }, (_, j) => order[(i + j) % order.length]!));
  });
}

/**
 * Generates when and where a fault is injected: either at a time with a given target, or when a process performs one of
 * the actions in `points`, such as sending a message. That process is then the target.
 */
function triggerAndTarget(atMs: Arbitrary<number>, target: Arbitrary<string>, points: readonly EffectPoint[]) {
  const edge = fc.constantFrom("before", "after");
  const on = merged(fc.constantFrom(...points), fc.record({ nth: fc.integer({ min: 1, max: 5 }), edge }));
  return fc.oneof(
    { weight: 2, arbitrary: fc.record({ atMs, target }) },
    { weight: 1, arbitrary: fc.record({ atMs, target: fc.constant("self"), on }) },
  );
}

/** The connection that was used last is the most likely one to have work in progress. */
const connection = fc.oneof(fc.constant(0), fc.nat(11));

const directions = weighted<"both" | "in" | "out">([2, "both"], [1, "in"], [1, "out"]);

/** Clock rates that leases tolerate: two clocks differ by at most 8.4 %, and leases allow 10 %. */
export const CLOCK_RATES_OF_LEASES = [0.96, 1.04] as const;
/** Clock rates for runs without leases. */
export const CLOCK_RATES = [0.5, 0.9, 1.1, 2] as const;
