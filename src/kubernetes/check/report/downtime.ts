import type { Service } from "../../../../models/machinery/kinds/index.ts";
import { EXCLUDE_FROM_LOAD_BALANCERS } from "../../../../models/machinery/well-known.ts";
import { joinNames } from "../../../engine/narration/text.ts";
import { groupBy } from "../../../engine/simulator/collections.ts";
import { entryPointName } from "../../cluster/driver/ingress.ts";
import { displayName, displayNameOf, type ObjectName } from "../../cluster/driver/names.ts";
import { SAYS_RECREATE, writtenFolderOf } from "../application/replication.ts";
import { isForDiagnostics, isForMetrics, isForOnePod } from "../application/selection.ts";
import { AND_A_PROBE } from "../deciding-fields.ts";
import { includesIncident, isPlanned } from "../expectations.ts";
import { declaredPortsOf } from "../findings/ports.ts";
import type { ServedWorkload } from "../fix/unit.ts";
import type { IncidentResult, Risk, ServiceFigures, WorkloadFigures } from "../result.ts";
import { subjectName } from "../worst.ts";
import { parseDisplayName, type RiskDraft, WEIGHTS } from "./draft.ts";
import { durationInWords } from "./wording.ts";

/** The failed requests of one service in one experiment, with the workload that lacked pods. */
interface Loss {
  readonly incident: string;
  readonly service: ServiceFigures;
  /** The workload that caused the loss, or the service itself if no workload is known. */
  readonly culprit: ObjectName;
  readonly figures: WorkloadFigures | undefined;
  readonly workload: ServedWorkload | undefined;
  /**
   * Set if the failed requests came from outside the cluster, and a load balancer sent them to a node that was
   * restarting.
   */
  readonly isOfBalancer?: true;
}

/**
 * The kinds of risk from failed requests. `downtime`: no request is answered, or requests fail for a long time.
 * `dropped-requests`: a few requests fail while pods stop or start. `unnoticed-node`: requests go to a silent node
 * until Kubernetes marks it as not ready. `single-pod-service`: a Service that selects one member is down whenever that
 * member is. `unready-endpoints`: a Service keeps sending requests to pods that are not ready. `restarted-node`: a load
 * balancer still uses a drained node that has shut down.
 */
type Rule =
  | "downtime"
  | "dropped-requests"
  | "unnoticed-node"
  | "single-pod-service"
  | "unready-endpoints"
  | "restarted-node";

/**
 * The longest time that failures can be blamed on a silent node that Kubernetes has not noticed yet. Kubernetes marks
 * such a node within a minute, and may do so twice for a node that is cut off.
 */
const NOTICED_SECONDS = 120;
/**
 * The longest time of failures that still counts as a normal handover between pods. Stopping and starting a pod loses
 * requests for a few seconds, and a load balancer may add some more.
 */
const HANDOVER_SECONDS = 30;

/** A risk for each workload and cause of failed requests, over all incidents and services. */
export function downtimeRisks(
  incidents: readonly IncidentResult[],
  workloads: readonly ServedWorkload[],
): readonly RiskDraft[] {
  const losses = incidents.flatMap((result) => lossesIn(result, workloads)).flatMap(splitByCause);
  const groups = groupBy(losses, (loss) => `${displayName(loss.culprit)} ${ruleOf(loss)} ${causeKeyOf(loss)}`);
  // Losses that matter come first. Of equal ones, that of the workload's own Service comes before those of its clients.
  const isOwn = (loss: Loss) => Number(serviceOf(loss) !== undefined);
  const order = (a: Loss, b: Loss) =>
    Number(isTolerable(a)) - Number(isTolerable(b)) || sizeOf(b) - sizeOf(a) || isOwn(b) - isOwn(a);
  return [...groups.values()].map((group) => draftOf(group.toSorted(order), incidents));
}

