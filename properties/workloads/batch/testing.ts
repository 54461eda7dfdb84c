import { emptyOrderedMap, mapSet } from "../../../models/kernel/index.ts";
import { EMPTY_QUEUE } from "../../../models/machinery/client/workqueue.ts";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import { timeOf } from "../../../models/machinery/time.ts";
import {
  JOB_INDEX_ANNOTATION,
  JOB_TRACKING_FINALIZER,
  SCHEDULED_AT_ANNOTATION,
} from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, keyOf } from "../../cluster/objects.ts";
import { ClusterHarness, type Loose, objectOf, ownedBy, podOf } from "../../cluster/testing.ts";

const SETTINGS = {
  batchUs: 1_000_000,
  burst: 4,
  podBackoffUs: 10_000_000,
  podBackoffMaxUs: 600_000_000,
  maxUncountedPods: 500,
  deletionTimeoutUs: 120_000_000,
  staleTargetUs: 120_000_000,
};

/** A leading manager with one controller, whose caches, requests and answers a test dictates. */
export class SyncStory {
  readonly harness: ClusterHarness;
  readonly #key: string;
  readonly #objects = new Map<string, Loose>();
  #api: Loose = { calls: emptyOrderedMap(), informers: [] };
  #slot: Loose;
  #ids = 0;
  #jumpUs = 0;

