import type { Deployment, KubeObject, Pod } from "../../../models/machinery/kinds/index.ts";
import { controllerOf } from "../../../models/machinery/meta.ts";
import { BROKEN_REGISTRY, NEW_VERSION } from "../../cluster/driver/images.ts";
import type { ObjectName } from "../../cluster/driver/names.ts";
import { displayName } from "../../cluster/driver/names.ts";
import { isMaster, isNodeReady, zoneOf } from "../../cluster/driver/nodes.ts";
import { podsOf } from "../../cluster/driver/workloads.ts";
import { podSpecOf } from "../../cluster/manifests/index.ts";
import type { KubectlCommand } from "../../cluster/system/requests.ts";
import { resolveClusterRole } from "../../cluster/system/roles.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { groupBy } from "../../simulator/collections.ts";
import type { BlockedOperation } from "./result.ts";
import type { Trial } from "./trial.ts";

/** The target of an incident: some nodes, or one workload. */
export interface IncidentTarget {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly workload: ObjectName | null;
  /** Other targets for which everything is the same. */
  readonly equal: readonly string[];
  /** The targets of both incidents of a pair. */
  readonly parts?: readonly IncidentTarget[];
}

/** The steps of an incident. It yields conditions, and continues when they hold. */
export type IncidentScript = Generator<() => boolean, void>;

export interface Incident {
  readonly name: string;
  /** One sentence. */
  readonly summary: string;
  readonly strikes: "node" | "zone" | "master" | "workload" | "cluster";
  /** Both incidents, if they happen together. */
  readonly pair?: readonly [Incident, Incident];
  readonly course: (trial: Trial, target: IncidentTarget, blocked: BlockedOperation[]) => IncidentScript;
}

const BROKEN_VERSION = `${BROKEN_REGISTRY}/new-version:2`;
const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;

const after = (trial: Trial, ms: number) => {
  const end = trial.nowMs + ms;
  return () => trial.nowMs >= end;
};

function* lose(trial: Trial, { nodes }: IncidentTarget): IncidentScript {
  for (const node of nodes) trial.losePower(node);
  yield after(trial, SECOND_MS);
}

function* restart(trial: Trial, { nodes }: IncidentTarget): IncidentScript {
  for (const node of nodes) trial.losePower(node);
  yield after(trial, 2 * MINUTE_MS);
  for (const node of nodes) trial.powerOn(node);
}

function* cutOff(trial: Trial, { nodes }: IncidentTarget): IncidentScript {
  for (const node of nodes) trial.cutOff(node, 10 * MINUTE_MS);
  yield after(trial, 10 * MINUTE_MS);
}

/** kubectl drain --ignore-daemonsets --delete-emptydir-data. Without --force, it refuses pods without a controller. */
function* drain(trial: Trial, { nodes }: IncidentTarget, blocked: BlockedOperation[]): IncidentScript {
  for (const node of nodes) {
    const bare = trial.pods.find(
      ({ metadata, spec }) => spec.nodeName === node && controllerOf({ metadata } as Pod) === null,
    );
    if (bare !== undefined) {
      trial.kubectl({ kind: "cordon", node });
      const by = `Pod ${bare.metadata.namespace}/${bare.metadata.name}`;
      const reason = "cannot delete Pods that declare no controller (use --force to override)";
      blocked.push({ what: `drain of ${node}`, by, reason });
      continue;
    }
    const answer = trial.kubectl({ kind: "drain", node });
    yield () => answer() !== null;
  }
}

function* upgrade(trial: Trial, target: IncidentTarget, blocked: BlockedOperation[]): IncidentScript {
  for (const node of target.nodes) {
    const one = { ...target, nodes: [node] };
    yield* drain(trial, one, blocked);
    yield* restart(trial, one);
    trial.kubectl({ kind: "uncordon", node });
    yield () => trial.nodes.some((other) => other.metadata.name === node && isNodeReady(other));
  }
}

function* killPod(trial: Trial, { workload }: IncidentTarget): IncidentScript {
  const [pod] = podsOf(trial, workload!);
  if (pod === undefined) return;
  const { name, namespace = "default" } = pod.metadata;
  trial.kubectl({ kind: "delete", resource: "pods", namespace, name, wait: false });
  yield after(trial, SECOND_MS);
}

