/** Follows the kubelets of a run, and tells properties what each of them knows and does. */
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import { mapDifference, mapEach, mapGet, mapHas, type RequestId } from "../../../models/kernel/index.ts";
import type { CriCall, KubeletState, PodWorker } from "../../../models/kubelet/types.ts";
import type { ApiRequest, ApiResponse } from "../../../models/machinery/api.ts";
import type { PodStatus } from "../../../models/machinery/kinds/index.ts";
import type { CriRequest } from "../../../models/runtime/types.ts";
import type { Monitor } from "../../../src/engine/checkers/property.ts";
import type { ClusterContext, ClusterInput, ClusterMessage } from "../../cluster/cluster-property.ts";
import { FedOnce, sharedByRun } from "../../cluster/shared.ts";
import { KubeletView, type Outcome } from "./view.ts";

/**
 * The name of the kubelet's main timer. Whenever it fires, the kubelet does all work that is due, so properties can
 * then check for late work.
 */
const TIMER = "kubelet";

/**
 * The minimum time between two of the periodic checks in which properties look for work that a kubelet is late with
 * (the listeners' `tick` callback).
 */
const TICK_US = 500_000;

/**
 * The callbacks through which a property observes one kubelet, from its start until it crashes. Within one step of the
 * kubelet, they are called in the order in which they are declared here.
 */
export interface KubeletListener {
  /** The API has answered a request for which the kubelet still waited. */
  answered?(request: ApiRequest, response: ApiResponse): void;
  /** A call to the runtime has ended after `tookUs`. */
  ended?(request: CriRequest, outcome: Outcome, tookUs: number): void;
  /**
   * Called when the kubelet has created a pod worker, or when a worker's pod, its lifecycle phase, or the reason for
   * which the kubelet fails the pod (`verdict`) has changed.
   */
  changed?(worker: PodWorker, old: PodWorker | undefined): void;
  /**
   * Called when a pod worker has begun a call to the container runtime that changes its pod, or a lifecycle hook that
   * sleeps.
   */
  began?(worker: PodWorker, call: CriCall): void;
  /** The kubelet has computed another status of a pod. */
  reported?(worker: PodWorker, status: PodStatus, old: PodStatus | undefined): void;
  /** Called when the kubelet has just done all its due work, so that anything that is due and not done is late. */
  tick?(): void;
  /**
   * Called once for each pod worker when the kubelet has just done all its due work, so that anything still due for
   * that pod is late.
   */
  tickOf?(worker: PodWorker): void;
  /** The kubelet sends its runtime a request about a pod. */
  asks?(worker: PodWorker, request: CriRequest): void;
  /** The kubelet sends the API a request. */
  calls?(request: ApiRequest): void;
}

type Listen = (kubelet: KubeletView) => KubeletListener;

/** The registration of one property that watches kubelets: its context, and the function that creates its listeners. */
interface Watcher {
  readonly context: ClusterContext;
  readonly listen: Listen;
}

type HookName = keyof KubeletListener;

/** Returns a function that calls the named callback of every listener that has it, in the order of the listeners. */
function joinHooks<Name extends HookName>(
  view: KubeletView,
  listeners: readonly { readonly context: ClusterContext; readonly listener: KubeletListener }[],
  name: Name,
): NonNullable<KubeletListener[Name]> {
  type Hook = (first?: unknown, second?: unknown, third?: unknown) => void;
  const hooks = listeners.flatMap(({ context, listener }) =>
    listener[name] === undefined ? [] : { context, hook: listener[name] as Hook },
  );
  const joined: Hook = (first, second, third) => {
    for (let i = 0; i < hooks.length; i++) {
      const { context, hook } = hooks[i]!;
      view.context = context;
      hook(first, second, third);
    }
  };
  return joined;
}

/** The tracking state for one incarnation of a kubelet: its view, its pending runtime calls and its listeners. */
class Watched {
  readonly #view: KubeletView;
  readonly #tell: Required<KubeletListener>;
  readonly #open = new Map<RequestId, { readonly request: CriRequest; readonly sentNow: number }>();
  #tickNow = -Infinity;

