import type { AutoscalerConfig } from "../../../models/controllers/horizontal-pod-autoscaler/types.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type {
  HorizontalPodAutoscaler,
  LabelSelector,
  Pod,
  ReplicaSet,
  ScalingRules,
} from "../../../models/machinery/kinds/index.ts";
import { isSuccess, objectOf } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { keyOf, selects, uidOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { isAmbiguous, type Step, wrongCondition, wrongStatus } from "./autoscaler-status.ts";
import { sum } from "./counts.ts";
import { measurementsOf, type Reading, recommendationOf } from "./recommendation.ts";
import { sizeOf } from "./replicasets.ts";
import { followSyncs, reportSync, updatedBy } from "./workload-syncs.ts";

const AUTOSCALERS = "horizontalpodautoscalers";
const SECOND_US: Micros = 1_000_000;

/**
 * The longest `periodSeconds` that an autoscaler's scaling policy may have. Older changes of the replicas cannot affect
 * any policy, so the property discards them.
 */
const PERIOD_MAX_US: Micros = 1800 * SECOND_US;

interface Sample {
  readonly replicas: number;
  readonly atUs: Micros;
}

/**
 * The history of one autoscaler under one leader: its recommendations, and the changes that it has made to its target's
 * replicas.
 */
interface Past {
  readonly uid: string;
  recommendations: readonly Sample[];
  changes: readonly Sample[];
  /** The expected result of the current sync. */
  step: Step;
}

const NO_STEP: Step = { from: 0, to: 0, reasons: {} };

const AMBIGUOUS: Step["reasons"] = { AbleToScale: "SucceededGetScale", ScalingActive: "AmbiguousSelector" };

/**
 * Checks that each sync of an autoscaler sets exactly the replicas that its metrics and policies call for. An
 * autoscaler that takes the name of a deleted one may inherit its history, so it is not checked until the next leader
 * takes over.
 */
export const autoscalersFollowTheirMetrics: ClusterProperty = {
  id: "workloads/apps/autoscalers-follow-their-metrics",
  kind: "always",
  components: ["horizontal-pod-autoscaler"],
  summary:
    "Each sync of an autoscaler sets exactly the replicas that its metrics, tolerance, stabilization windows, policies and limits give, and its status says so.",
  source: "kubernetes pkg/controller/podautoscaler/horizontal.go, reconcileAutoscaler",
  monitor(context) {
    const pasts = new Map<string, Past>();
    /** The selector of the pods that each autoscaler measured last, by leader and autoscaler. */
    const selections = new Map<string, { readonly uid: string; readonly selector: LabelSelector }>();
    followSyncs(context, "horizontal-pod-autoscaler", (sync, request) => {
      const { request: last, response = null } = sync.exchanges.at(-1) ?? {};
      const { view, now, wall } = sync.moments.at(-1)!;
      const { namespace, name } = sync.owner.metadata;
      const autoscaler = view.named<HorizontalPodAutoscaler>(AUTOSCALERS, namespace, name);
      if (autoscaler === undefined || (last?.verb !== "get" && last?.verb !== "patch")) return;
      // A sync that ends here leaves the status as it is.
      const status = (request === null ? autoscaler : updatedBy<HorizontalPodAutoscaler>(request, AUTOSCALERS))?.status;
      const report = (wrong: string | null) => {
        if (wrong !== null) reportSync(context, sync, `reports a status, but ${wrong}`);
      };
      if (!isSuccess(response))
        return report(wrongCondition(status, { AbleToScale: `Failed${last.verb === "get" ? "Get" : "Update"}Scale` }));
      const key = `${sync.leader.identity} ${keyOf(autoscaler)}`;
      const past = pasts.get(key);
      const target = objectOf<ReplicaSet>(response)!;
      const measures = last.verb === "get" && isWithinLimits(autoscaler, sizeOf(target));
      if (measures) selections.set(key, { uid: uidOf(autoscaler), selector: target.spec.selector });
      if (past !== undefined && past.uid !== uidOf(autoscaler)) return;
      if (last.verb === "patch") {
        if (past === undefined) return;
        const recent = past.changes.filter(({ atUs }) => now - atUs < PERIOD_MAX_US);
        past.changes = [...recent, { replicas: past.step.to - past.step.from, atUs: now }];
        return report(wrongStatus(status, past.step, wall));
      }
      const current = sizeOf(target);
      const pods = view.all<Pod>("pods", namespace).filter((pod) => selects(target.spec.selector, pod.metadata.labels));
      const recommendations = [{ replicas: current, atUs: now }];
      const known: Past = past ?? { uid: uidOf(autoscaler), recommendations, changes: [], step: NO_STEP };
      pasts.set(key, known);
      // An autoscaler that shares pods with another stops (validateAndParseSelector).
      const rivals = view.all(AUTOSCALERS, namespace).flatMap((other) => {
        const selection = other === autoscaler ? undefined : selections.get(`${sync.leader.identity} ${keyOf(other)}`);
        const shares = measures && selection && pods.some((pod) => selects(selection.selector, pod.metadata.labels));
        return shares ? [{ isCertain: selection.uid === uidOf(other) }] : [];
      });
      const stops = rivals.some(({ isCertain }) => isCertain || isAmbiguous(status));
      const reading = { autoscaler, config: sync.config as AutoscalerConfig, current, pods, wall };
      known.step = { from: current, ...(stops ? { to: current, reasons: AMBIGUOUS } : rightStep(reading, known, now)) };
      const why = wrongScale(request, known);
      if (why !== null) reportSync(context, sync, why);
      else if (request?.verb !== "patch") report(wrongStatus(status, known.step, wall));
    });
    return leadersOf(context).with();
  },
};

function wrongScale(request: ApiRequest | null, { step: { from, to } }: Past): string | null {
  const set = request?.verb === "patch" ? sizeOf(request.patch as unknown as ReplicaSet) : from;
  if (set === to) return null;
  return `${set === from ? `leaves its target at ${from}` : `scales its target from ${from} to ${set}`} replicas, but ${to} are right`;
}

function isWithinLimits(
  { spec: { minReplicas = 1, maxReplicas } }: HorizontalPodAutoscaler,
  replicas: number,
): boolean {
  return replicas > 0 && minReplicas <= replicas && replicas <= maxReplicas;
}

/**
 * Returns the replicas that an autoscaler's sync should set and the reasons that it should report, and records its
 * recommendation in `past`. A target with zero replicas is not scaled.
 */
function rightStep(reading: Reading, past: Past, now: Micros): Omit<Step, "from"> {
  const { autoscaler, config, current } = reading;
  const { minReplicas = 1, maxReplicas, behavior } = autoscaler.spec;
  const AbleToScale = "SucceededGetScale";
  if (current === 0) return { to: 0, reasons: { AbleToScale, ScalingActive: "ScalingDisabled" } };
  if (!isWithinLimits(autoscaler, current)) return { to: within(minReplicas, current, maxReplicas), reasons: {} };
  const measurements = measurementsOf(reading);
  const replicas = recommendationOf(measurements, current);
  if (replicas === null) {
    const ScalingActive = `FailedGet${autoscaler.spec.metrics?.[measurements.indexOf(null)]?.type}Metric`;
    return { to: current, reasons: { AbleToScale, ScalingActive }, measurements };
  }
  const downSeconds = behavior?.scaleDown?.stabilizationWindowSeconds;
  const downUs = downSeconds === undefined ? config.downscaleStabilizationUs : downSeconds * SECOND_US;
  const upUs = (behavior?.scaleUp?.stabilizationWindowSeconds ?? 0) * SECOND_US;
  const ofLast = (us: Micros) => past.recommendations.filter(({ atUs }) => now - atUs < us);
  const highest = Math.max(replicas, ...ofLast(downUs).map((one) => one.replicas));
  const lowest = Math.min(replicas, ...ofLast(upUs).map((one) => one.replicas));
  past.recommendations = [...ofLast(Math.max(upUs, downUs)), { replicas, atUs: now }];
  const limited = (least: number, stable: number, most: number) => {
    const to = within(least, stable, most);
    const direction = behavior !== undefined && replicas >= current ? "Up" : "Down";
    const cut = to === maxReplicas ? "TooManyReplicas" : "ScaleUpLimit";
    const raised = to === minReplicas ? "TooFewReplicas" : "ScaleDownLimit";
    const reasons = {
      AbleToScale: stable === replicas ? "ReadyForNewScale" : `Scale${direction}Stabilized`,
      ScalingActive: "ValidMetricFound",
      ScalingLimited: to === stable ? "DesiredWithinRange" : to < stable ? cut : raised,
    };
    return { to, reasons, measurements };
  };
  if (behavior === undefined) return limited(minReplicas, highest, Math.min(maxReplicas, Math.max(2 * current, 4)));
  const least = Math.max(minReplicas, current - allowedChange(behavior.scaleDown, -1, current, past, now));
  const most = Math.min(maxReplicas, current + allowedChange(behavior.scaleUp, 1, current, past, now));
  return limited(least, within(lowest, current, highest), most);
}

/**
 * Returns by how many replicas the scaling policies allow a target to grow (`sign` 1) or shrink (`sign` -1) now.
 * Percentages round up.
 */
function allowedChange(rules: ScalingRules | undefined, sign: number, current: number, { changes }: Past, now: Micros) {
  const { policies = [], selectPolicy } = rules ?? {};
  if (selectPolicy === "Disabled") return 0;
  const allowed = policies.map(({ type, value, periodSeconds }) => {
    const changed = sum(changes, ({ replicas, atUs }) => (now - atUs < periodSeconds * SECOND_US ? replicas : 0));
    return (type === "Pods" ? value : Math.ceil(((current - changed) * value) / 100)) - sign * changed;
  });
  return Math.max(0, selectPolicy === "Min" ? Math.min(...allowed) : Math.max(...allowed));
}

function within(least: number, value: number, most: number): number {
  return Math.min(most, Math.max(least, value));
}
