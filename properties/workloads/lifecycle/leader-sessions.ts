/** Follows each controller manager while it leads: what it sees, what its controllers request, and what they are told. */
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { ControllerManagerState, ControllerSlot } from "../../../models/controllers/types.ts";
import { emptyOrderedMap, type Micros, mapDifference, mapGet, mapHas } from "../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../../models/machinery/api.ts";
import type { PendingCall } from "../../../models/machinery/client/types.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import type { Evidence, Monitor } from "../../../src/engine/checkers/property.ts";
import type { ClusterContext, ClusterInput, ClusterProcess } from "../../cluster/cluster-property.ts";
import { eachChangedInformer } from "../../cluster/informers.ts";
import { type ClusterLedger, clusterLedgerOf } from "../../cluster/ledger.ts";
import { FedOnce, sharedByRun } from "../../cluster/shared.ts";
import { isMissing, isSuccess, Sync } from "./sync.ts";
import { Views } from "./views.ts";

/**
 * A listener that is called when an informer shows another version of an object. `before` or `after` is undefined if
 * the informer has no object under this key.
 */
type Seen<O> = (key: string, before: O | undefined, after: O | undefined) => void;

/**
 * Describes why a controller's request is wrong, as a phrase that follows the manager's name, or returns null if the
 * request is justified.
 */
type RequestCheck = (request: ApiRequest, sync: Sync) => string | null;

/**
 * Identifies the controller that has made a call, and the key for which it did. Calls of informers and of the leader
 * election have neither.
 */
type CallTag = { readonly slot?: number; readonly key: string } | null;

/** A property that observes each period in which a manager leads. */
interface Watcher {
  readonly context: ClusterContext;
  readonly watch: (session: LeaderSession) => void;
}

/**
 * The period during which one controller manager leads, with what its informers show and what its controllers request.
 * All times use the manager's own clock.
 */
export class LeaderSession {
  readonly ledger: ClusterLedger;
  views = new Views([]);
  /** The contents of the informers before their last change. */
  earlierViews = this.views;
  nowUs: Micros;
  /** The wall-clock time of the manager's last step. */
  wallUs: Micros = 0;
  /**
   * The controller manager's monotonic time, excluding the periods in which its process was paused (unlike
   * {@link nowUs}). Delays of controllers are measured by it.
   */
  awakeUs: Micros = 0;
  /** The context of the property that is setting up its listeners. */
  #context: ClusterContext;
  readonly #process: ClusterProcess;
  #state: ControllerManagerState;
  /** The total time for which the controller manager's process had been paused, as of its last step. */
  #pausedUs: Micros;
  /** The syncs that wait for an answer, by controller and key. */
  readonly #syncs = new Map<string, Sync>();
  /** The index of each controller in the manager's state. A manager always runs the same controllers. */
  readonly #slotIndexes: ReadonlyMap<string, number>;
  readonly #failedAt = new Map<string, Micros>();
  readonly #seen = new Map<ResourceName, Seen<KubeObject>[]>();
  readonly #checks = new Map<string, ((request: ApiRequest, sync: Sync) => void)[]>();
  readonly #stepped: (() => void)[] = [];

  constructor(context: ClusterContext, process: ClusterProcess, state: ControllerManagerState, nowUs: Micros) {
    this.ledger = clusterLedgerOf(context);
    this.#context = context;
    this.#process = process;
    this.#state = state;
    this.#slotIndexes = new Map(state.slots.map(({ name }, at) => [name, at]));
    this.#pausedUs = process.pausedUs ?? 0;
    this.nowUs = nowUs;
  }

  get identity(): string {
    return this.#state.election.identity;
  }