function lossesIn(result: IncidentResult, workloads: readonly ServedWorkload[]): readonly Loss[] {
  const figuresOf = (name: string) => result.workloads.find((one) => displayName(one) === name);
  const workloadOf = (name: string) => workloads.find(({ object }) => displayNameOf(object) === name);
  const servicesOf = (name: string) => workloadOf(name)?.services ?? [];
  return result.services
    .filter(({ failedShare, outageSeconds }) => failedShare > 0 || outageSeconds > 0)
    .flatMap((service) => {
      const behind = workloads.filter(({ subjects }) => subjects.includes(subjectName(service)));
      const own = behind.map(({ object }) => displayNameOf(object));
      const hit = own.filter((name) => name === result.target || (figuresOf(name)?.belowWantedSeconds ?? 0) > 0);
      const causes = service.causedBy?.map(displayName) ?? [];
      // The worst cause comes first, but the meter cannot tell apart the workloads behind one Service.
      const named = causes.filter(
        (name, i) => i === 0 || servicesOf(name).some((one) => servicesOf(causes[0]!).includes(one)),
      );
      const names = [named, hit, own].find(({ length }) => length > 0) ?? [entryPointName(service)];
      // Of several workloads, the one that was away longest explains the figure.
      const away = (name: string) => figuresOf(name)?.belowWantedSeconds ?? 0;
      const [name] = names.toSorted((a, b) => away(b) - away(a)) as [string];
      const lossBy = (culprit: string, figures = service): Loss => ({
        incident: result.incident,
        service: figures,
        culprit: parseDisplayName(culprit),
        figures: figuresOf(culprit),
        workload: workloadOf(culprit),
      });
      // A longer outage of a dependency must not hide that the Service's only pod was gone too.
      const only = own.length === 1 && own[0] !== name && service.kind === undefined ? figuresOf(own[0]!) : undefined;
      if (only?.wanted !== 1 || only.readyMin > 0) return [lossBy(name)];
      const { belowWantedSeconds: outageSeconds, recoveredAfterSeconds } = only;
      return [lossBy(name), lossBy(own[0]!, { ...service, outageSeconds, recoveredAfterSeconds })];
    });
}

/**
 * Splits a partial loss in a planned incident into the part that the load balancer caused and the part that the pods
 * caused. In an upgrade, requests from outside fail at each node that restarts, whatever the pods do.
 */
function splitByCause(loss: Loss): readonly Loss[] {
  const { podFailingSeconds, failingSeconds = 0, outageSeconds, recoveredAfterSeconds } = loss.service;
  const isPartial = outageSeconds === 0 && recoveredAfterSeconds !== null;
  if (podFailingSeconds === undefined || !isPartial || !isPlanned(loss.incident)) return [loss];
  const lasting = (seconds: number): Loss => ({ ...loss, service: { ...loss.service, failingSeconds: seconds } });
  return [
    { ...lasting(Math.round(10 * (failingSeconds - podFailingSeconds)) / 10), isOfBalancer: true },
    ...(podFailingSeconds > 0 ? [lasting(podFailingSeconds)] : []),
  ];
}

function secondsOf({ service }: Loss): number {
  const { outageSeconds, failingSeconds, recoveredAfterSeconds } = service;
  if (recoveredAfterSeconds === null) return Number.POSITIVE_INFINITY;
  return outageSeconds > 0 ? outageSeconds : (failingSeconds ?? recoveredAfterSeconds);
}

function shareOf({ service }: Loss): number {
  if (service.recoveredAfterSeconds === null && service.failedShareAtEnd !== undefined) return service.failedShareAtEnd;
  return service.outageSeconds > 0 ? 1 : (service.failedShareMax ?? service.failedShare);
}

/**
 * The downtime that is assumed for a broken version: five minutes, because it stays only until somebody rolls it back.
 */
const ROLLBACK_SECONDS = 300;

function isEndless(loss: Loss): boolean {
  return !Number.isFinite(secondsOf(loss)) && !includesIncident(["rollout-broken"], loss.incident);
}

function sizeOf(loss: Loss): number {
  const seconds = secondsOf(loss);
  if (isEndless(loss)) return WEIGHTS.endlessDowntime * shareOf(loss);
  return (Number.isFinite(seconds) ? Math.min(seconds, WEIGHTS.longDowntime) : ROLLBACK_SECONDS) * shareOf(loss);
}

