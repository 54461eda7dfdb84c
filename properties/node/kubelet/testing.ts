import { emptyOrderedMap, mapDelete, mapGet, mapSet } from "../../../models/kernel/index.ts";
import { KUBELET_DEFAULTS } from "../../../models/kubelet/defaults.ts";
import { API_DEFAULTS } from "../../../models/machinery/client/api.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { ClusterHarness, type Loose, podOf } from "../../cluster/testing.ts";
import { containerOf } from "../testing.ts";

export const S = 1_000_000;

/** The wall-clock time at which the kubelet under test starts. */
export const START = "2026-01-01T00:00:00Z";

const empty = () => emptyOrderedMap<Loose>();
const UID = "Pod-web";

/**
 * Returns a runtime container of the test pod `web`, which started at the same time as its kubelet. Its ID is its name.
 */
export function real(name: string, more: Loose = {}): Loose {
  return containerOf("web", { id: name, container: name, createdAt: 0, startedAt: 0, startedNow: 0, ...more });
}

export function exited(name: string, exitCode: number, more: Loose = {}): Loose {
  return real(name, { state: "exited", exitCode, ...more });
}

/** The spec of a container. */
export function spec(name: string, more: Loose = {}): Loose {
  return { name, image: "web:1", ...more };
}

/** Returns the spec of a pod that requests `cpu` CPUs. */
export function requesting(cpu: string): Loose {
  return { containers: [spec("main", { resources: { requests: { cpu } } })] };
}

/** Returns a test status of a running container, as it appears in a pod's `containerStatuses`. */
export function shown(name: string, more: Loose = {}): Loose {
  const ids = { image: "web:1", containerID: `docker://${name}` };
  return {
    name,
    ...ids,
    state: { running: { startedAt: START } },
    started: true,
    ready: true,
    restartCount: 0,
    ...more,
  };
}

/** A test harness that feeds scripted steps of a kubelet with the pod `web` to the monitor of one property. */
export class KubeletHarness {
  readonly #harness: ClusterHarness;
  #calls = 0;

  /** @param podSpec the spec of the pod `web`, or null to start without a pod */
  constructor(property: ClusterProperty, podSpec: Loose = {}, config: Loose = {}) {
    const state = {
      config: { ...KUBELET_DEFAULTS, api: API_DEFAULTS, node: "node-1", address: "192.168.0.1", ...config },
      api: {
        calls: empty(),
        informers: ["pods", "nodes"].map((resource) => ({ spec: { resource }, synced: true, objects: empty() })),
      },
      bootedNow: 0,
      bootedWall: 0,
      calls: empty(),
      node: { isRegistered: true, isBusy: false, leaseIsBusy: false, lease: null, memoryPressure: false },
      runtime: { isSynced: true, incarnation: 0, pods: empty(), images: [], podCIDR: "10.0.0.0/24" },
    };
    this.#harness = new ClusterHarness(property, ["kubelet-1", "runtime-1", "m1", "m2"], { "kubelet-1": state });
    this.step({});
    if (podSpec !== null) this.pod({ spec: podSpec }).runs();
  }

  get state(): Loose {
    return this.#harness.process("kubelet-1").state;
  }

  get violated(): string | null {
    return this.#harness.violated;
  }

  after(seconds: number): this {
    this.#harness.after(seconds);
    return this;
  }

  step(changes: Loose, input: Loose = { kind: "timer", name: "other" }): this {
    const { now } = this.#harness;
    this.#harness.step("kubelet-1", changes, { ...input, now, wall: now });
    return this;
  }

  /** Advances time by each of the given numbers of seconds in turn, and fires the kubelet's timer after each. */
  tick(...seconds: readonly number[]): this {
    for (const pause of seconds) this.after(pause).step({}, { kind: "timer", name: "kubelet" });
    return this;
  }

