import { queueAddRateLimited } from "../../../models/machinery/client/workqueue.ts";
import { CLUSTER_ROLES } from "../../../models/machinery/rbac.ts";
import { RESOURCES } from "../../../models/machinery/resources.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { keyOf } from "../../cluster/objects.ts";
import { type Loose, objectOf, withMeta } from "../../cluster/testing.ts";
import { ControllerStory, MANAGER, resourceOf } from "../../controllers/testing.ts";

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

/** The steps of a controller whose informers see each write at once. */
export class TermStory extends ControllerStory {
  #isRetry = false;

  constructor(property: ClusterProperty, controller: string, settings: Loose = {}) {
    super(property, { controller, key: "key", config: settings, watched: WATCHED });
    this.step();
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
      this.show(withMeta(object, { resourceVersion: String(this.harness.revision) }));
    }
    return this.step();
  }

  remove(object: Loose): this {
    this.harness.remove(object);
    this.show(object, true);
    return this.step();
  }

  /** The version of an object that the informer shows. */
  cached(object: Loose): Loose {
    return this.shown(resourceOf(object), keyOf(object)) ?? object;
  }

  /**
   * Lets the controller send a request about an object. The response is the stored object, unless `response` says
   * otherwise.
   */
  asks(verb: string, object: Loose, more: Loose = {}, response?: Loose): this {
    const { name, namespace = "" } = object.metadata;
    const request = {
      verb,
      resource: resourceOf(object),
      namespace,
      name,
      subresource: "",
      object,
      options: {},
      ...more,
    };
    this.send(request, this.#isRetry);
    this.#isRetry = false;
    const stored = this.shown(request.resource, keyOfRequest(request));
    this.response = response ?? (stored === undefined ? NOT_FOUND : { kind: "object", object: stored });
    return this;
  }

  lists(resource: string, namespace: string, items: readonly Loose[]): this {
    return this.asks("list", objectOf("Pod", ""), { resource, namespace }, { kind: "list", items });
  }

  /** Ends the controller's sync, and advances the test's time by this many seconds. */
  after(seconds: number): this {
    this.revision = this.harness.revision;
    return this.end().pass(seconds);
  }

  /** The manager is paused, and then takes one step. */
  pauses(seconds: number): this {
    const process: Loose = this.harness.process(MANAGER);
    process.pausedUs = (process.pausedUs ?? 0) + seconds * 1_000_000;
    this.harness.after(seconds);
    return this.step();
  }

  /**
   * Advances the test's time by this many seconds, while the controller still waits for the response to its last
   * request.
   */
  waits(seconds: number): this {
    return this.pass(seconds);
  }

  /**
   * Lets the last request time out. Its key counts as failed, and is taken from the queue again with the next request.
   */
  timesOut(): this {
    this.response = null;
    this.#isRetry = true;
    this.queue = queueAddRateLimited(this.queue, this.key, 0);
    return this;
  }

  /** The first violation, without the name of the manager. */
  get violated(): string | null {
    return this.harness.violated?.slice(MANAGER.length + 1) ?? null;
  }
}

export function nodeOf(name: string, ready: string, more: Loose = {}): Loose {
  return objectOf("Node", name, { spec: {}, status: { conditions: [{ type: "Ready", status: ready }] }, ...more });
}

/** An object whose deletion has begun. */
export function deleting(object: Loose, ...finalizers: readonly string[]): Loose {
  return withMeta(object, { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers });
}
