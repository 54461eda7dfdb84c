/**
 * Derives fault points, the individual faults that a campaign tries, from the operator's writes in the fault-free runs.
 */
import type { ProcessId } from "../../../../models/kernel/index.ts";
import type { FaultPoint } from "../../../engine/harness/suite/search-hooks.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { describeWrite, isServiceCall, type WriteFault } from "./faults.ts";
import { isCustom, resourceOfId } from "./objects.ts";
import type { RecordedCall, RecordedWrite } from "./recorder.ts";
import { changesNode } from "./resources/nodes.ts";
import { deletesPod } from "./resources/pods.ts";
import { isStep, LEAD_MS, type Operation, REFERENCE_SEED, type Scenario } from "./scenario.ts";
import type { Stage } from "./stages.ts";

export interface RankedPoint extends FaultPoint<Scenario> {
  /**
   * The priority of the point. Points of a lower rank have found more of the published bugs, and run first. A rank of 0
   * or less counts as promising.
   */
  readonly rank: number;
  /**
   * A key made of the kinds of fault, their trigger and the steps from the targeted one on. Points with the same
   * key differ only in the preceding steps, so all but the first get a lower priority.
   */
  readonly theme: string;
  /** The label of the workload step that the fault targets. */
  readonly step: string;
  /** The resources that the operator caches in this scenario. */
  readonly watched: ReadonlySet<string>;
}

/** The facts about an operator and its test on which the points depend. */
export interface Operator {
  readonly ids: readonly ProcessId[];
  /** Whether its manifests register webhooks that are unavailable while it is down. */
  readonly hasWebhooks: boolean;
  /** Whether its code may wait for the creation of an Event, and see it fail. client-go sends Events in the background. */
  readonly awaitsEvents?: boolean;
  /** Whether the property `restart-changes-nothing` is checked. */
  readonly restartsAtRest: boolean;
}

/**
 * For each kind of operator fault, the simulator's fault kind that must be listed in the option `faults` to enable it.
 */
export const NEEDED_KIND = {
  crashAfterWrite: "kill",
  pausedLeader: "pause",
  lostAnswer: "clog",
  conflict: "clog",
  failedWrite: "clog",
  laggingCache: "clog",
  staleFromWrite: "clog",
  watchGap: "clog",
  kill: "kill",
  restartAtRest: "kill",
} as const satisfies Record<
  Exclude<WriteFault["kind"], "slowAnswer"> | "watchGap" | "kill" | "restartAtRest",
  Fault["kind"]
>;

/** The maximum number of writes with the same verb and object that become fault points in one step. */
const REPEATS_MAX = 8;
/** The amount added to a point's rank if an earlier point of the step tests the same code with another object. */
const SAME_CODE_RANK = 2;
/**
 * The amount added to the rank of a point before the user's first step. Such writes mostly set up certificates, and
 * their runs cannot share the operator's start with other runs.
 */
const START_RANK = 2;
const DOWN_MS = 1000;
const LAG_MS = 3000;
/** How long a write keeps failing at most. An exponential backoff then waits about as long again. */
const FAILING_MS_MAX = 15_000;
/** A lag that ends while client-go's `RetryOnConflict` still retries, so that a decision from stale state gets written. */
const SHORT_LAG_MS = 25;
/**
 * How long a gap in the operator's watches continues after the user's next command, so that the operator reacts to that
 * command while its cache still lacks an earlier change.
 */
const REACTION_MS = 2000;
/**
 * The time allowed for an operator replica to finish its reconciles after it has taken over as leader. Fault points
 * that cause a takeover add it to their durations.
 */
const WORK_MS = 8000;
/** A call that changes nothing is a poll if the operator still repeats it this long after the last change of a step. */
const POLL_AFTER_MS = 10_000;

/**
 * Returns the individual faults (fault points) to try in one workload: faults at each write of the operator and at its
 * calls to other services, restarts with stale state, and missed watch events.
 *
 * @param stages the prefixes of the workload, one for each step, in which the operator works without faults
 */
