import type { MachineTypes, Micros, OrderedMap, ProcessId, RequestId, Vector } from "../kernel/index.ts";
import type {
  ApiMessage,
  ApiRequest,
  ApiResponse,
  ApiWatchRequest,
  ResourceName,
  ReviewOutcome,
  UserName,
  WatchId,
} from "../machinery/api.ts";
import type { DeleteOptions, KubeObject, Uid } from "../machinery/kinds/index.ts";
import type { FieldSelector, Selector } from "../machinery/selectors.ts";
import type { Key, Revision, StoreMessage, StoreRequest } from "../store/types.ts";
import type { Job, RangeChange, Repair } from "./allocation/index.ts";
import type { Conversion } from "./conversions.ts";

/** The configuration of an API server. Durations are microseconds; the real defaults are in brackets. */
export interface ApiServerConfig {
  readonly kind: "apiServer";
  readonly id: ProcessId;
  /** The members of the store, in the order in which they are tried: the local one first. */
  readonly stores: readonly ProcessId[];
  /** A request without an answer is answered with 504 after this time [60 s]. */
  readonly requestTimeoutUs: Micros;
  /** The outcome of a call to the store is unknown if no answer comes within this time [no such limit; here 10 s]. */
  readonly storeTimeoutUs: Micros;
  /** The wait before a call that one member refused is made to the next one [etcd clientv3: 25 ms]. */
  readonly storeBackoffUs: Micros;
  /** After this much silence, the server asks the store for the progress of its watch [etcd keep-alive: 30 s]. */
  readonly storeSilenceUs: Micros;
  /** If no answer comes within this time, it opens the watch at another member [10 s]. */
  readonly storeProbeUs: Micros;
  /** The most requests that are handled at a time. Further ones get 429 [400 that read, 200 that write]. */
  readonly readsInFlightMax: number;
  readonly writesInFlightMax: number;
  /** The smallest and largest number of events that a watch cache keeps [100, 102 400]. */
  readonly ringEventsMin: number;
  readonly ringEventsMax: number;
  /** The ring grows rather than lose an event that is younger than this [75 s]. */
  readonly historyUs: Micros;
  /** The time between two bookmarks of a watch that allows them [1 min]. */
  readonly bookmarkIntervalUs: Micros;
  /** The last bookmark comes this long before the watch ends [2 s]. */
  readonly bookmarkBeforeEndUs: Micros;
  /** How long a read waits for the cache to be fresh enough [3 s]. */
  readonly freshWaitUs: Micros;
  /** How often the store is asked for its progress while reads wait [100 ms]. */
  readonly progressIntervalUs: Micros;
  /** How often the store is compacted [5 min]; 0: never. */
  readonly compactionIntervalUs: Micros;
  /** How long a watch lasts if its request does not say [30 min]. */
  readonly watchTimeoutUs: Micros;
  /** The number of objects in one page when the server lists the store for its caches [10 000]. */
  readonly listPageObjects: number;
  /** The addresses of services: --service-cluster-ip-range [10.0.0.0/24; here a small part of kubeadm's range]. */
  readonly serviceClusterIPRange: string;
  /** --service-node-port-range [30000-32767]. */
  readonly serviceNodePortRange: string;
  /**
   * How often both ranges are compared with the services [3 min]. An address or port that no service uses is freed by
   * the third comparison that sees it, so no request may take longer than two intervals.
   */
  readonly repairIntervalUs: Micros;
  /** The process that calls admission webhooks. Left out: none are called. */
  readonly webhooks?: ProcessId;
  /** A webhook behind a Service fails while that has no ready pod, even if nobody calls webhooks. */
  readonly checksWebhookServices?: boolean;
  /** The default plugins that do not run: --disable-admission-plugins. Left out: only those of `ADMISSION` run. */
  readonly disableAdmissionPlugins?: readonly string[];
  /**
   * Whether the server creates the built-in roles, the Service `kubernetes` and the like. `authority` is the cluster's
   * certificate in PEM.
   */
  readonly defaultObjects?: { readonly authority: string };
  /** The default plugins give VolumeAttributesClasses a finalizer. Their controller has to run, to remove it. */
  readonly protectsAttributesClasses?: boolean;
  /** Policies get no status, as in a cluster without a controller manager. */
  readonly skipsPolicyStatus?: boolean;
}

// ---- The watch cache

