/** Tries the worst placement that the manifests allow: the pods of a workload on one node, or in one zone. */

import { findCondition } from "../../../models/machinery/conditions.ts";
import type { KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isDeleting } from "../../../models/machinery/meta.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import { HOSTNAME_LABEL, ZONE_LABEL } from "../../../models/machinery/well-known.ts";
import { sumBy } from "../../engine/simulator/collections.ts";
import { entryPointName } from "../cluster/driver/ingress.ts";
import { displayName, displayNameOf, objectNameOf } from "../cluster/driver/names.ts";
import { zoneOf } from "../cluster/driver/nodes.ts";
import { podsByWorkload, podsOf } from "../cluster/driver/workloads.ts";
import { podSpecOf } from "../cluster/manifests/index.ts";
import type { KubectlCommand } from "../cluster/system/requests.ts";
import { isForPeers } from "./application/guesses/service-roles.ts";
import { type Application, withoutNeeds } from "./application/index.ts";
import { isForOnePod, selectsPodsOf, serviceKey } from "./application/selection.ts";
import { isKeptApart } from "./deciding-fields.ts";
import { DRAINS, HANDOVER_SECONDS, includesIncident } from "./expectations.ts";
import { type ModelledState, runExperiment } from "./experiment.ts";
import type { Misplaced } from "./findings/context.ts";
import { WITHOUT_SERVICE } from "./findings/keys.ts";
import type { Incident, IncidentTarget } from "./incidents.ts";
import type { MeasuredSubjects, MeasuredWorkload } from "./meter.ts";
import { budgetOf } from "./observations.ts";
import { untilHeartbeatMs } from "./phases.ts";
import { PLACEMENT_CUT_SHORT } from "./report/findings.ts";
import { durationInWords } from "./report/wording.ts";
import type { Finding, IncidentResult, WorkloadFigures } from "./result.ts";
import { startTimerSeconds, TIMER_SECONDS_MAX } from "./timers.ts";
import { deletionOf, type Trial } from "./trial.ts";
import { downtimeOf, isSilentForever } from "./worst.ts";

/** A failure domain: a node or a zone, which an incident takes down as a whole. */
export interface Domain {
  readonly name: "node" | "zone";
  readonly label: string;
  /** The id of the rule that reports pods which may share such a domain. */
  readonly rule: string;
  readonly incidents: readonly string[];
  readonly of: (node: Node) => string;
}

/** The incidents that take down one node. The worst placement is tried with the first of them that the check runs. */
export const OF_ONE_NODE: readonly string[] = ["node-lost", "node-cut-off", "node-restarted"];

/** The domains, the smallest first. */
export const DOMAINS: readonly Domain[] = [
  {
    name: "node",
    label: HOSTNAME_LABEL,
    rule: "may-share-a-node",
    incidents: OF_ONE_NODE,
    of: ({ metadata }) => metadata.name,
  },
  { name: "zone", label: ZONE_LABEL, rule: "may-share-a-zone", incidents: ["zone-lost"], of: zoneOf },
];

/**
 * The most attempts in which `check` packs the pods of workloads onto one node or into one zone, to test the worst
 * placement. Workloads that need different node pools each take a separate attempt.
 */
const ROUNDS_MAX = 3;
const QUIET_MS = 30_000;

