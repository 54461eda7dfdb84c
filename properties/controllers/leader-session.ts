/** Follows the stream of controller events while a manager leads, and tells the properties that listen. */
import type { ControllerManagerState } from "../../models/controllers/types.ts";
import { emptyOrderedMap, type Micros, mapDifference, type ProcessId } from "../../models/kernel/index.ts";
import type { ApiRequest, ResourceName } from "../../models/machinery/api.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { isNotFound, isSuccess } from "../../models/machinery/status.ts";
import type { Evidence } from "../../src/engine/checkers/property.ts";
import type { ClusterContext, ClusterInput, ClusterProcess } from "../cluster/cluster-property.ts";
import { eachChangedInformer } from "../cluster/informers.ts";
import { type ClusterLedger, clusterLedgerOf, subMap } from "../cluster/ledger.ts";
import { View } from "../cluster/view.ts";
import type { ControllerEvent, ControllerReport, ControllerStep } from "./events.ts";
import { ControllerStatus } from "./status.ts";
import { type Exchange, type Moment, Sync } from "./sync.ts";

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

/** Listens to the syncs of one controller. It hears only of syncs that make a request. */
export interface SyncListener<O extends KubeObject = KubeObject> {
  requested?(sync: Sync<O>, exchange: Exchange): void;
  answered?(sync: Sync<O>, exchange: Exchange): void;
  /** `isQueuedAgain`: the key waits for a retry, or was enqueued during the sync. */
  ended?(sync: Sync<O>, isQueuedAgain: boolean): void;
}

/** A property that observes each period in which a manager leads. */
export interface Watcher {
  readonly context: ClusterContext;
  readonly watch: (session: LeaderSession) => void;
}

/**
 * The period during which one controller manager leads, with what its informers show and what its controllers request.
 * A later leader remembers nothing from an earlier one. All times use the manager's own clock.
 */
export class LeaderSession {
  readonly ledger: ClusterLedger;
  /** The manager's process. */
  readonly id: ProcessId;
  /** The manager's identity in the leader election, which is new after each start. */
  readonly identity: string;
  view = new View([]);
  /** The contents of the informers before their last change. */
  earlierView = this.view;
  nowUs: Micros;
  /** The wall-clock time of the manager's last step. */
  wallUs: Micros = 0;
  /**
   * The controller manager's monotonic time, excluding the periods in which its process was paused (unlike
   * {@link nowUs}). Delays of controllers are measured by it.
   */
  awakeUs: Micros = 0;
  /** The number of lists that the informers have received. A list skips the watch events before it. */
  lists = 0;
  /** The context of the property that is setting up its listeners. */
  #context: ClusterContext;
  readonly #process: ClusterProcess;
  readonly #config: ControllerManagerState["config"];
  #reports: readonly ControllerReport[];
  /** The index of each controller in the reports. A manager always runs the same controllers. */
  readonly #indexes: ReadonlyMap<string, number>;
  readonly #statuses: (ControllerStatus | undefined)[] = [];
  /** The total time for which the controller manager's process had been paused, as of its last step. */
  #pausedUs: Micros;
  /** The smallest offset by which the wall clock has been ahead of the monotonic clock. */
  #leastOffsetUs: Micros = Number.POSITIVE_INFINITY;
  readonly #listsOf = new Map<ResourceName, number>();
  /** The syncs in progress, by controller and key. */
  readonly #running = new Map<string, Sync>();
  readonly #latest = new Map<string, Map<string, Sync>>();
  readonly #open = new Map<string, readonly [Sync, Exchange]>();
  readonly #failedAt = new Map<string, Micros>();
  readonly #seen = new Map<ResourceName, Seen<KubeObject>[]>();
  readonly #listeners = new Map<string, SyncListener[]>();
  readonly #stepped: (() => void)[] = [];
  readonly #settled: (() => void)[] = [];
  readonly #lateReports: (() => void)[] = [];

  constructor(
    context: ClusterContext,
    process: ClusterProcess,
    { config, election }: ControllerManagerState,
    { controllers }: ControllerStep,
    nowUs: Micros,
  ) {
    this.ledger = clusterLedgerOf(context);
    this.id = process.id;
    this.identity = election.identity;
    this.#context = context;
    this.#process = process;
    this.#config = config;
    this.#reports = controllers;
    this.#indexes = new Map(controllers.map(({ name }, at) => [name, at]));
    this.#pausedUs = process.pausedUs ?? 0;
    this.nowUs = nowUs;
  }

  get moment(): Moment {
    return { view: this.view, now: this.nowUs, wall: this.wallUs };
  }

  /** The wall-clock time that the manager's timers have certainly reached: they do not notice a forward jump. */
  get timerWallUs(): Micros {
    return this.nowUs + this.#leastOffsetUs;
  }

