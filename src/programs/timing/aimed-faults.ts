import type { ClientOperation } from "../../api/clients/operations.ts";
import { type FaultScope, singleFault } from "../../api/faults.ts";
import { postpone } from "../../api/generator/gaps.ts";
import { inTimeOrder, weighted } from "../../engine/generators/arbitrary.ts";
import type { Episode } from "../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../engine/simulator/faults.ts";
import type { Requests } from "./observer.ts";

export type Actions = Episode<ClientOperation>;

/**
 * The probability weight of each kind of fault. Faults that leave a process with half-done work are more frequent;
 * unlisted kinds have weight 1.
 */
const WEIGHTS: Partial<Record<Fault["kind"], number>> = {
  pause: 4,
  kill: 4,
  partition: 3,
  crash: 2,
  terminate: 3,
  reset: 3,
};

export function withFaults(actions: Actions, added: readonly Fault[], chaosMs: number): Actions {
  return { ...actions, faults: inTimeOrder([...actions.faults, ...added], chaosMs) };
}

/** Adds a fault that is injected while a request, or the work that it has caused, is in progress. */
export function withAimedFault(
  actions: Actions,
  scope: FaultScope,
  requests: Requests,
  chaosMs: number,
): Arbitrary<Actions> {
  return aimedFault(actions.workload, scope, requests, chaosMs).map((fault) => withFaults(actions, [fault], chaosMs));
}

/**
 * Adds up to three faults of single connections to half of the runs, or to all if they have no other kinds of fault.
 * They cause no restart and cost little, so they come in addition to the other faults instead of displacing them.
 */
export function withConnectionFaults(
  actions: Actions,
  scope: FaultScope,
  requests: Requests,
  chaosMs: number,
  areOnlyFaults: boolean,
): Arbitrary<Actions> {
  const some = fc.array(aimedFault(actions.workload, scope, requests, chaosMs), { minLength: 1, maxLength: 3 });
  return (areOnlyFaults ? some : fc.oneof(fc.constant([]), some)).map((faults) => withFaults(actions, faults, chaosMs));
}

/**
 * Adds pauses of single goroutines to a third of the runs. In half of those, the run's other pauses also hold only one
 * goroutine, so that such a pause sometimes outlasts a long timer.
 *
 * @param ids the hosts that run Go programs and may fail
 */
export function withGoroutinePauses(
  actions: Actions,
  scope: FaultScope,
  ids: readonly string[],
  chaosMs: number,
): Arbitrary<Actions> {
  if (ids.length === 0 || !scope.kinds.includes("pause")) return fc.constant(actions);
  const goroutine = fc.constantFrom(3, 10, 100).chain((max) => fc.integer({ min: 1, max }));
  const anywhere = fc.record({ atMs: fc.nat(chaosMs), target: fc.constantFrom(...ids) });
  const beforeRequests = actions.workload.flatMap(({ atMs, to = "" }) =>
    ids.includes(to) ? { atMs: Math.max(0, atMs - 1), target: to } : [],
  );
  const pause = fc
    .tuple(
      beforeRequests.length === 0 ? anywhere : fc.oneof(anywhere, fc.constantFrom(...beforeRequests)),
      fc.constantFrom(...scope.faultFreeRun.timersMs).chain((ms) => fc.integer({ min: ms, max: 6 * ms })),
      goroutine,
    )
    .map(([where, durationMs, goroutine]): Fault => ({ kind: "pause", ...where, durationMs, goroutine }));
  const changed = fc
    .tuple(fc.array(pause, { minLength: 1, maxLength: 6 }), fc.boolean(), goroutine)
    .map(([added, narrows, goroutine]) => {
      const others = actions.faults.map((fault) =>
        narrows && fault.kind === "pause" && ids.includes(fault.target) ? { ...fault, goroutine } : fault,
      );
      return { ...actions, faults: inTimeOrder([...others, ...added], chaosMs) };
    });
  return fc.oneof({ weight: 2, arbitrary: fc.constant(actions) }, { weight: 1, arbitrary: changed });
}

/**
 * Adds a long fault during a request, and postpones all later requests and faults by `gapMs`. The fault lasts through
 * the gap and beyond it, so later requests find that a lock has expired while its holder is still unavailable.
 *
 * @param windowMs the length of the fault phase without the gap
 */
