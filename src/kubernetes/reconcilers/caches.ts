/** The part of a step that concerns the caches and the queues of the processes. */
import { type Draft, emptyOrderedMap, mapDelete, mapEntries, mapGet, mapSet } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { keyOf } from "../../../models/machinery/meta.ts";
import { type Change, type Store, tableOf, type Written } from "../suites/small-worlds/api.ts";
import type { Setup } from "./setup.ts";
import type { Lag, Objects, Process, Snapshot, State, StepEvent } from "./state.ts";
import type { WatchEvent } from "./types.ts";
import { eventsOfList, keysOf } from "./watches.ts";

/** The most steps by which a stale cache is behind. */
const BATCHES_MAX = 3;

/**
 * A cache catches up after this many reconciles have had an effect while it was behind. Otherwise, a reconciler with a
 * deleted owner in its cache and the garbage collector could make new objects for ever.
 */
const RECONCILES_MAX = 3;

export function lagOf(fault: Lag["fault"], { objects, version }: Snapshot): Lag {
  return { fault, objects, version, batches: [], reconciles: 0 };
}

export function isBehind(store: Store, resource: ResourceName, { version }: Snapshot): boolean {
  return version !== tableOf(store, resource).version;
}

export class CacheTurn {
  readonly setup: Setup;
  readonly state: Draft<State>;
  readonly events: StepEvent[] = [];

  constructor(setup: Setup, state: State) {
    this.setup = setup;
    this.state = { ...state };
  }

  process(who: string): Process {
    return this.state.processes[who]!;
  }

  change(who: string, fields: Partial<Process>): void {
    this.state.processes = { ...this.state.processes, [who]: { ...this.process(who), ...fields } };
  }

  /** Returns the objects in the cache of a process. The user has no cache, and sees the store. */
  cached(who: string, resource: ResourceName): Objects {
    return (this.state.processes[who]?.lags[resource] ?? tableOf(this.state.store, resource)).objects;
  }

  setLag(who: string, resource: ResourceName, lag: Lag | null): void {
    const { [resource]: _, ...others } = this.process(who).lags;
    this.change(who, { lags: lag === null ? others : { ...others, [resource]: lag } });
  }

  enqueue(who: string, key: string): void {
    const { queue } = this.process(who);
    if (!queue.includes(key)) this.change(who, { queue: [...queue, key] });
  }

  /** Takes over a changed store, and gives its changes to the watches. */
  commit({ store, changes }: Written): void {
    const before = this.state.store;
    this.state.store = store;
    for (const [resource, batch] of Map.groupBy(changes, (change) => change.resource))
      for (const [who, { status, lags }] of Object.entries(this.state.processes)) {
        const lag = lags[resource];
        if (lag !== undefined) this.#withhold(who, resource, lag, batch, !isBehind(before, resource, lag));
        else if (status === "leading" && this.#watches(who, resource))
          this.#notify(who, resource, applyBatch(tableOf(before, resource).objects, batch).events);
      }
  }

  /** Gives a stale cache the changes of one step. */
  deliver(who: string, resource: ResourceName): void {
    const lag = this.process(who).lags[resource]!;
    const [batch, ...batches] = lag.batches;
    const { objects, events } = applyBatch(lag.objects, batch!);
    const version = Number(batch!.at(-1)!.object.metadata.resourceVersion);
    this.setLag(who, resource, batches.length === 0 ? null : { ...lag, objects, version, batches });
    this.events.push({ who, kind: "catchUp", resource, isList: false, events });
    this.#notify(who, resource, events);
  }

  /** Gives a cache whose watch has ended a new list. */
  relist(who: string, resource: ResourceName): void {
    const before = this.cached(who, resource);
    this.setLag(who, resource, null);
    const events = eventsOfList(before, this.cached(who, resource));
    this.events.push({ who, kind: "catchUp", resource, isList: true, events });
    this.#notify(who, resource, events);
  }

  /** Queues the keys for the first lists of a process. */
  listAll(who: string): void {
    for (const resource of this.setup.watched[this.process(who).reconciler]!)
      this.#notify(who, resource, eventsOfList(emptyOrderedMap(), this.cached(who, resource)), false);
  }

  /** Gives the handlers of a process an update without a change for each cached object. */
  resync(who: string): void {
    for (const resource of this.setup.watched[who]!) {
      const updateOf = ([, object]: readonly [string, KubeObject]) => ({
        type: "update" as const,
        object,
        old: object,
      });
      this.#notify(who, resource, mapEntries(this.cached(who, resource)).map(updateOf), false);
    }
  }

  /** Notes that a reconcile of a process has had an effect, and ends the lags that have lasted long enough. */
  countEffectiveReconcile(who: string): void {
    for (const [resource, lag] of Object.entries(this.process(who).lags)) {
      if (!isBehind(this.state.store, resource, lag)) continue;
      if (lag.reconciles + 1 < RECONCILES_MAX) this.setLag(who, resource, { ...lag, reconciles: lag.reconciles + 1 });
      else if (lag.fault !== "staleCache") this.relist(who, resource);
      else for (const _ of lag.batches) this.deliver(who, resource);
    }
  }

  /** @param isFirst whether the cache has been up to date, so that its fault takes effect only now */
  #withhold(who: string, resource: ResourceName, lag: Lag, changes: readonly Change[], isFirst: boolean): void {
    if (isFirst) this.events.push({ who, kind: "fault", fault: lag.fault, subject: resource });
    this.events.push({ who, kind: "withheld", changes, isLost: lag.fault !== "staleCache" });
    if (lag.fault !== "staleCache") return;
    this.setLag(who, resource, { ...lag, batches: [...lag.batches, changes] });
    if (lag.batches.length === BATCHES_MAX) this.deliver(who, resource);
  }

  #watches(who: string, resource: ResourceName): boolean {
    const { status, reconciler } = this.process(who);
    return status === "leading" && this.setup.watched[reconciler]!.includes(resource);
  }

  #notify(who: string, resource: ResourceName, events: readonly WatchEvent<KubeObject>[], isTold = true): void {
    if (!this.#watches(who, resource)) return;
    const { resources, reconcilers } = this.setup;
    const cache = () => resources.readerOf((other) => this.cached(who, other));
    const watcher = { name: who, reconciler: reconcilers[who]!, resources, cache, memory: this.process(who).memory };
    for (const event of events) {
      const keys = keysOf(watcher, resource, event);
      if (typeof keys !== "string") for (const key of keys) this.enqueue(who, key);
      else if (isTold || resource === reconcilers[who]!.for)
        this.events.push({ who, kind: "ignored", event, reason: keys });
    }
  }
}

function applyBatch(before: Objects, batch: readonly Change[]) {
  let objects = before;
  const events = batch.map(({ object, isDeleted }): WatchEvent<KubeObject> => {
    const old = mapGet(objects, keyOf(object));
    objects = isDeleted ? mapDelete(objects, keyOf(object)) : mapSet(objects, keyOf(object), object);
    return isDeleted || old === undefined
      ? { type: isDeleted ? "delete" : "create", object }
      : { type: "update", object, old };
  });
  return { objects, events };
}
