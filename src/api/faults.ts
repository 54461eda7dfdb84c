import type { ProcessId } from "../../models/kernel/index.ts";
import { clockDriftMax, environmentProfiles, inTimeOrder, schedule } from "../engine/generators/arbitrary.ts";
import { type FaultContext, faultArbitrary } from "../engine/generators/fault-arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import type { Profile } from "../engine/harness/suite/suite.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import { type ClientOperation, requestsTo } from "./clients/operations.ts";
import { outageOf, withFailovers } from "./failovers.ts";
import { type FaultFreeRun, faultPointsIn } from "./fault-points.ts";

/** The processes and the kinds of fault that a generated run may use. */
export interface FaultScope {
  readonly ids: readonly ProcessId[];
  /** Whether the system has further processes, which no fault may affect. */
  readonly hasReliableProcesses?: boolean;
  /** The processes that clients send requests to; empty if there are no clients. */
  readonly asked: readonly ProcessId[];
  /** Roles such as `leader`. Half of the faults that have one target are aimed at them. */
  readonly roles?: readonly string[];
  readonly kinds: readonly Fault["kind"][];
  /** The observations of a run without faults. */
  readonly faultFreeRun: FaultFreeRun;
  /** The processes that may get SIGTERM. Defaults to all processes. */
  readonly deployed?: readonly ProcessId[];
  /** The grace period from SIGTERM to SIGKILL. */
  readonly graceMs?: number;
}

/**
 * Generates the requests and faults of a run. Each run uses a subset of the fault kinds, and faults often overlap,
 * because a system that survives each of them alone may not survive two at once.
 */
export function requestsAndFaults(
  profile: Profile,
  scope: FaultScope,
  workload: Arbitrary<readonly ClientOperation[]> = requestsTo(scope.asked, profile),
): Arbitrary<object> {
  const { chaosMsMax: chaosMs, faultsMax } = profile;
  const { kinds } = scope;
  const { network, disk } = environmentProfiles;
  return fc
    .record({
      workload,
      faults: kinds.length === 0 ? fc.constant([]) : withFailovers(faultsOf(scope, chaosMs, faultsMax), scope, chaosMs),
      // Generate only the latencies of the network. Messages are lost only in `storm` faults.
      network: network.map(({ latencyMinUs, latencyJitterUs, tailDoublingsMax }) => ({
        latencyMinUs,
        latencyJitterUs,
        tailDoublingsMax,
      })),
      disk,
      clock: fc.record({ driftMax: clockDriftMax }),
      schedule,
    })
    .map(({ workload, faults, ...rest }) => ({ ...rest, workload, faults: inTimeOrder(faults, chaosMs) }));
}

function faultsOf(scope: FaultScope, chaosMs: number, faultsMax: number): Arbitrary<readonly Fault[]> {
  return fc.subarray([...scope.kinds], { minLength: 1 }).chain((kinds) => {
    const single = oneOf(scope, kinds, chaosMs).map((fault) => [fault]);
    const group = fc
      .constantFrom(...scope.faultFreeRun.timersMs)
      .chain((timerMs) => together(scope, kinds, chaosMs, timerMs));
    return fc
      .array(fc.oneof(single, group), { maxLength: faultsMax, size: "max" })
      .map((parts) => parts.flat().slice(0, faultsMax * 2));
  });
}

/** Generates a fault at a random time, which lasts about as long as one of the system's timers. */
function oneOf(
  scope: FaultScope,
  kinds: readonly Fault["kind"][],
  chaosMs: number,
  timersMs = scope.faultFreeRun.timersMs,
): Arbitrary<Fault> {
  const contexts = kinds.map((kind) => contextOf(kind, scope, chaosMs));
  return fc.oneof(
    ...timersMs.flatMap((electionTimeoutMs) =>
      kinds.map((kind, i) => faultArbitrary(kind, { ...contexts[i]!, electionTimeoutMs })),
    ),
  );
}

