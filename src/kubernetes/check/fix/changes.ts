import { scaledValue } from "../../../../models/machinery/int-or-string.ts";
import type { Deployment, Json, KubeObject, Probe, Toleration } from "../../../../models/machinery/kinds/index.ts";
import {
  HOSTNAME_LABEL,
  NOT_READY_TAINT,
  POD_TEMPLATE_HASH_LABEL,
  UNREACHABLE_TAINT,
  ZONE_LABEL,
} from "../../../../models/machinery/well-known.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";
import { singleNodeClaimOf, surgesInRollouts } from "../application/guesses/replication.ts";
import { besides } from "../application/selection.ts";
import { DRAINS, includesIncident, PLANNED, START } from "../expectations.ts";
import { isStandIn } from "../input/rollouts.ts";
import { SILENT_NODES } from "../phases.ts";
import type { ChangeKind } from "../result.ts";
import type { Shortfall } from "./needs.ts";
import { type FixTarget, type ServedWorkload, selectorOfPods, servingContainers, whyNoMorePods } from "./unit.ts";

/** A change to one object: a strategic merge patch, or a new object. */
export interface ManifestChange {
  readonly kind: ChangeKind;
  /** A short description of the change's effect. */
  readonly text: string;
  /** A warning for the author of the manifests, or empty. */
  readonly caution: string;
  /** The patch, or the new object. It includes the object's apiVersion, kind, name and namespace. */
  readonly patch: KubeObject;
  readonly isNew: boolean;
  /** Set for a spread rule that the scheduler must keep. */
  readonly isStrict?: true;
}

const NODES: readonly string[] = [...SILENT_NODES, ...DRAINS, "node-restarted", "master-lost"];
const ROLLOUTS: readonly string[] = ["rollout", "rollout-broken"];

/** For each kind of manifest change that `check --fix` can propose, the incidents whose outcome it can improve. */
const CONCERNS: Readonly<Record<ManifestChange["kind"], readonly string[]>> = {
  replicas: [...NODES, ...PLANNED, ...ROLLOUTS],
  spread: NODES,
  budget: DRAINS,
  strategy: ROLLOUTS,
  readiness: [...NODES, ...PLANNED, ...ROLLOUTS],
  preStop: PLANNED,
  toleration: SILENT_NODES,
  deadline: [START],
};

export function addressesShortfall({ kind }: ManifestChange, { incident }: Shortfall): boolean {
  return includesIncident(CONCERNS[kind], incident);
}

/**
 * Returns all manifest changes that could reduce a workload's downtime or unblock its drains and rollouts, such as more
 * replicas or a PodDisruptionBudget. The most costly come first.
 */
export function candidateChanges(
  unit: FixTarget,
  objects: readonly KubeObject[],
  isStrong: boolean,
): readonly ManifestChange[] {
  return possibleChanges(unit, objects, isStrong ? 3 : 2, isStrong).filter((one) =>
    unit.needs.some((need) => addressesShortfall(one, need)),
  );
}

/**
 * Returns the changes that can be written as a patch for a workload, and are not known to harm it. Both the advice of
 * the report and `--fix` choose from these.
 *
 * @param podsMin the number of pods that the workload gets at least, if it may get more
 * @param isStrict whether its pods must run on different nodes, rather than prefer to
 */
export function possibleChanges(
  unit: FixTarget,
  objects: readonly KubeObject[],
  podsMin: number,
  isStrict: boolean,
): readonly ManifestChange[] {
  const wanted = whyNoMorePods(unit) === "" ? Math.max(unit.wanted, podsMin) : unit.wanted;
  // A patch would replace the lists of a Rollout's pod template, because kustomize has no schema to merge them.
  const isPatchable = ({ kind }: ManifestChange) => !isStandIn(unit.object) || kind === "replicas" || kind === "budget";
  return [
    replicas(unit, wanted),
    wanted < 2 ? null : spread(unit, isStrict),
    budget(unit, wanted, objects),
    strategy(unit, wanted, objects),
    toleration(unit),
    preStop(unit, wanted),
    readiness(unit),
    deadline(unit),
  ].filter((one): one is ManifestChange => one !== null && isPatchable(one));
}

