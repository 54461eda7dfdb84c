import type { MachineTypes, Micros, ProcessId, RequestId } from "../kernel/index.ts";
import type {
  ErrorCode,
  Key,
  LeaseId,
  MemberTypes,
  Revision,
  StoreEvent,
  StoreMessage,
  StoreRequest,
  StoreResponse,
  WatchCreate,
  WatchId,
} from "../store/types.ts";

/**
 * A request to a client: one piece of work for one of its sessions. A session does its work in arrival order, except
 * for watches, which run concurrently with it.
 */
export type ClientRequest =
  /**
   * One call, repeated only while it is certain that it did not happen. With an `endpoint`, only that member is asked;
   * with null, any.
   */
  | {
      readonly kind: "call";
      readonly session: number;
      readonly request: StoreRequest;
      readonly endpoint: ProcessId | null;
    }
  /** Adds 1 to a number by compare-and-swap on its mod revision, and repeats that until it succeeds or is unknown. */
  | { readonly kind: "increment"; readonly session: number; readonly key: Key }
  /** Moves an amount from one account to another in one transaction, or nothing if there is not enough. */
  | {
      readonly kind: "transfer";
      readonly session: number;
      readonly from: Key;
      readonly to: Key;
      readonly amount: number;
    }
  /** Adds an element to a set. The set has one key for each element, `set/element`. */
  | { readonly kind: "setAdd"; readonly session: number; readonly set: Key; readonly element: string }
  | { readonly kind: "setRead"; readonly session: number; readonly set: Key }
  /** etcd's queue recipe: one key `queue/…` for each value; the one that was created first comes out first. */
  | { readonly kind: "enqueue"; readonly session: number; readonly queue: Key; readonly value: string }
  | { readonly kind: "dequeue"; readonly session: number; readonly queue: Key }
  /**
   * etcd's concurrency.Mutex and Election: each contender creates a key `name/lease` on its own lease; the oldest key
   * holds the lock. The holder revokes its lease after `holdUs`. With `proclaim`, it first writes that value to its
   * key, by a transaction that compares the create revision.
   */
  | {
      readonly kind: "lock";
      readonly session: number;
      readonly name: Key;
      readonly ttlUs: Micros;
      readonly holdUs: Micros;
      readonly proclaim: string | null;
    }
  /** Asks for a lease, attaches keys to it, keeps it alive for `keepUs`, and then leaves it to expire. */
  | {
      readonly kind: "leaseHold";
      readonly session: number;
      readonly ttlUs: Micros;
      readonly keys: readonly Key[];
      readonly keepUs: Micros;
    }
  /**
   * Watches for `forUs`, and is then answered. With 0 it watches until the end of the run, and is never answered. If
   * its stream breaks, it opens another that begins after the last revision that it has seen.
   */
  | {
      readonly kind: "watch";
      readonly session: number;
      readonly create: WatchCreate;
      readonly forUs: Micros;
      /** The member of the first stream. By default, it is the one that the session currently uses. */
      readonly endpoint?: ProcessId;
    }
  /** Compacts up to the latest revision that the client has seen, less `keep`. */
  | { readonly kind: "compactTo"; readonly session: number; readonly keep: number };

/** The outcome of a request. `unknown`: part of it may have happened, or may still happen. */
export interface ClientResponse {
  readonly kind: "done";
  readonly outcome: "ok" | "failed" | "unknown";
  /** The store's error, if that is why the request failed or is unknown. */
  readonly code: ErrorCode | null;
  /**
   * By kind of request: the new number (increment), the amount moved (transfer; 0 if there was not enough), the
   * elements (setRead), the value (dequeue; null if the queue was empty), the create revision of the holder's key
   * (lock), the lease (leaseHold), the last revision up to which everything was seen (watch), the revision (compactTo).
   * Null for all others. If the outcome is unknown, it is what the request would have yielded.
   */
  readonly result: string | number | readonly string[] | null;
  /** The store's response that decided the outcome, or null. A request of kind `call` has no other result. */
  readonly answer: StoreResponse | null;
}

/** A call of a session that is under way at a member. */
export interface Attempt {
  /** The id of this attempt, unique within a run. */
  readonly id: RequestId;
  readonly endpoint: ProcessId;
  readonly request: StoreRequest;
  /** The local monotonic time at which the call was sent. */
  readonly sentAt: Micros;
}

/**
 * The progress of the client request, such as an increment or a lock, that a session is carrying out through one or
 * more store calls.
 */
export interface Work {
  readonly id: RequestId;
  readonly request: ClientRequest;
  /**
   * The name of the step that the client request has reached, such as `grant` or `hold`. The implementation of each
   * kind of request (its recipe) defines its own steps.
   */
  readonly step: string;
  /**
   * The call that is in flight, or that will be sent after the backoff. Null while the session is only waiting and
   * holding a lock or a lease.
   */
  readonly call: StoreRequest | null;
  /** The number of store calls sent so far for this client request, including retries. */
  readonly attempts: number;
  /** Calls that have failed since the last success. They decide the backoff. */
  readonly failures: number;
  /** The store's error, if that is why the last call failed. */
  readonly code: ErrorCode | null;
  /** The values, such as a lease id, that a multi-step client request carries from one step to the next. */
  readonly memo: Readonly<Record<string, string | number>>;
  /** Whether a write of this work has an unknown outcome. */
  readonly doubtful: boolean;
}