export function pointsOf(stages: readonly Stage[], operator: Operator): readonly RankedPoint[] {
  const { ids } = operator;
  return stages.flatMap((stage, i) => {
    const waitAt = stages.findIndex((other, at) => at > i && isWait(other));
    const later = stages.slice(i + 1, waitAt < 0 ? undefined : waitAt);
    const withCalls = withoutLateRepeats(stage.reference.writes);
    const writes = withCalls.filter((write) => !isServiceCall(write));
    const points = [
      ...atEachWrite(writes, (write) => atWrite(stage, write, withCalls.slice(withCalls.indexOf(write) + 1))),
      ...atCalls(stage),
      ...(operator.awaitsEvents === true ? atEvents(stage) : []),
      ...downUntilDeletion(stage, later[0]),
      ...atEachWrite(writes, (write, at) => shortLag(stage, write, writes[at - 1])),
      ...staleRestarts(stage, writes, later, ids),
      ...(i === 0 ? [] : missedEvents(stage, later, operator)),
      ...(operator.restartsAtRest ? [restartAfter(stage)] : []),
    ];
    return i === 0 && stages.length > 1 ? points.map((one) => ({ ...one, rank: one.rank + START_RANK })) : points;
  });
}

/** Creates the point that shows what the operator has missed, or only remembers, even without other faults. */
function restartAfter(stage: Stage): RankedPoint {
  return point("by itself", 1, stage, stage, [{ kind: "restartAtRest", atMs: stage.atMs }]);
}

function withoutLateRepeats<W extends RecordedWrite>(writes: readonly W[]): readonly W[] {
  const kept = new Set([...Map.groupBy(writes, describeWrite).values()].flatMap((same) => same.slice(0, REPEATS_MAX)));
  return writes.filter((write) => kept.has(write));
}

/**
 * Sorts points by rank. Within a rank, the steps take turns, because a large operator's first step alone has more points
 * than a short campaign has runs.
 */
export function inOrderOfRuns(points: readonly RankedPoint[]): readonly RankedPoint[] {
  return [...Map.groupBy(points, ({ rank, step }) => `${rank} ${step}`).values()]
    .flatMap((own) => own.map((one, turn) => ({ one, turn })))
    .sort((a, b) => a.one.rank - b.one.rank || a.turn - b.turn)
    .map(({ one }) => one);
}

/**
 * Returns the points at the writes of one step, and postpones those that repeat a fault at the same Go call stack, as
 * in a loop that creates ten pods. Successive updates of one object are not repeats, because a single line often stores
 * every phase of a state machine.
 */
function atEachWrite(
  writes: readonly RecordedWrite[],
  pointsAt: (write: RecordedWrite, at: number) => Iterable<RankedPoint>,
): readonly RankedPoint[] {
  const known = new Set<string>();
  return writes.flatMap((write, at) =>
    Array.from(pointsAt(write, at), (one) => {
      const { verb, resource, nth, stackKey } = write;
      if (stackKey === null) return one;
      const hasDuration = one.scenario.workload.some((fault) => !isStep(fault) && "durationMs" in fault);
      // A second fault hits the next write, which may belong to a concurrent reconcile. So each object gets a try.
      const object = one.kinds.length > 1 ? write.key : null;
      // Ignore `nth` for creations: pods with generated names share one key, but are different objects.
      const nthOfObject = verb === "create" ? 1 : nth;
      const key = JSON.stringify([one.kinds, one.rank, hasDuration, object, verb, resource, stackKey, nthOfObject]);
      if (known.has(key)) return { ...one, rank: one.rank + SAME_CODE_RANK };
      known.add(key);
      return one;
    }),
  );
}

function isWait({ scenario }: Stage): boolean {
  return scenario.workload.at(-1)?.kind === "wait";
}

type Kill = Extract<Fault, { readonly kind: "kill" }>;

/**
 * Creates a fault point: a scenario that injects the faults during the workload step with which `stage`
 * ends. Points with a lower `rank` run first.
 *
 * @param last the stage with which the run ends. Later steps are omitted, because they might repair the fault's damage
 * @param longerMs the extra length of the fault phase, after the time at which the last step has converged
 */