function ruleOf(loss: Loss): Rule {
  const { incident, service, figures, workload } = loss;
  if (loss.isOfBalancer) return "restarted-node";
  const own = serviceOf(loss);
  if ((figures?.wanted ?? 1) > 1 && own !== undefined && isForOnePod(own)) return "single-pod-service";
  if (figures?.wanted === 1) return "downtime";
  if (service.outageSeconds === 0 && reachesUnreadyPods(loss)) return "unready-endpoints";
  const isPartial = service.outageSeconds === 0 && service.recoveredAfterSeconds !== null;
  if (!isPlanned(incident)) return isPartial && secondsOf(loss) <= NOTICED_SECONDS ? "unnoticed-node" : "downtime";
  // An upgrade restarts each node with the pod of a DaemonSet on it.
  if (workload?.object.kind === "DaemonSet" && incident === "nodes-upgraded") return "unnoticed-node";
  const hadPods = (figures?.readyMin ?? 1) > 0;
  return isPartial || (hadPods && secondsOf(loss) <= HANDOVER_SECONDS) ? "dropped-requests" : "downtime";
}

/**
 * Returns whether the failed requests went through a Service with `publishNotReadyAddresses`. Requests from an Ingress
 * or another program are assumed to use one of the workload's Services that have a cluster IP.
 */
function reachesUnreadyPods(loss: Loss): boolean {
  const own = serviceOf(loss);
  const balanced = loss.workload?.services.filter((one) => one.spec.clusterIP !== "None" && !isForMetrics(one)) ?? [];
  const used = own === undefined ? balanced : [own];
  return used.length > 0 && used.every(({ spec }) => spec.publishNotReadyAddresses === true);
}

function serviceOf({ service, workload }: Loss): Service | undefined {
  return service.kind === undefined
    ? workload?.services.find(({ metadata }) => metadata.name === service.name)
    : undefined;
}

/**
 * Returns the key by which a workload's losses are grouped into risks. All downtime of a single-pod workload is one
 * risk. With more pods, each responsible field gets its own risk.
 */
function causeKeyOf(loss: Loss): string {
  return ruleOf(loss) === "downtime" && loss.figures?.wanted !== 1 ? (fieldOf(loss) ?? "") : "";
}

function fieldOf({ figures }: Loss): string | undefined {
  return /^[a-z][\w.[\]]*/.exec(figures?.decidedBy ?? "")?.[0];
}

/**
 * Builds one risk from a group of losses.
 *
 * @param losses the losses of one workload and cause, the largest first
 */
function draftOf(losses: readonly Loss[], results: readonly IncidentResult[]): RiskDraft {
  const worst = losses[0]!;
  const id = ruleOf(worst);
  const seconds = secondsOf(worst);
  const services = [...new Set(losses.map(({ service }) => entryPointName(service)))];
  const incidents = [...new Set(losses.map(({ incident }) => incident))];
  const key = causeKeyOf(worst);
  const isExpected =
    ["unnoticed-node", "restarted-node", "single-pod-service"].includes(id) || losses.every(isTolerable);
  const risk: Risk = {
    ...worst.culprit,
    id,
    ...(key === "" ? {} : { key }),
    severity: isExpected ? "note" : "warning",
    text: effectOf(losses, services, incidents) + guessedEffectOf(worst.culprit, services, incidents, results),
    incidents,
    services,
    seconds: Number.isFinite(seconds) ? seconds : null,
    ...withOtherCauses(adviceFor(id, worst), losses),
  };
  return {
    risk,
    weight: losses.every(isOfMetrics) ? Math.min(sizeOf(worst), WEIGHTS.metrics) : sizeOf(worst),
    explains: ({ subject, incident }) => {
      const loss = losses.find((one) => one.incident === incident && entryPointName(one.service) === subject);
      return loss === undefined ? 0 : 1 + sizeOf(loss);
    },
  };
}

/**
 * Returns whether a loss is harmless enough to tolerate. A gap in metrics ends by itself. The pods of a DaemonSet
 * cannot hand over to each other without a load balancer, and the clients of a headless Service choose another pod
 * themselves.
 */
