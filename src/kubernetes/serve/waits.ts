import type { ApiServerState, CacheEvent } from "../../../models/apiserver/types.ts";
import { secondsTolerated } from "../../../models/controllers/taint-eviction/tolerations.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { KubeObject, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isPodTerminal } from "../../../models/machinery/pods.ts";
import { wallOf } from "../../../models/machinery/time.ts";
import { isNodeReady } from "../cluster/driver/nodes.ts";
import { probeSecondsOf } from "../cluster/driver/workloads.ts";
import { ChangeReader, isHeartbeat } from "./changes.ts";
import type { ServedCluster } from "./cluster.ts";

const SECOND_US = 1_000_000;

/**
 * The longest time, in seconds, that each kind of wait takes in a healthy cluster, such as the wait for a pod to start.
 * A served cluster fast-forwards through at most this much of a wait, and any rest passes in real time.
 */
const SECONDS = {
  /** The time to attach a pod's volumes, pull its images, and create its sandbox. */
  creating: 15,
  /** The time to detach a volume from a lost node, which happens by force after six minutes. */
  detaching: 400,
  /** The time until the node lifecycle controller notices a silent node, or taints it. */
  noticing: 60,
  /** The time until the namespace controller retries emptying a namespace. */
  emptying: 65,
  /** The time for processes to restart and take over the leases of their predecessors. */
  recovering: 20,
  /**
   * The extra seconds that a served cluster may fast-forward beyond a duration from a pod's spec, such as its grace
   * period, probe delays or toleration time.
   */
  margin: 5,
  /**
   * The most time that is skipped for any one wait. The cluster does not skip ahead at all for a toleration of this
   * length or more.
   */
  max: 900,
} as const;

/** The waiting reasons of a container that is starting normally. */
const STARTING: readonly string[] = ["ContainerCreating", "PodInitializing"];

/**
 * How long, by the clients' clock, a served cluster waits before it fast-forwards through a deleted pod's grace period,
 * so that clients can see the pod terminating. The pod disappears sooner if its containers stop earlier.
 */
const TERMINATING_US = 1_200_000;

/** A transitional stage of an object, which is expected to end by itself within `seconds`. */
interface Stage {
  readonly name: "creating" | "probing" | "terminating" | "emptying" | "recovering" | "silent" | "unready" | "tainted";
  readonly seconds: number;
}

const EVICTION: readonly Stage["name"][] = ["silent", "unready", "tainted"];

interface Wait {
  readonly stage: Stage["name"];
  /** The virtual time up to which this wait may be skipped. */
  readonly untilUs: Micros;
  /** The time at which this wait began, by the clients' clock. */
  readonly sinceUs: Micros;
}

/**
 * Tracks the waits of a cluster that can be skipped: for pods to start or stop, for the pods of a lost node to be
 * evicted, for a namespace to be deleted, and for recovery after a fault.
 */
export class SkippableWaits {
  /** When a pod, a node or a namespace has last changed, or a fault has begun or ended, by the clock of the clients. */
  changedAtUs: Micros = Number.NEGATIVE_INFINITY;
  readonly #cluster: ServedCluster;
  /** The current waits, keyed by the UID for a pod, and by resource and name for anything else. */
  readonly #waits = new Map<string, Wait>();
  /** The latest deletions of pods by clients. An empty name stands for a whole namespace. */
  #deletions: readonly { readonly namespace: string; readonly name: string; readonly atUs: Micros }[] = [];
  /** The pods that clients have deleted, and whose containers still run. */
  readonly #deleted = new Map<string, Pod>();
  readonly #changes = new ChangeReader();

  constructor(cluster: ServedCluster) {
    this.#cluster = cluster;
    for (const pod of cluster.objects<Pod>("pods")) this.#enter(pod.metadata.uid!, this.#stageOfPod(pod));
  }