function point(
  what: string,
  rank: number,
  stage: Stage,
  last: Stage,
  injected: readonly (Operation | Kill)[],
  longerMs = 0,
): RankedPoint {
  const { scenario } = last;
  const kinds = [...new Set(injected.map(({ kind }) => kind))];
  const workload = injected.filter((one) => one.kind !== "kill");
  const steps = scenario.workload.filter(({ atMs }) => atMs >= stage.atMs).map(({ atMs: _, ...step }) => step);
  return {
    name: `${kinds[0]} ${what} ${stage.label}`,
    kinds,
    rank,
    step: stage.label,
    watched: last.reference.watched,
    theme: JSON.stringify([kinds, what, steps]),
    scenario: {
      ...scenario,
      seed: REFERENCE_SEED,
      // Faults come first, so that a fault with the same time as a step is armed before that step.
      workload: [...workload, ...scenario.workload].sort((a, b) => a.atMs - b.atMs),
      faults: injected.filter((one) => one.kind === "kill"),
      phases: { ...scenario.phases, chaosMs: scenario.phases.chaosMs + longerMs },
    },
  };
}

function nameOf(write: RecordedWrite): string {
  return `at "${describeWrite(write)}"${write.nth === 1 ? "" : ` number ${write.nth}`}`;
}

function triggerOf({ atMs }: Stage, { verb, resource, key, nth }: RecordedWrite) {
  return { atMs, write: { verb, resource, key, nth } };
}

function failureOf(stage: Stage, write: RecordedWrite) {
  return { kind: "failedWrite", ...triggerOf(stage, write) } as const;
}

/** Returns the time that another process needs to take over as leader and finish its work. */
function takeoverMs({ reference }: Stage): number {
  return (reference.leaseSeconds ?? 0) * 1200 + WORK_MS;
}

function changesExistence({ verb }: RecordedWrite): boolean {
  return verb !== "update" && verb !== "patch";
}

/**
 * Creates a point with a short lag, if the write is conditional and follows a creation or a deletion. The event of that
 * object starts a reconcile, which does not yet see the write.
 */
function shortLag(stage: Stage, write: RecordedWrite, before: RecordedWrite | undefined): readonly RankedPoint[] {
  if (!write.isConditional || changesExistence(write) || before === undefined || !changesExistence(before)) return [];
  const fault = { kind: "laggingCache", ...triggerOf(stage, write), durationMs: SHORT_LAG_MS } as const;
  const rank = before.verb === "create" ? 1 : 0;
  return [point(`for a moment ${nameOf(write)}`, rank, stage, stage, [fault])];
}