  /** A setting of a controller, as the scenario gives it. */
  setting<T>(controller: string, name: string, byDefault: T): T {
    return (this.#state.config.settings[controller]?.[name] as T | undefined) ?? byDefault;
  }

  /** Returns the work queue and the state of a controller, or undefined if the manager does not run it. */
  slot(controller: string): ControllerSlot | undefined {
    const at = this.#slotIndexes.get(controller);
    return at === undefined ? undefined : this.#state.slots[at];
  }

  /** Whether a controller runs, waits for no answer, and has no failed key that it will try again. */
  isIdle(controller: string): boolean {
    const slot = this.slot(controller);
    return slot?.started === true && slot.tasks.size === 0 && slot.queue.failures.size === 0;
  }

  /**
   * When a request of a controller last failed, by the manager's clock without the periods in which it was paused
   * ({@link awakeUs}).
   */
  failedAt(controller: string): Micros {
    return this.#failedAt.get(controller) ?? 0;
  }

  /**
   * Registers a listener for the changes that the informer of a resource shows. `*` stands for all resources except
   * leases, which change all the time.
   */
  onSeen<O extends KubeObject>(resource: ResourceName, listener: Seen<O>): void {
    this.#seen.set(resource, [...(this.#seen.get(resource) ?? []), listener as Seen<KubeObject>]);
  }

  /**
   * Registers a listener that is called in each step of the controller manager, after the listeners for informer
   * changes ({@link onSeen}), and before the step's requests are checked.
   */
  onStep(listener: () => void): void {
    this.#stepped.push(listener);
  }

  /** Checks each request of a controller, reads included, in the step that makes it. */
  checkRequests(controller: string, checkRequest: RequestCheck): void {
    const violate = this.reporter();
    const check = (request: ApiRequest, sync: Sync) => {
      const wrong = checkRequest(request, sync);
      if (wrong !== null) violate(wrong);
    };
    this.#checks.set(controller, [...(this.#checks.get(controller) ?? []), check]);
  }

  /**
   * Attaches a property to this period of a controller manager's leadership, by calling the property's `watch` function
   * so that it can register its listeners.
   */
  watch({ context, watch }: Watcher): void {
    this.#context = context;
    watch(this);
  }

  /** Returns the function that reports violations of the property that is setting up its listeners. */
  reporter(): (phrase: string, evidence?: Evidence) => void {
    const context = this.#context;
    return (phrase, evidence) => context.violate(`${this.#process.id} ${phrase}`, evidence);
  }

  step(before: ControllerManagerState, state: ControllerManagerState, input: ClusterInput): void {
    this.#state = state;
    const { pausedUs = 0 } = this.#process;
    const ranUs = Math.max(0, input.now - this.nowUs - (pausedUs - this.#pausedUs));
    // Unless its host is slow, a leader takes a step at least once in each retry period of its election.
    this.awakeUs += Math.min(ranUs, state.config.election.retryPeriodUs);
    this.#pausedUs = pausedUs;
    this.nowUs = input.now;
    this.wallUs = input.wall;
    if (state.api.informers !== this.views.informers) this.#look(new Views(state.api.informers));
    for (const listener of this.#stepped) listener();
    if (state.api.calls !== before.api.calls) this.#follow(before, input);
  }

  #look(views: Views): void {
    const old = this.views;
    this.earlierViews = old;
    this.views = views;
    eachChangedInformer(old.informers, views.informers, ({ spec, objects }, earlier) => {
      const known = earlier?.objects ?? emptyOrderedMap<KubeObject>();
      if (known === objects) return;
      const own = this.#seen.get(spec.resource);
      const ofAny = spec.resource === "leases" ? undefined : this.#seen.get("*");
      if (own === undefined && ofAny === undefined) return;
      mapDifference(known, objects, (key, before, after) => {
        if (own !== undefined) for (const listener of own) listener(key, before, after);
        if (ofAny !== undefined) for (const listener of ofAny) listener(key, before, after);
      });
    });
  }

  #follow(before: ControllerManagerState, input: ClusterInput): void {
    const [ended, made]: [PendingCall[], PendingCall[]] = [[], []];
    mapDifference(before.api.calls, this.#state.api.calls, (_id, old, call) => {
      if (((old ?? call)!.tag as CallTag)?.slot === undefined) return;
      if (call === undefined) ended.push(old!);
      else if (old === undefined) made.push(call);
    });
    if (ended.length + made.length === 0) return;
    // A read that is made again after a broken connection keeps its tag.
    const isOnce = (others: readonly PendingCall[]) => (call: PendingCall) =>
      !others.some(({ tag }) => tag === call.tag);
    const answered = new Map(ended.filter(isOnce(made)).map((call) => this.#end(call, input)));
    for (const call of made.filter(isOnce(ended))) this.#begin(call, answered, before);
  }

  #end({ id, request, tag }: PendingCall, input: ClusterInput): readonly [string, Sync] {
    const { slot, key } = tag as NonNullable<CallTag>;
    const message = input.kind === "receive" ? input.message : null;
    const response: ApiResponse | null = message?.kind === "apiAnswer" && message.id === id ? message.response : null;
    if (!isSuccess(response) && !isMissing(response)) this.#failedAt.set(this.#state.slots[slot!]!.name, this.awakeUs);
    const sync = this.#syncs.get(`${slot} ${key}`)!;
    this.#syncs.delete(`${slot} ${key}`);
    sync.exchanges.push({ request, response });
    return [`${slot} ${key}`, sync];
  }

  #begin({ request, tag }: PendingCall, answered: ReadonlyMap<string, Sync>, before: ControllerManagerState): void {
    const { slot, key } = tag as NonNullable<CallTag>;
    const { name, queue } = this.#state.slots[slot!]!;
    // A key that was enqueued during its sync, or by the end of it, is taken again in the step that ends this sync.
    const { dirty, places, failures } = before.slots[slot!]!.queue;
    // When several calls time out in one step, only its new failure shows that, because other syncs enqueue keys too.
    const isTakenAgain =
      (mapHas(dirty, key) && !mapHas(queue.dirty, key)) ||
      (answered.size === 1 && queue.places > places) ||
      mapGet(failures, key) !== mapGet(queue.failures, key);
    const running = isTakenAgain ? undefined : answered.get(`${slot} ${key}`);
    const sync = running ?? new Sync(this.views, mapHas(queue.failures, key));
    this.#syncs.set(`${slot} ${key}`, sync);
    for (const check of this.#checks.get(name) ?? []) check(request, sync);
  }
}

const termsOf = sharedByRun((context) => {
  const watchers: Watcher[] = [];
  const sessions = new Map<ClusterProcess, LeaderSession>();
  const feed = new FedOnce({
    concerns: { changes: ["slots", "informers", "election"], messages: [], notes: [] },
    onStep(process, before, after, input) {
      if (after.kind !== "controllerManager" || !after.election.leading) return;
      let session = sessions.get(process);
      if (session?.identity !== after.election.identity) {
        session = new LeaderSession(context, process, after, input.now);
        sessions.set(process, session);
        for (const watcher of watchers) session.watch(watcher);
      }
      session.step(before as ControllerManagerState, after, input);
    },
  });
  return { watchers, feed };
});

/**
 * Returns the monitor of a property about leading controller managers. `watch` is called each time a manager becomes
 * the leader.
 */
export function eachSession(
  watch: (session: LeaderSession) => void,
): (context: ClusterContext) => Monitor<ClusterTypes> {
  return (context) => {
    const { watchers, feed } = termsOf(context);
    watchers.push({ context, watch });
    return clusterLedgerOf(context).with(feed.with());
  };
}
