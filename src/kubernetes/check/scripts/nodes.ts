/** The scripts of the incidents that target nodes. */
import type { Pod, PodDisruptionBudget } from "../../../../models/machinery/kinds/index.ts";
import { controllerOf, isDeleting } from "../../../../models/machinery/meta.ts";
import { isPodTerminal } from "../../../../models/machinery/pods.ts";
import { OUT_OF_SERVICE_TAINT } from "../../../../models/machinery/well-known.ts";
import { displayNameOf } from "../../cluster/driver/names.ts";
import { isNodeReady } from "../../cluster/driver/nodes.ts";
import { podsByWorkload } from "../../cluster/driver/workloads.ts";
import { covers } from "../application/selection.ts";
import type { BlockedOperation } from "../result.ts";
import type { Trial } from "../trial.ts";
import { after, attempt, type IncidentScript, type IncidentTarget, SECOND_MS } from "./steps.ts";

const MINUTE_MS = 60 * SECOND_MS;
export const CUT_OFF_MS = 10 * MINUTE_MS;
const NO_ANSWER = "the API gives no answer";

export function* lose(trial: Trial, { nodes }: IncidentTarget): IncidentScript {
  for (const node of nodes) trial.losePower(node);
  yield after(trial, SECOND_MS);
}

/** Taints the target's nodes as out of service as soon as Kubernetes has marked them as not ready, as an operator may. */
export function* release(trial: Trial, { nodes }: IncidentTarget): IncidentScript {
  yield () => trial.nodes.every((node) => !nodes.includes(node.metadata.name) || !isNodeReady(node));
  const taint = { key: OUT_OF_SERVICE_TAINT, value: "nodeshutdown", effect: "NoExecute" } as const;
  for (const node of nodes) trial.kubectl({ kind: "taint", node, ...taint });
  yield after(trial, SECOND_MS);
}

export function* restart(trial: Trial, { nodes }: IncidentTarget): IncidentScript {
  for (const node of nodes) trial.losePower(node);
  yield after(trial, 2 * MINUTE_MS);
  for (const node of nodes) trial.powerOn(node);
}

export function* cutOff(trial: Trial, { nodes }: IncidentTarget): IncidentScript {
  for (const node of nodes) trial.cutOff(node, CUT_OFF_MS);
  yield after(trial, CUT_OFF_MS);
  // A kubelet backs off for up to a minute before it asks for its pods again.
  trial.waitsUntilMs += MINUTE_MS;
}

/**
 * Drains the target's nodes as `kubectl drain --ignore-daemonsets --delete-emptydir-data` does, and adds each drain
 * that cannot finish to `blocked`.
 *
 * @param later the nodes that would be restarted after the drain
 */
export function* drain(
  trial: Trial,
  { nodes }: IncidentTarget,
  blocked: BlockedOperation[],
  later: readonly string[] = [],
): IncidentScript {
  for (const node of nodes) {
    const block = (causes: readonly Cause[]) => {
      // An upgrade would also have restarted the pods of DaemonSets.
      const left = [...podsOn(trial, node), ...trial.pods.filter(({ spec }) => later.includes(spec.nodeName ?? ""))];
      const unmoved = [...new Set(left.map((pod) => workloadOf(trial, pod)))];
      for (const cause of causes) blocked.push({ operation: "drain", what: `drain of ${node}`, ...cause, unmoved });
    };
    // Without --force, kubectl refuses a pod without a controller, unless it has finished (pkg/drain/filters.go).
    const bare = podsOn(trial, node).find((pod) => controllerOf(pod) === null && !isPodTerminal(pod));
    if (bare !== undefined) {
      trial.kubectl({ kind: "cordon", node });
      const reason = "cannot delete Pods that declare no controller (use --force to override)";
      block([{ by: displayNameOf(bare), reason }]);
      continue;
    }
    const answer = trial.kubectl({ kind: "drain", node });
    yield* attempt([() => answer() !== null], () => block(whyDrainStops(trial, node)));
    const response = answer()!;
    if (response.kind !== "done")
      block(whyDrainStops(trial, node, response.kind === "failed" ? response.status.message : NO_ANSWER));
  }
}

/**
 * Upgrades the nodes one at a time by draining, restarting and uncordoning each. Stops at the first drain that fails.
 */
export function* upgrade(trial: Trial, target: IncidentTarget, blocked: BlockedOperation[]): IncidentScript {
  for (const node of target.nodes) {
    const one = { ...target, nodes: [node] };
    const before = blocked.length;
    yield* drain(trial, one, blocked, target.nodes.slice(target.nodes.indexOf(node)));
    if (blocked.length > before) return;
    yield* restart(trial, one);
    trial.kubectl({ kind: "uncordon", node });
    const isBack = () => trial.nodes.some((other) => other.metadata.name === node && isNodeReady(other));
    const stuck = { what: `upgrade of ${node}`, by: "the cluster", reason: "the node does not become ready again" };
    yield* attempt([isBack], () => blocked.push({ operation: "drain", ...stuck }));
  }
}

type Cause = Omit<BlockedOperation, "operation" | "what">;

/** The pods that a drain has to remove. */
function podsOn(trial: Trial, node: string): readonly Pod[] {
  return trial.pods.filter((pod) => pod.spec.nodeName === node && controllerOf(pod)?.kind !== "DaemonSet");
}

/**
 * Returns the causes that keep the drain of a node from finishing.
 *
 * @param failure the error with which kubectl exited, if any
 */
function whyDrainStops(trial: Trial, node: string, failure?: string): readonly Cause[] {
  const budgets = trial.objects<PodDisruptionBudget>("poddisruptionbudgets");
  const causes = podsOn(trial, node).map((pod): Cause => {
    const { name, finalizers = [] } = pod.metadata;
    const [budget, other] = isDeleting(pod) ? [] : budgets.filter((one) => covers(one, pod));
    if (other !== undefined) {
      const reason = `${displayNameOf(budget!)} also selects pod ${name}, and the API evicts no pod with two budgets`;
      return { by: displayNameOf(other), reason };
    }
    if (failure !== undefined) return { by: "the cluster", reason: failure };
    if (budget === undefined) {
      const why = finalizers.length > 0 ? `: nothing removes its finalizer ${finalizers[0]}` : "";
      return { by: workloadOf(trial, pod), reason: `pod ${name} never goes away${why}` };
    }
    const { currentHealthy = 0, desiredHealthy = 0, conditions = [] } = budget.status ?? {};
    const error = conditions.find(({ reason }) => reason === "SyncFailed")?.message;
    const why =
      error === undefined
        ? `the budget needs ${desiredHealthy} healthy pods and has ${currentHealthy}`
        : `the budget cannot be computed (${error})`;
    return { by: displayNameOf(budget), reason: `${why}, so that pod ${name} is never evicted` };
  });
  if (causes.length === 0) return [{ by: "the cluster", reason: failure ?? NO_ANSWER }];
  return causes.filter(({ by }, i) => causes.findIndex((other) => other.by === by) === i);
}

/**
 * Returns the display name of a pod's top-level owner, or of the pod if it has none. Unlike a generated pod name, the
 * owner's name is the same in every run.
 */
function workloadOf(trial: Trial, pod: Pod): string {
  const owners = [...podsByWorkload(trial, [pod]).keys()];
  return owners.at(-1) ?? displayNameOf(pod);
}