function* atWrite(stage: Stage, write: RecordedWrite, later: readonly RecordedWrite[]): Generator<RankedPoint> {
  const [next] = later;
  const trigger = triggerOf(stage, write);
  // A repeated create is harmful only with a generated name: the API server refuses a second object with the same name.
  const mayBeRepeated = write.verb === "create" && write.key.endsWith("*");
  const isRoutine = write.resource.endsWith("/status") || !write.isVisible;
  // A later write without a resource version undoes this one if it is computed from a cache that lacks it.
  const mayBeUndone =
    !isRoutine &&
    write.nth === 1 &&
    later.some((one) => !one.isConditional && describeWrite(one) === describeWrite(write));
  // An operator that ignores the error of a write retries only at the next event. None follows the last write, and
  // Nodes rarely change.
  const step = stage.scenario.workload.findLast(isStep);
  const isLastChance = next === undefined || (!isRoutine && step !== undefined && changesNode(step));
  const isRepairable = !isLastChance && !isRoutine && !isWait(stage);
  // After the finalizer has gone, no reconcile repeats a cleanup.
  const isCleanup = step?.kind === "delete" && !isRoutine;
  const lasting = isRepairable && { durationMs: failingMs(stage, write) };
  // A lasting failure also hits later writes of the same object, and their retry may repair an ignored error of this one.
  const isRepeated = later.some((one) => describeWrite(one) === describeWrite(write));
  // A failover needs a single failure too: after a lasting one, the lost pod may have been replaced already.
  const hidesOwnError = isRepairable && (isRepeated || (step !== undefined && deletesPod(step)));
  // Scheduled work is often the whole purpose of an operator, so its points come early.
  const shift = isRoutine ? 1 : isWait(stage) && write.nth === 1 ? -2 : 0;
  const of = (rank: number, fault: WriteFault, longerMs = 0) =>
    point(nameOf(write), rank + shift, stage, stage, [fault], longerMs);
  const durationMs = takeoverMs(stage);
  // Pausing the leader is harmless if its next write names a resource version, because the API server then refuses the
  // late write.
  const isPauseHarmful = stage.reference.leaseSeconds !== null && next !== undefined && !next.isConditional;
  const failure = failureOf(stage, write);
  const lag = { kind: "laggingCache", ...trigger, durationMs: LAG_MS } as const;
  yield of(next === undefined ? 2 : 0, { kind: "crashAfterWrite", ...trigger, durationMs: DOWN_MS });
  yield of(mayBeRepeated || mayBeUndone ? -1 : changesExistence(write) ? 0 : 2, lag);
  // An error of the next write triggers another reconcile while the cache lags, even if the object has no owner, or the
  // operator ignores the owner's versions.
  if (mayBeRepeated && next !== undefined)
    yield point(`${nameOf(write)} with a failure of the next write`, -1, stage, stage, [lag, failureOf(stage, next)]);
  yield of(2, { kind: "lostAnswer", ...trigger });
  yield of(isLastChance ? -1 : changesExistence(write) || isCleanup ? 0 : 2, { ...failure, ...lasting });
  if (hidesOwnError) yield point(`once ${nameOf(write)}`, 2, stage, stage, [failure]);
  if (write.isConditional) yield of(2, { kind: "conflict", ...trigger });
  if (isPauseHarmful) yield of(3, { kind: "pausedLeader", ...trigger, durationMs }, durationMs + WORK_MS);
}

/** Creates the points at which the creation of an Event fails. After a deletion, that may abort a cleanup. */
function atEvents(stage: Stage): readonly RankedPoint[] {
  const rank = stage.scenario.workload.findLast(isStep)?.kind === "delete" ? 0 : 2;
  return withoutLateRepeats(stage.reference.events).map((event) =>
    point(nameOf(event), rank, stage, stage, [failureOf(stage, event)]),
  );
}

/** Later events of the step would repair an ignored error by chance, so a write fails until they are over. */
function failingMs(stage: Stage, write: RecordedWrite): number {
  return Math.max(0, Math.min(FAILING_MS_MAX, restOfStepMs(stage, write)));
}

function restOfStepMs({ scenario }: Stage, { atUs }: RecordedWrite): number {
  return scenario.phases.chaosMs - Math.ceil(atUs / 1_000_000) * 1000;
}

/**
 * Creates the points at the calls to other services. A call that leaves their state as it is may still be a write,
 * because the user's function need not keep a state. It is a read if its method is safe, or if it is a poll. A read of a
 * pod gets no fault, because a correct operator may answer a failed health check with a failover.
 */
function* atCalls(stage: Stage): Generator<RankedPoint> {
  const { calls, restMs } = stage.reference;
  const changing = calls.filter(({ isVisible }) => isVisible);
  const others = calls.filter(({ isVisible }) => !isVisible);
  const isLateRepeat = ({ nth, atUs }: RecordedCall) => nth > 1 && atUs > (restMs + POLL_AFTER_MS) * 1000;
  const polls = new Set(others.filter(isLateRepeat).map(describeWrite));
  const isRead = (call: RecordedCall) => call.isSafe || polls.has(describeWrite(call));
  const reads = others.filter((call) => isRead(call) && !call.isOfPod);
  // A call that changes nothing may come after the step has converged.
  const longerMs = (call: RecordedCall) => Math.max(0, LEAD_MS + DOWN_MS - restOfStepMs(stage, call));
  const of = (call: RecordedCall, rank: number, fault: WriteFault, how = "") =>
    point(how + nameOf(call), rank, stage, stage, [fault], longerMs(call));
  for (const call of [...withoutLateRepeats(changing), ...withoutLateRepeats(others.filter((one) => !isRead(one)))]) {
    const rank = call.isVisible ? 0 : 2;
    yield of(call, call.nth === 1 ? 0 : rank, failureOf(stage, call));
    yield of(call, rank, { kind: "lostAnswer", ...triggerOf(stage, call) });
    yield of(call, rank, { kind: "crashAfterWrite", ...triggerOf(stage, call), durationMs: DOWN_MS });
    if (call.isVisible && !isWait(stage))
      yield of(call, 2, { ...failureOf(stage, call), durationMs: failingMs(stage, call) }, "for a while ");
  }
  for (const call of withoutLateRepeats(reads))
    if (call.nth === 1 || call.atUs <= restMs * 1000) yield of(call, 2, failureOf(stage, call));
}

