import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { Micros } from "../../models/kernel/index.ts";
import { at } from "../../models/kernel/index.ts";
import type { ResourceName } from "../../models/machinery/api.ts";
import type { KubeObject, Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { isGroup, RESOURCES, type ResourceInfo } from "../../models/machinery/resources.ts";
import type { KeyValue, Revision, StoreState } from "../../models/store/types.ts";
import type { Monitor } from "../../src/engine/checkers/property.ts";
import { type ClusterContext, isMember } from "./cluster-property.ts";
import { controllerOf } from "./objects.ts";
import { FedOnce, sharedByRun } from "./shared.ts";
import { storedObject } from "./stored-objects.ts";

/** The number of recent revisions whose changes are remembered. Older ones are discarded. */
const REVISIONS_MAX = 4_096;

/** An object as the store has it. `metadata.resourceVersion` is not in the stored value: it is the revision. */
export interface Stored<O extends KubeObject = KubeObject> {
  readonly resource: ResourceName;
  /** The object's key: `namespace/name`, or just the name for a cluster-scoped object. */
  readonly key: string;
  readonly object: O;
  readonly revision: Revision;
  /** When the first member of the store applied this version. */
  readonly atUs: Micros;
}

/** A committed change of an object. */
export interface Change<O extends KubeObject = KubeObject> {
  readonly resource: ResourceName;
  readonly key: string;
  readonly before: O | null;
  readonly after: O | null;
  /** The revision of `before`, or 0 if the object did not exist. */
  readonly beforeRevision: Revision;
  /** The revision of the previous change of this key, including deletions, or 0 if there was none. */
  readonly previousRevision: Revision;
  readonly revision: Revision;
  readonly atUs: Micros;
}

/** A listener for writes of store keys that hold no API object. `value` is null for a deletion. */
export type OtherListener = (key: string, value: string | null, revision: Revision) => void;

export type ChangeListener<O extends KubeObject = KubeObject> = (change: Change<O>) => void;

const NONE: ReadonlyMap<string, never> = new Map<string, never>();

/**
 * Records the objects in a cluster's store and the changes of each revision, at the moment when the first member of the
 * store applies them. Each value is parsed once in a run. Listeners are called when all indexes are up to date.
 */
export class ClusterLedger {
  /** The highest revision that some member has applied. */
  revision: Revision = 1;
  readonly #objects = new Map<ResourceName, Map<string, Stored>>();
  readonly #podsByNode = new Map<string, Map<string, Stored<Pod>>>();
  /** The dependents of each owner: by the owner's UID, and then by resource and key. */
  readonly #byOwner = new Map<Uid, Map<string, Stored>>();
  readonly #podsByController = new Map<Uid, readonly Stored<Pod>[]>();
  readonly #uids = new Map<Uid, Stored>();
  readonly #places = new Map<string, Place | null>();
  /** The changes of each resource, oldest first: at least those since {@link knownFrom}, and the last one. */
  readonly #changes = new Map<ResourceName, Change[]>();
  /** The last change of each object, including deletions, by resource and key. */
  readonly #last = new Map<ResourceName, Map<string, Change>>();
  readonly #recent: (readonly Change[])[] = [];
  readonly #listeners = new Map<ResourceName, ChangeListener[]>();
  readonly #others: { readonly prefix: string; readonly listener: OtherListener }[] = [];
  readonly #feed: FedOnce;

  constructor(context: ClusterContext) {
    this.#feed = new FedOnce({
      concerns: { changes: ["application"], messages: [], notes: [] },
      onBoot: (process) => {
        if (isMember(process)) this.#take(process.state.raft.application, context.now());
      },
      onStep: (_process, _before, after) => {
        if (after.kind === "member" && after.raft.application.revision > this.revision)
          this.#take(after.raft.application, context.now());
      },
    });
  }

  /**
   * Returns a monitor that passes each event first to this record of the cluster's stored objects, and then to the
   * property's monitor `own`, which therefore sees the record up to date.
   */
  with(own: Monitor<ClusterTypes> = {}): Monitor<ClusterTypes> {
    return this.#feed.with(own);
  }

  /** Lets a listener follow the changes of these resources, or of all (`*`), in their order. */
  on<O extends KubeObject>(resources: ResourceName | readonly ResourceName[], listener: ChangeListener<O>): void {
    for (const resource of typeof resources === "string" ? [resources] : resources)
      this.#listeners.getOrInsert(resource, []).push(listener as ChangeListener);
  }

  /** Lets a listener follow writes of keys with this prefix that hold no object of the API. */
  onOther(prefix: string, listener: OtherListener): void {
    this.#others.push({ prefix, listener });
  }

  /** All objects of a resource as they are now, by key. */
  all<O extends KubeObject>(resource: ResourceName): ReadonlyMap<string, Stored<O>> {
    return (this.#objects.get(resource) ?? NONE) as ReadonlyMap<string, Stored<O>>;
  }

  /** The same objects as a list, without their keys and revisions. */
  objects<O extends KubeObject>(resource: ResourceName): O[] {
    return Array.from(this.all<O>(resource).values(), ({ object }) => object);
  }

  /** The resources that have had an object. */
  resources(): Iterable<ResourceName> {
    return this.#objects.keys();
  }

  get<O extends KubeObject>(resource: ResourceName, key: string): Stored<O> | undefined {
    return this.#objects.get(resource)?.get(key) as Stored<O> | undefined;
  }

  /** The present object with this UID. */
  byUid(uid: Uid): Stored | undefined {
    return this.#uids.get(uid);
  }

  podsOn(node: string): ReadonlyMap<string, Stored<Pod>> {
    return this.#podsByNode.get(node) ?? NONE;
  }

  /** The objects that name this UID as an owner. */
  dependentsOf(uid: Uid): Iterable<Stored> {
    return (this.#byOwner.get(uid) ?? (NONE as ReadonlyMap<string, Stored>)).values();
  }

  /** The objects of a resource that this UID controls. */
  *controlledBy<O extends KubeObject>(uid: Uid, resource: ResourceName): Iterable<Stored<O>> {
    for (const stored of this.dependentsOf(uid))
      if (stored.resource === resource && controllerOf(stored.object)?.uid === uid) yield stored as Stored<O>;
  }

  /** The pods that this UID controls, by name. Cached until a pod changes, because properties ask at every poll. */
  podsOf(uid: Uid): readonly Stored<Pod>[] {
    const known = this.#podsByController.get(uid);
    if (known !== undefined) return known;
    const pods = [...this.controlledBy<Pod>(uid, "pods")].sort((one, two) => (one.key < two.key ? -1 : 1));
    this.#podsByController.set(uid, pods);
    return pods;
  }

  /**
   * Returns the changes of a revision, or undefined if they have been discarded or the revision is still in the future.
   */
  changesAt(revision: Revision): readonly Change[] | undefined {
    const changes = this.#recent[revision % REVISIONS_MAX];
    if (changes?.[0]?.revision === revision) return changes;
    return revision > this.revision - REVISIONS_MAX && revision <= this.revision ? [] : undefined;
  }

  /** Returns the change that wrote this version of an object, or undefined if it has been discarded. */
  changeOf(resource: ResourceName, key: string, revision: Revision): Change | undefined {
    return this.changesAt(revision)?.find((change) => change.key === key && change.resource === resource);
  }

  /** Returns the revision of the last change to any object of a resource, or 0 if there was none. */
  lastRevision(resource: ResourceName): Revision {
    return this.#changes.get(resource)?.at(-1)?.revision ?? 0;
  }

  /** The changes of a resource after one revision and up to another. Those before {@link knownFrom} may be missing. */
  changesBetween(resource: ResourceName, after: Revision, upTo: Revision): readonly Change[] {
    const changes = this.#changes.get(resource) ?? [];
    let end = changes.length;
    while (end > 0 && changes[end - 1]!.revision > upTo) end--;
    let start = end;
    while (start > 0 && changes[start - 1]!.revision > after) start--;
    return changes.slice(start, end);
  }

  /** The last change of each key of a resource, deletions included. */
  lastChanges(resource: ResourceName): ReadonlyMap<string, Change> {
    return this.#last.get(resource) ?? NONE;
  }

  /**
   * Returns the last change of a key up to a revision, including deletions. Returns null if there was none, and
   * undefined if it has been discarded.
   */
  changeUpTo(resource: ResourceName, key: string, revision: Revision): Change | null | undefined {
    let change = this.#last.get(resource)?.get(key);
    if (change === undefined) return null;
    while (change.revision > revision) {
      if (change.previousRevision === 0) return null;
      change = this.changeOf(resource, key, change.previousRevision);
      if (change === undefined) return undefined;
    }
    return change;
  }

  /** The earliest revision whose changes are all remembered. */
  get knownFrom(): Revision {
    return Math.max(2, this.revision - REVISIONS_MAX + 1);
  }

  #take(content: StoreState, now: Micros): void {
    for (let revision = this.revision + 1; revision <= content.revision; revision++) {
      const events = at(content.events, revision - content.eventsFrom);
      this.revision = revision;
      if (events !== undefined) this.#revision(revision, events, now);
    }
  }

  #revision(revision: Revision, events: readonly KeyValue[], now: Micros): void {
    const changes: Change[] = [];
    for (const kv of events) {
      const place = this.#places.getOrInsertComputed(kv.key, placeOf);
      if (place === null) {
        for (const { prefix, listener } of this.#others)
          if (kv.key.startsWith(prefix)) listener(kv.key, kv.version === 0 ? null : kv.value, revision);
        continue;
      }
      const change = this.#change(place, kv, revision, now);
      if (change !== null) changes.push(change);
    }
    if (changes.length === 0) return;
    this.#recent[revision % REVISIONS_MAX] = changes;
    for (const change of changes) this.#tell(change);
  }

  #change({ resource, key }: Place, kv: KeyValue, revision: Revision, atUs: Micros): Change | null {
    const known = this.#objects.get(resource)?.get(key);
    const after = kv.version === 0 ? null : storedObject(kv.value);
    if (known === undefined && after === null) return null;
    if (resource === "pods" && this.#podsByController.size > 0) this.#podsByController.clear();
    if (known !== undefined) this.#remove(known);
    if (after !== null) this.#add({ resource, key, object: after, revision, atUs });
    const last = subMap(this.#last, resource);
    const change = {
      resource,
      key,
      before: known?.object ?? null,
      after,
      beforeRevision: known?.revision ?? 0,
      previousRevision: last.get(key)?.revision ?? 0,
      revision,
      atUs,
    };
    last.set(key, change);
    this.#remember(change);
    return change;
  }

  #remember(change: Change): void {
    const changes = this.#changes.getOrInsertComputed(change.resource, () => []);
    changes.push(change);
    while (changes[0]!.revision < this.knownFrom) changes.shift();
  }

  #add(stored: Stored): void {
    const { resource, key, object } = stored;
    subMap(this.#objects, resource).set(key, stored);
    if (object.metadata.uid !== undefined) this.#uids.set(object.metadata.uid, stored);
    for (const { uid } of object.metadata.ownerReferences ?? [])
      subMap(this.#byOwner, uid).set(`${resource} ${key}`, stored);
    const node = resource === "pods" ? (object as Pod).spec.nodeName : undefined;
    if (node !== undefined && node !== "") subMap(this.#podsByNode, node).set(key, stored as Stored<Pod>);
  }

  #remove({ resource, key, object }: Stored): void {
    this.#objects.get(resource)?.delete(key);
    if (object.metadata.uid !== undefined) this.#uids.delete(object.metadata.uid);
    for (const { uid } of object.metadata.ownerReferences ?? []) {
      const owned = this.#byOwner.get(uid);
      owned?.delete(`${resource} ${key}`);
      if (owned?.size === 0) this.#byOwner.delete(uid);
    }
    const node = resource === "pods" ? (object as Pod).spec.nodeName : undefined;
    if (node !== undefined) this.#podsByNode.get(node)?.delete(key);
  }

  #tell(change: Change): void {
    for (const listener of this.#listeners.get(change.resource) ?? []) listener(change);
    for (const listener of this.#listeners.get("*") ?? []) listener(change);
  }
}

/** Returns the ledger of stored objects that all monitors of a run share. */
export const clusterLedgerOf: (context: ClusterContext) => ClusterLedger = sharedByRun(
  (context) => new ClusterLedger(context),
);

/** The resource and key of an object, as its key in the store says. */
interface Place {
  readonly resource: ResourceName;
  readonly key: string;
}

const BY_STORAGE: ReadonlyMap<string, ResourceInfo> = new Map(RESOURCES.map((info) => [info.storage, info]));
const PREFIX = "/registry/";

/**
 * Parses a store key of the form `/registry/<storage>/[<namespace>/]<name>` into a resource and an object key. The
 * storage of a custom resource is `<group>/<plural>`. Returns null for keys that hold no API object, such as the
 * allocation ranges of addresses and ports.
 */
export function placeOf(storeKey: string): Place | null {
  if (!storeKey.startsWith(PREFIX)) return null;
  const parts = storeKey.slice(PREFIX.length).split("/");
  const [first = "", second = ""] = parts;
  const one = BY_STORAGE.get(first);
  if (one !== undefined) return { resource: one.name, key: parts.slice(1).join("/") };
  const two = BY_STORAGE.get(`${first}/${second}`);
  if (two !== undefined) return { resource: two.name, key: parts.slice(2).join("/") };
  if (first === "ranges") return null;
  if (!isGroup(first)) return { resource: first, key: parts.slice(1).join("/") };
  return { resource: `${second}.${first}`, key: parts.slice(2).join("/") };
}

/** Returns the inner map stored under a key, and creates it if there is none. */
export function subMap<K, L, V>(maps: Map<K, Map<L, V>>, key: K): Map<L, V> {
  return maps.getOrInsertComputed(key, () => new Map());
}

/** Returns the objects of a resource at a revision, by key, or null if the ledger has discarded some of them. */
export function objectsAt(
  ledger: ClusterLedger,
  resource: ResourceName,
  revision: Revision,
): ReadonlyMap<string, Pick<Stored, "object" | "revision">> | null {
  const objects = new Map<string, Pick<Stored, "object" | "revision">>();
  for (const key of ledger.lastChanges(resource).keys()) {
    const change = ledger.changeUpTo(resource, key, revision);
    if (change === undefined) return null;
    if (change?.after) objects.set(key, { object: change.after, revision: change.revision });
  }
  return objects;
}
