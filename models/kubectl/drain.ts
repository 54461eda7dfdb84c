import type { ApiResponse } from "../machinery/api.ts";
import { evictRequest, listRequest, patchRequest } from "../machinery/client/requests.ts";
import type { DeleteOptions, Pod } from "../machinery/kinds/index.ts";
import { annotationOf, controllerOf } from "../machinery/meta.ts";
import {
  failure,
  failureOf,
  isConflict,
  isNamespaceTerminating,
  isNotFound,
  isTooManyRequests,
} from "../machinery/status.ts";
import { MIRROR_POD_ANNOTATION as MIRROR } from "../machinery/well-known.ts";
import { note } from "./notes.ts";
import { ask, type CommandRules, DONE, finished, type Outcome } from "./outcome.ts";
import type { KubectlTurn } from "./turn.ts";
import type { Command, DrainedPod } from "./types.ts";

type Drain = Extract<Command, { readonly kind: "drain" }>;

/**
 * `kubectl drain --ignore-daemonsets --delete-emptydir-data --force` cordons the node, evicts its pods, and waits until
 * they are gone (kubectl pkg/drain). It sends one request at a time, where kubectl sends one for each pod.
 */
export const drain: CommandRules<Drain> = {
  begin: ({ node }) => ask(cordonRequest(node, true), { kind: "cordoning" }),
  answered(command, { stage, startedAt }, response, turn) {
    if (command.timeoutUs > 0 && turn.now - startedAt > command.timeoutUs) return { kind: "failed", status: TIMED_OUT };
    switch (stage.kind) {
      case "cordoning":
        return failureOf(response) === null ? list(command, { kind: "listing" }) : finished(response);
      case "listing":
        return response.kind === "list"
          ? evictNext(command, podsToEvict(response.items as readonly Pod[]), 0, turn)
          : finished(response);
      case "evicting":
        return evicted(command, stage.pods, stage.at, response, turn);
      case "leaving":
        return response.kind === "list"
          ? leaving(command, stage.pods, response.items as readonly Pod[], turn)
          : finished(response);
      default:
        return finished(response);
    }
  },
};

const TIMED_OUT = failure("Timeout", 504, "drain did not complete within its timeout");

export function cordonRequest(node: string, unschedulable: boolean) {
  const patch = { spec: { unschedulable: unschedulable ? true : null } };
  return patchRequest("nodes", "", node, patch, { type: "strategic" });
}

/**
 * Skips pods of DaemonSets, which would come back, and mirror pods, which belong to the kubelet (pkg/drain/filters.go).
 */
function podsToEvict(pods: readonly Pod[]): readonly DrainedPod[] {
  return pods
    .filter((pod) => controllerOf(pod)?.kind !== "DaemonSet" && annotationOf(pod, MIRROR) === null)
    .map(({ metadata: { name, namespace = "", uid = "" } }) => ({ namespace, name, uid, phase: "toEvict" }));
}

/**
 * Handles the response to an eviction. If a PodDisruptionBudget forbids the eviction for now, it is retried after 5 s
 * (pkg/drain/drain.go, evictPods). If the pod's name now belongs to another UID, the pod counts as gone.
 */
function evicted(
  command: Drain,
  pods: readonly DrainedPod[],
  at: number,
  response: ApiResponse,
  turn: KubectlTurn,
): Outcome {
  const settled = (phase: DrainedPod["phase"]) =>
    evictNext(command, pods.with(at, { ...pods[at]!, phase }), at + 1, turn);
  if (failureOf(response) === null) {
    turn.note(note.drainEvicted);
    return settled("evicted");
  }
  if (isTooManyRequests(response) || isNamespaceTerminating(response)) {
    turn.note(note.drainRefused);
    return settled("refused");
  }
  if (isNotFound(response) || isConflict(response)) {
    turn.note(note.drainGone);
    return settled("evicted");
  }
  return finished(response);
}

/**
 * Continues a drain by evicting the next pod, from index `from` on. After the last one, the pods whose eviction was
 * refused are tried again after a delay. Once all are evicted, the drain waits for them to disappear.
 */
function evictNext(command: Drain, pods: readonly DrainedPod[], from: number, turn: KubectlTurn): Outcome {
  const at = pods.findIndex(({ phase }, i) => i >= from && phase === "toEvict");
  if (at >= 0) return ask(evictionOf(command, pods[at]!), { kind: "evicting", pods, at });
  const again = pods.map((pod): DrainedPod => (pod.phase === "refused" ? { ...pod, phase: "toEvict" } : pod));
  const first = again.findIndex(({ phase }) => phase === "toEvict");
  if (first < 0) return list(command, { kind: "leaving", pods });
  return ask(
    evictionOf(command, again[first]!),
    { kind: "evicting", pods: again, at: first },
    turn.config.evictionRetryUs,
  );
}

/**
 * Builds the eviction request for a pod. The request has the UID that the drain saw as a precondition, so that a new
 * pod of the same name is not evicted.
 */
function evictionOf({ gracePeriodSeconds }: Drain, { namespace, name, uid }: DrainedPod) {
  const options: DeleteOptions = {
    preconditions: { uid },
    ...(gracePeriodSeconds < 0 ? {} : { gracePeriodSeconds }),
  };
  return evictRequest(namespace, name, options);
}

/** Waits until the evicted pods are gone from the node (pkg/drain/drain.go, waitForDelete). */
function leaving(command: Drain, pods: readonly DrainedPod[], there: readonly Pod[], turn: KubectlTurn): Outcome {
  const uids = new Set(there.map(({ metadata }) => metadata.uid));
  if (pods.some(({ uid }) => uids.has(uid))) return list(command, { kind: "leaving", pods }, turn.config.drainPollUs);
  turn.note(note.drained);
  return DONE;
}

function list({ node }: Drain, stage: { kind: "listing" } | { kind: "leaving"; pods: readonly DrainedPod[] }, us = 0) {
  return ask(listRequest("pods", { fieldSelector: `spec.nodeName=${node}` }), stage, us);
}