  /** @param key the key of all its syncs */
  constructor(property: ClusterProperty, controller: string, key = "default/work") {
    this.harness = new ClusterHarness(property);
    this.#key = key;
    this.#slot = { name: controller, config: SETTINGS, started: true, queue: EMPTY_QUEUE, tasks: {} };
    this.harness.process("controller-manager-1").state = { kind: "controllerManager", ...this.#state() } as never;
  }

  /** Writes these objects to the store, and lets the manager's informers show them. */
  sees(...objects: readonly Loose[]): this {
    for (const object of objects) {
      this.harness.put(object);
      this.#objects.set(`${object.kind} ${keyOf(object)}`, object);
    }
    const resources = ["jobs", "pods", "cronjobs", "poddisruptionbudgets", "replicasets"];
    this.#api = { ...this.#api, informers: resources.map((resource) => this.#informer(resource)) };
    return this.#step();
  }

  /** Lets the controller send the next request of its sync, or begin a sync with this request. */
  sends(request: Loose): this {
    const id = `call-${++this.#ids}`;
    const call = { id, request: { namespace: "default", ...request }, tag: { slot: 0, key: this.#key } };
    this.#api = { ...this.#api, calls: mapSet(emptyOrderedMap(), id, call) };
    const queue = { ...EMPTY_QUEUE, processing: mapSet(emptyOrderedMap(), this.#key, true) };
    this.#slot = { ...this.#slot, tasks: {}, queue };
    return this.#step();
  }

  creates(object: Loose): this {
    return this.sends({ verb: "create", resource: resourceOf(object), object });
  }

  deletes(object: Loose, options: Loose = {}): this {
    return this.sends({ verb: "delete", resource: resourceOf(object), name: object.metadata.name, options });
  }

  writes(object: Loose, status: Loose): this {
    const written = { ...object, status };
    return this.sends({ verb: "update", resource: resourceOf(object), subresource: "status", object: written });
  }

  untracks({ metadata: { name } }: Loose): this {
    const patch = { metadata: { "$deleteFromPrimitiveList/finalizers": [JOB_TRACKING_FINALIZER] } };
    return this.sends({ verb: "patch", resource: "pods", name, patch });
  }

  /** Answers the controller's last request with this object. The sync continues. */
  told(object: Loose): this {
    return this.#answered({ kind: "object", object });
  }

  /**
   * Fails the controller's last request with this code and reason. The sync continues, unless `then` says how it ends.
   */
  refused(code: number, reason: string, then?: "retries" | "forgets"): this {
    if (then !== undefined) this.#slot = { ...this.#slot, queue: this.#queue(then === "retries") };
    return this.#answered({ kind: "status", status: { status: "Failure", code, reason } });
  }

  #answered(response: Loose): this {
    this.#api = { ...this.#api, calls: emptyOrderedMap() };
    this.#slot = { ...this.#slot, tasks: {} };
    return this.#step({ kind: "receive", message: { kind: "apiAnswer", id: `call-${this.#ids}`, response } });
  }

  #queue(hasFailed: boolean): Loose {
    return { ...EMPTY_QUEUE, failures: hasFailed ? mapSet(emptyOrderedMap(), this.#key, 1) : emptyOrderedMap() };
  }

  /** Ends the controller's sync. With `failed`, the key waits for a retry. */
  ends({ failed = false } = {}): this {
    this.#slot = { ...this.#slot, queue: this.#queue(failed) };
    return this.#step();
  }

  /** Advances time by this many seconds, and lets the controller manager take a step in each second. */
  idles(seconds: number): this {
    for (let i = 0; i < seconds; i++) {
      this.harness.after(1);
      this.#step();
    }
    return this;
  }

  /** Lets the manager's wall clock jump forward. */
  jumps(seconds: number): this {
    this.#jumpUs += seconds * 1_000_000;
    return this;
  }

  get violated(): string | null {
    return this.harness.violated;
  }

  #informer(resource: string): Loose {
    let objects = emptyOrderedMap<Loose>();
    const keys = new Map<string, Loose>();
    for (const object of [...this.#objects.values()].filter((one) => resourceOf(one) === resource)) {
      const uid = controllerOf(object)?.uid ?? "";
      objects = mapSet(objects, keyOf(object), object);
      keys.set(uid, mapSet(keys.get(uid) ?? emptyOrderedMap(), keyOf(object), true));
    }
    const byController = [...keys].reduce((index, [uid, own]) => mapSet(index, uid, own), emptyOrderedMap<Loose>());
    return { spec: { resource }, resourceVersion: String(this.harness.revision), objects, indexes: { byController } };
  }

  #state(): Loose {
    return { phase: "leading", api: this.#api, slots: [this.#slot] };
  }

  #step(input: Loose = { kind: "timer" }): this {
    const { now } = this.harness;
    this.harness.step("controller-manager-1", this.#state(), { ...input, now, wall: now + this.#jumpUs });
    return this;
  }
}

function resourceOf({ apiVersion, kind }: Loose): string {
  return resourceOfKind(apiVersion, kind).name;
}

/** Returns the API timestamp for this second of a run. */
export function at(seconds: number): string {
  return timeOf(seconds * 1_000_000);
}

/** Conditions that are true, each given as `type` or `type/reason`. */
export function conditions(...names: readonly string[]): Loose {
  return names.map((name) => {
    const [type, reason] = name.split("/");
    return { type, reason, status: "True", lastTransitionTime: at(0) };
  });
}

/** The Job `work`, which started with the run. */
export function jobOf(spec: Loose = {}, status: Loose = {}): Loose {
  return objectOf("Job", "work", {
    spec: { completions: 2, parallelism: 2, selector: {}, template: { spec: { restartPolicy: "Never" } }, ...spec },
    status: { startTime: at(0), ...status },
  });
}

/** Returns a pod of the Job `work`, with the Job's tracking finalizer. See `podOf`. */
export function jobPodOf(name: string, { index, annotations, exitCode, endedAt = 0, ...more }: Loose = {}): Loose {
  const indexed = index === undefined ? {} : { [JOB_INDEX_ANNOTATION]: `${index}` };
  const containerStatuses = [{ name: "main", state: { terminated: { exitCode, finishedAt: at(endedAt) } } }];
  return podOf(name, {
    owner: jobOf(),
    node: "node-1",
    labels: indexed,
    spec: { restartPolicy: "Never", hostname: `work-${index}` },
    metadata: { finalizers: [JOB_TRACKING_FINALIZER], annotations: { ...indexed, ...annotations } },
    ...(exitCode !== undefined && { phase: exitCode === 0 ? "Succeeded" : "Failed", status: { containerStatuses } }),
    ...more,
  });
}

/** The CronJob `work`, which was created with the run and fires each minute. */
export function cronOf(spec: Loose = {}, status: Loose = {}): Loose {
  const metadata = { creationTimestamp: at(0) };
  return objectOf("CronJob", "work", {
    metadata,
    spec: { schedule: "* * * * *", jobTemplate: { spec: {} }, ...spec },
    status,
  });
}

/**
 * Returns the Job that the CronJob `work` creates for a minute. `end` is the condition that finished the Job, if any.
 */
export function runOf(minute: number, end?: string): Loose {
  const time = at(60 * minute);
  return objectOf("Job", `work-${minute}`, {
    metadata: { ...ownedBy(cronOf()), annotations: { [SCHEDULED_AT_ANNOTATION]: time } },
    spec: {},
    status: {
      startTime: time,
      conditions: end ? conditions(end) : [],
      ...(end === "Complete" && { completionTime: time }),
    },
  });
}

/** The status of a CronJob whose last run is active. */
export function activeRun(minute: number): Loose {
  const { name, uid } = runOf(minute).metadata;
  return { active: [{ name, uid }], lastScheduleTime: at(60 * minute) };
}
