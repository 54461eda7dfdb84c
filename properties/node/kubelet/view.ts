import { type Micros, mapEach, mapEntries, mapGet } from "../../../models/kernel/index.ts";
import type { CriCall, KubeletConfig, KubeletState, PodWorker } from "../../../models/kubelet/types.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { Informer } from "../../../models/machinery/client/types.ts";
import type { Container, Node, PodStatus } from "../../../models/machinery/kinds/index.ts";
import type { CriRequest, CriResult, PodSnapshot, RuntimeContainer } from "../../../models/runtime/types.ts";
import type { ClusterContext, ClusterInput } from "../../cluster/cluster-property.ts";
import { containerNamed } from "../../cluster/containers.ts";
import { cachedObject } from "../../cluster/informers.ts";
import { quantityOf } from "../../cluster/objects.ts";
import { ProbeHistory, probeOf } from "./probes.ts";

/** How a call to the runtime has ended. `broken`: the runtime is down, or the kubelet has withdrawn the call. */
export type Outcome = CriResult | { readonly kind: "timeout" | "broken" };

/**
 * How long a container must have run before its kubelet restarted for the new kubelet to keep the results of its
 * earlier startup and readiness probes (KEP-4781).
 */
export const KEPT_US = 10_000_000;

/**
 * A property's view of one incarnation of a kubelet: its state, and what it has heard from its runtime and the API.
 * Times named `…Now` use the kubelet's monotonic clock.
 */
export class KubeletView {
  readonly config: KubeletConfig;
  readonly probes = new ProbeHistory();
  /** The context of the property that is being checked. */
  context: ClusterContext;
  state: KubeletState;
  /** The state before the latest step. */
  before: KubeletState;
  now: Micros;
  wall: Micros;
  /** Whether the kubelet's wall clock has ever jumped. */
  hasJumped = false;
  /**
   * The time of the kubelet's last periodic pass (the firing of its timer) before its latest step, by its monotonic
   * clock. The kubelet must have done all work that was due by then.
   */
  doneNow = -Infinity;
  previousTickNow = -Infinity;
  /** When the kubelet last heard from its runtime. */
  heardNow: Micros;
  /** How many times the kubelet has heard from its runtime again after it counted as down. */
  recoveries = 0;
  /** Since when the kubelet has had a current list of the runtime's containers, or Infinity if it has none. */
  syncedNow = Infinity;
  /**
   * Since when the node has been under memory pressure, or Infinity if it is not (`shortNow`), and the last time at
   * which it was (`lastShortNow`). Both use the kubelet's monotonic clock.
   */
  shortNow = Infinity;
  lastShortNow = -Infinity;
  readonly #id: string;
  readonly #failedHooks = new Set<string>();
  readonly #sightings = new Map<string, { readonly firstNow: Micros; lastNow: Micros }>();
  readonly #memoryBytesMax: number;
  #timerNow = -Infinity;

  constructor(id: string, state: KubeletState, context: ClusterContext) {
    this.#id = id;
    this.context = context;
    this.state = this.before = state;
    this.config = state.config;
    this.now = this.heardNow = state.bootedNow;
    this.wall = state.bootedWall;
    const { capacity, systemMemoryBytes, evictionMemoryBytes } = state.config;
    this.#memoryBytesMax = quantityOf(capacity["memory"]) - systemMemoryBytes - evictionMemoryBytes;
  }

  /** Reports a violation by this kubelet. `what` continues a sentence that begins with its id. */
  violate(what: string, worker?: PodWorker): void {
    this.context.violate(`${this.#id} ${what}`, worker === undefined ? {} : { uid: worker.uid });
  }

  advance(state: KubeletState, input: ClusterInput, isTimer: boolean): void {
    const { now, wall } = input;
    if (wall - now !== this.wall - this.now) this.hasJumped = true;
    this.before = this.state;
    this.state = state;
    this.now = now;
    this.wall = wall;
    this.doneNow = this.#timerNow;
    if (isTimer) this.#timerNow = now;
    if (input.kind === "receive" && input.message.kind.startsWith("cri")) {
      if (now - this.heardNow > this.config.runtimeDownUs) this.recoveries += 1;
      this.heardNow = now;
    }
    this.syncedNow = state.runtime.isSynced ? Math.min(this.syncedNow, now) : Infinity;
    if (this.shortNow !== Infinity) this.lastShortNow = now;
    if (this.before.runtime.pods !== state.runtime.pods || this.before.workers.size !== state.workers.size)
      this.shortNow = this.#usedBytes() > this.#memoryBytesMax ? Math.min(this.shortNow, now) : Infinity;
  }

  /**
   * Records that the kubelet has begun a call to its container runtime, or a lifecycle hook. A postStart hook with
   * `tcpSocket` is recorded as failed, because it fails without a call to the runtime.
   */
  begin(worker: PodWorker, { what, about }: CriCall): void {
    if (what === "postStart" && this.containerOf(worker, about)?.spec.lifecycle?.postStart?.tcpSocket !== undefined)
      this.#failedHooks.add(about);
  }

  /** Returns the runtime call or lifecycle hook that a pod worker has in progress for a container, or undefined. */
  callAbout({ calls }: PodWorker, containerId: string): CriCall | undefined {
    return calls.map((id) => mapGet(this.state.calls, id)).find((call) => call?.about === containerId);
  }