/** A lease that a session keeps alive. Times are of the local monotonic clock. */
export interface HeldLease {
  readonly id: LeaseId;
  readonly ttlUs: Micros;
  /**
   * The time until which the lease is guaranteed not to expire: the time at which the client sent the grant or the last
   * successful renewal, plus the TTL, minus the maximum clock drift over that period.
   */
  readonly validUntil: Micros;
  /**
   * The name of the lock that the session holds through this lease, or null. From `validUntil` on, the session no
   * longer holds the lock.
   */
  readonly holds: Key | null;
  /** The keep-alive under way, or null. */
  readonly renewal: Attempt | null;
  /** The local monotonic time until which the client keeps renewing the lease. */
  readonly keepUntil: Micros;
  /** The endpoint that the next renewal goes to: an index into those of the client. */
  readonly endpoint: number;
  /** Renewals that have failed since the last success. */
  readonly failures: number;
}

/**
 * The state of a watch's stream. `opening`: the stream was requested, and no response has arrived yet. `probing`: the
 * stream has been silent for long, so the client has sent a progress request. `waiting`: there is no stream, and the
 * client requests a new one after the backoff.
 */
export type WatchPhase = "opening" | "open" | "probing" | "waiting";

/** A watch of a client. */
export interface OpenWatch {
  /** The id of the watch's latest stream. Every stream gets a new id. */
  readonly watchId: WatchId;
  readonly phase: WatchPhase;
  readonly endpoint: ProcessId;
  readonly create: WatchCreate;
  /** The id of the request for this watch. */
  readonly work: RequestId;
  /** The revision at which the watch's next stream starts: the one after the last revision seen. 0 if not known yet. */
  readonly nextRevision: Revision;
  /** The sequence number that the next response must have. */
  readonly sequence: number;
  /** Events from a fragmented response, buffered until all fragments of the revision have arrived. */
  readonly partial: readonly StoreEvent[];
  /** The events that the watch delivered last. They always cover one or more complete revisions. */
  readonly batch: readonly StoreEvent[];
  /** The number of event batches that the watch has delivered. */
  readonly batches: number;
  /** Local monotonic time of the last response. */
  readonly heardAt: Micros;
  /** The time at which the watch ends, or `NEVER` if it has no end. */
  readonly endsAt: Micros;
  /** Requests for a stream that have failed since the last success. They decide the backoff. */
  readonly failures: number;
}

export interface Session {
  /** The session's position among the sessions of its client. */
  readonly index: number;
  /**
   * The client request that the session is carrying out, or null if it is idle. Watches and lease renewals run
   * concurrently with it.
   */
  readonly work: Work | null;
  /** The call in flight. Null while the session is backing off, holding a lock or lease, or idle. */
  readonly attempt: Attempt | null;
  readonly queue: readonly { readonly id: RequestId; readonly request: ClientRequest }[];
  /** The endpoint that the next call goes to: an index into those of the client. */
  readonly endpoint: number;
  readonly lease: HeldLease | null;
}

export interface ClientState {
  readonly kind: "client";
  readonly config: ClientConfig;
  /** Local monotonic time of the boot. It makes ids unique over restarts. */
  readonly bootedAt: Micros;
  /** How many ids of calls, streams and keys the client has made. */
  readonly ids: number;
  /** The number of lease ids that the client has generated. */
  readonly leases: number;
  readonly sessions: readonly Session[];
  readonly watches: readonly OpenWatch[];
  /** The latest revision seen in any answer. */
  readonly seenRevision: Revision;
  /**
   * For each endpoint, the local monotonic time before which the client does not connect to it again, because it has
   * refused a connection.
   */
  readonly refusedUntil: readonly Micros[];
}

/** The configuration of a client. Durations are in microseconds. */
export interface ClientConfig {
  readonly kind: "client";
  readonly id: ProcessId;
  /** The members, in the order in which the client asks them. */
  readonly endpoints: readonly ProcessId[];
  readonly sessions: number;
  /** A call that has no answer after this time has an unknown outcome. */
  readonly requestTimeoutUs: Micros;
  /**
   * The delay before a call is retried, ± 10 % [25 ms]. It is also the initial delay of the exponential backoff of
   * application-level retries and watches.
   */
  readonly backoffUs: Micros;
  /** The maximum backoff of application-level retries and watches, whose delay doubles with each retry. */
  readonly backoffMaxUs: Micros;
  /**
   * The maximum number of store calls for one client request, after which the client gives up on it. A watch gives up
   * when a member refuses its stream after this many failures in a row.
   */
  readonly attemptsMax: number;
  /** A watch that hears nothing for this long asks its member for progress. */
  readonly watchSilenceUs: Micros;
  /** How much faster than the client's clock the leader's may run: 1.1 is 10 %. */
  readonly clockDriftBound: number;
}

/**
 * The machine types of a client. There are no disk records and no durable state, because a client keeps nothing on
 * disk.
 */
export interface ClientTypes extends MachineTypes {
  readonly state: ClientState;
  readonly message: StoreMessage;
  readonly request: ClientRequest;
  readonly response: ClientResponse;
  readonly record: never;
  readonly durable: null;
  readonly config: ClientConfig;
}

/**
 * The state machine types for a simulation that contains both etcd members and their clients. The `kind` of a process's
 * state and config says which of the two it is.
 */
export interface StoreWorldTypes extends MachineTypes {
  readonly state: MemberTypes["state"] | ClientState;
  readonly message: StoreMessage;
  readonly request: StoreRequest | ClientRequest;
  readonly response: StoreResponse | ClientResponse;
  readonly record: MemberTypes["record"];
  readonly durable: MemberTypes["durable"] | null;
  readonly config: MemberTypes["config"] | ClientConfig;
}
