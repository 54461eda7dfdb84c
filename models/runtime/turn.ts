import { type ClockReading, type ProcessId, type RequestId, type Step, Turn } from "../kernel/index.ts";
import type { Uid } from "../machinery/kinds/index.ts";
import { withItem } from "./disk.ts";
import { pluginOf, type RuntimePlugin } from "./plugin.ts";
import type {
  ContainerId,
  CriRequest,
  CriResult,
  PodSnapshot,
  RuntimeConfig,
  RuntimeContainer,
  RuntimeSandbox,
  RuntimeState,
  RuntimeTypes,
} from "./types.ts";

/** The name of a runtime's only timer, which fires when the next program exits or the next operation is due. */
export const RUNTIME_TIMER = "runtime";

export type RequestOf<K extends CriRequest["kind"]> = CriRequest & { readonly kind: K };

/** Handles one kind of request in the call `id` of the process `from`. */
export type CallHandler<K extends CriRequest["kind"]> = (
  turn: RuntimeTurn,
  from: ProcessId,
  id: RequestId,
  request: RequestOf<K>,
) => void;

/** The working state of a runtime during one step. */
export class RuntimeTurn extends Turn<RuntimeTypes> {
  readonly plugin: RuntimePlugin;

  constructor(clock: ClockReading, state: RuntimeState) {
    super(clock, copyOf(state));
    this.plugin = pluginOf(state.config);
  }

  get config(): RuntimeConfig {
    return this.state.config;
  }

  /** Returns a new ID that is unique across all boots of the daemon and the host. */
  newId(): string {
    const { state } = this;
    state.ids += 1;
    return `${this.config.node}-${state.hostBoots}.${state.incarnation}.${state.ids}`;
  }

  container(id: ContainerId): RuntimeContainer | null {
    return this.state.containers.find((container) => container.id === id) ?? null;
  }

  /**
   * Stores a container in memory and on disk. The write is synced, as by containerd (bolt) and docker (CheckpointTo).
   */
  keepContainer(container: RuntimeContainer): void {
    this.state.containers = withItem(this.state.containers, container);
    this.persist({ kind: "container", container }, true);
  }

  /** Stores a sandbox in memory and on disk, synced like a container. */
  keepSandbox(sandbox: RuntimeSandbox): void {
    this.state.sandboxes = withItem(this.state.sandboxes, sandbox);
    this.persist({ kind: "sandbox", sandbox, lastAddress: this.state.lastAddress }, true);
  }

  snapshot(podUid: Uid): PodSnapshot {
    return {
      podUid,
      sandboxes: this.state.sandboxes.filter((sandbox) => sandbox.podUid === podUid).reverse(),
      containers: this.state.containers.filter((container) => container.podUid === podUid),
    };
  }

  /** Keeps a call in progress until `dueNow`, or forever if that is 0. */
  defer(from: ProcessId, id: RequestId, request: CriRequest, dueNow: number): void {
    this.state.operations = [...this.state.operations, { id, from, request, dueNow }];
  }

  /** Answers a call. `changed` is the pod that the call has changed: the answer carries its new snapshot. */
  answer(to: ProcessId, id: RequestId, result: CriResult, changed: Uid | null = null): void {
    const { state } = this;
    if (changed !== null) state.version += 1;
    const { incarnation, version } = state;
    const pod = changed === null ? null : this.snapshot(changed);
    this.send(to, { kind: "criAnswer", id, incarnation, version, result, pod });
  }

  refuse(to: ProcessId, id: RequestId, code: (CriResult & { kind: "error" })["code"], message: string): void {
    this.answer(to, id, { kind: "error", code, message });
  }

  /** Sends the kubelet an event for a change that no call has caused (KEP-3386, GetContainerEvents). */
  event(podUid: Uid): void {
    const { state } = this;
    state.version += 1;
    const { incarnation, version } = state;
    this.send(this.config.kubelet, { kind: "criEvent", incarnation, version, pod: this.snapshot(podUid) });
  }

  /** Sets the timer for whatever is due next, and finishes the step. */
  override end(): Step<RuntimeTypes> {
    const { state } = this;
    const due = nextDue(state);
    if (due !== state.timerNow && due > 0) this.setTimer(RUNTIME_TIMER, Math.max(0, due - this.now));
    if (due === 0 && state.timerNow > 0) this.cancelTimer(RUNTIME_TIMER);
    state.timerNow = due;
    return super.end();
  }
}

function copyOf(state: RuntimeState): RuntimeState {
  return {
    kind: "runtime",
    config: state.config,
    hostBoots: state.hostBoots,
    incarnation: state.incarnation,
    version: state.version,
    sandboxes: state.sandboxes,
    containers: state.containers,
    images: state.images,
    ids: state.ids,
    lastAddress: state.lastAddress,
    podCIDR: state.podCIDR,
    operations: state.operations,
    reserved: state.reserved,
    stalled: state.stalled,
    timerNow: state.timerNow,
  };
}

function nextDue({ containers, operations }: RuntimeState): number {
  let due = 0;
  for (const { state, endsNow } of containers)
    if (state === "running" && endsNow > 0 && (due === 0 || endsNow < due)) due = endsNow;
  for (const { dueNow } of operations) if (dueNow > 0 && (due === 0 || dueNow < due)) due = dueNow;
  return due;
}

/**
 * Returns the time `us` microseconds after `now`, for use as a deadline. The result is at least 1, because a deadline
 * of 0 means that none is set.
 */
export function dueAfter(now: number, us: number): number {
  return Math.max(1, now + us);
}
