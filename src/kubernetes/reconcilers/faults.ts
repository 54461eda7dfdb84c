/** The faults of reconcilers. */

import { unreachable } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import { tableOf } from "../suites/small-worlds/api.ts";
import { lagOf } from "./caches.ts";
import { labelOf } from "./client.ts";
import { ANY_REQUEST, type FaultMove } from "./operations.ts";
import type { Answer, Process, Request } from "./state.ts";
import { formerOf, NEW_PROCESS, NO_EFFECT, type Turn } from "./turn.ts";
import type { ReconcilerFault } from "./types.ts";

export const TIMED_OUT = "the request timed out";
const TIMEOUT: Answer = { error: { name: "ApiError", message: TIMED_OUT, code: 504, reason: "Timeout" } };

/** The faults that need a `cache`. All others need a `request`, except that a restart may also come between reconciles. */
export const CACHE_FAULTS: readonly ReconcilerFault[] = ["staleCache", "missedEvents", "staleRestart"];

export interface OpenRequest {
  readonly position: number;
  readonly request: Request;
  /** Its label, with a number if an earlier open request has the same. */
  readonly label: string;
}

export function openRequestsOf({ task }: Process): readonly OpenRequest[] {
  const labels: string[] = [];
  return (task?.calls ?? []).flatMap(({ request, answer }, position) => {
    if (answer !== null) return [];
    const label = labelOf(request);
    const earlier = labels.filter((one) => one === label).length;
    labels.push(label);
    return { position, request, label: earlier === 0 ? label : `${label} (${earlier + 1})` };
  });
}

/** Injects a fault. Returns false if it is impossible in the state of the turn. */
export function inject(turn: Turn, { fault, reconciler: who, cache, request: label }: FaultMove): boolean {
  const process = turn.process(who);
  if (process.status === "down") return false;
  if (fault === "staleCache" || fault === "missedEvents" || fault === "staleRestart")
    return injectIntoCache(turn, who, fault, cache!);
  const open = openRequestsOf(process).find((one) => one.label === label || label === ANY_REQUEST);
  if (open === undefined && (fault !== "restart" || label !== undefined)) return false;
  turn.events.push({ who, kind: "fault", fault, ...(open && { subject: open.request }) });
  switch (fault) {
    case "lostRequest":
      turn.answer(who, open!.position, TIMEOUT, NO_EFFECT);
      return true;
    case "lostAnswer":
      turn.answer(who, open!.position, TIMEOUT, turn.perform(who, open!.request));
      return true;
    case "lateRequest":
      if (open!.request.kind === "read") return false;
      turn.state.late = [...turn.state.late, { who, request: open!.request }];
      turn.answer(who, open!.position, TIMEOUT, { hasEffect: true, hasProgress: true });
      return true;
    case "restart":
      turn.change(who, { ...NEW_PROCESS, status: "down" });
      return true;
    case "twoLeaders":
      return replaceLeader(turn, who);
    default:
      return unreachable(fault);
  }
}

/** Such a fault counts as injected only once the cache differs from the store. */
function injectIntoCache(turn: Turn, who: string, fault: Parameters<typeof lagOf>[0], resource: ResourceName): boolean {
  const { lags, oldList } = turn.process(who);
  const { objects, version } = tableOf(turn.state.store, resource);
  if (fault === "staleRestart" ? oldList !== null : resource in lags) return false;
  if (fault === "staleRestart") turn.change(who, { oldList: { objects, version, resource } });
  else turn.setLag(who, resource, lagOf(fault, { objects, version }));
  return true;
}

/** The leader has lost its lease without noticing, and finishes its reconcile while the next leader works. */
function replaceLeader(turn: Turn, who: string): boolean {
  const former = formerOf(who);
  if (former in turn.state.processes) return false;
  turn.change(former, { ...turn.process(who), status: "former", queue: [], requeues: [], oldList: null });
  turn.start(who);
  return true;
}