  /** The names of the controllers that the manager runs. */
  get controllerNames(): readonly string[] {
    return [...this.#indexes.keys()];
  }

  /** A setting of a controller, as the scenario gives it. */
  setting<T>(controller: string, name: string, byDefault: T): T {
    return (this.#config.settings[controller]?.[name] as T | undefined) ?? byDefault;
  }

  /**
   * Returns the work that a controller has in progress or planned, or undefined if the manager does not run it. The
   * result stays the same object until the controller changes.
   */
  controller(name: string): ControllerStatus | undefined {
    const at = this.#indexes.get(name);
    if (at === undefined) return undefined;
    const report = this.#reports[at]!;
    if (this.#statuses[at]?.report !== report) this.#statuses[at] = new ControllerStatus(report);
    return this.#statuses[at];
  }

  /** Whether a controller runs, waits for no answer, and has no failed key that it will try again. */
  isIdle(controller: string): boolean {
    return this.controller(controller)?.isIdle === true;
  }

  /**
   * When a request of a controller last failed, by the manager's clock without the periods in which it was paused
   * ({@link awakeUs}).
   */
  failedAt(controller: string): Micros {
    return this.#failedAt.get(controller) ?? 0;
  }

  /** The number of lists that the informer of a resource has received. */
  listsOf(resource: ResourceName): number {
    return this.#listsOf.get(resource) ?? 0;
  }

  /**
   * Returns a map that has, for each key of a controller, the latest sync that has made a request. The session keeps
   * these only from the first call on.
   */
  latestSyncs<O extends KubeObject = KubeObject>(controller: string): ReadonlyMap<string, Sync<O>> {
    return subMap(this.#latest, controller) as Map<string, Sync<O>>;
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
   * changes ({@link onSeen}), and before those for syncs.
   */
  onStep(listener: () => void): void {
    this.#stepped.push(listener);
  }

  /** Registers a listener that is called at the end of each step, after the listeners for syncs. */
  afterStep(listener: () => void): void {
    this.#settled.push(listener);
  }

  listen<O extends KubeObject>(controller: string, listener: SyncListener<O>): void {
    this.#listeners.set(controller, [...(this.#listeners.get(controller) ?? []), listener as SyncListener]);
  }

  /** Checks each request of a controller, reads included, in the step that makes it. */
  checkRequests(controller: string, checkRequest: RequestCheck, violate = this.reporter()): void {
    this.listen(controller, {
      requested(sync, { request }) {
        const wrong = checkRequest(request, sync);
        if (wrong !== null) violate(wrong);
      },
    });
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
    return (phrase, evidence) => context.violate(`${this.id} ${phrase}`, evidence);
  }

  /** Like {@link reporter}, for an action that a controller has not taken. The story then begins at its last decision. */
  stallReporter(controller: string): (phrase: string, evidence?: Evidence) => void {
    const violate = this.reporter();
    return (phrase, evidence) => violate(phrase, { ...evidence, shouldAct: controller });
  }

  /** Like {@link reporter}, but reports at the end of the step, so that more specific properties come first. */
  lateReporter(): (phrase: string, evidence?: Evidence) => void {
    const violate = this.reporter();
    return (phrase, evidence) => void this.#lateReports.push(() => violate(phrase, evidence));
  }

  step({ informers, controllers, events }: ControllerStep, { now, wall }: ClusterInput): void {
    this.#reports = controllers;
    const { pausedUs = 0 } = this.#process;
    const ranUs = Math.max(0, now - this.nowUs - (pausedUs - this.#pausedUs));
    // Unless its host is slow, a leader takes a step at least once in each retry period of its election.
    this.awakeUs += Math.min(ranUs, this.#config.election.retryPeriodUs);
    this.#pausedUs = pausedUs;
    this.nowUs = now;
    this.wallUs = wall;
    this.#leastOffsetUs = Math.min(this.#leastOffsetUs, wall - now);
    if (informers !== this.view.informers) this.#look(new View(informers));
    for (const listener of this.#stepped) listener();
    for (const event of events) this.#take(event);
    for (const listener of this.#settled) listener();
    while (this.#lateReports.length > 0) this.#lateReports.shift()!();
  }

  #look(view: View): void {
    const old = this.view;
    this.earlierView = old;
    this.view = view;
    eachChangedInformer(old.informers, view.informers, ({ spec, objects }, earlier) => {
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

  #take(event: ControllerEvent): void {
    switch (event.kind) {
      case "listed":
        this.lists++;
        this.#listsOf.set(event.resource, this.listsOf(event.resource) + 1);
        return;
      case "syncBegan":
        this.#running.set(`${event.controller} ${event.key}`, new Sync(this, event));
        return;
      case "requested": {
        const sync = this.#running.get(`${event.controller} ${event.key}`)!;
        const { view, nowUs: now, wallUs: wall } = this;
        const exchange: Exchange = { request: event.request, response: null, view, now, wall };
        sync.sent.push(exchange);
        this.#latest.get(sync.controller)?.set(sync.key, sync);
        this.#open.set(event.id, [sync, exchange]);
        for (const listener of this.#listenersOf(sync)) listener.requested?.(sync, exchange);
        return;
      }
      case "answered": {
        const [sync, exchange] = this.#open.get(event.id)!;
        this.#open.delete(event.id);
        const { response } = event;
        if (!isSuccess(response) && !isNotFound(response)) this.#failedAt.set(sync.controller, this.awakeUs);
        exchange.response = response;
        sync.exchanges.push(exchange);
        sync.moments.push(this.moment);
        for (const listener of this.#listenersOf(sync)) listener.answered?.(sync, exchange);
        return;
      }
      case "syncEnded": {
        const name = `${event.controller} ${event.key}`;
        const sync = this.#running.get(name)!;
        this.#running.delete(name);
        if (sync.sent.length === 0) return;
        for (const listener of this.#listenersOf(sync)) listener.ended?.(sync, event.isQueuedAgain);
      }
    }
  }

  #listenersOf({ controller }: Sync): readonly SyncListener[] {
    return this.#listeners.get(controller) ?? [];
  }
}
