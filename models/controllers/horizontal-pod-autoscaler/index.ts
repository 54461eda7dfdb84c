/** Scales workloads to the load of their pods (kubernetes pkg/controller/podautoscaler/horizontal.go). */
import { emptyOrderedMap, mapDelete, mapGet, mapSet } from "../../kernel/index.ts";
import type { ApiResponse } from "../../machinery/api.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import { getRequest, patchRequest, updateRequest } from "../../machinery/client/requests.ts";
import { withCondition } from "../../machinery/conditions.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Condition, HorizontalPodAutoscaler, MetricSpec, Pod, ReplicaSet } from "../../machinery/kinds/index.ts";
import { keyFor } from "../../machinery/meta.ts";
import { formatQuantity } from "../../machinery/quantity.ts";
import { resourceOfKind } from "../../machinery/resources.ts";
import { formatSelector, matchesLabels, selectorOfOwner } from "../../machinery/selectors.ts";
import { objectOf } from "../../machinery/status.ts";
import { timeOf } from "../../machinery/time.ts";
import { type Controller, DONE, type Outcome } from "../controller.ts";
import { errorOf, hasFailed } from "../shared/answers.ts";
import { limited } from "./limits.ts";
import { replicasFor, type Wanted } from "./metrics.ts";
import { note } from "./notes.ts";
import {
  AUTOSCALER_DEFAULTS,
  type AutoscalerConfig,
  type AutoscalerState,
  type AutoscalerStatus,
  type AutoscalerTask,
  type AutoscalerTurn,
  type History,
} from "./types.ts";

export { NOTE_NAMES as HORIZONTAL_POD_AUTOSCALER_NOTES } from "./notes.ts";

type Result = Outcome<AutoscalerTask>;

const AUTOSCALERS = "horizontalpodautoscalers";

export const horizontalPodAutoscaler: Controller<AutoscalerState, AutoscalerTask, AutoscalerConfig> = {
  name: "horizontal-pod-autoscaler",
  // The cluster enables it if it has a HorizontalPodAutoscaler.
  isDisabledByDefault: true,
  informers: [AUTOSCALERS, "pods"].map((resource) => informer(resource)),
  workers: 5,
  defaults: AUTOSCALER_DEFAULTS,
  initial: emptyOrderedMap(),
  observe(turn, { resource, type, key }) {
    if (resource !== AUTOSCALERS) return;
    if (type === "deleted") turn.state = mapDelete(turn.state, key);
    // All autoscalers are worked on at fixed intervals, new ones too (rate_limiters.go).
    else turn.enqueueAfter(key, turn.config.syncUs);
  },
  sync(turn, key) {
    const autoscaler = turn.view<HorizontalPodAutoscaler>(AUTOSCALERS).byKey(key);
    if (autoscaler === null) return DONE;
    const { apiVersion = "apps/v1", kind, name } = autoscaler.spec.scaleTargetRef;
    const request = getRequest(resourceOfKind(apiVersion, kind).name, autoscaler.metadata.namespace ?? "", name);
    return { kind: "call", request, task: { step: "target" } };
  },
  answered(turn, key, task, response) {
    const autoscaler = turn.view<HorizontalPodAutoscaler>(AUTOSCALERS).byKey(key);
    if (autoscaler === null) return DONE;
    switch (task.step) {
      case "target":
        return targetRead(turn, key, autoscaler, response);
      case "scale":
        return scaled(turn, key, autoscaler, task, response);
      case "status":
        return { kind: "after", us: turn.config.syncUs };
    }
  },
};

/**
 * Continues an autoscaler's sync with the read of its scale target: computes the desired replicas, and scales the
 * target or updates the status (reconcileAutoscaler).
 */