/** A change in the ring of a watch cache (cacher, watchCacheEvent). */
export interface CacheEvent {
  readonly revision: Revision;
  readonly type: "added" | "modified" | "deleted";
  readonly key: string;
  /** The object after the change. For a deletion: its last state, with the version of the deletion. */
  readonly object: KubeObject;
  /** The object before the change, or null. */
  readonly old: KubeObject | null;
  /** Local monotonic time. */
  readonly at: Micros;
}

/** The watch of the store that feeds the caches. */
export interface StoreStream {
  readonly watchId: string;
  readonly endpoint: ProcessId;
  /** `waiting`: there is no watch; the next one is opened at `wakeAt`. */
  readonly phase: "opening" | "open" | "probing" | "waiting";
  /** The number that the next response must have. */
  readonly sequence: number;
  /** When the server acts if it hears nothing. Local monotonic time. */
  readonly wakeAt: Micros;
  /** Failed attempts in a row. */
  readonly failures: number;
}

/**
 * The part that keeps the caches up to date with the store: it lists all objects, then watches for changes (client-go
 * reflector.go). All caches share one; the real server has one for each resource.
 */
export interface Reflector {
  /** `listing`: the caches cannot be read. `ready`: they are consistent, though perhaps behind the store. */
  readonly phase: "listing" | "ready";
  /** The store's revision that the caches show; 0: they have never been ready. */
  readonly revision: Revision;
  /** The revision of the last list. */
  readonly listRevision: Revision;
  /** While listing: the first key of the next page. */
  readonly listFrom: Key;
  readonly stream: StoreStream | null;
  /** Requests that wait until the caches are fresh enough. */
  readonly waiting: readonly RequestId[];
  /** When the store was last asked for its progress, by the local monotonic clock; 0: it has answered. */
  readonly progressAskedAt: Micros;
}

/** The objects of one resource, as this server knows them (apiserver pkg/storage/cacher). */
export interface Cache {
  readonly resource: ResourceName;
  /** By `namespace/name`, or `name` for cluster-scoped objects. */
  readonly objects: OrderedMap<KubeObject>;
  /** While listing: the objects of the pages so far. */
  readonly listed: OrderedMap<KubeObject>;
  /** Recent events. Those before position `ringStart` count as dropped. */
  readonly ring: Vector<CacheEvent>;
  readonly ringStart: number;
  /** How many events the ring may hold at present. */
  readonly capacity: number;
  /** Whether events were dropped since the last list. */
  readonly dropped: boolean;
  /** Watches of clients, by the trigger that an event must have: `spec.nodeName=node-1`, or empty for every event. */
  readonly byTrigger: OrderedMap<readonly WatchId[]>;
}

/** A watch that a client has opened. */
export interface ApiWatcher {
  readonly watchId: WatchId;
  readonly client: ProcessId;
  readonly request: ApiWatchRequest;
  readonly namespace: string;
  readonly labels: Selector;
  /** The field selector, without the requirement that the trigger checks. */
  readonly fields: FieldSelector;
  /** The watch gets only events with this trigger: `spec.nodeName=node-1`, or empty for every event. */
  readonly trigger: string;
  /** Only later events are sent. */
  readonly fromRevision: Revision;
  /** The number of its next message. */
  readonly sequence: number;
  /** Local monotonic time. */
  readonly endsAt: Micros;
}

// ---- Requests in flight

/** The purpose of one write to one object. */
export type Change =
  /** It is what the client asked for: an update, a patch, a binding or a deletion. */
  | { readonly kind: "request" }
  /** It deletes the object as a part of a larger request: the deletion of a collection, or an eviction. */
  | { readonly kind: "delete"; readonly options: DeleteOptions }
  /** It removes an object that the write before has marked as deleted. */
  | { readonly kind: "remove"; readonly uid: Uid }
  /** It takes one disruption from a budget, for the eviction of this pod. */
  | { readonly kind: "budget"; readonly pod: string }
  /** It charges a quota for an object that is to be created. `left`: the quotas that are charged next. */
  | { readonly kind: "quota"; readonly object: KubeObject; readonly left: readonly string[] }
  /** It adds the condition to a pod that says that the pod is evicted. */
  | { readonly kind: "evicted"; readonly options: DeleteOptions };

/** One write to one object. `key` is the object's key in the cache. */
export interface ObjectWrite {
  readonly resource: ResourceName;
  readonly key: string;
  readonly change: Change;
}

/** The addresses and ports that go with the write of a service. */
export interface Allocation {
  /** Gives back what was taken for the write. */
  readonly taken: readonly RangeChange[];
  /** Gives back what the service no longer needs once it is written. */
  readonly after: readonly RangeChange[];
}