function isTolerable(loss: Loss): boolean {
  const service = serviceOf(loss);
  if (ruleOf(loss) === "unready-endpoints" && service?.spec.clusterIP === "None") return true;
  if (isOnlyForNames(loss)) return true;
  if (isEndless(loss)) return false;
  if (isOfMetrics(loss)) return true;
  if (service !== undefined && isForDiagnostics(service)) return true;
  const isAgent = loss.culprit.kind === "DaemonSet" && service?.spec.type !== "LoadBalancer";
  return ruleOf(loss) === "dropped-requests" && (isAgent || service?.spec.clusterIP === "None");
}

/** Whether nothing suggests that a Service gets requests, as for one that only gives a StatefulSet its `serviceName`. */
function isOnlyForNames(loss: Loss): boolean {
  const { clusterIP, ports = [] } = serviceOf(loss)?.spec ?? {};
  return clusterIP === "None" && ports.length === 0 && declaredPortsOf(loss.workload!.object).length === 0;
}

function isOfMetrics(loss: Loss): boolean {
  const service = serviceOf(loss);
  return service !== undefined && isForMetrics(service);
}

/**
 * Describes the effect of a risk, such as `takes Service shop/web down for 351 s in node-lost; also in node-drained`.
 */
function effectOf(losses: readonly Loss[], services: readonly string[], incidents: readonly string[]): string {
  const worst = losses[0]!;
  const seconds = secondsOf(worst);
  const time = `${Number.isFinite(seconds) ? "for " : ""}${durationInWords(seconds)}`;
  const who = services.length === 1 ? services[0]! : `${services[0]} (and ${services.length - 1} more)`;
  const what =
    losses.every(isOfMetrics) && shareOf(worst) === 1
      ? `is down, and with it the metrics of ${who},`
      : shareOf(worst) === 1
        ? `takes ${who} down`
        : `fails ${worst.isOfBalancer ? "up to " : ""}${Math.max(1, Math.round(100 * shareOf(worst)))} % of the requests to ${who}`;
  const others =
    incidents.length === 1
      ? ""
      : `; also in ${incidents.length === 2 ? incidents[1] : `${incidents.length - 1} more incidents`}`;
  return `${what} ${time} in ${worst.incident}${others}`;
}

/** Names the further services that a workload's losses would affect if weakly guessed dependencies were real. */
function guessedEffectOf(
  culprit: ObjectName,
  measured: readonly string[],
  incidents: readonly string[],
  results: readonly IncidentResult[],
): string {
  const guessed = results
    .flatMap(({ incident, services }) => (incidents.includes(incident) ? services : []))
    .filter(({ perhapsCausedBy = [] }) => perhapsCausedBy.some((one) => displayName(one) === displayName(culprit)))
    .map(entryPointName);
  const further = [...new Set(guessed)].filter((name) => !measured.includes(name));
  return further.length === 0 ? "" : `; ${joinNames(further, 2)} may need it too`;
}

type Advice = Pick<Risk, "cause" | "field" | "fix">;

function adviceFor(rule: Rule, worst: Loss): Advice {
  if (rule === "single-pod-service")
    return { cause: "the Service selects one pod of the StatefulSet", fix: "let clients use a Service of all pods" };
  if (rule === "unready-endpoints")
    return {
      cause: "publishNotReadyAddresses: true (the Service keeps pods that are not ready)",
      fix: "set it only on the headless Service with which the members find each other, and give clients another one",
    };
  if (rule === "restarted-node")
    return {
      cause: "requests from outside go to each restarting node until the load balancer's health checks fail",
      fix: `take a node out of the load balancer before it restarts, as with the label ${EXCLUDE_FROM_LOAD_BALANCERS}`,
    };
  if (rule === "unnoticed-node")
    return {
      cause: "Kubernetes sends requests to the pods of a silent node until it marks the node, after about 50 s",
      fix: "let clients retry; more replicas lower the share that fails",
    };
  const { wanted, decidedBy = "" } = worst.figures ?? {};
  const field = fieldOf(worst);
  if (field === undefined) return {};
  const fix = remedyFor(field, worst);
  // `kind` would lead to the top of the object, and the number of pods is what people can change.
  const isAlone = wanted === 1 && field === "kind" && worst.culprit.kind !== "Pod";
  return {
    cause:
      (isAlone || (wanted === 1 && field.endsWith(".volumes")) ? "one pod, and " : "") +
      decidedBy.replace("spec.template.spec.", ""),
    field: isAlone ? "spec.replicas" : field,
    ...(fix === undefined ? {} : { fix }),
  };
}

