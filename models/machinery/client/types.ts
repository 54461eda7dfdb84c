/**
 * The state of a component's client of the API: the parts of client-go that the models need.
 *
 * It is plain data within the component's own state. The class `Api` in `api.ts` works on it during a step.
 */
import type { Micros, OrderedMap, ProcessId, RequestId } from "../../kernel/index.ts";
import type { ApiEndpoints, ApiRequest, ApiResponse, ResourceName, UserName, WatchId } from "../api.ts";
import type { Json, KubeObject, ResourceVersion } from "../kinds/index.ts";

/** Plain data that a component gets back with the answer to its call. */
export type Tag = Json | { readonly [key: string]: unknown };

/** The configuration of a component's client. Durations are microseconds; client-go's values are in brackets. */
export interface ApiConfig {
  /** The id of the process. The ids of its calls begin with it. */
  readonly id: ProcessId;
  readonly user: UserName;
  readonly servers: ApiEndpoints;
  /** A call without an answer fails after this time, and its outcome is unknown [30 s and more]. */
  readonly requestTimeoutUs: Micros;
  /** After this much silence on a watch, the client asks the server for a sign of life [30 s]. */
  readonly pingAfterUs: Micros;
  /** Without a sign of life within this time, the watch counts as broken [15 s]. */
  readonly pingTimeoutUs: Micros;
  /** The wait after a failed list or watch [800 ms, doubling up to 30 s]. */
  readonly backoffUs: Micros;
  readonly backoffMaxUs: Micros;
  /** The shortest time that a watch is open; the longest is twice that [5 min]. */
  readonly watchTimeoutUs: Micros;
  readonly informers: readonly InformerSpec[];
}

/** An index of an informer's objects. `indexers.ts` says what each one contains. */
export type IndexName = "byNode" | "byController" | "byOwner" | "byClaim" | "byService";

/** The keys of the objects that have a value, by value. */
export type Index = OrderedMap<OrderedMap<true>>;
export type Indexes = Readonly<Partial<Record<IndexName, Index>>>;

/** The objects that an informer keeps. The config of a component has at most one informer for each resource. */
export interface InformerSpec {
  readonly resource: ResourceName;
  readonly labelSelector: string;
  readonly fieldSelector: string;
  readonly indexes: readonly IndexName[];
  /** How often every object is reported again; 0: never. */
  readonly resyncUs: Micros;
  /**
   * The version that the first list asks for. `"0"`, the default: any version that the server's cache has. Empty: the
   * latest.
   */
  readonly firstList?: "0" | "";
}

/** A call that waits for its answer. */
export interface PendingCall {
  readonly id: RequestId;
  readonly server: ProcessId;
  readonly request: ApiRequest;
  readonly tag: Tag;
  /** The informer that lists: an index into those of the config. -1: the component itself made the call. */
  readonly informer: number;
  /** Local monotonic time. */
  readonly deadline: Micros;
  /** When a read is made again after its connection was reset; 0: it waits for its answer. */
  readonly resumeAt: Micros;
}

/**
 * `idle`: not started. `opening`: the server has not answered the watch yet. `probing`: the server was silent, and is
 * asked for a sign of life. `waiting…`: for the end of a backoff.
 */
export type InformerPhase =
  | "idle"
  | "listing"
  | "opening"
  | "watching"
  | "probing"
  | "waitingToList"
  | "waitingToWatch";

/** An informer with its cache (client-go tools/cache/reflector.go, shared_informer.go). */
export interface Informer {
  readonly spec: InformerSpec;
  readonly phase: InformerPhase;
  /** By `namespace/name`, or `name` for cluster-scoped objects. */
  readonly objects: OrderedMap<KubeObject>;
  readonly indexes: Indexes;
  /** Whether it has its first list. */
  readonly synced: boolean;
  /** The last version that it has seen; empty: none yet. */
  readonly resourceVersion: ResourceVersion;
  /** Whether the server no longer has that version, or not yet. Then the next list asks for the latest. */
  readonly versionUnavailable: boolean;
  /** The server that it lists from or watches. */
  readonly server: ProcessId;
  /** Empty: there is no watch. */
  readonly watchId: WatchId;
  /** The number that the next message of the watch must have. */
  readonly sequence: number;
  /** When the server last sent something on the watch. Local monotonic time. */
  readonly heardAt: Micros;
  /** When every object is reported again; 0: never. */
  readonly resyncAt: Micros;
  /** When the wait of its phase ends; 0: the phase has no such wait. */
  readonly wakeAt: Micros;
  /** Failed lists and watches in a row. */
  readonly failures: number;
}

export interface ApiState {
  /** Local monotonic time of the boot. It makes ids unique across restarts. */
  readonly bootedAt: Micros;
  /** How many ids of calls and watches were made. */
  readonly ids: number;
  /** The server that gets the calls: an index into those of the config. */
  readonly server: number;
  /** By id. */
  readonly calls: OrderedMap<PendingCall>;
  /** In the order of the config. */
  readonly informers: readonly Informer[];
  /** When the timer fires; 0: it is not set. */
  readonly wakeAt: Micros;
}

/** A change in an informer's cache. */
export interface InformerEvent {
  readonly resource: ResourceName;
  readonly type: "added" | "updated" | "deleted" | "resync";
  readonly key: string;
  /** The object before the change; null for `added`. */
  readonly old: KubeObject | null;
  /**
   * The object after the change. For `deleted`: its last known state, which may be older than the deletion (a
   * tombstone).
   */
  readonly object: KubeObject;
}

/**
 * The answer to a call. `response` is null if the outcome is unknown, because no answer came in time or the connection
 * was reset, and also if the server refused the connection.
 */
export interface Answer {
  readonly tag: Tag;
  readonly request: ApiRequest;
  readonly response: ApiResponse | null;
}

/** What a component learns from an input, in order. */
export interface News {
  readonly events: readonly InformerEvent[];
  readonly answers: readonly Answer[];
}