function targetRead(
  turn: AutoscalerTurn,
  key: string,
  autoscaler: HorizontalPodAutoscaler,
  response: ApiResponse | null,
): Result {
  const target = objectOf<ReplicaSet>(response);
  let status: AutoscalerStatus = { currentReplicas: 0, desiredReplicas: 0, ...autoscaler.status };
  const say = (...said: Said) => {
    status = saying(turn, status, ...said);
  };
  if (target === null) {
    turn.note(note.targetUnknown);
    const why = `the HPA controller was unable to get the target's current scale: ${errorOf(response)}`;
    say("AbleToScale", false, "FailedGetScale", why);
    return write(turn, autoscaler, status);
  }
  say("AbleToScale", true, "SucceededGetScale", "the HPA controller was able to get the target's current scale");
  const { minReplicas = 1, maxReplicas } = autoscaler.spec;
  const current = target.spec.replicas ?? 1;
  let before: History = mapGet(turn.state, key) ?? {
    recommendations: [{ replicas: current, at: turn.now }],
    ups: [],
    downs: [],
  };
  turn.state = mapSet(turn.state, key, before);
  // Only the metrics of this sync are reported (horizontal.go, setStatus).
  const { currentMetrics: _, ...unmeasured } = status;
  status = { ...unmeasured, currentReplicas: current };
  if (current === 0) {
    say("ScalingActive", false, "ScalingDisabled", "scaling is disabled since the replica count of the target is zero");
    return write(turn, autoscaler, { ...status, desiredReplicas: 0 });
  }
  let desired = Math.max(minReplicas, Math.min(maxReplicas, current));
  if (desired === current) {
    const pods = podsOf(turn, autoscaler, target);
    before = { ...before, selector: selectorOfOwner(target) };
    turn.state = mapSet(turn.state, key, before);
    const sharing = autoscalersOf(turn, autoscaler, pods);
    if (sharing.length > 1) {
      const why = `pods by selector ${formatSelector(before.selector!)} are controlled by multiple HPAs: [${sharing.join(" ")}]`;
      say("ScalingActive", false, "AmbiguousSelector", why);
      return write(turn, autoscaler, status);
    }
    const found = metricsOf(turn, autoscaler, pods, current);
    status = { ...status, currentMetrics: found.metrics };
    if (found.replicas === null) {
      turn.note(note.noMetric);
      say("ScalingActive", false, found.reason, `the HPA was unable to compute the replica count: ${found.message}`);
      return write(turn, autoscaler, status);
    }
    const from = `the HPA was able to successfully calculate a replica count from ${found.message}`;
    say("ScalingActive", true, "ValidMetricFound", from);
    const next = limited(autoscaler, turn.config, before, turn.now, current, found.replicas);
    turn.state = mapSet(turn.state, key, next.history);
    if (next.isStabilized) {
      turn.note(note.stabilized);
      // Without `behavior`, only scaling down is stabilized (normalizeDesiredReplicas).
      const isUp = autoscaler.spec.behavior !== undefined && found.replicas >= current;
      const [up, lower, lowest] = isUp ? ["Up", "lower", "lowest"] : ["Down", "higher", "highest"];
      const why = `recent recommendations were ${lower} than current one, applying the ${lowest} recent recommendation`;
      say("AbleToScale", true, `Scale${up}Stabilized`, why);
    } else say("AbleToScale", true, "ReadyForNewScale", "recommended size matches current size");
    if (next.isLimited) turn.note(note.limited);
    say("ScalingLimited", next.isLimited, next.reason, next.message);
    desired = next.replicas;
  }
  status = { ...status, desiredReplicas: desired };
  if (desired === current) return write(turn, autoscaler, status);
  const { namespace = "", name } = target.metadata;
  const resource = resourceOfKind(target.apiVersion, target.kind).name;
  const request = patchRequest(resource, namespace, name, { spec: { replicas: desired } }, { subresource: "scale" });
  return { kind: "call", request, task: { step: "scale", from: current, to: desired, status } };
}

function podsOf(turn: AutoscalerTurn, { metadata }: HorizontalPodAutoscaler, target: ReplicaSet): readonly Pod[] {
  const selector = selectorOfOwner(target);
  const pods = turn.view<Pod>("pods").list(metadata.namespace);
  return pods.filter((pod) => matchesLabels(selector, pod.metadata.labels));
}

/**
 * Returns the keys of the autoscalers in this namespace whose target, by its last known selector, selects at least one
 * of `pods` (hpasControllingPodsUnderSelector).
 */
function autoscalersOf(
  turn: AutoscalerTurn,
  { metadata: { namespace } }: HorizontalPodAutoscaler,
  pods: readonly Pod[],
): readonly string[] {
  return turn
    .view<HorizontalPodAutoscaler>(AUTOSCALERS)
    .list(namespace)
    .map(({ metadata }) => keyFor(namespace ?? "", metadata.name))
    .filter((key) => {
      const selector = mapGet(turn.state, key)?.selector;
      return selector !== undefined && pods.some((pod) => matchesLabels(selector, pod.metadata.labels));
    });
}

interface Found {
  /**
   * The number of replicas that the metrics call for. Null if no metric is valid, or if some metric is invalid and the
   * others would scale down.
   */
  readonly replicas: number | null;
  readonly reason: string;
  readonly message: string;
  readonly metrics: NonNullable<AutoscalerStatus["currentMetrics"]>;
}

