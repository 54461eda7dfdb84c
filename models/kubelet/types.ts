/**
 * The types of a kubelet: its configuration, and its state about its pods, its node and its runtime.
 *
 * Times named `…At` use the wall clock; times named `…Now` use the host's monotonic clock. A time of 0 means "never".
 */
import type { MachineTypes, Micros, OrderedMap, ProcessId, RequestId } from "../kernel/index.ts";
import type { ApiMessage } from "../machinery/api.ts";
import type { ApiConfig, ApiState } from "../machinery/client/types.ts";
import type { Lease, Pod, PodStatus, ResourceList, StringMap, Taint, Time, Uid } from "../machinery/kinds/index.ts";
import type { PodRequests } from "../machinery/pods.ts";
import type { ContainerId, CriMessage, CriRequest, ImageName, PodSnapshot, RuntimeName } from "../runtime/types.ts";

/**
 * The configuration of a kubelet. Durations are in microseconds. Values in brackets are the defaults of the real
 * kubelet (pkg/kubelet/apis/config/v1beta1/defaults.go, kubelet.go).
 */
export interface KubeletConfig {
  readonly kind: "kubelet";
  readonly id: ProcessId;
  /** The name of the Node object. */
  readonly node: string;
  /**
   * The configuration of the API client. Its user is `system:node:<node>`, and its informers are
   * `kubeletInformers(node)`.
   */
  readonly api: ApiConfig;
  readonly runtime: ProcessId;
  readonly capacity: ResourceList;
  readonly allocatable: ResourceList;
  readonly labels: StringMap;
  /** The taints with which the node registers itself. */
  readonly registerWithTaints: readonly Taint[];
  readonly address: string;
  /** The software versions that the node reports in `status.nodeInfo`. By default it reports none. */
  readonly nodeInfo?: StringMap;
  /** The pod CIDR with which the node registers itself. If it is empty, a controller assigns one later. */
  readonly podCIDR: string;

  /** How long the node's lease is valid [40 s], and how often it is renewed [10 s]. */
  readonly leaseDurationSeconds: number;
  readonly leaseRenewUs: Micros;
  /** How often the node's status is computed [10 s], and how often it is reported although nothing changed [5 min]. */
  readonly nodeStatusUpdateUs: Micros;
  readonly nodeStatusReportUs: Micros;
  /** How long until the remains of ended pods, and pods that run without a worker, are removed [2 s]. */
  readonly housekeepingUs: Micros;
  /** How long until a failed write of a pod's status is repeated [10 s]. */
  readonly statusSyncUs: Micros;
  /** How often all pods of the runtime are listed, although the runtime reports each change (evented PLEG) [5 min]. */
  readonly relistUs: Micros;
  /** How long the kubelet waits for the runtime's answer to a call [2 min]. */
  readonly runtimeRequestTimeoutUs: Micros;
  /** How long the runtime may be silent before the node is not ready [30 s]. */
  readonly runtimeDownUs: Micros;
  /** The first backoff between restarts of a container that exits [10 s]. It doubles with each restart. */
  readonly backoffUs: Micros;
  /** The longest restart backoff [300 s]. The backoff is forgotten once a container has run for twice this time. */
  readonly backoffMaxUs: Micros;
  /** The first backoff after a failed image pull [10 s]. It doubles with each failure. */
  readonly imageBackoffUs: Micros;
  /** The longest backoff after a failed image pull [300 s]. */
  readonly imageBackoffMaxUs: Micros;
  /** How long until a failed sync of a pod is repeated [10 s]. */
  readonly syncBackoffUs: Micros;
  /**
   * The settings for eviction under memory pressure: how often the kubelet checks [10 s], the available memory below
   * which it evicts pods [100 MiB], and how long the MemoryPressure condition stays after the pressure has ended [5
   * min].
   */
  readonly evictionUs: Micros;
  readonly evictionMemoryBytes: number;
  readonly pressureTransitionUs: Micros;
  /** The memory that the system itself uses. */
  readonly systemMemoryBytes: number;
  /** Whether pods wait until a controller has attached their volumes. False in a cluster without that controller. */
  readonly awaitsVolumes: boolean;
  /** Whether pods wait for the Secrets and ConfigMaps that they need [true]. */
  readonly awaitsSecrets: boolean;
  /** Whether the kubelet rejects a pod whose host port is taken [true]. */
  readonly checksHostPorts: boolean;
  /** Whether a command that never ends, or states its exit code, decides how its container exits [true]. */
  readonly readsCommands: boolean;
}

