import {
  type ClockReading,
  type Draft,
  type Micros,
  mapDelete,
  mapEach,
  mapGet,
  mapSet,
  type RequestId,
  type Step,
} from "../kernel/index.ts";
import { ApiClientTurn } from "../machinery/client/turn.ts";
import type { Node, PodStatus, Uid } from "../machinery/kinds/index.ts";
import type { CriRequest, PodSnapshot } from "../runtime/types.ts";
import { dueOf, withDue } from "./agenda.ts";
import type { CriCall, KubeletConfig, KubeletState, KubeletTypes, PodWorker, RuntimeView } from "./types.ts";
import { workerWith } from "./worker-with.ts";

/** The name of the single timer for all scheduled tasks of the kubelet. The API client has a separate timer. */
export const KUBELET_TIMER = "kubelet";

/**
 * The scheduled task that looks for runtime calls that have timed out. The timeouts of probes are scheduled
 * individually instead.
 */
export const CALLS_DUE = "calls";

/** The working state of a kubelet during one step. */
export class KubeletTurn extends ApiClientTurn<KubeletTypes> {
  /** Pods to sync before the step ends, in the order in which something happened to them. */
  readonly dirty = new Set<Uid>();

  constructor(clock: ClockReading, state: KubeletState) {
    super(clock, copyOf(state), state.config.api);
  }

  get config(): KubeletConfig {
    return this.state.config;
  }

  worker(uid: Uid): PodWorker | null {
    return mapGet(this.state.workers, uid) ?? null;
  }

  /**
   * Saves the kubelet's state for one pod (its pod worker), and schedules a task for the pod's next timed sync or next
   * probe, whichever is earlier.
   */
  keep(worker: PodWorker): PodWorker {
    this.state.workers = mapSet(this.state.workers, worker.uid, worker);
    let due = worker.dueNow;
    for (const { dueNow } of worker.probes) if (dueNow > 0 && (due === 0 || dueNow < due)) due = dueNow;
    this.due(`pod/${worker.uid}`, due);
    return worker;
  }

  forget(uid: Uid): void {
    const { state } = this;
    state.workers = mapDelete(state.workers, uid);
    state.reports = mapDelete(state.reports, uid);
    state.unreported = state.unreported.filter((one) => one !== uid);
    state.recheck = state.recheck.filter((one) => one !== uid);
    this.due(`pod/${uid}`, 0);
  }

  /** Schedules the named task, or moves it to another time. An `at` of 0 cancels the task. */
  due(name: string, at: Micros): void {
    this.state.agenda = withDue(this.state.agenda, name, at === 0 ? 0 : Math.max(at, 1));
  }

  /** The sandboxes and containers of a pod, as the runtime last reported them. */
  snapshot(uid: Uid): PodSnapshot {
    return mapGet(this.state.runtime.pods, uid) ?? { podUid: uid, sandboxes: [], containers: [] };
  }

  /** Copies the view of the runtime, so that the caller can assign the copy's fields. */
  editRuntime(): Draft<RuntimeView> {
    const { runtime } = this.state;
    const copy: Draft<RuntimeView> = {
      incarnation: runtime.incarnation,
      version: runtime.version,
      isSynced: runtime.isSynced,
      runtime: runtime.runtime,
      restartUnit: runtime.restartUnit,
      pods: runtime.pods,
      images: runtime.images,
      podCIDR: runtime.podCIDR,
      heardNow: runtime.heardNow,
    };
    this.state.runtime = copy;
    return copy;
  }

  /** The latest status that the kubelet has computed for a pod; before the first one, the status in the API. */
  statusOf(worker: PodWorker): PodStatus {
    return mapGet(this.state.reports, worker.uid)?.status ?? worker.pod.status ?? {};
  }

  get ownNode(): Node | null {
    return this.api.view<Node>("nodes").get("", this.config.node);
  }

