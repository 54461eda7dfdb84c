import type { MachineTypes, Micros, OrderedMap, ProcessId } from "../kernel/index.ts";
import type { ApiMessage } from "../machinery/api.ts";
import type { ElectionConfig, ElectionState } from "../machinery/client/election.ts";
import type { ApiConfig, ApiState } from "../machinery/client/types.ts";
import type { KubeObject, Node, PersistentVolume, PersistentVolumeClaim, Pod, Uid } from "../machinery/kinds/index.ts";
import type { PodInfo } from "./framework/pod-info.ts";
import type { Snapshot } from "./framework/snapshot.ts";
import type { ProfileSpec } from "./plugins/profiles.ts";

/**
 * The configuration of a scheduler. Durations are in microseconds. The values in brackets are those of kube-scheduler.
 */
export interface SchedulerConfig {
  readonly kind: "scheduler";
  readonly id: ProcessId;
  /** The settings of the API client. The scheduler adds its own informers. */
  readonly api: Omit<ApiConfig, "informers">;
  /** The leader election settings, for the Lease `kube-scheduler` in `kube-system`. */
  readonly election: ElectionConfig;
  /**
   * The scheduler's profiles. It schedules the pods that name one of them, or, if there are none, those that name
   * `default-scheduler`.
   */
  readonly profiles: readonly ProfileSpec[];
  /**
   * The minimum and maximum of the random duration of a scheduling attempt [a few ms]. The cache and the queue keep
   * changing during an attempt.
   */
  readonly attemptMinUs: Micros;
  readonly attemptMaxUs: Micros;
  /**
   * The backoff before a pod is retried. It starts at `podInitialBackoffUs` [1 s], and doubles with each failure up to
   * `podMaxBackoffUs` [10 s].
   */
  readonly podInitialBackoffUs: Micros;
  readonly podMaxBackoffUs: Micros;
  /**
   * The time after which an unschedulable pod is retried anyway [5 min]. The queue checks for such pods every
   * `flushEveryUs` [30 s].
   */
  readonly unschedulableFlushUs: Micros;
  readonly flushEveryUs: Micros;
  /** How long a pod waits until its claims are bound [600 s]. */
  readonly bindTimeoutUs: Micros;
  /** The number of bindings that may be under way at the same time [unlimited]. */
  readonly bindingsMax: number;
  /** Whether the scheduler creates Event objects [true]. */
  readonly emitsEvents: boolean;
  /** Whether only the leader runs informers [false, so that a new leader is ready at once] (DelayCacheUntilActive). */
  readonly delayCacheUntilActive: boolean;
  /** The delay before the scheduler restarts after it has lost leadership and exited [the kubelet's backoff]. */
  readonly restartUs: Micros;
}

// ---- Queue (kubernetes pkg/scheduler/backend/queue)

/** A pod that waits to be scheduled (framework/types.go, QueuedPodInfo). */
export interface QueuedPod {
  /** The pod's key, `namespace/name`. */
  readonly key: string;
  readonly uid: Uid;
  readonly schedulerName: string;
  readonly priority: number;
  /** How often the pod was popped. */
  readonly attempts: number;
  /**
   * The number of times the pod was rejected (`unschedulableCount`), and the number of errors in a row
   * (`consecutiveErrors`). They determine the backoff.
   */
  readonly unschedulableCount: number;
  readonly consecutiveErrors: number;
  /**
   * The plugins that rejected the pod in its last attempt, sorted. Only their queueing hints are consulted. Empty after
   * an error.
   */
  readonly unschedulablePlugins: readonly string[];
  /** The PreEnqueue plugin that keeps the pod out of the active queue, or an empty string. */
  readonly gatingPlugin: string;
  readonly place: "active" | "backoff" | "unschedulable";
  /** The pod's sort key in the active, backoff or unschedulable queue. */
  readonly order: string;
  /** The time at which the pod entered the queue or returned to it, by the local monotonic clock. */
  readonly since: Micros;
  readonly backoffUntil: Micros;
}

/** A change for which plugins can register (framework/types.go, ClusterEvent). */
export interface ClusterEvent {
  readonly resource: EventResource;
  readonly action: EventAction;
}

export type EventResource =
  /**
   * The subject of a cluster event: `assignedPod` is a pod that has a node, and `unscheduledPod` is one that has none.
   */
  | "assignedPod"
  | "unscheduledPod"
  | "node"
  | "claim"
  | "volume"
  | "storageClass"
  | "csiNode"
  | "csiDriver"
  | "csiStorageCapacity"
  | "volumeAttachment"
  /** An event that requeues any pod, whichever plugin has rejected it. */
  | "wildcard";