/** The state of one probe of one running container (pkg/kubelet/prober/worker.go). */
export interface Probing {
  readonly container: string;
  readonly probe: "startup" | "liveness" | "readiness";
  readonly containerId: ContainerId;
  readonly result: "unknown" | "success" | "failure";
  /** The last outcome, and how many times in a row it occurred. */
  readonly last: "success" | "failure" | "";
  readonly run: number;
  /** The container failed the probe and is being killed, so it is not probed again. */
  readonly onHold: boolean;
  readonly dueNow: Micros;
  /** The ID of the probe's pending runtime call, or empty if there is none. */
  readonly call: RequestId;
}

/** A backoff that lasts from `at` to `at + us` (client-go util/flowcontrol). */
export interface Backoff {
  /** The container's hash for a restart backoff, or `image:` followed by the image for a pull backoff. */
  readonly key: string;
  readonly us: Micros;
  readonly at: Micros;
}

/** Why a pod is being terminated. */
export type TerminationCause =
  /** The API shows a deletionTimestamp. */
  | "deleted"
  /** The pod disappeared from the API without ever showing a deletionTimestamp. */
  | "removed"
  /** All containers have ended, and none is restarted. */
  | "finished"
  | "evicted"
  | "preempted"
  /** The kubelet did not admit the pod. */
  | "rejected"
  /** The pod runs in the runtime, but does not exist in the API. */
  | "orphaned"
  /** The API shows a terminal phase. */
  | "terminal";

/** A call to the runtime in progress. */
export interface CriCall {
  readonly id: RequestId;
  /** The UID of the pod that the call is for. Empty for calls about the node. */
  readonly podUid: Uid;
  readonly what: CriRequest["kind"];
  /**
   * The subject of the call, depending on `what`: a container's name, hash or ID, a sandbox's ID, or a pod CIDR. Empty
   * if there is none.
   */
  readonly about: string;
  /**
   * When the call times out. For a sleep hook, this is when the sleep ends: the kubelet only waits, and has sent no
   * request.
   */
  readonly deadlineNow: Micros;
  readonly isSleep: boolean;
}

/** A container whose preStop hook has begun, and the end of its grace period. */
export interface PreStop {
  readonly containerId: ContainerId;
  readonly killNow: Micros;
}

/**
 * The kubelet's state for one pod UID (pkg/kubelet/pod_workers.go). Its phase goes from `sync` to `terminating` to
 * `terminated`, and never back.
 */
export interface PodWorker {
  readonly uid: Uid;
  readonly namespace: string;
  readonly name: string;
  /** The pod as the API last showed it. For an orphaned pod, this is reconstructed from the runtime's data. */
  readonly pod: Pod;
  readonly source: "api" | "runtime";
  readonly phase: "sync" | "terminating" | "terminated";
  /** Whether the pod has been removed from the API. */
  readonly isRemoved: boolean;
  readonly cause: TerminationCause | null;
  /**
   * The reason and message of the pod's Failed status if it was evicted, rejected, or active past its deadline.
   * Otherwise null.
   */
  readonly verdict: { readonly reason: string; readonly message: string } | null;
  readonly startTime: Time;
  /** When the kubelet first heard of the pod. */
  readonly addedNow: Micros;
  readonly requests: PodRequests;
  /** The pods that were preempted for this pod. This pod starts after they have terminated. */
  readonly waitsFor: readonly Uid[];
  /** The shortest grace period requested so far (-1 if none), and when it began. */
  readonly graceUs: Micros;
  readonly killNow: Micros;
  readonly preStops: readonly PreStop[];
  /** The names of the pod's PersistentVolumeClaims whose volumes are attached to the node. */
  readonly attached: readonly string[];
  /**
   * Whether the Secrets and ConfigMaps of the pod's volumes were found. After that, the volumes no longer need them.
   */
  readonly isMounted: boolean;
  /** Calls in progress that change the pod; probes are not among them. */
  readonly calls: readonly RequestId[];
  /**
   * Whether the kubelet is in the middle of a sync of this pod, which can span several calls to the runtime. The pod's
   * status is reported when the sync ends.
   */
  readonly isMidway: boolean;
  /** The containers that this sync has killed in order to start them again, whatever their exit code. */
  readonly replaced: readonly ContainerId[];
  /** The names of the containers that this sync has started in vain. Only the next sync starts them again. */
  readonly failedStarts: readonly string[];
  readonly probes: readonly Probing[];
  readonly backoffs: readonly Backoff[];
  readonly waiting: readonly WaitReason[];
  /** When the next sync takes place even if nothing happens before, or 0 if none is scheduled. */
  readonly dueNow: Micros;
}