/** Merges changes to one workload. Of two changes of a kind, it keeps the first, unless only the second is strict. */
export function mergeChanges(...lists: readonly (readonly ManifestChange[])[]): readonly ManifestChange[] {
  const ofKinds = Map.groupBy(lists.flat(), ({ kind }) => kind);
  return [...ofKinds.values()].map((alike) => alike.find(({ isStrict }) => isStrict) ?? alike[0]!);
}

const TEMPLATE_KINDS: readonly string[] = ["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet"];

function patchOf({ apiVersion, kind, metadata }: KubeObject, spec: unknown): KubeObject {
  const { name, namespace } = metadata;
  return {
    apiVersion,
    kind,
    metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
    spec,
  } as KubeObject;
}

function change(kind: ManifestChange["kind"], text: string, patch: KubeObject, caution = ""): ManifestChange {
  return { kind, text, caution, patch, isNew: false };
}

function ofPods({ object }: FixTarget, spec: unknown): KubeObject {
  return patchOf(object, { template: { spec } });
}

/** The condition on more replicas for a workload whose manifests do not show that they are safe. */
export const MAY_RUN_TWICE = "the program can run as several instances, which the manifests do not show";

function replicas({ object, wanted, autoscaler, isScalable }: FixTarget, next: number): ManifestChange | null {
  if (next <= wanted) return null;
  const caution = isScalable ? "" : `More replicas only if ${MAY_RUN_TWICE}.`;
  if (autoscaler === null)
    return change("replicas", `${next} replicas instead of ${wanted}`, patchOf(object, { replicas: next }), caution);
  const patch = patchOf(autoscaler, { minReplicas: next, maxReplicas: Math.max(next, autoscaler.spec.maxReplicas) });
  return change("replicas", `at least ${next} replicas instead of ${wanted}`, patch, caution);
}

/** Proposes a change that spreads the pods of one version over different nodes and zones. */
function spread(unit: FixTarget, isStrict: boolean): ManifestChange | null {
  const { object } = unit;
  if (!TEMPLATE_KINDS.includes(object.kind) || object.kind === "DaemonSet") return null;
  const { topologySpreadConstraints = [], affinity } = podSpecOf(object) ?? {};
  const isApart = (key: string) =>
    topologySpreadConstraints.some(({ topologyKey }) => topologyKey === key) ||
    (affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).some(
      ({ topologyKey }) => topologyKey === key,
    );
  const keys = [HOSTNAME_LABEL, ZONE_LABEL].filter((key) => !isApart(key));
  if (keys.length === 0) return null;
  const constraints = keys.map((topologyKey) => ({
    topologyKey,
    maxSkew: 1,
    whenUnsatisfiable: isStrict && topologyKey !== ZONE_LABEL ? "DoNotSchedule" : "ScheduleAnyway",
    labelSelector: selectorOfPods(object),
    // Otherwise, pods of the version before count as well, and the new ones end up together.
    ...(object.kind === "Deployment" ? { matchLabelKeys: [POD_TEMPLATE_HASH_LABEL] } : {}),
  }));
  const patch = ofPods(unit, { topologySpreadConstraints: constraints });
  const spreading = change("spread", "its pods on different nodes and in different zones", patch);
  return isStrict ? { ...spreading, isStrict } : spreading;
}

/**
 * The kinds whose names can clash with a new PodDisruptionBudget. A new budget is named after its workload, unless
 * another object of these kinds has that name.
 */
const NAMESAKES: readonly string[] = ["PodDisruptionBudget", ...TEMPLATE_KINDS];

/**
 * Proposes a PodDisruptionBudget that lets drains evict one pod at a time. An existing budget that allows no eviction
 * is changed even if there is only one pod.
 */
