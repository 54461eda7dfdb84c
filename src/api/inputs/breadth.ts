/**
 * Measures how much a simulation tries, so that a baseline notices if it tries less. The measures have no names of
 * processes or fields, and so survive a rename.
 */
import type { ProcessId } from "../../../models/kernel/index.ts";
import { type FailureRules, NO_FAILURES } from "../../engine/simulator/failures.ts";
import type { Requests } from "../clients/workload.ts";
import { SavedRequests } from "./requests.ts";

interface Setup {
  readonly ids: readonly ProcessId[];
  readonly asked: readonly ProcessId[];
  readonly faultTargets: readonly ProcessId[];
  readonly failures: FailureRules | undefined;
  readonly isOrdered: boolean;
  readonly request: Requests<unknown> | undefined;
}

/** The keys are part of the format of results. */
export function breadthOf({ ids, asked, faultTargets, failures, isOrdered, request }: Setup): Record<string, number> {
  const mayStop = (id: ProcessId, down: readonly ProcessId[]) =>
    failures?.mayStop(id, { ...NO_FAILURES, down, failed: down }) ?? true;
  const down: ProcessId[] = [];
  for (const id of faultTargets) if (mayStop(id, down)) down.push(id);
  return {
    processes: ids.length,
    "processes that get requests": asked.length,
    "processes that may fail": faultTargets.filter((id) => mayStop(id, [])).length,
    "processes that may be down at once": down.length,
    "processes that restart": faultTargets.filter((id) => failures?.restarts(id) ?? true).length,
    "processes that may stay down": failures?.losable.length ?? 0,
    "links that may reorder messages": isOrdered ? 0 : ids.length * (ids.length - 1),
    "fields that vary between requests": new SavedRequests(request).countVaryingFields(),
  };
}