  /**
   * Sends a request to the container runtime, and returns its ID. `about` names the subject of the request, such as a
   * container ID, and is stored with the pending {@link CriCall} for handling the response.
   */
  ask(podUid: Uid, about: string, request: CriRequest, timeoutUs = this.config.runtimeRequestTimeoutUs): RequestId {
    const id = this.#expect(podUid, request.kind, about, timeoutUs, false);
    this.send(this.config.runtime, { kind: "criCall", id, request });
    return id;
  }

  #expect(podUid: Uid, what: CriCall["what"], about: string, timeoutUs: Micros, isSleep: boolean): RequestId {
    const { state } = this;
    state.ids += 1;
    const id = `${this.config.id}@${state.bootedNow}/cri-${state.ids}`;
    const deadlineNow = this.now + timeoutUs;
    state.calls = mapSet(state.calls, id, { id, podUid, what, about, deadlineNow, isSleep });
    if (what === "probe") this.due(`call/${id}`, deadlineNow);
    else {
      const dueNow = dueOf(state.agenda, CALLS_DUE);
      if (dueNow === 0 || deadlineNow < dueNow) this.due(CALLS_DUE, deadlineNow);
    }
    return id;
  }

  /**
   * Sends the container runtime a request that changes a pod. Returns the pod's worker with the request among its
   * pending calls, so that it counts as busy until the answer.
   */
  call(worker: PodWorker, about: string, request: CriRequest, timeoutUs?: Micros): PodWorker {
    return workerWith(worker, { calls: [...worker.calls, this.ask(worker.uid, about, request, timeoutUs)] });
  }

  /**
   * Starts a lifecycle hook that only sleeps for `us`. No request is sent, but the returned pod worker counts as busy
   * until the sleep ends, as during a call to the runtime.
   */
  sleep(worker: PodWorker, hook: "postStart" | "preStop", about: string, us: Micros): PodWorker {
    return workerWith(worker, { calls: [...worker.calls, this.#expect(worker.uid, hook, about, us, true)] });
  }

  /** Whether a call of this kind to the runtime is in progress. */
  isCalling(what: CriCall["what"]): boolean {
    let isFound = false;
    mapEach(this.state.calls, "", null, (call) => {
      if (call.what === what) isFound = true;
    });
    return isFound;
  }

  /** Whether the kubelet has a runtime call or a lifecycle hook in progress for this container of the pod. */
  isBusyWith(worker: PodWorker, containerId: string): boolean {
    return worker.calls.some((id) => mapGet(this.state.calls, id)?.about === containerId);
  }

  /**
   * Removes and returns a pending call that was answered or abandoned. Returns null if the call has already been
   * removed.
   */
  takeCall(id: RequestId): CriCall | null {
    const call = mapGet(this.state.calls, id) ?? null;
    if (call === null) return null;
    this.state.calls = mapDelete(this.state.calls, id);
    if (call.what === "probe") this.due(`call/${id}`, 0);
    return call;
  }

  /** Sets the timer for the earliest scheduled task, and finishes the step. */
  override end(): Step<KubeletTypes> {
    const { state } = this;
    const next = state.agenda[0]?.at ?? 0;
    if (next !== state.timerNow) {
      if (next === 0) this.cancelTimer(KUBELET_TIMER);
      else this.setTimer(KUBELET_TIMER, Math.max(0, next - this.now));
    }
    state.timerNow = next;
    return super.end();
  }
}

function copyOf(state: KubeletState): KubeletState {
  return {
    kind: "kubelet",
    config: state.config,
    api: state.api,
    bootedNow: state.bootedNow,
    bootedWall: state.bootedWall,
    workers: state.workers,
    reports: state.reports,
    unreported: state.unreported,
    reporting: state.reporting,
    recheck: state.recheck,
    runtime: state.runtime,
    calls: state.calls,
    node: state.node,
    agenda: state.agenda,
    ids: state.ids,
    timerNow: state.timerNow,
  };
}