/**
 * Why a container waits (pkg/kubelet/reason_cache.go): `ImagePullBackOff`, `CrashLoopBackOff`, `CreateContainerError`,
 * …
 */
export interface WaitReason {
  /** The name of the waiting container, or empty for the pod's sandbox. */
  readonly container: string;
  readonly reason: string;
  readonly message: string;
  /** The earliest time of the next attempt. */
  readonly untilNow: Micros;
}

/**
 * The status that the kubelet has computed for a pod, and the progress of writing it to the API
 * (pkg/kubelet/status/status_manager.go).
 */
export interface PodReport {
  readonly uid: Uid;
  readonly namespace: string;
  readonly name: string;
  readonly status: PodStatus;
  /**
   * `version` counts the changes of the pod's computed status. `reported` is the latest of these versions that the API
   * server has acknowledged.
   */
  readonly version: number;
  readonly reported: number;
  /**
   * The pod IP in the last status that the API acknowledged, or empty if it had none. The API may have another IP by
   * now.
   */
  readonly reportedIp: string;
  /** Whether the pod's worker has terminated, so that the pod may be deleted. */
  readonly isFinished: boolean;
  /** Whether the kubelet has asked the API server to delete the pod. */
  readonly isDeleting: boolean;
}

/** The kubelet's view of its runtime: the cache of the evented PLEG (pkg/kubelet/pleg/evented.go). */
export interface RuntimeView {
  /**
   * The number that identifies the boot of the container runtime that this view describes, or -1 if the runtime has
   * never answered.
   */
  readonly incarnation: number;
  readonly version: number;
  /** All pods were listed since the runtime started. */
  readonly isSynced: boolean;
  readonly runtime: RuntimeName;
  readonly restartUnit: "container" | "pod";
  /** The sandboxes and containers of each pod, by pod UID. */
  readonly pods: OrderedMap<PodSnapshot>;
  readonly images: readonly ImageName[];
  /** The CIDR from which new pods get their IPs, or empty if the runtime has no network yet. */
  readonly podCIDR: string;
  /** When the last message from the runtime arrived. */
  readonly heardNow: Micros;
}

/**
 * The state of the kubelet's reports about its node: registration, status and lease
 * (pkg/kubelet/kubelet_node_status.go, component-helpers apimachinery/lease).
 */
export interface NodeReport {
  readonly isRegistered: boolean;
  /** A request about the Node object is in progress. */
  readonly isBusy: boolean;
  readonly failures: number;
  /** A request about the lease is in progress. */
  readonly leaseIsBusy: boolean;
  /** The lease as the API last returned it, or null if it is unknown. */
  readonly lease: Lease | null;
  readonly leaseFailures: number;
  /** When the node's status was last reported, or -1 if it never was or the last attempt failed. */
  readonly reportedNow: Micros;
  readonly memoryPressure: boolean;
  /** When the available memory was last below the eviction threshold. */
  readonly pressureNow: Micros;
}

export interface Due {
  readonly name: string;
  readonly at: Micros;
}

/** The kubelet's scheduled tasks, sorted by due time and then by name. */
export type Agenda = readonly Due[];

export interface KubeletState {
  readonly kind: "kubelet";
  readonly config: KubeletConfig;
  readonly api: ApiState;
  readonly bootedNow: Micros;
  readonly bootedWall: Micros;
  /** The pod workers, by pod UID. */
  readonly workers: OrderedMap<PodWorker>;
  /** The computed pod statuses and the progress of writing them, by pod UID. */
  readonly reports: OrderedMap<PodReport>;
  /** The queue of pods whose status must be written, and the one whose write is in progress (empty: none). */
  readonly unreported: readonly Uid[];
  readonly reporting: Uid;
  /**
   * The pods whose status write or deletion the kubelet checks again at its next periodic status sync (`statusSyncUs`),
   * for example because a request has failed.
   */
  readonly recheck: readonly Uid[];
  readonly runtime: RuntimeView;
  readonly calls: OrderedMap<CriCall>;
  readonly node: NodeReport;
  readonly agenda: Agenda;
  /** The number of runtime calls made so far, from which the next request ID is built. */
  readonly ids: number;
  /** The monotonic time at which the kubelet's timer for its scheduled tasks fires, or 0 if the timer is not set. */
  readonly timerNow: Micros;
}

export type KubeletMessage = ApiMessage | CriMessage;

export interface KubeletTypes extends MachineTypes {
  readonly state: KubeletState;
  readonly message: KubeletMessage;
  readonly request: never;
  readonly response: never;
  /** The model writes nothing to disk: a kubelet that starts asks the API and the runtime. */
  readonly record: never;
  readonly durable: null;
  readonly config: KubeletConfig;
}
