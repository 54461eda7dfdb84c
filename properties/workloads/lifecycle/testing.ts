import { emptyOrderedMap, mapDelete, mapGet, mapSet, type OrderedMap } from "../../../models/kernel/index.ts";
import { EMPTY_QUEUE, queueAddRateLimited } from "../../../models/machinery/client/workqueue.ts";
import { CLUSTER_ROLES } from "../../../models/machinery/rbac.ts";
import { RESOURCES, resourceOfKind } from "../../../models/machinery/resources.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { keyOf } from "../../cluster/objects.ts";
import { ClusterHarness, type Loose, objectOf, withMeta } from "../../cluster/testing.ts";

const MANAGER = "controller-manager-1";
const WATCHED = [
  ...RESOURCES.map(({ name }) => name),
  "resourcequotas",
  "serviceaccounts",
  "endpoints",
  CLUSTER_ROLES,
  "volumeattachments.storage.k8s.io",
  "volumeattributesclasses.storage.k8s.io",
  "databases.example.com",
];
const NOT_FOUND = { kind: "status", status: { status: "Failure", reason: "NotFound" } };

/** A leading manager with one controller, whose informers see each write at once. */
export class TermStory {
  readonly harness: ClusterHarness;
  readonly #controller: string;
  readonly #settings: Loose;
  #objects = new Map<string, OrderedMap<Loose>>();
  #calls = emptyOrderedMap<Loose>();
  /**
   * The response to the controller's last request. It arrives in the step of the next request, which continues the
   * sync.
   */
  #answer: Loose = null;
  #ids = 0;
  #queue = EMPTY_QUEUE;

  constructor(property: ClusterProperty, controller: string, settings: Loose = {}) {
    this.harness = new ClusterHarness(property, undefined, { [MANAGER]: { api: { calls: this.#calls } } });
    this.#controller = controller;
    this.#settings = { [controller]: settings };
    this.#step();
  }

  /** Objects are written. */
  put(...objects: readonly Loose[]): this {
    for (const object of objects) this.putTogether(object);
    return this;
  }

  /** Objects are written, and the informers show them in one step. */
  putTogether(...objects: readonly Loose[]): this {
    for (const object of objects) {
      this.harness.put(object);
      const versioned = withMeta(object, { resourceVersion: String(this.harness.revision) });
      this.#change(object, (map) => mapSet(map, keyOf(object), versioned));
    }
    this.#step();
    return this;
  }

  remove(object: Loose): this {
    this.harness.remove(object);
    this.#change(object, (map) => mapDelete(map, keyOf(object)));
    this.#step();
    return this;
  }

  /** The version of an object that the informer shows. */
  cached(object: Loose): Loose {
    const stored = this.#stored(resourceOfKind(object.apiVersion, object.kind).name, keyOf(object));
    return stored ?? object;
  }

  /**
   * Lets the controller send a request about an object. The response is the stored object, unless `response` says
   * otherwise.
   */
  asks(verb: string, object: Loose, more: Loose = {}, response?: Loose): this {
    const { name, namespace = "" } = object.metadata;
    const resource = resourceOfKind(object.apiVersion, object.kind).name;
    const request = { verb, resource, namespace, name, subresource: "", object, options: {}, ...more };
    const id = `call-${++this.#ids}`;
    this.#calls = mapSet(emptyOrderedMap(), id, { id, request, tag: { slot: 0, key: "key" } });
    this.#step();
    const stored = this.#stored(request.resource, keyOfRequest(request));
    const found = stored === undefined ? NOT_FOUND : { kind: "object", object: stored };
    this.#answer = { kind: "apiAnswer", id, response: response ?? found };
    return this;
  }

  lists(resource: string, namespace: string, items: readonly Loose[]): this {
    return this.asks("list", objectOf("Pod", ""), { resource, namespace }, { kind: "list", items });
  }

  /** Advances the test's time by this many seconds, during which the controller has no request in progress. */
  after(seconds: number): this {
    this.#calls = emptyOrderedMap();
    this.#pass(seconds);
    return this;
  }

  /** The manager is paused, and then takes one step. */
  pauses(seconds: number): this {
    const process: Loose = this.harness.process(MANAGER);
    process.pausedUs = (process.pausedUs ?? 0) + seconds * 1_000_000;
    this.harness.after(seconds);
    this.#step();
    return this;
  }

  /**
   * Advances the test's time by this many seconds, while the controller still waits for the response to its last
   * request.
   */
  waits(seconds: number): this {
    const answer = this.#answer;
    this.#answer = null;
    this.#pass(seconds);
    this.#answer = answer;
    return this;
  }

  /**
   * Lets the last request time out. Its key counts as failed, and is taken from the queue again with the next request.
   */
  timesOut(): this {
    this.#answer = null;
    this.#queue = queueAddRateLimited(this.#queue, "key", 0);
    return this;
  }

  /** The first violation, without the name of the manager. */
  get violated(): string | null {
    return this.harness.violated?.slice(MANAGER.length + 1) ?? null;
  }

  #pass(seconds: number): void {
    for (let i = 0; i < seconds; i++) {
      this.harness.after(1);
      this.#step();
    }
  }

  #stored(resource: string, key: string): Loose {
    return mapGet(this.#objects.get(resource) ?? emptyOrderedMap(), key);
  }

  #change({ apiVersion, kind }: Loose, change: (map: OrderedMap<Loose>) => OrderedMap<Loose>): void {
    const { name } = resourceOfKind(apiVersion, kind);
    this.#objects = new Map(this.#objects).set(name, change(this.#objects.get(name) ?? emptyOrderedMap()));
  }

  #step(): void {
    const { now, revision } = this.harness;
    const informers = WATCHED.map((resource) => ({
      spec: { resource },
      objects: this.#objects.get(resource) ?? emptyOrderedMap(),
      resourceVersion: String(revision),
    }));
    const name = this.#controller;
    const state = {
      config: { settings: this.#settings, election: { retryPeriodUs: 2_000_000 } },
      election: { identity: MANAGER, leading: true },
      api: { informers, calls: this.#calls },
      slots: [{ name, config: this.#settings[name], started: true, queue: this.#queue, tasks: this.#calls }],
    };
    const input = this.#answer === null ? { kind: "timer" } : { kind: "receive", message: this.#answer };
    this.harness.step(MANAGER, state, { ...input, now, wall: now } as Loose);
  }
}

export function nodeOf(name: string, ready: string, more: Loose = {}): Loose {
  return objectOf("Node", name, { spec: {}, status: { conditions: [{ type: "Ready", status: ready }] }, ...more });
}

/** An object whose deletion has begun. */
export function deleting(object: Loose, ...finalizers: readonly string[]): Loose {
  return withMeta(object, { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers });
}
