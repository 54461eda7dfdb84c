import type { KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isPodTerminal } from "../../../models/machinery/pods.ts";
import { type CycleResult, gateOf, schedulePod, USUAL } from "../../../models/scheduler/framework/cycle.ts";
import { type Lister, type Listers, listersOf } from "../../../models/scheduler/framework/listers.ts";
import { type PodInfo, podInfoOf } from "../../../models/scheduler/framework/pod-info.ts";
import type { Candidate } from "../../../models/scheduler/framework/preemption.ts";
import type { Profile } from "../../../models/scheduler/framework/profile.ts";
import { type Snapshot, snapshotOf, withoutPod, withPod } from "../../../models/scheduler/framework/snapshot.ts";
import { displayNameOf } from "../cluster/driver/names.ts";
import { applyAdmission, objectsOfKind } from "./admission.ts";

export interface Placement {
  readonly pod: PodInfo;
  readonly profile: Profile;
  /** The result of the pod's first scheduling attempt, or null if it was not attempted. */
  readonly result: CycleResult | null;
  readonly node: string | null;
  /** Why the pod has no node, or had none at first. */
  readonly message: string | null;
  /** The node and victims that made room for the pod. */
  readonly preemption: Candidate | null;
}

export interface Placements {
  /** The placement of each pod. The placements are computed lazily, one at a time. */
  readonly placements: Iterable<Placement>;
  /** The pending pods whose `schedulerName` matches no profile. */
  readonly foreign: readonly Pod[];
}

/**
 * Schedules the pending pods, highest priority first, and otherwise in the given order. Each placement affects the
 * following ones. If `allPlugins` is set and no pod is pending, each pod that has a node is scheduled again as if it
 * alone had none.
 */
export function placePods(given: readonly KubeObject[], profiles: readonly Profile[], allPlugins: boolean): Placements {
  const objects = applyAdmission(given);
  const nodes = objectsOfKind<Node>(objects, "Node");
  const pods = objectsOfKind<Pod>(objects, "Pod").filter((pod) => !isPodTerminal(pod));
  const isAssigned = ({ spec }: Pod) => (spec.nodeName ?? "") !== "";
  const waiting = pods.filter((pod) => !isAssigned(pod) && pod.metadata.deletionTimestamp === undefined);
  const profileOf = ({ spec }: Pod) =>
    profiles.find(({ schedulerName }) => schedulerName === (spec.schedulerName ?? "default-scheduler"));
  const cluster = new Cluster(objects, snapshotOf(nodes, pods.filter(isAssigned)), allPlugins);
  const queueOf = (some: readonly Pod[]) =>
    some
      .filter((pod) => profileOf(pod) !== undefined)
      .map(podInfoOf)
      .toSorted((one, two) => two.priority - one.priority);
  const placed = waiting.length > 0 || !allPlugins ? [] : queueOf(pods.filter(isAssigned));
  return {
    placements:
      placed.length > 0
        ? Iterator.from(placed).map((pod) => cluster.placeAgain(pod, profileOf(pod.pod)!))
        : Iterator.from(queueOf(waiting)).map((pod) => cluster.place(pod, profileOf(pod.pod)!)),
    foreign: waiting.filter((pod) => profileOf(pod) === undefined),
  };
}

/**
 * The in-memory cluster on which `seatrial schedule` places pods. Each placed pod is added to it, and so affects later
 * placements.
 */
class Cluster {
  readonly #allPlugins: boolean;
  readonly #written = new Map<string, KubeObject>();
  readonly #listers: Listers;
  #snapshot: Snapshot;
  #start = 0;

  constructor(objects: readonly KubeObject[], snapshot: Snapshot, allPlugins: boolean) {
    this.#snapshot = snapshot;
    this.#allPlugins = allPlugins;
    const listers = listersOf(objects);
    this.#listers = {
      ...listers,
      claims: this.#withWritten(listers.claims),
      volumes: this.#withWritten(listers.volumes),
    };
  }

  place(pod: PodInfo, profile: Profile): Placement {
    const gate = gateOf(profile, pod);
    const nothing = { pod, profile, result: null, node: null, preemption: null };
    if (gate !== null) return { ...nothing, message: gate.status.reasons.join(", ") };
    const result = this.#attempt(pod, profile);
    const { message, preemption } = result;
    if (preemption === null) return { ...nothing, result, node: result.node?.name ?? null, message };
    for (const { id } of preemption.victims) this.#snapshot = withoutPod(this.#snapshot, id, preemption.info.name);
    const node = this.#attempt(pod, profile).node?.name ?? null;
    return { ...nothing, result, node, message, preemption };
  }

  /** Schedules a pod that already has a node as if it had none, without changing the cluster. */
  placeAgain(pod: PodInfo, profile: Profile): Placement {
    const snapshot = withoutPod(this.#snapshot, pod.id, pod.pod.spec.nodeName!);
    const result = schedulePod(profile, this.#listers, snapshot, pod, { ...USUAL, allPlugins: true });
    const { message } = result;
    return { pod, profile, result, node: result.node?.name ?? null, message, preemption: null };
  }

  /** Runs one scheduling cycle for a pod, and assigns the pod to the node that it finds. */
  #attempt(pod: PodInfo, profile: Profile): CycleResult {
    const options = { ...USUAL, start: this.#start, allPlugins: this.#allPlugins };
    const result = schedulePod(profile, this.#listers, this.#snapshot, pod, options);
    this.#snapshot = result.snapshot;
    this.#start = result.nextStart;
    if (result.node === null) return result;
    const cycle = { pod, snapshot: result.snapshot, listers: this.#listers };
    for (const plugin of profile.reserves) {
      const state = result.preFiltered!.filters.find((filter) => filter.plugin.name === plugin.name)?.state ?? null;
      for (const object of plugin.reserve!(state, cycle, result.node).writes)
        this.#written.set(displayNameOf(object), object);
    }
    this.#snapshot = withPod(this.#snapshot, pod, result.node.name);
    return result;
  }

  #withWritten<O extends KubeObject>(lister: Lister<O>): Lister<O> {
    const now = (object: O | null): O | null =>
      object === null ? null : ((this.#written.get(displayNameOf(object)) as O | undefined) ?? object);
    return {
      get: (namespace, name) => now(lister.get(namespace, name)),
      list: (namespace) => lister.list(namespace).map((object) => now(object)!),
    };
  }
}