/** A finding for each workload that survives an incident only because of where the scheduler happened to put it. */
export function placementFindings(
  steady: ModelledState,
  watched: MeasuredSubjects,
  incidents: readonly Incident[],
  results: readonly IncidentResult[],
  misplaced: readonly Misplaced[] = [],
): readonly Finding[] {
  const { application } = watched;
  // `missing-namespace` tells of such a budget, so nobody is advised to write a second one.
  const hasMisplacedBudget = ({ name }: MeasuredWorkload) =>
    misplaced.some(
      ({ object, selected }) =>
        object.kind === "PodDisruptionBudget" && selected.map(displayNameOf).includes(displayName(name)),
    );
  const measured = { ...watched, application: withoutNeeds(application) };
  const isPlaced = ({ name }: MeasuredWorkload) => steady.placed.some((one) => displayName(one) === displayName(name));
  const findings = new Map<MeasuredWorkload, Finding>();
  const unfinished: Finding[] = [];
  // Workloads without a Service are moved in runs of their own, so that they take no room from the others.
  const groups = [
    watched.workloads.filter((one) => servicesOf(one, application).length > 0),
    watched.workloads.filter((one) => one.program.services.length === 0),
  ];
  for (const { domain, group } of groups.flatMap((group) => DOMAINS.map((domain) => ({ domain, group })))) {
    const incident = incidents.find(({ name }) => domain.incidents.includes(name));
    const tried = results.filter((result) => result.incident === incident?.name);
    if (incident === undefined || tried.length === 0) continue;
    let left = group.filter(
      (one) =>
        one.wanted > 1 &&
        one.name.kind !== "DaemonSet" &&
        !findings.has(one) &&
        !isPlaced(one) &&
        (domain.name === "zone" || !isForcedApart(one.object, domain.label)) &&
        !tried.some((result) => isDown(one, result)),
    );
    for (let round = 0; round < ROUNDS_MAX && left.length > 0; round++) {
      const target = domainAround(steady.trial, left[0]!, domain);
      const { nodes } = target;
      const trial = packed(steady.trial, left, nodes, application);
      const outside = (one: MeasuredWorkload) =>
        podsOf(trial, one.name).filter((pod) => !nodes.includes(pod.spec.nodeName ?? "")).length;
      const exposed = left.filter((one) => podsOf(trial, one.name).every(isPodReady) && outside(one) < neededBy(one));
      if (exposed.length > 0) {
        const phaseMs = untilHeartbeatMs(trial, nodes);
        const result = runExperiment(trial, incident, target, measured, { phaseMs, isFilmed: false });
        if (result.cutShortBecause !== undefined)
          unfinished.push(...cutShortNotes(exposed, domain, result.cutShortBecause));
        for (const one of exposed) {
          const isBudgeted = budgetOf(trial, one.object) !== undefined || hasMisplacedBudget(one);
          for (const finding of findingOf(one, domain, result, application, isBudgeted)) findings.set(one, finding);
        }
      }
      left = left.slice(1).filter((one) => outside(one) === one.wanted);
    }
  }
  const isDrained = results.some(({ incident }) => includesIncident(DRAINS, incident));
  const drains = (isDrained ? watched.workloads : []).flatMap((one) =>
    simultaneousDrains(one, steady.trial, application, findings.get(one)).map((finding) =>
      hasMisplacedBudget(one) ? { ...finding, missingNamespace: one.name.namespace } : finding,
    ),
  );
  return [...findings.values(), ...drains, ...unfinished];
}

/** Returns the findings that {@link placementFindings} or the worst placement may give, if the right incidents run. */
export function possiblePlacementFindings(
  trial: Trial,
  workloads: readonly MeasuredWorkload[],
): readonly Pick<Finding, "kind" | "namespace" | "name" | "id">[] {
  return workloads
    .filter(({ name, wanted }) => wanted > 1 && name.kind !== "DaemonSet")
    .flatMap(({ name, object }) => {
      const shared = DOMAINS.filter(({ label }) => !isForcedApart(object, label)).map(({ rule }) => rule);
      const keepsPods = (budgetOf(trial, object)?.status?.desiredHealthy ?? 0) > 0;
      return [...shared, PLACEMENT_CUT_SHORT, ...(keepsPods ? [] : ["no-budget"])].map((id) => ({ ...name, id }));
    });
}

function cutShortNotes(workloads: readonly MeasuredWorkload[], domain: Domain, reason: string): readonly Finding[] {
  const text = `may be down longer with its pods in one ${domain.name}, because that run was cut short: ${reason}`;
  return workloads.map(({ name }) => ({ ...name, id: PLACEMENT_CUT_SHORT, key: domain.name, severity: "note", text }));
}

/**
 * Reports a workload that simultaneous drains could take down, because no PodDisruptionBudget protects it. The
 * incidents drain one node at a time, but autoscalers and surge upgrades do not, and only a budget makes them wait.
 */