/**
 * Creates points at which the operator is killed after it has changed another service, and stays down until the user's
 * next command has deleted an object. No garbage collector removes what the operator then forgets to clean up.
 */
function downUntilDeletion(stage: Stage, next: Stage | undefined): readonly RankedPoint[] {
  if (next?.scenario.workload.at(-1)?.kind !== "delete") return [];
  return withoutLateRepeats(stage.reference.writes.filter(isServiceCall)).map((call) => {
    const durationMs = restOfStepMs(stage, call) + LEAD_MS + DOWN_MS;
    const fault = { kind: "crashAfterWrite", ...triggerOf(stage, call), durationMs } as const;
    return point(`until after the next command ${nameOf(call)}`, 0, stage, next, [fault]);
  });
}

/**
 * Creates points at which the operator restarts after a later step, and then sees the stale state from before one of
 * its writes. As in Sieve, that write is the deletion of an object that is later re-created. If there is none, it is
 * the first write, unless the next step deletes something: an operator with a cache cannot avoid creating a deleted
 * object again.
 */
function staleRestarts(
  stage: Stage,
  writes: readonly RecordedWrite[],
  later: readonly Stage[],
  ids: readonly ProcessId[],
): readonly RankedPoint[] {
  const of = (rank: number, write: RecordedWrite, last: Stage, resource?: string) => {
    const restartMs = last.scenario.phases.chaosMs;
    const longerMs = takeoverMs(last);
    const durationMs = restartMs + longerMs - stage.atMs;
    const only = resource !== undefined && { resource };
    const stale = { kind: "staleFromWrite", ...triggerOf(stage, write), durationMs, ...only } as const;
    const kills = ids.map((target): Kill => ({ kind: "kill", atMs: restartMs, target, downMs: 100 }));
    const what = `${only ? `of only ${resource} ` : ""}${nameOf(write)}`;
    return point(what, rank, stage, last, [stale, ...kills], longerMs);
  };
  const isDeletion = ({ verb }: RecordedWrite) => verb.startsWith("delete");
  const step = stage.scenario.workload.at(-1);
  const ofDeletions = writes.filter(isDeletion).flatMap((write, i) => {
    const isAgain = (id: string) =>
      id === `${write.resource} ${write.key}` ||
      (id.startsWith(`${write.resource} `) && (id + write.key).includes("*"));
    const last = later.find(({ reference }) => [...reference.created].some(isAgain));
    if (last === undefined) return [];
    // Only the first deletion ranks high: these runs are long, and the state before the first deletion often leads to
    // the other deletions too.
    const rank = i === 0 ? -1 : 1;
    // Also try making only the deleted resource's cache stale. If all caches are stale, a conflict may stop the
    // operator before it does harm.
    return [of(rank, write, last), ...(step?.kind === "delete" ? [of(rank, write, last, step.resource)] : [])];
  });
  const first = writes[0];
  const next = later[0];
  if (ofDeletions.length > 0 || first === undefined || next === undefined) return ofDeletions;
  const deletes = next.scenario.workload.at(-1)!.kind === "delete" || next.reference.writes.some(isDeletion);
  return deletes ? [] : [of(1, first, next)];
}

/**
 * Creates points at which the operator misses a step because it is down, or misses a state, objects or the change of a
 * Node because its watches get no events.
 */