/**
 * Adds the other causes of a workload's downtime, and their fixes, to the advice. A single risk covers all losses of a
 * single-pod workload, and adding a second pod may not fix every cause.
 */
function withOtherCauses(advice: Advice, losses: readonly Loss[]): Advice {
  if (advice.cause === undefined || ruleOf(losses[0]!) !== "downtime") return advice;
  const others = losses.filter(
    (loss) => ![undefined, "kind", "spec.replicas", fieldOf(losses[0]!)].includes(fieldOf(loss)),
  );
  const long = others.find((loss) => secondsOf(loss) > HANDOVER_SECONDS);
  // Even a short loss counts if each release has it.
  const routine = others.find(
    (loss) => loss.incident === "rollout" && (long === undefined || fieldOf(loss) !== fieldOf(long)),
  );
  // A cause that each release has must not look like one of broken releases only.
  const incidentOf = (loss: Loss) =>
    others.some((one) => one.incident === "rollout" && fieldOf(one) === fieldOf(loss)) ? "rollout" : loss.incident;
  const more = [long, routine].flatMap((loss) =>
    loss === undefined ? [] : { ...adviceFor("downtime", loss), incident: incidentOf(loss) },
  );
  const fixes = [advice, ...more].flatMap(({ fix }) => fix ?? []);
  return {
    ...advice,
    cause: [advice.cause, ...more.map(({ incident, cause }) => `in ${incident}, ${cause}`)].join("; "),
    ...(fixes.length === 0 ? {} : { fix: fixes.join("; ") }),
  };
}

function remedyFor(field: string, { workload, figures }: Loss): string | undefined {
  const { single = "", pauseSeconds } = workload ?? {};
  const isAlone = figures?.wanted === 1 && single !== "";
  if (field.endsWith("preStop") && isAlone && workload?.object.kind !== "DaemonSet")
    return "accept the short gap, because a delay before SIGTERM would run two instances side by side";
  if (field.endsWith("preStop") && pauseSeconds !== undefined) {
    const probe = figures?.remedy?.endsWith(AND_A_PROBE) ? AND_A_PROBE : "";
    return `let a preStop hook sleep for ${pauseSeconds} s or more, within terminationGracePeriodSeconds${probe}`;
  }
  if (field === "spec.replicas" && single === SAYS_RECREATE)
    return "run more replicas only if the program allows it, which Recreate speaks against";
  if (field === "spec.replicas" && isAlone)
    return `replicate it by the program's own means, or accept the downtime; just adding replicas does harm: ${single}`;
  if (field === "spec.replicas" && figures?.wanted === 1 && workload?.autoscaler)
    return `set minReplicas: 2 in autoscaler ${workload.autoscaler.metadata.name}, spread the pods over nodes, and add a PodDisruptionBudget`;
  if (field === "kind" && workload !== undefined && writtenFolderOf(workload.object) !== null)
    return "move its data from the hostPath to a PersistentVolumeClaim first, because a pod on another node would lack them";
  if (field === "kind" && figures?.wanted === 1 && figures.kind === "StatefulSet")
    return `run more members if the program can replicate, or accept the downtime; ${figures.remedy}`;
  // Any other strategy would run two pods at a time.
  if (isAlone && field.startsWith("spec.strategy") && single !== SAYS_RECREATE) return undefined;
  if (figures?.remedy !== undefined) return figures.remedy;
  if (field === "spec.strategy.type")
    return "use RollingUpdate if two of its pods may run at a time, or accept the downtime";
  return /strategy/i.test(field) ? "run enough pods that the others answer while one is replaced" : undefined;
}