/** The highest number of replicas that a metric asks for (computeReplicasForMetrics). */
function metricsOf(
  turn: AutoscalerTurn,
  autoscaler: HorizontalPodAutoscaler,
  pods: readonly Pod[],
  current: number,
): Found {
  const metrics: Found["metrics"][number][] = [];
  let replicas = 0;
  let name = "";
  let reason = "";
  let message = "";
  for (const spec of autoscaler.spec.metrics ?? []) {
    const source = spec.resource ?? spec.containerResource;
    const container = spec.containerResource?.container ?? "";
    const wanted =
      source === undefined
        ? "no metrics returned from this API"
        : replicasFor(turn, { autoscaler, pods, current, resource: source.name, container, target: source.target });
    if (typeof wanted === "string" || source === undefined) {
      if (reason === "") {
        reason = `FailedGet${spec.type}Metric`;
        message = failureOf(spec, String(wanted));
      }
      continue;
    }
    metrics.push(statusOf(spec, source.name, wanted));
    const isUtilization = wanted.utilization !== null;
    if (wanted.replicas <= replicas) continue;
    replicas = wanted.replicas;
    name = `${source.name}${container === "" ? "" : " container"} resource${isUtilization ? " utilization (percentage of request)" : ""}`;
  }
  const isInvalid = metrics.length === 0 || (reason !== "" && replicas < current);
  return isInvalid ? { replicas: null, reason, message, metrics } : { replicas, reason: "", message: name, metrics };
}

function failureOf({ type, resource, containerResource }: MetricSpec, why: string): string {
  const source = resource ?? containerResource;
  if (source === undefined) return `unable to get ${type.toLowerCase()} metric: ${why}`;
  return `failed to get ${source.name} ${source.target.averageUtilization === undefined ? "usage" : "utilization"}: ${why}`;
}

function statusOf({ type, containerResource }: MetricSpec, name: string, { average, utilization }: Wanted) {
  const averageValue = String(formatQuantity(average, name === "memory"));
  const current = { averageValue, ...(utilization === null ? {} : { averageUtilization: utilization }) };
  if (containerResource === undefined) return { type, resource: { name, current } };
  return { type, containerResource: { name, container: containerResource.container, current } };
}

/**
 * Handles the response to scaling the target: records the change in the autoscaler's history, or reports the failure in
 * its status.
 */
function scaled(
  turn: AutoscalerTurn,
  key: string,
  autoscaler: HorizontalPodAutoscaler,
  { from, to, status }: Extract<AutoscalerTask, { readonly step: "scale" }>,
  response: ApiResponse | null,
): Result {
  if (hasFailed(response)) {
    const why = `the HPA controller was unable to update the target scale: ${errorOf(response)}`;
    return write(turn, autoscaler, saying(turn, status, "AbleToScale", false, "FailedUpdateScale", why));
  }
  turn.note(to > from ? note.scaledUp : note.scaledDown);
  const history = mapGet(turn.state, key);
  if (history !== undefined) {
    const change = { replicas: Math.abs(to - from), at: turn.now };
    // No policy has a period of more than half an hour (autoscaling/validation, MaxPeriodSeconds).
    const recent = (samples: History["ups"]) => samples.filter(({ at }) => at > turn.now - 1_800_000_000);
    const ups = recent(history.ups);
    const downs = recent(history.downs);
    const next = to > from ? { ups: [...ups, change], downs } : { ups, downs: [...downs, change] };
    turn.state = mapSet(turn.state, key, { ...history, ...next });
  }
  const what = `the HPA controller was able to update the target scale to ${to}`;
  const done = saying(turn, status, "AbleToScale", true, "SucceededRescale", what);
  return write(turn, autoscaler, { ...done, lastScaleTime: timeOf(turn.wall) });
}

type Said = readonly [type: string, isTrue: boolean, reason: string, message: string];

/** Returns the autoscaler's status with one condition set. */
function saying(turn: AutoscalerTurn, status: AutoscalerStatus, ...said: Said): AutoscalerStatus {
  const [type, isTrue, reason, message] = said;
  const condition: Condition = { type, status: isTrue ? "True" : "False", reason, message };
  return { ...status, conditions: withCondition(status.conditions, condition, timeOf(turn.wall)) };
}

function write(turn: AutoscalerTurn, autoscaler: HorizontalPodAutoscaler, status: AutoscalerStatus): Result {
  if (deepEqual(status, autoscaler.status)) return { kind: "after", us: turn.config.syncUs };
  const next: HorizontalPodAutoscaler = { ...autoscaler, status };
  return { kind: "call", request: updateRequest(next, "status"), task: { step: "status" } };
}