  /** Processes the changes in one step of an API server. Returns whether a pod, a node or a namespace has changed. */
  observe(before: ApiServerState, after: ApiServerState): boolean {
    let hasChanged = false;
    for (const [resource, event] of this.#changes.read(before, after))
      if (this.#take(resource, event)) hasChanged = true;
    if (hasChanged) this.changedAtUs = this.#cluster.clockUs();
    return hasChanged;
  }

  /** Records a client's request if it deletes or evicts pods. */
  onRequest(request: ApiRequest): void {
    if (request.resource !== "pods") return;
    const isEviction = request.verb === "create" && request.subresource === "eviction";
    if (!isEviction && request.verb !== "delete" && request.verb !== "deletecollection") return;
    const { now } = this.#cluster.world;
    const deletion = { namespace: request.namespace, name: "name" in request ? request.name : "", atUs: now };
    this.#deletions = [...this.#deletions.filter(({ atUs }) => atUs > now - SECOND_US / 10), deletion];
  }

  /**
   * Starts a skippable wait when a fault begins on a kubelet, or when any fault ends. `targets` are the affected
   * processes.
   */
  faulted(targets: readonly string[], hasEnded: boolean): void {
    const { world } = this.#cluster;
    if (!hasEnded && !targets.some((id) => world.process(id).config.kind === "kubelet")) return;
    this.changedAtUs = this.#cluster.clockUs();
    const stage: Stage = hasEnded
      ? { name: "recovering", seconds: SECONDS.recovering }
      : { name: "silent", seconds: SECONDS.noticing };
    this.#waits.delete(stage.name);
    this.#enter(stage.name, stage);
  }

  /**
   * Returns the virtual time up to which the cluster may skip ahead. If it may not skip, the result is not later than
   * now.
   *
   * @param faultEndsUs the time at which the next fault ends by itself. Until then, the cluster skips only to evictions
   *   that come before that time.
   */
  skipUntilUs(faultEndsUs: Micros): Micros {
    if (this.#waits.size === 0) return 0;
    const { now } = this.#cluster.world;
    const ownUs = this.#cluster.clockUs();
    let until = 0;
    for (const { stage, untilUs, sinceUs } of this.#waits.values()) {
      if (untilUs <= now || (stage === "terminating" && ownUs < sinceUs + TERMINATING_US)) continue;
      if (faultEndsUs === Number.POSITIVE_INFINITY || (EVICTION.includes(stage) && untilUs < faultEndsUs))
        until = Math.max(until, untilUs);
    }
    return until === 0 || this.#hasClientDeadline() ? 0 : until;
  }

  /** Returns whether a deadline is pending that a client has started by deleting a pod or by tainting a node. */
  #hasClientDeadline(): boolean {
    const cluster = this.#cluster;
    for (const [uid, { metadata, spec }] of this.#deleted) {
      if (wallOf(metadata.deletionTimestamp!) + SECOND_US < cluster.wallUs()) this.#deleted.delete(uid);
      else if (!this.#isLost(spec.nodeName!)) return true;
    }
    return cluster
      .objects<Node>("nodes")
      .some((node) => !this.#isLost(node.metadata.name) && this.#tolerations(node).length > 0);
  }

  #take(resource: string, event: CacheEvent): boolean {
    const { type, object } = event;
    const { uid = "", name, namespace } = object.metadata;
    const isGone = type === "deleted";
    // The namespace controller looks again later, and may then find nothing left.
    if (isGone && this.#waits.delete(`namespaces/${namespace}`))
      this.#enter(`namespaces/${namespace}`, { name: "emptying", seconds: SECONDS.emptying });
    switch (resource) {
      case "pods":
        this.#noteDeletion(event);
        this.#enter(uid, isGone ? null : this.#stageOfPod(object as Pod));
        return true;
      case "nodes":
        if (isHeartbeat(event)) return false;
        this.#enter(`nodes/${name}`, isGone ? null : this.#stageOfNode(object as Node));
        return true;
      case "namespaces":
        this.#enter(`namespaces/${name}`, isGone ? null : this.#stageOfNamespace(object));
        return true;
      default:
        return false;
    }
  }

  #noteDeletion({ type, object, old }: CacheEvent): void {
    const pod = object as Pod;
    const { uid = "", name, namespace, deletionTimestamp } = pod.metadata;
    if (deletionTimestamp === undefined) return;
    if (type === "deleted" || !hasRunningContainer(pod)) this.#deleted.delete(uid);
    else if (old?.metadata.deletionTimestamp === undefined) {
      const since = this.#cluster.world.now - SECOND_US;
      const isOfClient = this.#deletions.some(
        (one) => one.atUs > since && one.namespace === namespace && (one.name === "" || one.name === name),
      );
      if (isOfClient) this.#deleted.set(uid, pod);
    }
  }

  /**
   * Starts the wait for an object's new stage, or ends its wait if `stage` is null. Each stage is skipped only once, so
   * a pod that never becomes ready costs no more than one that does.
   */
  #enter(key: string, stage: Stage | null): void {
    if (stage === null) this.#waits.delete(key);
    else if (this.#waits.get(key)?.stage !== stage.name) {
      const untilUs = this.#cluster.world.now + Math.min(stage.seconds, SECONDS.max) * SECOND_US;
      this.#waits.set(key, { stage: stage.name, untilUs, sinceUs: this.#cluster.clockUs() });
    }
  }

  #stageOfPod(pod: Pod): Stage | null {
    const { metadata, spec, status } = pod;
    // Only a kubelet reports the states of containers, unless a test plays it.
    if (status?.containerStatuses === undefined || !this.#hasKubelet(spec.nodeName)) return null;
    if (metadata.deletionTimestamp !== undefined)
      return hasRunningContainer(pod) && !this.#isLost(spec.nodeName!)
        ? { name: "terminating", seconds: (metadata.deletionGracePeriodSeconds ?? 0) + SECONDS.margin }
        : null;
    const all = [...(status.initContainerStatuses ?? []), ...status.containerStatuses];
    const isFailing = all.some(
      ({ restartCount, state }) => restartCount > 0 || !STARTING.includes(state?.waiting?.reason ?? STARTING[0]!),
    );
    if (isFailing || isPodTerminal(pod)) return null;
    const unready = new Set(all.filter(({ ready, state }) => !ready && state?.running).map(({ name }) => name));
    if (unready.size > 0) {
      // An init container has no probes, and runs for as long as it says.
      const seconds = [...(spec.initContainers ?? []), ...spec.containers].map((container) =>
        unready.has(container.name) ? probeSecondsOf(container) : 0,
      );
      return Math.max(...seconds) === 0 ? null : { name: "probing", seconds: Math.max(...seconds) + SECONDS.margin };
    }
    if (!all.some(({ state }) => state?.waiting !== undefined)) return null;
    const mayDetach = this.#cluster.driver.faults.length > 0 && spec.volumes?.some((one) => one.persistentVolumeClaim);
    return { name: "creating", seconds: mayDetach ? SECONDS.detaching : SECONDS.creating };
  }

  #stageOfNode(node: Node): Stage | null {
    if (isNodeReady(node) || !this.#isLost(node.metadata.name)) return null;
    if (!node.spec?.taints?.some(({ effect }) => effect === "NoExecute"))
      return { name: "unready", seconds: SECONDS.noticing };
    const seconds = this.#tolerations(node).filter((one) => one < SECONDS.max);
    return seconds.length === 0 ? null : { name: "tainted", seconds: Math.max(...seconds) + SECONDS.margin };
  }

  #stageOfNamespace({ metadata }: KubeObject): Stage | null {
    if (metadata.deletionTimestamp === undefined) return null;
    const isEmptied = this.#cluster.processes.some(
      ({ config, status }) => config.kind === "controllerManager" && status === "up",
    );
    return isEmptied ? { name: "emptying", seconds: SECONDS.emptying } : null;
  }

  /**
   * Returns the seconds for which each pod on a node tolerates the node's NoExecute taints. Only pods that are evicted
   * after some time are included.
   */
  #tolerations({ metadata, spec }: Node): readonly number[] {
    const taints = spec?.taints?.filter(({ effect }) => effect === "NoExecute") ?? [];
    if (taints.length === 0) return [];
    return this.#cluster
      .objects<Pod>("pods")
      .filter((pod) => pod.spec.nodeName === metadata.name && pod.metadata.deletionTimestamp === undefined)
      .flatMap((pod) => secondsTolerated(pod, taints) ?? []);
  }

  #hasKubelet(node: string | undefined): boolean {
    return this.#cluster.processes.some(({ config }) => config.kind === "kubelet" && config.node === node);
  }

  /** Whether a fault affects a process of the node. */
  #isLost(node: string): boolean {
    const { driver, world } = this.#cluster;
    return driver.faults.some(({ targets }) => targets.some((id) => world.process(id).host === node));
  }
}

function hasRunningContainer({ status }: Pod): boolean {
  return status?.containerStatuses?.some(({ state }) => state?.running !== undefined) === true;
}