  constructor(view: KubeletView, watchers: readonly Watcher[]) {
    this.#view = view;
    const listeners = watchers.map(({ context, listen }) => ({ context, listener: listen(view) }));
    const all = <Name extends HookName>(name: Name) => joinHooks(view, listeners, name);
    this.#tell = {
      answered: all("answered"),
      ended: all("ended"),
      changed: all("changed"),
      began: all("began"),
      reported: all("reported"),
      tick: all("tick"),
      tickOf: all("tickOf"),
      asks: all("asks"),
      calls: all("calls"),
    };
  }

  step(before: KubeletState, after: KubeletState, input: ClusterInput): void {
    const isTimer = input.kind === "timer" && input.name === TIMER;
    this.#view.advance(after, input, isTimer);
    if (input.kind === "receive" && input.message.kind === "apiAnswer") {
      const { id, response } = input.message;
      const request = mapGet(before.api.calls, id)?.request;
      if (request !== undefined) this.#tell.answered(request, response);
    }
    if (before.calls !== after.calls) this.#endCalls(after, input);
    if (before.workers !== after.workers || before.reports !== after.reports) this.#compareAll(before, after);
    if (isTimer && input.now - this.#tickNow >= TICK_US) this.#tick(after, input.now);
  }

  #compareAll(before: KubeletState, after: KubeletState): void {
    mapDifference(before.workers, after.workers, (_, old, now) => {
      if (now !== undefined) this.#compare(now, old);
    });
    mapDifference(before.reports, after.reports, (uid, old, now) => {
      const worker = mapGet(after.workers, uid);
      if (now === undefined || worker === undefined || old?.status === now.status) return;
      this.#tell.reported(worker, now.status, old?.status);
    });
  }

  send(message: ClusterMessage): void {
    if (message.kind === "apiCall") this.#tell.calls(message.request);
    if (message.kind !== "criCall" || !("podUid" in message.request)) return;
    const { id, request } = message;
    const worker = mapGet(this.#view.state.workers, request.podUid);
    this.#open.set(id, { request, sentNow: this.#view.now });
    if (worker === undefined) return;
    this.#tell.asks(worker, request);
    if (request.kind === "probe") this.#view.probes.sent(request, this.#view.now);
  }

  #endCalls({ calls }: KubeletState, input: ClusterInput): void {
    for (const [id, { request, sentNow }] of this.#open) {
      if (mapHas(calls, id)) continue;
      this.#open.delete(id);
      const outcome = outcomeOf(id, input);
      this.#view.take(request, outcome);
      this.#tell.ended(request, outcome, input.now - sentNow);
    }
  }

  #compare(worker: PodWorker, old: PodWorker | undefined): void {
    if (old?.pod !== worker.pod || old.phase !== worker.phase || old.verdict !== worker.verdict)
      this.#tell.changed(worker, old);
    if (old?.calls === worker.calls) return;
    for (const id of worker.calls) {
      const call = old?.calls.includes(id) ? undefined : mapGet(this.#view.state.calls, id);
      if (call === undefined) continue;
      this.#view.begin(worker, call);
      this.#tell.began(worker, call);
    }
  }

  #tick({ workers }: KubeletState, now: number): void {
    this.#view.previousTickNow = this.#tickNow;
    this.#tickNow = now;
    this.#tell.tick();
    mapEach(workers, "", null, this.#tell.tickOf);
  }
}

function outcomeOf(id: RequestId, input: ClusterInput): Outcome {
  if (input.kind === "timer" && input.name === TIMER) return { kind: "timeout" };
  const isAnswer = input.kind === "receive" && input.message.kind === "criAnswer" && input.message.id === id;
  return isAnswer && input.message.kind === "criAnswer" ? input.message.result : { kind: "broken" };
}

const kubeletsOf = sharedByRun((context) => {
  const watchers: Watcher[] = [];
  const watched: (Watched | undefined)[] = [];
  const feed = new FedOnce({
    // A timer that changes nothing matters too: it shows what the kubelet has left undone.
    concerns: { messages: ["criCall", "apiCall"], notes: [] },
    onBoot({ id, index, state }) {
      if (state.kind === "kubelet") watched[index] = new Watched(new KubeletView(id, state, context), watchers);
    },
    onStep({ index }, before, after, input) {
      watched[index]?.step(before as KubeletState, after as KubeletState, input);
    },
    onSend: ({ index }, _to, message) => watched[index]?.send(message),
  });
  return { watchers, feed };
});

/** Returns a monitor that calls `listen` to create a listener each time a kubelet starts. */
export function watchKubelets(context: ClusterContext, listen: Listen): Monitor<ClusterTypes> {
  const { watchers, feed } = kubeletsOf(context);
  watchers.push({ context, listen });
  return feed.with();
}
