import { emptyOrderedMap, mapSet } from "../../../models/kernel/index.ts";
import { EMPTY_QUEUE, queueAddAfter } from "../../../models/machinery/client/workqueue.ts";
import { timeOf } from "../../../models/machinery/time.ts";
import {
  JOB_INDEX_ANNOTATION,
  JOB_TRACKING_FINALIZER,
  SCHEDULED_AT_ANNOTATION,
} from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { type Loose, objectOf, ownedBy, podOf } from "../../cluster/testing.ts";
import { ControllerStory, resourceOf } from "../../controllers/testing.ts";

const SETTINGS = {
  batchUs: 1_000_000,
  burst: 4,
  podBackoffUs: 10_000_000,
  podBackoffMaxUs: 600_000_000,
  maxUncountedPods: 10,
  deletionTimeoutUs: 120_000_000,
  staleTargetUs: 120_000_000,
};

const WATCHED = ["jobs", "pods", "cronjobs", "poddisruptionbudgets", "replicasets"];

/** The syncs of a controller of Jobs, CronJobs or disruption budgets. */
export class SyncStory extends ControllerStory {
  /** @param key the key of all its syncs */
  constructor(property: ClusterProperty, controller: string, key = "default/work") {
    super(property, { controller, key, config: SETTINGS, watched: WATCHED });
  }

  /** Writes these objects to the store, and lets the manager's informers show them. */
  sees(...objects: readonly Loose[]): this {
    for (const object of objects) {
      this.harness.put(object);
      this.show(object);
    }
    return this.step();
  }

  /** Lets the controller send the next request of its sync, or begin a sync with this request. */
  sends(request: Loose): this {
    this.queue = EMPTY_QUEUE;
    return this.send({ namespace: "default", ...request });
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
    this.response = { kind: "object", object };
    return this;
  }

  /**
   * Fails the controller's last request with this code and reason. The sync continues, unless `then` says how it ends.
   */
  refused(code: number, reason: string, then?: "retries" | "forgets"): this {
    this.response = { kind: "status", status: { status: "Failure", code, reason } };
    return then === undefined ? this : this.ends({ failed: then === "retries" });
  }

  /** Ends the controller's sync. With `failed`, the key waits for a retry. */
  ends({ failed = false } = {}): this {
    this.queue = { ...EMPTY_QUEUE, failures: failed ? mapSet(emptyOrderedMap(), this.key, 1) : emptyOrderedMap() };
    return this.end();
  }

  /** Sets a timer for the key, from the next step on. */
  postpones(seconds: number): this {
    this.queue = queueAddAfter(this.queue, this.key, this.harness.now, seconds * 1_000_000);
    return this;
  }

  /** Advances time by this many seconds, and lets the controller manager take a step in each second. */
  idles(seconds: number): this {
    return this.pass(seconds);
  }

  /** Lets the manager's wall clock jump forward. */
  jumps(seconds: number): this {
    this.wallOffsetUs += seconds * 1_000_000;
    return this;
  }

  get violated(): string | null {
    return this.harness.violated;
  }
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
    metadata: {
      generateName: `work-${index}-`,
      finalizers: [JOB_TRACKING_FINALIZER],
      annotations: { ...indexed, ...annotations },
    },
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