function rollOut(image: string): Incident["course"] {
  return function* (trial, { workload }) {
    let answer: ReturnType<Trial["kubectl"]>;
    // While a master is lost, a write may fail, and people try again.
    do {
      answer = trial.kubectl(newImage(workload!, image));
      yield () => answer() !== null;
      yield after(trial, SECOND_MS);
    } while (answer()?.kind === "failed");
    yield () => hasArrived(trial, workload!, image);
  };
}

function newImage({ kind, namespace, name }: ObjectName, image: string): KubectlCommand {
  return { kind: "setImage", resource: `${kind.toLowerCase()}s`, namespace, name, container: "*", image };
}

/** Whether all pods of a workload have this image, as far as API servers have heard. */
function hasArrived(trial: Trial, { kind, namespace, name }: ObjectName, image: string): boolean {
  const objects = trial.objects<KubeObject>(`${kind.toLowerCase()}s`);
  const found = objects.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  if (found === undefined || podSpecOf(found)?.containers.some((container) => container.image !== image)) return false;
  const { spec, status, metadata } = found as Deployment;
  const { observedGeneration = 0, updatedReplicas = 0, replicas = 0 } = status ?? {};
  if (observedGeneration < (metadata.generation ?? 0)) return false;
  const { desiredNumberScheduled, updatedNumberScheduled } = (status ?? {}) as Readonly<Record<string, number>>;
  if (kind === "DaemonSet") return (updatedNumberScheduled ?? 0) >= (desiredNumberScheduled ?? 0);
  return updatedReplicas >= (spec.replicas ?? 1) && replicas <= updatedReplicas;
}

const TABLE: readonly (readonly [name: string, Incident["strikes"], Incident["course"], summary: string])[] = [
  ["node-lost", "node", lose, "A node loses power and does not come back."],
  ["node-cut-off", "node", cutOff, "The network of a node is cut for ten minutes."],
  ["node-restarted", "node", restart, "A node loses power and comes back after two minutes."],
  ["node-drained", "node", drain, "Somebody drains a node, as before maintenance."],
  ["nodes-upgraded", "cluster", upgrade, "All nodes are drained and restarted, one after the other."],
  ["zone-lost", "zone", lose, "All nodes of a zone lose power."],
  ["master-lost", "master", lose, "One of the masters loses power."],
  ["pod-killed", "workload", killPod, "A pod is deleted."],
  ["rollout", "workload", rollOut(NEW_VERSION), "A new version is rolled out."],
  ["rollout-broken", "workload", rollOut(BROKEN_VERSION), "A new version is rolled out whose image cannot be pulled."],
];

/** All incidents of `check`, in the order of its results. A new one is a row of the table above. */
export const INCIDENTS: readonly Incident[] = TABLE.map(([name, strikes, course, summary]) => ({
  name,
  summary,
  strikes,
  course,
}));

/** Two incidents at the same time, such as a drain during a rollout. */
export function combineIncidents(one: Incident, other: Incident): Incident {
  return {
    name: `${one.name}+${other.name}`,
    summary: `At the same time: ${one.summary} ${other.summary}`,
    strikes: one.strikes === "workload" ? other.strikes : one.strikes,
    pair: [one, other],
    *course(trial, { parts }, blocked) {
      const courses = [one, other].map((incident, i) => incident.course(trial, parts![i]!, blocked));
      let going = courses.map((course) => ({ course, next: course.next() }));
      while (going.length > 0) {
        const isDue = ({ next }: (typeof going)[number]) => next.done === true || next.value();
        yield () => going.some(isDue);
        going = going
          .map((each) => (isDue(each) ? { ...each, next: each.course.next() } : each))
          .filter(({ next }) => next.done !== true);
      }
    },
  };
}

/** Pairs the targets of two incidents. A node goes with the workloads that have pods on it, a master with all. */
function pairsOf(
  [one, other]: readonly [Incident, Incident],
  steady: Trial,
  workloads: readonly ObjectName[],
): readonly IncidentTarget[] {
  const others = targetsOf(other, steady, workloads);
  return targetsOf(one, steady, workloads).flatMap((first) =>
    others.flatMap((second) => {
      const workload = first.workload ?? second.workload;
      const nodes = [...new Set([...first.nodes, ...second.nodes])];
      const meet =
        workload === null ||
        nodes.length === 0 ||
        one.strikes === "master" ||
        other.strikes === "master" ||
        podsOf(steady, workload).some(({ spec }) => nodes.includes(spec.nodeName ?? ""));
      if (!meet) return [];
      return [{ name: `${first.name}, ${second.name}`, nodes, workload, equal: [], parts: [first, second] }];
    }),
  );
}