/** Generates a fault at time 0 that targets the given process or its links. */
export function singleFault(kind: Fault["kind"], id: ProcessId, timerMs: number, scope: FaultScope): Arbitrary<Fault> {
  const target = fc.constant(id);
  const context = { ...contextOf(kind, scope, 0), target, diskTarget: target, electionTimeoutMs: timerMs };
  return faultArbitrary(kind, context).map(({ on: _, ...fault }) => {
    if ("target" in fault) return { ...fault, target: id };
    if ("order" in fault && fault.order.includes(id)) return { ...fault, order: [...new Set([id, ...fault.order])] };
    return "side" in fault ? { ...fault, side: [id] } : fault;
  });
}

function targetsOf(kind: Fault["kind"], { ids, deployed = ids }: FaultScope): readonly ProcessId[] {
  return kind === "terminate" || kind === "rollingRestart" ? deployed : ids;
}

function contextOf(kind: Fault["kind"], scope: FaultScope, chaosMs: number): Omit<FaultContext, "electionTimeoutMs"> {
  const { roles = [], faultFreeRun, graceMs } = scope;
  const ids = targetsOf(kind, scope);
  const process = fc.constantFrom(...ids);
  const target = roles.length === 0 ? process : fc.oneof(process, fc.constantFrom(...roles));
  // If the fault-free run had no sends or writes, trigger faults on any message.
  const points =
    faultFreeRun.points.length > 0 ? faultFreeRun.points : [{ effect: "send", detail: "message" } as const];
  return {
    chaosMs,
    processes: ids,
    target,
    diskTarget: target,
    points: ids === scope.ids ? points : faultPointsIn(points, ids),
    clockRates: [0.9, 1.1],
    isNetworkOrderly: true,
    ...(graceMs !== undefined && { graceMs }),
  };
}

/** Generates several faults within a few timer periods, or the same fault in several processes. */
function together(
  scope: FaultScope,
  kinds: readonly Fault["kind"][],
  chaosMs: number,
  timerMs: number,
): Arbitrary<readonly Fault[]> {
  const lengthMs = Math.min(chaosMs, timerMs * 3);
  // Often start at time 0, because much happens for the first time while a system starts.
  const startMs = fc.oneof(fc.constant(0), fc.integer({ min: 0, max: chaosMs - lengthMs }));
  const fault = oneOf(scope, kinds, lengthMs, [timerMs]);
  const several = fc.array(fault, { minLength: 2, maxLength: 4 });
  const everywhere = fc
    .tuple(fault, fc.shuffledSubarray([...scope.ids], { minLength: 1 }))
    .map(([fault, ids]) =>
      "target" in fault && fault.on === undefined
        ? ids.filter((id) => targetsOf(fault.kind, scope).includes(id)).map((id) => ({ ...fault, target: id }))
        : [fault],
    );
  const restarts = kinds.filter((kind) => kind === "kill" || kind === "crash");
  const apart = kinds.includes("partition") && restarts.length > 0 ? [restartApart(scope, restarts, timerMs)] : [];
  return fc
    .tuple(startMs, fc.oneof(several, everywhere, ...apart))
    .map(([start, faults]) => faults.map((fault) => ({ ...fault, atMs: fault.atMs + start })));
}

/**
 * Generates faults that restart some processes while they are partitioned from the others, so that no peer can restore
 * the state that they have lost.
 */
function restartApart(
  { ids }: FaultScope,
  kinds: readonly ("kill" | "crash")[],
  timerMs: number,
): Arbitrary<readonly Fault[]> {
  const soon = fc.integer({ min: 0, max: timerMs });
  return fc
    .record({
      order: fc.shuffledSubarray([...ids], { minLength: ids.length }),
      cutOff: fc.integer({ min: 1, max: Math.max(1, ids.length - 1) }),
      kind: fc.constantFrom(...kinds),
      durationMs: fc.integer({ min: timerMs, max: timerMs * 6 }),
      times: fc.array(fc.record({ atMs: soon, downMs: soon }), { minLength: ids.length, maxLength: ids.length }),
    })
    .map(({ order, cutOff, kind, durationMs, times }) => [
      { kind: "partition", atMs: 0, durationMs, direction: "both", side: order.slice(0, cutOff) },
      ...order.slice(cutOff).map((target, i) => outageOf(kind, target, times[i]!.atMs, times[i]!.downMs)),
    ]);
}