export type EventAction =
  | "add"
  | "delete"
  | "update"
  | "updateLabel"
  | "updateTaint"
  | "updateAllocatable"
  | "updateCondition"
  | "updateAnnotation"
  | "updateToleration"
  | "updateScaleDown"
  | "updateGatesEliminated"
  | "updateOther";

/**
 * An entry of the in-flight list: a pod that is being scheduled, or a cluster event since the oldest such pod was
 * popped (active_queue.go, inFlightEvents).
 */
export type InFlight =
  | { readonly kind: "pod"; readonly uid: Uid }
  | {
      readonly kind: "event";
      readonly event: ClusterEvent;
      readonly old: KubeObject | null;
      readonly object: KubeObject | null;
    };

/**
 * The scheduling queue: the waiting pods, each in the active, backoff or unschedulable queue, and the pods that are
 * being scheduled.
 */
export interface SchedulingQueue {
  /** All waiting pods, by `namespace/name`. */
  readonly pods: OrderedMap<QueuedPod>;
  /** Keys of pods, the highest priority first, then the longest wait. */
  readonly active: OrderedMap<string>;
  /** Keys of pods, in the order in which their backoffs end. */
  readonly backoff: OrderedMap<string>;
  /** Keys of pods, the longest wait first; gated pods are last. */
  readonly unschedulable: OrderedMap<string>;
  /**
   * The pods whose scheduling attempt is in progress, interleaved with the cluster events that have occurred since they
   * left the queue, by sequence number. After a failed attempt, these events decide whether the pod is retried.
   */
  readonly inFlight: OrderedMap<InFlight>;
  /** The sequence number in `inFlight` of each pod that is being tried, by UID. */
  readonly inFlightPods: OrderedMap<string>;
  /** The last sequence number that was assigned in `inFlight`. */
  readonly sequence: number;
  readonly nominator: Nominator;
}

/** A pod that is nominated to a node, where it waits for its preemption victims to be deleted. */
export interface Nomination {
  readonly node: string;
  readonly pod: PodInfo;
}

/** Nominated pods (backend/queue/nominator.go). */
export interface Nominator {
  /** The nominations, by pod UID. */
  readonly byPod: OrderedMap<Nomination>;
  /** The nominated pods by node name, in the order of their nomination. */
  readonly byNode: OrderedMap<readonly PodInfo[]>;
}

// ---- Cache (kubernetes pkg/scheduler/backend/cache)

/** A pod that counts on a node, because it is bound to it or assumed to be (cache.go, podState). */
export interface CachedPod {
  /** The pod's key, `namespace/name`. */
  readonly key: string;
  readonly uid: Uid;
  readonly node: string;
  readonly info: PodInfo;
  /** The scheduler has chosen the node, but the informer does not show the pod there yet. */
  readonly assumed: boolean;
  /** The API server has confirmed the binding (FinishBinding). */
  readonly bindingFinished: boolean;
}

/** A node and its pods (framework/types.go, NodeInfo). */
export interface CachedNode {
  readonly name: string;
  /** The Node object, or null if the informer shows pods on the node but not the node itself. */
  readonly node: Node | null;
  /**
   * The cache's generation at the last change of this node. A snapshot update copies the nodes whose generation is
   * above the snapshot's.
   */
  readonly generation: number;
  readonly pods: readonly PodInfo[];
}

/** The nodes and pods that the scheduler knows. */
export interface SchedulerCache {
  /** Nodes by name. */
  readonly nodes: OrderedMap<CachedNode>;
  /** Names of nodes by generation, so that the last one to change is last. */
  readonly changes: OrderedMap<string>;
  /** The bound and assumed pods, by UID. */
  readonly pods: OrderedMap<CachedPod>;
  /** The latest generation, which increases with each change of a node. */
  readonly generation: number;
  /** The number of nodes that exist: `nodes` also has deleted ones that still have pods. */
  readonly present: number;
}

/** The copy of the cache on which attempts work (cache.go, UpdateSnapshot). */
export interface CachedSnapshot {
  /** The generation of the cache at the time of the snapshot. */
  readonly generation: number;
  readonly nodes: Snapshot;
}

/**
 * Claims and volumes as the scheduler will write them, by key, until the informer has a newer version
 * (util/assumecache).
 */
export interface AssumedStorage {
  readonly claims: OrderedMap<PersistentVolumeClaim>;
  readonly volumes: OrderedMap<PersistentVolume>;
}

// ---- Cycles (kubernetes pkg/scheduler/schedule_one.go)

/** The attempt under way. Its pod has been popped, and its snapshot taken. */
export interface Attempt {
  readonly queued: QueuedPod;
  readonly pod: PodInfo;
}