export function withLongFault(
  actions: Actions,
  scope: FaultScope,
  requests: Requests,
  windowMs: number,
  gapMs: number,
): Arbitrary<Actions> {
  const { workload } = actions;
  // Do not aim at the last burst of requests, because some request has to follow the gap.
  const anchors = workload.filter(({ atMs }) => atMs + BURST_MS < workload.at(-1)!.atMs);
  return fc
    .record({
      fault:
        scope.kinds.length === 0
          ? fc.constant(null)
          : aimedFault(anchors.length > 0 ? anchors : workload, scope, requests, windowMs),
      anyMs: fc.integer({ min: 0, max: windowMs }),
      cutAfterMs: fc.oneof({ weight: 3, arbitrary: fc.constant(BURST_MS) }, { weight: 1, arbitrary: fc.nat(1500) }),
      // The percentage of the time after the gap for which the fault continues.
      percent: fc.oneof(fc.constant(100), fc.nat(100)),
      // A killed process need not stay down: the locks that it left behind last just as long if it restarts at once.
      staysDown: weighted([1, true], [2, false]),
      isAlone: fc.boolean(),
    })
    .map(({ fault, anyMs, cutAfterMs, percent, staysDown, isAlone }) => {
      const cutMs = Math.min(windowMs, (fault?.atMs ?? anyMs) + cutAfterMs);
      const faults = isAlone ? [] : postpone(actions.faults, gapMs, cutMs);
      if (fault !== null) {
        const ms = Math.ceil(cutMs - fault.atMs + gapMs + ((windowMs - cutMs) * percent) / 100);
        faults.push(lastingFor(fault, ms, staysDown));
      }
      return { workload: postpone(workload, gapMs, cutMs), faults: inTimeOrder(faults, windowMs + gapMs) };
    });
}

/** @param staysDown whether a process that the fault stops restarts only after that time */
export function lastingFor(fault: Fault, ms: number, staysDown: boolean): Fault {
  if ("durationMs" in fault) return { ...fault, durationMs: ms };
  return "downMs" in fault && staysDown ? { ...fault, downMs: ms } : fault;
}

/**
 * Requests within this time of each other count as one burst. The long gap that the generator inserts into a workload,
 * so that a fault can outlast a lock or a lease, does not split a burst.
 */
const BURST_MS = 50;

/** Generates a fault during one of the requests, or at any time if there are none. */
export function aimedFault(
  workload: readonly Pick<ClientOperation, "atMs" | "to">[],
  scope: FaultScope,
  { spans, writeDetail }: Requests,
  chaosMs: number,
): Arbitrary<Fault> {
  const { ids, kinds, deployed = ids, faultFreeRun } = scope;
  // Count each burst as one target, or nearly all faults would be aimed at it.
  const starts = workload.filter(({ atMs }, i) => i === 0 || atMs - workload[i - 1]!.atMs > 5);
  const anchor: Arbitrary<Pick<ClientOperation, "atMs" | "to">> =
    starts.length > 0 ? fc.constantFrom(...starts) : fc.record({ atMs: fc.integer({ min: 0, max: chaosMs }) });
  return fc
    .record({
      anchor,
      span: fc.constantFrom(...(spans.length > 0 ? spans : [{ ms: 10, writes: 4 }])),
      kind: weighted(...kinds.map((kind) => [WEIGHTS[kind] ?? 1, kind] as const)),
      timerMs: fc.constantFrom(...faultFreeRun.timersMs),
      anyHost: fc.constantFrom(...deployed),
      // Sometimes target any process, such as a service that the host is waiting for.
      other: fc.oneof({ weight: 3, arbitrary: fc.constant(null) }, { weight: 1, arbitrary: fc.constantFrom(...ids) }),
    })
    .chain(({ anchor: { atMs, to }, span, kind, timerMs, anyHost, other }) => {
      const host = to !== undefined && ids.includes(to) ? to : anyHost;
      const victim = other === null || kind === "terminate" ? host : other;
      const after = (ms: number) =>
        fc.nat(Math.ceil(ms)).map((delayMs) => ({ atMs: Math.min(chaosMs, atMs + delayMs) }));
      const atWrite = fc
        .record({ nth: fc.integer({ min: 1, max: span.writes + 1 }), edge: fc.constantFrom("before", "after") })
        .map((point) => ({ atMs, on: { process: host, effect: "send", detail: writeDetail, ...point } }));
      const when = fc.oneof(
        { weight: 3, arbitrary: atWrite },
        { weight: 2, arbitrary: after(span.ms) },
        // A longer delay, to hit a job that the request has put into a queue.
        { weight: 2, arbitrary: fc.constantFrom(30, 200, 1000).chain(after) },
      );
      return fc
        .tuple(singleFault(kind, victim, timerMs, scope), when)
        .map(([fault, at]) => ({ ...fault, ...at }) as Fault);
    });
}