/** The write for which a service takes addresses and ports. */
export type ServiceWrite =
  | { readonly kind: "create" }
  | {
      readonly kind: "update";
      readonly key: string;
      readonly existing: KubeObject;
      readonly after: readonly RangeChange[];
    };

/**
 * What a request does next. The rules of a request return it when a part of the request is done, and `rest/handler.ts`
 * continues with the next part.
 */
export type Next =
  /** The client gets its answer. */
  | { readonly kind: "answer"; readonly response: ApiResponse }
  /** A service has its addresses and ports, and is written. */
  | {
      readonly kind: "allocated";
      readonly service: KubeObject;
      readonly write: ServiceWrite;
      readonly allocation: Allocation;
    }
  /** An apply has found no such object, and creates it. */
  | { readonly kind: "createInstead"; readonly object: KubeObject }
  /** Somebody else has changed the service, so its update is tried again. */
  | { readonly kind: "retryService"; readonly key: string; readonly existing: KubeObject | null }
  /**
   * An object is deleted. `object` null: somebody else had removed it. `isGone` false: it is only marked as deleted.
   */
  | { readonly kind: "deleted"; readonly object: KubeObject | null; readonly isGone: boolean }
  /** The deletion of one object, a part of a larger request, was refused. */
  | { readonly kind: "notDeleted"; readonly response: ApiResponse }
  /** A quota has room for the object that is to be created, and is charged for it. */
  | { readonly kind: "quotaCharged"; readonly object: KubeObject; readonly left: readonly string[] }
  /** The budget allows the eviction. */
  | { readonly kind: "budgetTaken" }
  /** The pod has the condition that says that it is evicted, and is deleted. */
  | { readonly kind: "podMarked"; readonly pod: KubeObject; readonly options: DeleteOptions };

/** The answer of an admission webhook, which counts for one version of the object. */
export interface Review {
  readonly key: string;
  readonly outcome: ReviewOutcome;
}

/** An admission webhook is asked. `after` is what follows: a create, or the next attempt to write an object. */
export interface Reviewing {
  readonly kind: "review";
  readonly id: RequestId;
  readonly key: string;
  readonly after:
    | { readonly kind: "create" }
    | {
        readonly kind: "write";
        readonly write: ObjectWrite;
        readonly existing: KubeObject | null;
        readonly fromCache: boolean;
      };
}

/** What a request waits for: in most stages, for the answer to one call of the store. */
export type Stage =
  /** Nothing yet: the request has just come. */
  | { readonly kind: "begun" }
  | Reviewing
  /** The object that a get asks for. */
  | { readonly kind: "get" }
  /** The namespace of a create, which the cache does not have. */
  | { readonly kind: "namespace" }
  /** The objects that a new pod names, and that the caches do not have. */
  | { readonly kind: "lookup" }
  /** The next page of a list from the store. */
  | {
      readonly kind: "list";
      readonly items: readonly KubeObject[];
      /** The revision of the first page; 0: not known yet. */
      readonly revision: Revision;
      readonly from: Key;
      readonly pageObjects: number;
    }
  /** The store's current revision, which a consistent list from the cache needs. */
  | { readonly kind: "revision" }
  /** The cache, until it has reached a revision. `fallback`: if that takes too long, the store is read instead. */
  | { readonly kind: "fresh"; readonly revision: Revision; readonly until: Micros; readonly fallback: boolean }
  /** The create of an object. `tries` counts the generated names that were taken. */
  | {
      readonly kind: "create";
      readonly object: KubeObject;
      readonly tries: number;
      readonly allocation: Allocation | null;
    }
  /** The object that has the name of a dry run's new one. */
  | { readonly kind: "dryCreate"; readonly object: KubeObject }
  /** The range from which a service takes addresses or ports before it is written. */
  | { readonly kind: "take"; readonly job: Job; readonly write: ServiceWrite }
  /** The range to which they are given back. `released`: the service used them until now; else they were never used. */
  | { readonly kind: "give"; readonly job: Job; readonly released: boolean; readonly next: Next }
  /** The object that is to be written. */
  | { readonly kind: "read"; readonly write: ObjectWrite }
  /** The write of an object. */
  | {
      readonly kind: "write";
      readonly write: ObjectWrite;
      /** What is written; null: the object is removed. */
      readonly object: KubeObject | null;
      readonly old: KubeObject;
      /** Whether another write then removes the object. */
      readonly thenRemove: boolean;
      readonly allocation: Allocation | null;
    }
  /** The pod that is to be evicted. */
  | { readonly kind: "evictPod" }
  /** The disruption budgets of the pod's namespace. */
  | { readonly kind: "evictBudgets"; readonly pod: KubeObject }
  /** The collection that is to be deleted. */
  | { readonly kind: "collect" };

