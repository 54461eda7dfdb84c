/** Aims faults at the file calls of programs. */
import type { ProcessId } from "../../../models/kernel/index.ts";
import { type FaultScope, singleFault } from "../../api/faults.ts";
import { weighted } from "../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Fault, FaultPointSpec } from "../../engine/simulator/faults.ts";
import { type Actions, withFaults } from "./aimed-faults.ts";

/** A distinct file call of a process in the fault-free run, such as `file sync /data/log`. */
export interface FileCall {
  readonly process: ProcessId;
  readonly name: string;
  readonly count: number;
}

const RESTARTS: readonly Fault["kind"][] = ["kill", "crash", "crashByFile"];
/** The kinds of fault that have no effect on a program without files. */
const FILE_FAULTS: readonly Fault["kind"][] = ["fullDisk", "diskError", "corrupt"];

/** The first word of the name of every file call. */
const ANY_CALL = "file";
const EDGE = fc.constantFrom("before", "after");

/** Whether a kind of fault can affect the programs. Other kinds are never injected, and the verdict says so. */
export function canAffect(kind: Fault["kind"], { ids }: FaultScope, observed: readonly FileCall[]): boolean {
  return !FILE_FAULTS.includes(kind) || observed.some(({ process }) => ids.includes(process));
}

/** Adds faults at file calls to some of the runs. A rare call is chosen as often as a frequent one. */
export function withFileFaults(
  actions: Actions,
  scope: FaultScope,
  observed: readonly FileCall[],
  chaosMs: number,
): Arbitrary<Actions> {
  const kinds = scope.kinds.filter((kind) => RESTARTS.includes(kind) || FILE_FAULTS.includes(kind));
  const calls = observed.filter(({ process }) => scope.ids.includes(process));
  if (kinds.length === 0 || calls.length === 0) return fc.constant(actions);
  const restarts = kinds.filter((kind) => RESTARTS.includes(kind));
  // The most data is unsynced right before an fsync ends.
  const anyCall = weighted(...calls.map((call) => [call.name.startsWith("file sync ") ? 2 : 1, call] as const));
  const episode = anyCall.chain((call) => {
    const timerMs = scope.faultFreeRun.timersMs[0]!;
    const faultOf = (among: readonly Fault["kind"][]) =>
      fc
        .constantFrom(...among)
        .chain((kind) => singleFault(kind, call.process, Math.min(timerMs, 100), scope))
        .chain(refine);
    const single = atCall(faultOf(kinds), call, chaosMs);
    if (restarts.length === 0) return single;
    const episodes = [single, single, duringRecovery(faultOf(restarts), faultOf(kinds), call, chaosMs)];
    const [powerFailures, others] = [true, false].map((is) => kinds.filter((kind) => kind.startsWith("crash") === is));
    if (powerFailures.length > 0 && others.length > 0)
      episodes.push(beforePowerFailure(faultOf(others), faultOf(powerFailures), call, chaosMs));
    return fc.oneof(...episodes);
  });
  // Restarts are expensive, so these faults are few unless the simulation has no others.
  const [weight, lengths] =
    kinds.length === scope.kinds.length ? [8, { minLength: 2, maxLength: 6 }] : [1, { minLength: 1, maxLength: 3 }];
  return fc
    .oneof({ weight: 2, arbitrary: fc.constant([]) }, { weight, arbitrary: fc.array(episode, lengths) })
    .map((episodes) => withFaults(actions, episodes.flat(), chaosMs));
}

/** Lets a power failure tear writes, and sometimes spares the first calls, so that errors begin within a step. */
function refine(fault: Fault): Arbitrary<Fault> {
  if (fault.kind === "crash") return fc.constant({ ...fault, torn: true });
  if (fault.kind !== "fullDisk" && fault.kind !== "diskError") return fc.constant(fault);
  const counts = fc.constantFrom(1, 2, 8).chain((max) => fc.integer({ min: 1, max }));
  return fc.oneof(
    fc.constant(fault),
    counts.map((afterCalls) => ({ ...fault, afterCalls })),
  );
}

function aim(fault: Fault, atMs: number, point: Omit<FaultPointSpec, "effect">): Fault {
  // Damage concerns stored data, and not a call in progress.
  if (fault.kind === "corrupt") return { ...fault, atMs };
  return { ...fault, atMs, target: "self", on: { ...point, effect: "persist" } } as Fault;
}

function atCall(fault: Arbitrary<Fault>, { process, name, count }: FileCall, chaosMs: number) {
  const upTo = (max: number) => fc.integer({ min: 1, max: Math.min(count, max) });
  const fromStart = fc.record({ atMs: fc.constant(0), nth: fc.oneof(upTo(4), upTo(1000)) });
  const when = count === 1 ? fromStart : fc.oneof(fromStart, fc.record({ atMs: fc.nat(chaosMs), nth: upTo(6) }));
  // Sometimes leave out the path, because it may differ from run to run.
  const detail = weighted([3, name], [1, name.split(" ", 2).join(" ")]);
  return fc
    .tuple(fault, when, detail, EDGE)
    .map(([fault, { atMs, nth }, detail, edge]) => [aim(fault, atMs, { process, detail, nth, edge })]);
}

/**
 * Generates a restart, and a second fault at one of the next file calls. The fault-free run does not show the calls of a
 * recovery, so they are counted instead of named.
 */
function duringRecovery(restart: Arbitrary<Fault>, second: Arbitrary<Fault>, { process }: FileCall, chaosMs: number) {
  const later = weighted([3, 3], [2, 8], [1, 40]).chain((max) => fc.integer({ min: 1, max }));
  return fc
    .record({ restart, second, atMs: fc.nat(chaosMs), nth: fc.oneof(fc.constant(0), fc.nat(8)), later, edge: EDGE })
    .map(({ restart, second, atMs, nth, later, edge }): readonly Fault[] => {
      const point = { process, detail: ANY_CALL, edge };
      const first = nth === 0 ? { ...restart, atMs } : aim(restart, atMs, { ...point, nth });
      if (!("durationMs" in second && "downMs" in restart))
        return [first, aim(second, atMs, { ...point, nth: nth + later })];
      // Errors must begin before the step whose calls they affect.
      const errors = { ...second, atMs, durationMs: restart.downMs + second.durationMs };
      return [first, nth === 0 ? errors : aim(errors, atMs, { ...point, nth })];
    });
}

/** Generates a fault that may leave data only in the page cache, and a power failure at one of the next calls. */
function beforePowerFailure(fault: Arbitrary<Fault>, crash: Arbitrary<Fault>, { process }: FileCall, chaosMs: number) {
  const nth = fc.integer({ min: 1, max: 4 });
  const point = { process, detail: ANY_CALL, edge: "before" } as const;
  return fc.tuple(fault, crash, fc.nat(chaosMs), nth, nth).map(([fault, crash, atMs, first, later]) => {
    if (fault.kind !== "diskError")
      return [aim(fault, atMs, { ...point, nth: first }), aim(crash, atMs, { ...point, nth: first + later })];
    // The program needs time to get past the failed fsync.
    const startMs = Math.floor(atMs / 2);
    const failure = { ...fault, atMs: startMs, calls: "sync", afterCalls: 0 } as const;
    return [failure, aim(crash, startMs + fault.durationMs, { ...point, nth: 1 + later })];
  });
}