function simultaneousDrains(
  workload: MeasuredWorkload,
  trial: Trial,
  application: Application,
  ofPlacement: Finding | undefined,
): readonly Finding[] {
  const { name, object, wanted } = workload;
  const [service] = servicesOf(workload, application);
  const needed = neededBy(workload);
  if (wanted <= needed || name.kind === "DaemonSet" || service === undefined) return [];
  const budget = budgetOf(trial, object);
  const { expectedPods = 0, desiredHealthy = 0 } = budget?.status ?? {};
  // `may-share-a-node` tells of a missing budget, and `budget-below-quorum` of a weak one.
  const isTold =
    budget === undefined ? ofPlacement?.id === "may-share-a-node" && ofPlacement.severity === "warning" : needed > 1;
  if (isTold || (budget !== undefined && (expectedPods === 0 || desiredHealthy > 0))) return [];
  const what = budget === undefined ? "no PodDisruptionBudget" : `a budget (${budget.metadata.name}) that keeps no pod`;
  return [
    {
      ...name,
      id: "no-budget",
      severity: "warning",
      field: "spec.replicas",
      text: `has ${what}: simultaneous drains, as by an autoscaler or a surge upgrade, can evict ${needed > 1 ? "most of its members" : `all its ${wanted} pods`} and take Service ${service} down`,
      fix: "give it a PodDisruptionBudget with maxUnavailable: 1",
    },
  ];
}

/** Returns the node or zone that has the first pod of a workload, as the target of an incident. */
export function domainAround(trial: Trial, workload: MeasuredWorkload, domain: Domain): IncidentTarget {
  const home = trial.nodes.find(({ metadata }) => metadata.name === podsOf(trial, workload.name)[0]!.spec.nodeName)!;
  const nodes = trial.nodes.filter((node) => domain.of(node) === domain.of(home)).map(({ metadata }) => metadata.name);
  return { name: domain.of(home), nodes, workload: null, equal: [] };
}

export function spreadAdvice({ label }: Domain): string {
  return `add a topologySpreadConstraint for ${label} with maxSkew: 1 and whenUnsatisfiable: DoNotSchedule`;
}

