import { emptyOrderedMap, orderedMapFrom } from "../../../models/kernel/index.ts";
import { cacheOf, emptyCache } from "../../../models/machinery/client/cache.ts";
import { expectCreations, NO_EXPECTATIONS } from "../../../models/machinery/client/expectations.ts";
import { EMPTY_QUEUE, queueAdd, queueAddAfter } from "../../../models/machinery/client/workqueue.ts";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import {
  POD_INDEX_LABEL,
  POD_NAME_LABEL,
  REVISION_ANNOTATION,
  REVISION_HASH_LABEL,
} from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { keyOf } from "../../cluster/objects.ts";
import { ClusterHarness, type Loose, objectOf, ownedBy, podOf } from "../../cluster/testing.ts";

const MANAGER = "controller-manager-1";
const RESOURCES = ["pods", "nodes", "replicasets", "controllerrevisions", "persistentvolumeclaims"];
const CONTROLLERS: Readonly<Record<string, string>> = {
  HorizontalPodAutoscaler: "horizontal-pod-autoscaler",
  Database: "database-operator",
};
const LABELS = { app: "web" };

export const REFUSED = { kind: "status", status: { status: "Failure", reason: "Forbidden", code: 403 } };

const resourceOf = ({ apiVersion, kind }: Loose) => resourceOfKind(apiVersion, kind).name;

/**
 * A test helper that scripts the syncs of one object's controller. The controller's caches contain that object and the
 * other given objects.
 */
export class SyncStory {
  readonly #harness: ClusterHarness;
  readonly #key: string;
  readonly #objects = new Map<string, Loose>();
  #slot: Loose;
  #call: Loose = null;
  #answer: Loose = null;

