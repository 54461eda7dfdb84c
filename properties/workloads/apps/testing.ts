import { expectCreations, NO_EXPECTATIONS } from "../../../models/machinery/client/expectations.ts";
import { EMPTY_QUEUE, queueAdd, queueAddAfter } from "../../../models/machinery/client/workqueue.ts";
import {
  POD_INDEX_LABEL,
  POD_NAME_LABEL,
  REVISION_ANNOTATION,
  REVISION_HASH_LABEL,
} from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { keyOf } from "../../cluster/objects.ts";
import { type Loose, objectOf, ownedBy, podOf } from "../../cluster/testing.ts";
import { ControllerStory, resourceOf } from "../../controllers/testing.ts";

const RESOURCES = ["pods", "nodes", "replicasets", "controllerrevisions", "persistentvolumeclaims"];
const CONTROLLERS: Readonly<Record<string, string>> = {
  HorizontalPodAutoscaler: "horizontal-pod-autoscaler",
  Database: "database-operator",
};
const LABELS = { app: "web" };

export const REFUSED = { kind: "status", status: { status: "Failure", reason: "Forbidden", code: 403 } };

/**
 * A test helper that scripts the syncs of one object's controller. The controller's caches contain that object and the
 * other given objects.
 */
export class SyncStory extends ControllerStory {
  constructor(property: ClusterProperty, owner: Loose, others: readonly Loose[] = [], config: Loose = {}) {
    const controller = CONTROLLERS[owner.kind] ?? owner.kind.toLowerCase();
    super(property, { controller, key: keyOf(owner), config: { burstReplicas: 500, ...config }, watched: RESOURCES });
    this.harness.put(objectOf("Namespace", "default"));
    this.sees(owner, ...others);
  }

  sees(...objects: Loose[]): this {
    for (const object of objects) {
      this.harness.put(object);
      this.show(object);
    }
    return this;
  }

  loses(object: Loose): this {
    this.harness.remove(object);
    this.show(object, true);
    return this;
  }

  after(seconds: number): this {
    this.harness.after(seconds);
    return this;
  }

  /**
   * Lets the controller send a request, after it has received the response to the previous one. The response to this
   * request defaults to its object.
   */
  #sends(verb: string, object: Loose, more: Loose, response: Loose = { kind: "object", object }): this {
    this.send({ verb, resource: resourceOf(object), namespace: "default", name: object.metadata.name, ...more });
    this.response = response;
    return this;
  }

  gets(object: Loose): this {
    return this.#sends("get", object, {});
  }

  creates(object: Loose, response?: Loose): this {
    return this.#sends("create", object, { object }, response);
  }

  updates(object: Loose, response?: Loose): this {
    return this.#sends("update", object, { object }, response);
  }

  patches(object: Loose, patch: Loose, response?: Loose): this {
    return this.#sends("patch", object, { patch }, response);
  }

  deletes(object: Loose): this {
    return this.#sends("delete", object, {});
  }

  /** The sync ends, and the controller is idle, maybe with a timer. */
  ends(timerSeconds?: number): this {
    if (timerSeconds !== undefined)
      this.queue = queueAddAfter(EMPTY_QUEUE, this.key, this.harness.now, timerSeconds * 1e6);
    return this.end();
  }

  /** Adds the object to the controller's work queue. */
  enqueues(): this {
    this.queue = queueAdd(EMPTY_QUEUE, this.key);
    return this;
  }

  dequeues(): this {
    this.queue = EMPTY_QUEUE;
    return this;
  }

  /** The controller expects the event of one more pod. */
  expectsPod(): this {
    this.state = { expectations: expectCreations(NO_EXPECTATIONS, this.key, 1, 0) };
    return this;
  }

  /**
   * The message of the first violation, without its prefix that names the object and the controller manager. Null if
   * nothing was violated.
   */
  get violated(): string | null {
    return (
      this.harness.violated?.replace(/^.*controller-manager-1 (has no more work planned for \S+ \S+ but )?/, "") ?? null
    );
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