/** Whether a workload's rules demand that its pods are spread evenly over the values of a label of nodes. */
export function isForcedApart(object: KubeObject, label: string): boolean {
  const { affinity, topologySpreadConstraints = [] } = podSpecOf(object)!;
  return [
    ...(affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...topologySpreadConstraints.filter(
      ({ whenUnsatisfiable, maxSkew }) => whenUnsatisfiable === "DoNotSchedule" && maxSkew === 1,
    ),
  ].some(({ topologyKey, labelSelector }) => topologyKey === label && selectsPodsOf(labelSelector, object));
}

/** Returns the keys of the Services that select all pods of a workload, rather than a single pod. */
function servicesOf({ program }: MeasuredWorkload, { providers }: Application): readonly string[] {
  return program.services.filter((key) => !isForOnePod(providers.get(key)!.service));
}

/** Returns the number of its pods that a workload needs in order to answer requests. */
function neededBy({ wanted, program }: MeasuredWorkload): number {
  const quorum = program.quorum?.value;
  return quorum === undefined ? 1 : Math.max(1, quorum.majority - (quorum.members - wanted));
}

function figuresOf({ name }: MeasuredWorkload, { workloads }: IncidentResult): WorkloadFigures | undefined {
  return workloads.find((one) => displayName(one) === displayName(name));
}

function isDown(workload: MeasuredWorkload, result: IncidentResult): boolean {
  const figures = figuresOf(workload, result);
  return figures !== undefined && figures.readyMin < neededBy(workload);
}

/**
 * Returns a copy of the cluster in which the pods of `workloads` have been moved onto `nodes`, as far as their
 * scheduling rules allow.
 */
export function packed(
  steady: Trial,
  workloads: readonly MeasuredWorkload[],
  nodes: readonly string[],
  { programs }: Application,
): Trial {
  const trial = steady.copy();
  const others = trial.nodes
    .filter(({ metadata, spec }) => !nodes.includes(metadata.name) && spec?.unschedulable !== true)
    .map(({ metadata }) => metadata.name);
  const send = (commands: readonly KubectlCommand[]) => {
    trial.perform(commands, QUIET_MS);
    trial.run(2000);
  };
  const pods = () => {
    const byWorkload = podsByWorkload(trial);
    return workloads.flatMap(({ name }) => byWorkload.get(displayName(name)) ?? []);
  };
  const secondsOf = ({ object, name, wanted }: MeasuredWorkload) => {
    const { terminationGracePeriodSeconds: grace = 30 } = podSpecOf(object)!;
    return wanted * (grace + startTimerSeconds(object) + (programs.get(displayName(name))?.start?.value.seconds ?? 0));
  };
  const limitMs = QUIET_MS + 1000 * Math.min(TIMER_SECONDS_MAX, Math.max(...workloads.map(secondsOf)));
  const wanted = sumBy(workloads, (one) => one.wanted);
  const isRefused = ({ status }: Pod) => findCondition(status?.conditions, "PodScheduled")?.status === "False";
  const isUp = (pod: Pod) => isPodReady(pod) && !isDeleting(pod);
  send(others.map((node) => ({ kind: "cordon", node })));
  // Move one pod of each workload at a time, as a drain with a PodDisruptionBudget would.
  for (let turn = 0; turn < Math.max(...workloads.map((one) => one.wanted)); turn++) {
    const moving = workloads
      .map((one) => podsOf(trial, one.name))
      .filter((all) => !all.some(isRefused))
      .flatMap((all) => all.find(({ spec }) => !nodes.includes(spec.nodeName ?? "")) ?? []);
    if (moving.length === 0) break;
    send(moving.map(objectNameOf).map(deletionOf));
    trial.cluster.runUntil(
      () => pods().filter((pod) => isUp(pod) || isRefused(pod)).length >= wanted && !pods().some(isDeleting),
      limitMs,
      1000,
    );
  }
  send(others.map((node) => ({ kind: "uncordon", node })));
  trial.cluster.runUntil(() => pods().filter(isUp).length >= wanted, limitMs, 1000);
  // Proxies collect changes for a second.
  trial.run(5000);
  return trial;
}

function findingOf(
  workload: MeasuredWorkload,
  domain: Domain,
  result: IncidentResult,
  application: Application,
  isBudgeted: boolean,
): readonly Finding[] {
  const services = servicesOf(workload, application).map((key) => application.providers.get(key)!.service);
  const keys = services.filter((one) => !isForPeers(one, services)).map(serviceKey);
  const [ofService] = result.services
    .filter(
      ({ kind, namespace, name, outageSeconds }) =>
        kind === undefined && outageSeconds > 0 && keys.includes(`${namespace}/${name}`),
    )
    .toSorted((a, b) => b.outageSeconds - a.outageSeconds);
  const figures = figuresOf(workload, result)!;
  const isOfPods = figures.hasNoService && (figures.isDownAtEnd || figures.downSeconds! > HANDOVER_SECONDS);
  const worst = isOfPods ? downtimeOf(figures) : ofService;
  if (worst === undefined) return [];
  const harm = isOfPods ? "leaves it without a ready pod" : `takes ${entryPointName(worst)} down`;
  const isQuorum = neededBy(workload) > 1;
  const isPreferred = domain.name === "node" && isKeptApart(workload.object);
  const time = isSilentForever(worst) ? "forever" : `for ${durationInWords(worst.outageSeconds)}`;
  const isDrainable = domain.name === "node" && !isBudgeted;
  const which = isQuorum ? "most of its members" : `all its ${workload.wanted} pods`;
  return [
    {
      ...workload.name,
      id: domain.rule,
      ...(ofService === undefined && { key: WITHOUT_SERVICE }),
      // The scheduler heeds a preference unless nodes are full, and few workloads must survive the loss of a zone.
      severity: (domain.name === "node" ? !isPreferred : isQuorum) ? "warning" : "note",
      field: "spec.template.spec",
      placementSeconds: isSilentForever(worst) ? null : worst.outageSeconds,
      text: `may have ${which} ${domain.name === "node" ? "on one node" : "in one zone"}, since ${isPreferred ? "its rules only prefer" : "nothing demands"} another placement: ${result.incident} then ${harm} ${time}${isDrainable ? "; without a PodDisruptionBudget, a drain evicts them at once" : ""}`,
      fix: `${spreadAdvice(domain)}${isDrainable ? ", and a budget" : ""}`,
    },
  ];
}
