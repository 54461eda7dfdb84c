import type { Micros, OrderedMap } from "../../kernel/index.ts";
import type { Writes } from "../../machinery/client/consistency.ts";
import type { Expectations } from "../../machinery/client/expectations.ts";
import type { Condition, Job, Pod, Uid } from "../../machinery/kinds/index.ts";
import type { ControllerTurn, Outcome } from "../controller.ts";
import type { Claim } from "../shared/claim.ts";
import type { BackoffRecord } from "./backoff.ts";
import type { Interval } from "./indexes.ts";

/** Durations are in microseconds. The values in brackets are those of kubernetes pkg/controller/job. */
export interface JobConfig {
  /** How long changes of pods are collected before the Job is worked on [syncJobBatchPeriod, 1 s]. */
  readonly batchUs: Micros;
  /**
   * How long a Job waits before it replaces a failed pod [DefaultJobPodFailureBackOff, 10 s, doubling to
   * MaxJobPodFailureBackOff, 10 min].
   */
  readonly podBackoffUs: Micros;
  readonly podBackoffMaxUs: Micros;
  /** [MaxPodCreateDeletePerSync, 500] */
  readonly burst: number;
  /** [MaxUncountedPods, 500] */
  readonly maxUncountedPods: number;
  /** [ExpectationsTimeout, 5 min] */
  readonly expectationsTimeoutUs: Micros;
}

export const JOB_DEFAULTS: JobConfig = Object.freeze({
  batchUs: 1_000_000,
  podBackoffUs: 10_000_000,
  podBackoffMaxUs: 600_000_000,
  burst: 500,
  maxUncountedPods: 500,
  expectationsTimeoutUs: 300_000_000,
});

/** What the controller remembers of a Job between syncs. */
export interface JobMemory {
  readonly uid: Uid;
  readonly backoff: BackoffRecord;
  /** Pods whose finalizer was removed, even if the cache still shows it. */
  readonly removed: readonly Uid[];
  /** Whether this leader has asked the API for the pods of the Job. */
  readonly confirmed: boolean;
}

export interface JobState {
  readonly expectations: Expectations;
  readonly writes: Writes;
  /** By key of the Job. */
  readonly jobs: OrderedMap<JobMemory>;
  /** Keys of orphaned pods that an event of their own has queued. Only these are tried again after a failure. */
  readonly retried: OrderedMap<true>;
}

/** What a sync has found and done. */
export interface Sight {
  /** The Job with its new status. */
  readonly job: Job;
  /** The Job as it was read or last written. */
  readonly base: Job;
  readonly pods: readonly Pod[];
  /** Whether the cache shows all pods that were created or deleted. */
  readonly satisfied: boolean;
  readonly active: number;
  readonly ready: number;
  readonly terminating: number;
  readonly succeeded: number;
  /** The condition with which the Job ends; null if it does not end yet. */
  readonly finished: Condition | null;
  readonly indexesBefore: readonly Interval[];
  readonly indexes: readonly Interval[];
  /** The indexes that are not tried again. */
  readonly failedIndexes: readonly Interval[];
  /** Failed pods that are kept until their index has a new pod. */
  readonly awaiting: readonly Pod[];
  readonly backoff: BackoffRecord;
  /** The first error, or empty. */
  readonly error: string;
}

interface Deletion {
  readonly step: "delete";
  readonly sight: Sight;
  readonly left: readonly Pod[];
  readonly ending: boolean;
}

export type JobTask =
  | { readonly step: "claim"; readonly job: Job; readonly satisfied: boolean; readonly claim: Claim<Pod> }
  /** Before the first creation, the API is asked for the Job and its pods. */
  | { readonly step: "confirmJob"; readonly sight: Sight }
  | { readonly step: "confirmPods"; readonly sight: Sight }
  | Deletion
  /** The next pod of a deletion loses its finalizer. */
  | { readonly step: "untrack"; readonly deletion: Deletion }
  | {
      readonly step: "create";
      readonly sight: Sight;
      readonly indexes: readonly number[];
      readonly left: number;
      readonly batch: number;
      readonly leftInBatch: number;
    }
  /** Finished pods are recorded, and then lose their finalizers. */
  | { readonly step: "record"; readonly sight: Sight; readonly pods: readonly Pod[]; readonly full: boolean }
  | {
      readonly step: "finalizer";
      readonly sight: Sight;
      readonly pods: readonly Pod[];
      readonly full: boolean;
      /** Pods that still have their finalizer. */
      readonly kept: readonly Uid[];
    }
  | { readonly step: "fold"; readonly sight: Sight }
  /** The API is asked whether the Job of a pod is really gone. */
  | { readonly step: "orphanJob" }
  | { readonly step: "orphan" };

export type JobTurn = ControllerTurn<JobState, JobConfig>;
export type JobOutcome = Outcome<JobTask>;