const ROLLED: readonly string[] = ["Deployment", "StatefulSet", "DaemonSet"];

/** The targets of an incident that differ, as far as these workloads are concerned. */
export function targetsOf(
  incident: Incident,
  steady: Trial,
  workloads: readonly ObjectName[],
): readonly IncidentTarget[] {
  const { name, strikes, pair } = incident;
  if (pair !== undefined) return pairsOf(pair, steady, workloads);
  const pods = steady.pods;
  const placed = workloads.map((workload) => podsOf(steady, workload, pods).map(({ spec }) => spec.nodeName ?? ""));
  /** Which workloads have how many pods on some nodes. */
  const loadOf = (nodes: readonly string[]) =>
    placed.map((places) => places.filter((node) => nodes.includes(node)).length).join();
  const groups = new Map<string, IncidentTarget>();
  const add = (target: Omit<IncidentTarget, "equal">, load: string) => {
    const known = groups.get(load);
    groups.set(
      load,
      known === undefined ? { ...target, equal: [] } : { ...known, equal: [...known.equal, target.name] },
    );
  };
  const onNodes = (title: string, nodes: readonly string[]) => {
    const load = loadOf(nodes);
    if (/[1-9]/.test(load)) add({ name: title, nodes, workload: null }, load);
  };
  const names = steady.nodes.map(({ metadata }) => metadata.name);
  switch (strikes) {
    case "node":
      for (const node of names) onNodes(node, [node]);
      break;
    case "zone":
      for (const [zone, nodes] of groupBy(steady.nodes, zoneOf))
        if (nodes.length < names.length)
          onNodes(
            zone,
            nodes.map(({ metadata }) => metadata.name),
          );
      break;
    case "cluster":
      onNodes("all nodes", names);
      break;
    case "master": {
      // A single master stands for one that a cloud looks after.
      const masters = mastersOf(steady);
      if (masters.length > 1)
        for (const { name: title, hosts, leads } of masters)
          add({ name: title, nodes: hosts, workload: null }, `${leads} ${loadOf([title])}`);
      break;
    }
    case "workload":
      for (const workload of workloads)
        if (name === "pod-killed" ? workload.kind !== "DaemonSet" : ROLLED.includes(workload.kind))
          add({ name: displayName(workload), nodes: [], workload }, displayName(workload));
  }
  return [...groups.values()];
}

/** The masters, by the names of their nodes, with all their hosts, and what only one of them does at a time. */
function mastersOf({ cluster: { world }, nodes }: Trial) {
  const hosts = world.processes.filter(({ config }) => config.kind === "apiServer").map(({ host }) => host);
  const names = nodes.filter(isMaster).map(({ metadata }) => metadata.name);
  const others = names.filter((name) => !hosts.includes(name));
  return hosts.map((host) => {
    const name = names.includes(host) ? host : (others.shift() ?? host);
    const leads = LEADERS.filter((role) => {
      const leader = resolveClusterRole(role, world.processes);
      return world.processes.some((process) => process.id === leader && process.host === host);
    });
    return { name, hosts: [...new Set([host, name])], leads: leads.join() };
  });
}

const LEADERS = ["leader", "managerLeader", "schedulerLeader"];

/** `node-lost`, or two that happen together: `node-drained+rollout`. */
export function parseIncidentNames(names: readonly string[] | undefined): readonly Incident[] {
  return names === undefined
    ? INCIDENTS
    : names.map((name) => {
        const [first, second, ...more] = name.split("+").map((part) => incidentNamed(part.trim()));
        if (more.length > 0) throw new UsageError(`--incidents ${name}: expected at most two that happen together`);
        return second === undefined ? first! : combineIncidents(first!, second);
      });
}

function incidentNamed(name: string): Incident {
  const known = INCIDENTS.find((incident) => incident.name === name);
  if (known !== undefined) return known;
  const names = INCIDENTS.map((incident) => incident.name).join(", ");
  throw new UsageError(`--incidents ${name}: expected one or more of ${names}, with commas between them`);
}