function budget(unit: FixTarget, wanted: number, objects: readonly KubeObject[]): ManifestChange | null {
  const { object, budget: given, wanted: before, majority } = unit;
  // A budget that protects the majority of a quorum stays.
  if (given !== null && wanted - 1 < majority) return null;
  if (given === null) {
    if (wanted < 2 || object.kind === "DaemonSet" || object.kind === "Pod") return null;
    const { name } = object.metadata;
    const others = besides(object, objects).filter((one) => one !== object && NAMESAKES.includes(one.kind));
    const isTaken = others.some((one) => one.metadata.name === name);
    const metadata = { ...object.metadata, name: isTaken ? `${name}-${object.kind.toLowerCase()}` : name };
    const named = { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata };
    const patch = patchOf(named, { maxUnavailable: 1, selector: selectorOfPods(object) });
    return { ...change("budget", "a PodDisruptionBudget, so that drains take one pod at a time", patch), isNew: true };
  }
  const { minAvailable, maxUnavailable } = given.spec;
  const text = "a PodDisruptionBudget that lets drains take a pod";
  const caution = wanted < 2 ? "Drains then end, and the service is silent until its pod runs elsewhere." : "";
  if (maxUnavailable !== undefined)
    return scaledValue(maxUnavailable, wanted, true) > 0
      ? null
      : change("budget", text, patchOf(given, { maxUnavailable: 1 }), caution);
  if (scaledValue(minAvailable ?? 0, Math.max(before, wanted), true) < wanted) return null;
  return change("budget", text, patchOf(given, { minAvailable: wanted - 1 }), caution);
}

/**
 * Proposes a rollout strategy that keeps all old pods until their replacements are ready. If an old and a new pod do
 * not both fit, it removes one old pod first.
 */
function strategy(
  { object, needs, single, majority }: FixTarget,
  wanted: number,
  objects: readonly KubeObject[],
): ManifestChange | null {
  if (object.kind !== "Deployment") return null;
  const { type = "RollingUpdate", rollingUpdate = {} } = (object as Deployment).spec.strategy ?? {};
  if (type === "Recreate") return null;
  const rolling = (text: string, limits: object) =>
    change("strategy", text, patchOf(object, { strategy: { type, rollingUpdate: limits } }));
  if (needs.some(({ figure, incident }) => figure === "blocked" && includesIncident(ROLLOUTS, incident))) {
    if (wanted - 1 < majority) return null;
    if (singleNodeClaimOf(object, objects) === null)
      return rolling("rollouts that stop one pod before they start its successor", { maxUnavailable: 1, maxSurge: 0 });
    const patch = patchOf(object, { strategy: { type: "Recreate", rollingUpdate: null } });
    const caution = "Each rollout then silences the service until the new pod is ready.";
    return change("strategy", "rollouts that stop the old pod first", patch, caution);
  }
  const { maxUnavailable = "25%", maxSurge = "25%" } = rollingUpdate as { maxUnavailable?: string; maxSurge?: string };
  // A successor beside the old pod would be one instance more.
  if (scaledValue(maxUnavailable, wanted, false) === 0 || single !== "") return null;
  const surge = scaledValue(maxSurge, wanted, true) > 0 ? maxSurge : 1;
  return rolling("rollouts that keep each pod until its successor is ready", { maxUnavailable: 0, maxSurge: surge });
}

const TOLERATED = [NOT_READY_TAINT, UNREACHABLE_TAINT];
const TOLERATION_SECONDS = 30;

/** Proposes shorter tolerations, so that a pod on a lost node is replaced sooner. */
function toleration(unit: FixTarget): ManifestChange | null {
  const { object, single, wanted } = unit;
  // More pods are the better answer; and the pods of a StatefulSet wait for their node in any case.
  if ((single === "" && wanted < 2) || object.kind !== "Deployment") return null;
  const { tolerations: given = [], volumes = [] } = podSpecOf(object) ?? {};
  // On another node, the successor would begin without the data; a member of a quorum would run twice.
  if (unit.majority > 0 || (single !== "" && (unit.localData || volumes.some((volume) => "hostPath" in volume))))
    return null;
  const kept = given.filter(({ key }) => !TOLERATED.includes(key ?? ""));
  const short = { operator: "Exists", effect: "NoExecute", tolerationSeconds: TOLERATION_SECONDS } as const;
  const patch = ofPods(unit, { tolerations: [...kept, ...TOLERATED.map((key): Toleration => ({ key, ...short }))] });
  const text = `its pod is replaced ${TOLERATION_SECONDS} s after its node is marked as lost, not 300 s`;
  return change("toleration", text, patch, "A node that is cut off for longer than that loses the pod, too.");
}