/** The last scheduling decision, with all the inputs that determine it, so that it can be recomputed. */
export interface Decision {
  /** The sequence number of this decision since the scheduler started. */
  readonly number: number;
  readonly pod: PodInfo;
  readonly schedulerName: string;
  /** The nodes with their pods, assumed ones included. */
  readonly snapshot: Snapshot;
  readonly nominations: OrderedMap<readonly PodInfo[]>;
  readonly assumed: AssumedStorage;
  /** Where the search for nodes began, and the number that broke ties. */
  readonly start: number;
  readonly tieBreak: number;
  /**
   * The feasible nodes, in the order of the search, with their total scores. Empty if only one node was feasible, so
   * that none was scored.
   */
  readonly scores: readonly { readonly node: string; readonly total: number }[];
  /** The chosen node; empty if there is none. */
  readonly node: string;
  /** The reason why no node was found, or an empty string. */
  readonly message: string;
  readonly unschedulablePlugins: readonly string[];
  /** The node that preemption has nominated for the pod, or an empty string. */
  readonly nominated: string;
  readonly victims: readonly PodInfo[];
  /**
   * The pod that preemption has worked for, if it was relabeled, bound or replaced during the attempt, or null if it
   * was deleted. The filters have not seen that change. Only the real scheduler reads the pod twice (preemption.go,
   * Preempt).
   */
  readonly changedPod?: Pod | null;
}

/** A pod that is being bound to its node (bindingCycle). */
export interface BindingCycle {
  readonly queued: QueuedPod;
  readonly pod: PodInfo;
  readonly node: string;
  readonly phase: "writing" | "waiting" | "binding";
  /** Claims and volumes that must still be written before the pod is bound. */
  readonly toWrite: readonly (PersistentVolume | PersistentVolumeClaim)[];
  /** Claims and volumes that were written, as the API server returned them. */
  readonly written: readonly (PersistentVolume | PersistentVolumeClaim)[];
  /** When the pod gives up waiting for its claims. */
  readonly deadline: Micros;
}

/**
 * A preemption in progress, which sends one API request after the other (framework/preemption, prepareCandidateAsync).
 */
export interface Preemption {
  /** The number of the scheduling decision that has caused this preemption. */
  readonly number: number;
  /** The preemptor: `namespace/name`, and UID. */
  readonly key: string;
  readonly uid: Uid;
  readonly node: string;
  readonly schedulerName: string;
  /** Pods of lower priority whose nomination to the node must still be cleared. */
  readonly toClear: readonly PodInfo[];
  /** The victims that must still be deleted. The first one is being processed. */
  readonly victims: readonly PodInfo[];
  /** Whether the first victim has been given the DisruptionTarget condition. */
  readonly marked: boolean;
  /** Whether a request has failed, in which case the preemptor is retried at once. */
  readonly failed: boolean;
}

/** `standby`: waits for the lead. `leading`: schedules. `exited`: has lost the lead, and will restart. */
export type SchedulerPhase = "standby" | "leading" | "exited";

export interface SchedulerState {
  readonly kind: "scheduler";
  readonly config: SchedulerConfig;
  readonly apiConfig: ApiConfig;
  readonly phase: SchedulerPhase;
  /**
   * The time at which the scheduler began scheduling, as leader with synced informers; 0 if it has not. The periodic
   * flushes of unschedulable pods are timed from here.
   */
  readonly runsSince: Micros;
  readonly api: ApiState;
  readonly election: ElectionState;
  readonly queue: SchedulingQueue;
  readonly cache: SchedulerCache;
  readonly snapshot: CachedSnapshot;
  readonly storage: AssumedStorage;
  /** The current scheduling attempt, or null if there is none. */
  readonly attempt: Attempt | null;
  /** The last scheduling decision, or null if there has been none since the scheduler started. */
  readonly lastDecision: Decision | null;
  /** The index of the node at which the next search for feasible nodes begins. */
  readonly nextStart: number;
  /**
   * The binding cycles by pod UID: in `bindings` while a request is in progress, and in `waiting` while they wait for
   * their claims.
   */
  readonly bindings: OrderedMap<BindingCycle>;
  readonly waiting: OrderedMap<BindingCycle>;
  /** The preemptions in progress, by the UID of the preemptor. */
  readonly preemptions: OrderedMap<Preemption>;
  /** The number of Events created so far. */
  readonly events: number;
  /**
   * The time at which the scheduler's timer fires to retry waiting pods, or to time out a binding that waits for its
   * volumes. 0 if the timer is not set.
   */
  readonly wakeAt: Micros;
}

export interface SchedulerTypes extends MachineTypes {
  readonly state: SchedulerState;
  readonly message: ApiMessage;
  readonly request: never;
  readonly response: never;
  readonly record: never;
  readonly durable: null;
  readonly config: SchedulerConfig;
}