  /** Records the outcome of a call to the runtime. */
  take(request: CriRequest, outcome: Outcome): void {
    if (request.kind === "postStart" && outcome.kind !== "done") this.#failedHooks.add(request.containerId);
    // A failed hook causes one stop. A container that survives it goes on like any other.
    if (request.kind === "stopContainer") this.#failedHooks.delete(request.containerId);
    if (request.kind !== "probe") return;
    const worker = mapGet(this.state.workers, request.podUid);
    const spec = worker && this.containerOf(worker, request.containerId)?.spec;
    const success = outcome.kind === "broken" ? null : outcome.kind === "probed" && outcome.success;
    this.probes.ended(request, spec && probeOf(spec, request.probe), success, this.now);
  }

  /**
   * Returns for how long the named condition has held at every periodic check (tick) of the kubelet. Call this at each
   * check at which the condition holds. Checks skip some rounds of the kubelet, so the name must change whenever
   * something may have interrupted the condition between two checks.
   */
  heldUs(condition: string): Micros {
    const seen = this.#sightings.get(condition);
    if (seen === undefined || seen.lastNow < this.previousTickNow) {
      this.#sightings.set(condition, { firstNow: this.now, lastNow: this.now });
      return 0;
    }
    seen.lastNow = this.now;
    return this.now - seen.firstNow;
  }

  /**
   * Whether the kubelet waits for the answer to a request about a resource, and the request's timeout has not passed.
   * A timeout does not count while the client's timer is late, as it is if a pause came just before it was set. Call
   * this at each periodic check.
   */
  awaits(resource: ResourceName): boolean {
    const { calls, wakeAt } = this.state.api;
    const limitUs = wakeAt > 0 && wakeAt <= this.now ? Infinity : this.config.api.requestTimeoutUs;
    return mapEntries(calls).some(
      ([id, { request, informer }]) =>
        informer < 0 && request.resource === resource && this.heldUs(`call ${id}`) <= limitUs,
    );
  }

  get pods(): Informer | undefined {
    return this.state.api.informers.find(({ spec }) => spec.resource === "pods");
  }

  get node(): Node | null {
    return cachedObject(this.state, "nodes", this.config.node) as Node | null;
  }

  /** Whether the kubelet's pod informer still has the pod of a worker. */
  isInApi({ namespace, name, uid }: PodWorker): boolean {
    return cachedObject(this.state, "pods", `${namespace}/${name}`)?.metadata.uid === uid;
  }

  /**
   * Whether a pod worker is free to act: the kubelet has a current list of the runtime's containers, and the worker
   * waits neither for a runtime call nor for pods that it has preempted.
   */
  isIdle({ calls, waitsFor }: PodWorker): boolean {
    if (!this.state.runtime.isSynced || calls.length > 0) return false;
    return waitsFor.every((uid) => (mapGet(this.state.workers, uid)?.phase ?? "terminated") === "terminated");
  }

  snapshot({ uid }: PodWorker): PodSnapshot {
    return mapGet(this.state.runtime.pods, uid) ?? NOTHING;
  }

  statusOf({ uid }: PodWorker): PodStatus | undefined {
    return mapGet(this.state.reports, uid)?.status;
  }

  real(podUid: string, id: string): RuntimeContainer | undefined {
    return mapGet(this.state.runtime.pods, podUid)?.containers.find((one) => one.id === id);
  }

  /** A container of a pod by its id, with its spec. */
  containerOf(
    worker: PodWorker,
    id: string,
  ): { readonly real: RuntimeContainer; readonly spec: Container } | undefined {
    const real = this.real(worker.uid, id);
    const spec = real && containerNamed(worker.pod.spec, real.container);
    return real && spec && { real, spec };
  }

  /**
   * Whether a running container currently passes its startup or readiness probe. Returns null if either answer is
   * acceptable, because it has only been probed by an earlier incarnation of the kubelet.
   */
  passes(real: RuntimeContainer, probe: "startup" | "readiness"): boolean | null {
    const result = this.probes.of(real.id, probe)?.result ?? null;
    return result ?? (real.startedAt < this.state.bootedWall - KEPT_US ? null : false);
  }

  /**
   * Whether a running container has passed its startup probe, or has none. Returns null if either answer is acceptable,
   * because only an earlier incarnation of the kubelet has probed the container (see {@link passes}).
   */
  hasStarted(spec: Container, real: RuntimeContainer): boolean | null {
    return spec.startupProbe === undefined || this.passes(real, "startup");
  }

  /**
   * Returns why a running container must be killed, regardless of the state of its pod, or null if there is no such
   * reason.
   */
  whyKill(spec: Container, { id, image }: RuntimeContainer): "image" | "liveness" | "startup" | "postStart" | null {
    if (this.#failedHooks.has(id)) return "postStart";
    if (image !== spec.image) return "image";
    if (this.probes.of(id, "liveness")?.result === false) return "liveness";
    return this.probes.of(id, "startup")?.result === false ? "startup" : null;
  }

  #usedBytes(): number {
    let bytes = 0;
    mapEach(this.state.workers, "", null, (worker) => {
      if (worker.phase !== "terminated") for (const one of this.snapshot(worker).containers) bytes += one.memoryBytes;
    });
    return bytes;
  }
}

const NOTHING: PodSnapshot = { podUid: "", sandboxes: [], containers: [] };