  /**
   * Simulates a step in which the informer shows a pod, created by {@link podOf} from `options`, and the pod's worker
   * gets the given fields.
   */
  pod(options: Loose, fields: Loose = {}, name = "web"): this {
    const pod = podOf(name, { ready: false, ...options });
    const first = { uid: pod.metadata.uid, namespace: "default", name, phase: "sync", cause: null, verdict: null };
    const known = mapGet<Loose>(this.state.workers, first.uid) ?? { ...first, calls: [], waitsFor: [], addedNow: 0 };
    const workers = mapSet(this.state.workers, first.uid, { ...known, pod, ...fields });
    return this.step({ workers, api: this.#informed("pods", `default/${name}`, pod) });
  }

  /** Objects are written to the store. No informer shows them. */
  put(...objects: readonly Loose[]): this {
    for (const object of objects) this.#harness.put(object);
    return this;
  }

  node(node: Loose): this {
    return this.step({ api: this.#informed("nodes", "node-1", { metadata: { name: "node-1" }, ...node }) });
  }

  worker(fields: Loose): this {
    return this.step({ workers: this.#workersWith(fields) });
  }

  /** The runtime reports these containers of the pod, in a ready sandbox. */
  runs(...containers: readonly Loose[]): this {
    const sandboxes = [{ id: "Pod-web-0", state: "ready", ip: "10.0.0.2", createdAt: 0 }];
    const { runtime } = this.state;
    return this.step({ runtime: { ...runtime, pods: mapSet(runtime.pods, UID, { sandboxes, containers }) } });
  }

  /** The runtime also has an earlier sandbox of the pod, with the id `old`. */
  hasOldSandbox(): this {
    const { runtime } = this.state;
    const { sandboxes, containers } = mapGet<Loose>(runtime.pods, UID);
    const snapshot = { containers, sandboxes: [...sandboxes, { id: "old", state: "notReady" }] };
    return this.step({ runtime: { ...runtime, pods: mapSet(runtime.pods, UID, snapshot) } });
  }

  report(status: Loose, version = 1): this {
    return this.step({ reports: mapSet(this.state.reports, UID, { status, version }) });
  }

  /** Simulates a call from the kubelet to its runtime about the pod, with a timeout of `seconds`. */
  ask(kind: string, fields: Loose, seconds = 0): this {
    const id = `${++this.#calls}`;
    const about = fields.containerId ?? fields.container ?? "";
    const calls = mapSet(this.state.calls, id, { id, what: kind, about, deadlineNow: this.#harness.now + seconds * S });
    this.step({ calls, workers: this.#workersWith(kind === "probe" ? {} : { calls: [id] }) });
    this.#harness.send("kubelet-1", "runtime-1", { kind: "criCall", id, request: { kind, podUid: UID, ...fields } });
    return this;
  }

  /**
   * Ends the latest runtime call with a result, or with a timeout if `result` is omitted. The call `next` begins in the
   * same step.
   */
  answer(result?: Loose, next?: Loose): this {
    const id = `${this.#calls}`;
    const input = result === undefined ? { kind: "timer", name: "kubelet" } : { kind: "receive" };
    const calls = mapDelete(this.state.calls, id);
    const changes =
      next === undefined
        ? { calls, workers: this.#workersWith({ calls: [] }) }
        : { calls: mapSet(calls, "next", next), workers: this.#workersWith({ calls: ["next"] }) };
    return this.step(changes, { ...input, message: { kind: "criAnswer", id, result } });
  }

  /** Simulates runs of a container's probe with the given outcomes, one per second. */
  probed(containerId: string, probe: string, ...outcomes: readonly boolean[]): this {
    for (const success of outcomes)
      this.after(1).ask("probe", { containerId, probe }).answer({ kind: "probed", success });
    return this;
  }

  /** The kubelet calls the API about its node or lease. */
  call(request: Loose): this {
    this.step({ node: { ...this.state.node } });
    this.#harness.call("kubelet-1", request);
    return this;
  }

  /**
   * Simulates the API server's successful response to a request of the kubelet, with an object that has the given
   * resourceVersion and fields.
   */
  answered(request: Loose, resourceVersion: number, fields: Loose = {}): this {
    const { api } = this.state;
    const response = { kind: "object", object: { metadata: { resourceVersion: `${resourceVersion}` }, ...fields } };
    return this.step({ api: { ...api, calls: mapSet(empty(), "1", { request }) } }).step(
      { api },
      { kind: "receive", message: { kind: "apiAnswer", id: "1", response } },
    );
  }

  #workersWith(fields: Loose) {
    return mapSet(this.state.workers, UID, { ...mapGet<Loose>(this.state.workers, UID), ...fields });
  }

  #informed(resource: string, key: string, object: Loose) {
    const informers = this.state.api.informers.map((one: Loose) =>
      one.spec.resource === resource ? { ...one, objects: mapSet(one.objects, key, object) } : one,
    );
    return { ...this.state.api, informers };
  }
}