const GRACE_SECONDS = 30;

/** Proposes a preStop sleep, so that a program keeps serving until no proxy sends requests to it any more. */
function preStop(unit: FixTarget, wanted: number): ManifestChange | null {
  // With one pod, a pause only seems to help: it hides the gap if the successor starts within it, beside the old pod.
  if (wanted < 2 && unit.object.kind !== "DaemonSet") return null;
  const { pauseSeconds: seconds } = unit;
  const containers = servingContainers(unit).flatMap(([{ name, lifecycle }]) =>
    lifecycle?.preStop === undefined ? [{ name, lifecycle: { preStop: { sleep: { seconds } } } }] : [],
  );
  if (containers.length === 0 || !TEMPLATE_KINDS.includes(unit.object.kind)) return null;
  const { terminationGracePeriodSeconds: grace = GRACE_SECONDS } = podSpecOf(unit.object) ?? {};
  const longer = grace >= 2 * seconds ? {} : { terminationGracePeriodSeconds: grace + seconds };
  const text = `${seconds} s between the decision to stop a pod and SIGTERM`;
  return change("preStop", text, ofPods(unit, { ...longer, containers }), "Needs Kubernetes 1.30 or later.");
}

/**
 * Whether a rollout starts the successor of a single instance beside it. A readiness probe then helps only in the
 * simulation: the real successor cannot use the data while the old pod has it, and never becomes ready.
 */
export function overlapsInRollouts({ object, single, wanted }: ServedWorkload): boolean {
  return single !== "" && wanted <= 1 && surgesInRollouts(object, wanted);
}

/** Proposes readiness probes, so that a pod gets requests only once its program answers. */
function readiness(unit: FixTarget): ManifestChange | null {
  // Members that are not ready cannot find each other through a headless Service.
  if (unit.majority > 0 || overlapsInRollouts(unit)) return null;
  const containers = servingContainers(unit).flatMap(([{ name, readinessProbe, livenessProbe }, port]) =>
    readinessProbe === undefined ? [{ name, readinessProbe: probeLike(livenessProbe, port) }] : [],
  );
  if (containers.length === 0 || !TEMPLATE_KINDS.includes(unit.object.kind)) return null;
  const caution = "A page that says whether the program can serve is better than the bare port.";
  return change("readiness", "a readiness probe", ofPods(unit, { containers }), caution);
}

/**
 * Returns a readiness probe that uses the same check as the liveness probe, because a program that passes that check
 * also answers. Without a liveness probe, it checks the TCP port.
 */
function probeLike(liveness: Probe | undefined, port: number): Json {
  const { httpGet, tcpSocket, exec, grpc } = (liveness ?? {}) as Readonly<Record<string, Json>>;
  const [how = { tcpSocket: { port } }] = Object.entries({ httpGet, tcpSocket, exec, grpc })
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => ({ [key]: value! }));
  return { ...how, periodSeconds: 5 };
}

const DEADLINE_SECONDS = 600;

/**
 * Proposes a longer `progressDeadlineSeconds` for a Deployment: the default, or four times the current value if that is
 * already at least the default.
 */
function deadline({ object }: FixTarget): ManifestChange | null {
  if (object.kind !== "Deployment") return null;
  const { progressDeadlineSeconds: given = DEADLINE_SECONDS } = (object as Deployment).spec;
  const next = given < DEADLINE_SECONDS ? DEADLINE_SECONDS : 4 * given;
  const text = `${next} s to come up before it counts as failed, not ${given} s`;
  return change("deadline", text, patchOf(object, { progressDeadlineSeconds: next }));
}