function* missedEvents(stage: Stage, later: readonly Stage[], { ids, hasWebhooks }: Operator): Generator<RankedPoint> {
  const { atMs, scenario, reference } = stage;
  const [next] = later;
  const down = ids.map((target): Kill => ({ kind: "kill", atMs: atMs - LEAD_MS, target, downMs: 3000 }));
  if (isWait(stage)) yield point("before its scheduled work", 0, stage, stage, down);
  else {
    // While the operator is down, its own webhooks would block the user's command, unless that is a deletion.
    const mayBeDown = !hasWebhooks || scenario.workload.at(-1)!.kind === "delete";
    if (mayBeDown) yield point("before the user's command", 1, stage, stage, down);
    if (next !== undefined)
      yield point("until after the next command", 1, stage, next, [gapFrom(stage, next.atMs + REACTION_MS)]);
    for (const resource of reference.terminating) {
      const gap = { ...gapFrom(stage, scenario.phases.chaosMs), resource, when: "terminating" } as const;
      yield point(`while one of the ${resource} terminates`, 0, stage, stage, [gap]);
    }
  }
  if (next === undefined) return;
  yield* missedObjects(stage, next, later[1]);
  yield* missedNodeChange(stage, next);
}

/**
 * Creates points at which one resource's cache misses the objects that a step creates, while the other caches already
 * show the next command.
 */
function missedObjects(stage: Stage, next: Stage, afterNext = next): readonly RankedPoint[] {
  const { created, writes } = stage.reference;
  const resources = [...new Set([...created].map(resourceOfId))].filter((one) => next.reference.watched.has(one));
  const isOfOperator = (resource: string) => writes.some((one) => one.verb === "create" && one.resource === resource);
  return resources.flatMap((resource) => {
    const of = (what: string, rank: number, last: Stage, untilMs: number) =>
      point(`of only ${resource} ${what}`, rank, stage, last, [{ ...gapFrom(stage, untilMs), resource }]);
    if (isOfOperator(resource)) {
      const gone = [...created].filter(
        (id) => resourceOfId(id) === resource && next.reference.outcome.recentlyDeleted.has(id),
      );
      // Generated names rank higher: such an operator waits until it has seen its objects, and a later step reveals
      // that it is stuck.
      const rank = gone.some((id) => id.endsWith("*")) ? 0 : 2;
      const untilMs = next.scenario.phases.chaosMs - LEAD_MS;
      return gone.length === 0 ? [] : [of("until the next command has removed them", rank, afterNext, untilMs)];
    }
    // The custom resource that the next step creates may refer to this one.
    const isOther = (id: string) => resourceOfId(id) !== resource && isCustom(resourceOfId(id));
    const isNeeded = next.scenario.workload.at(-1)!.kind === "apply" && [...next.reference.created].some(isOther);
    return isCustom(resource) && isNeeded ? [of("until after the next command", 0, next, next.atMs + REACTION_MS)] : [];
  });
}

/**
 * Creates a point at which the cache misses the change of a Node, while the next command makes the operator write to
 * one. Nodes have many writers, and an operator that writes without a resource version may undo that change.
 */
function missedNodeChange(stage: Stage, next: Stage): readonly RankedPoint[] {
  const isOfNode = ({ scenario }: Stage) => changesNode(scenario.workload.findLast(isStep)!);
  if (!isOfNode(stage) || isOfNode(next)) return [];
  const write = next.reference.writes.find(({ resource }) => resource === "nodes");
  if (write === undefined) return [];
  const gap = { ...gapFrom(stage, Math.ceil(write.atUs / 1_000_000) * 1000 + 1000), resource: "nodes" };
  return [point("of only nodes until the operator writes one", -1, stage, next, [gap])];
}

/** Returns a fault in which the watches get no events, from just before the stage's step until `untilMs`. */
function gapFrom({ atMs }: Stage, untilMs: number) {
  return { kind: "watchGap", atMs: atMs - LEAD_MS, durationMs: untilMs - atMs + LEAD_MS } as const;
}