/** A request in flight: plain data, with at most one call to the store at a time. */
export interface Flight {
  readonly id: RequestId;
  /** Empty: the server made the request itself, and nobody gets the answer. */
  readonly client: ProcessId;
  readonly user: UserName;
  readonly request: ApiRequest;
  readonly deadline: Micros;
  readonly stage: Stage;
  /** For a collection: the objects that are still to be deleted. */
  readonly left: readonly { readonly key: string; readonly uid: Uid }[];
  /** For a collection: all objects that it had. For a pod: those that were looked up for admission. */
  readonly listed: readonly KubeObject[];
  /** For a create: its namespace, if the store was asked for it. For an eviction: the pod. */
  readonly live: KubeObject | null;
  /** For an eviction: the name of the pod's budget, or empty. */
  readonly budget: string;
  /**
   * For an eviction that needs no disruption from a budget: the pod must still be at the version for which that was
   * true.
   */
  readonly guarded: boolean;
  /** How many of its writes met a conflict. */
  readonly conflicts: number;
  /** What admission webhooks have answered. */
  readonly reviews?: readonly Review[];
  /** The warnings that the client gets with its answer, even with a refusal. */
  readonly warnings?: readonly string[];
}

/** A call to the store. */
export interface StoreCall {
  readonly id: RequestId;
  /**
   * Who waits for the answer: a request (`owner` is its id), the caches' own list, the compactor, or the repair loop of
   * a range (`owner` is the range).
   */
  readonly kind: "flight" | "list" | "compactor" | "repair";
  readonly owner: string;
  readonly endpoint: ProcessId;
  readonly request: StoreRequest;
  /** When the call is made again; 0: it waits for its answer. Local monotonic time. */
  readonly resumeAt: Micros;
  readonly deadline: Micros;
  /** How often it was refused. */
  readonly refusals: number;
}

/**
 * The state of the compactor: one of the servers compacts the store every few minutes (apiserver
 * storage/etcd3/compact.go).
 */
export interface Compactor {
  /** The version of the key `compact_rev_key` that this server has seen last. */
  readonly version: number;
  /** The store's revision at that time. */
  readonly revision: Revision;
  readonly dueAt: Micros;
}

export interface ApiServerState {
  readonly kind: "apiServer";
  readonly config: ApiServerConfig;
  /** Local monotonic time of the boot. It makes ids and UIDs unique across restarts. */
  readonly bootedAt: Micros;
  /** How many ids of calls and watches were made. */
  readonly ids: number;
  /** How many UIDs were made. */
  readonly uids: number;
  /** The member of the store that gets the calls: an index into `config.stores`. */
  readonly endpoint: number;
  readonly reflector: Reflector;
  /**
   * One for each resource of `RESOURCES`, in that order, then those of custom resources in the order of their first
   * use.
   */
  readonly caches: readonly Cache[];
  /** By id. */
  readonly flights: OrderedMap<Flight>;
  /** How many of the flights write. */
  readonly writesInFlight: number;
  /** By id. */
  readonly calls: OrderedMap<StoreCall>;
  /** By id. */
  readonly watchers: OrderedMap<ApiWatcher>;
  /** The watches that need a bookmark or end, by the second in which that is due. */
  readonly agenda: OrderedMap<readonly WatchId[]>;
  readonly compactor: Compactor;
  /** The loops that keep the ranges of addresses and ports in agreement with the services. */
  readonly repairs: readonly Repair[];
  /** When the server next checks that the system's namespaces and priority classes exist. */
  readonly bootstrapAt: Micros;
  /** When the server releases the deleted definitions that have no objects left; 0: there are none. */
  readonly releaseAt: Micros;
  /** When the timer fires; 0: it is not set. */
  readonly wakeAt: Micros;
  /** Answers and events that wait for a conversion webhook, by the id of its call. Left out: there never were any. */
  readonly conversions?: OrderedMap<Conversion>;
}

/** An API server keeps nothing on disk. */
export interface ApiServerTypes extends MachineTypes {
  readonly state: ApiServerState;
  readonly message: ApiMessage | StoreMessage;
  readonly request: never;
  readonly response: never;
  readonly record: never;
  readonly durable: null;
  readonly config: ApiServerConfig;
}