  constructor(property: ClusterProperty, owner: Loose, others: readonly Loose[] = [], config: Loose = {}) {
    const name = CONTROLLERS[owner.kind] ?? owner.kind.toLowerCase();
    this.#key = keyOf(owner);
    this.#slot = { name, config: { burstReplicas: 500, ...config }, state: null, started: true, queue: EMPTY_QUEUE };
    const api = { calls: emptyOrderedMap(), informers: [] };
    const state = { phase: "leading", election: { identity: "one" }, slots: [this.#slot], api };
    this.#harness = new ClusterHarness(property, undefined, { [MANAGER]: state }).put(objectOf("Namespace", "default"));
    this.sees(owner, ...others);
  }

  sees(...objects: Loose[]): this {
    for (const object of objects) {
      this.#objects.set(`${object.kind} ${keyOf(object)}`, object);
      this.#harness.put(object);
    }
    return this;
  }

  loses(object: Loose): this {
    this.#objects.delete(`${object.kind} ${keyOf(object)}`);
    this.#harness.remove(object);
    return this;
  }

  after(seconds: number): this {
    this.#harness.after(seconds);
    return this;
  }

  /**
   * Lets the controller send a request, after it has received the response to the previous one. The response to this
   * request defaults to its object.
   */
  #sends(verb: string, object: Loose, more: Loose, response: Loose = { kind: "object", object }): this {
    const request = { verb, resource: resourceOf(object), namespace: "default", name: object.metadata.name, ...more };
    this.#step({ id: `${this.#call?.id}+`, request, tag: { slot: 0, key: this.#key } });
    this.#answer = response;
    return this;
  }

  gets(object: Loose): this {
    return this.#sends("get", object, {});
  }

  creates(object: Loose, response?: Loose): this {
    return this.#sends("create", object, { object }, response);
  }

  updates(object: Loose): this {
    return this.#sends("update", object, { object });
  }

  patches(object: Loose, patch: Loose): this {
    return this.#sends("patch", object, { patch });
  }

  deletes(object: Loose): this {
    return this.#sends("delete", object, {});
  }

  /** The sync ends, and the controller is idle, maybe with a timer. */
  ends(timerSeconds?: number): this {
    if (timerSeconds !== undefined)
      this.#slot = {
        ...this.#slot,
        queue: queueAddAfter(EMPTY_QUEUE, this.#key, this.#harness.now, timerSeconds * 1e6),
      };
    return this.#step(null);
  }

  /** Adds the object to the controller's work queue. */
  enqueues(): this {
    this.#slot = { ...this.#slot, queue: queueAdd(EMPTY_QUEUE, this.#key) };
    return this;
  }

  dequeues(): this {
    this.#slot = { ...this.#slot, queue: EMPTY_QUEUE };
    return this;
  }

  /** The controller expects the event of one more pod. */
  expectsPod(): this {
    this.#slot = { ...this.#slot, state: { expectations: expectCreations(NO_EXPECTATIONS, this.#key, 1, 0) } };
    return this;
  }

  /**
   * The message of the first violation, without its prefix that names the object and the controller manager. Null if
   * nothing was violated.
   */
  get violated(): string | null {
    return (
      this.#harness.violated?.replace(/^.*controller-manager-1 (has no more work planned for \S+ \S+ but )?/, "") ??
      null
    );
  }

  #step(call: Loose): this {
    const all = [...this.#objects.values()];
    const informers = [...new Set([...RESOURCES, ...all.map(resourceOf)])].map((resource) => ({
      spec: { resource },
      resourceVersion: String(this.#harness.revision),
      ...cacheOf(
        emptyCache([]),
        ["byController"],
        all.filter((one) => resourceOf(one) === resource),
      ),
    }));
    const api = { informers, calls: orderedMapFrom(call === null ? [] : [[call.id, call]]) };
    const message = { kind: "apiAnswer", id: this.#call?.id, response: this.#answer };
    const { now } = this.#harness;
    this.#call = call;
    this.#harness.step(MANAGER, { api, slots: [this.#slot] }, { kind: "receive", now, wall: now, message } as Loose);
    return this;
  }
}

export function template(image: string): Loose {
  return { metadata: { labels: LABELS }, spec: { containers: [{ name: "main", image }] } };
}

/** The workload `web`, with the image `web:2`. */
export function web(kind: string, spec: Loose = {}, more: Loose = {}): Loose {
  const all = { replicas: 3, selector: { matchLabels: LABELS }, template: template("web:2"), ...spec };
  return objectOf(kind, "web", { spec: all, ...more });
}

/** Returns the ReplicaSet of the Deployment `web` whose image tag and revision are both `version`. */
export function webSet(version: number, replicas: number, available = replicas, annotations: Loose = {}): Loose {
  return objectOf("ReplicaSet", `web-${version}`, {
    metadata: {
      ...ownedBy(web("Deployment")),
      labels: LABELS,
      annotations: { [REVISION_ANNOTATION]: String(version), ...annotations },
    },
    spec: { replicas, template: template(`web:${version}`) },
    status: { replicas, readyReplicas: available, availableReplicas: available, observedGeneration: 1 },
  });
}

/**
 * Returns the ControllerRevision of the StatefulSet or DaemonSet `web` whose image tag and revision are both `version`.
 */
export function webRevision(kind: string, version: number): Loose {
  const labels = { ...LABELS, [REVISION_HASH_LABEL]: `v${version}` };
  const data = { spec: { template: template(`web:${version}`) } };
  return objectOf("ControllerRevision", `v${version}`, {
    metadata: { ...ownedBy(web(kind)), labels },
    revision: version,
    data,
  });
}

/**
 * Creates the test pod `web-<index>` on `node-<index>`. It is owned by the workload `web` of the given kind, and
 * labelled with the revision `version`.
 */
export function webPod(kind: string, index: number, version = 2, more: Loose = {}): Loose {
  const labels = {
    ...LABELS,
    [REVISION_HASH_LABEL]: `v${version}`,
    [POD_NAME_LABEL]: `web-${index}`,
    [POD_INDEX_LABEL]: String(index),
  };
  return podOf(`web-${index}`, { owner: web(kind), labels, node: `node-${index}`, ...more });
}

export function node(index: number, taints: readonly Loose[] = []): Loose {
  return objectOf("Node", `node-${index}`, { spec: { taints } });
}

/** The options of a pod that has been ready since the run began. */
export const READY_AT_START = {
  status: { conditions: [{ type: "Ready", status: "True", lastTransitionTime: "2026-01-01T00:00:00Z" }] },
};
