import type { ControllerSettings } from "../../../../models/controllers/types.ts";
import type { Micros } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../../../models/machinery/api.ts";
import type { Cache } from "../../../../models/machinery/client/cache.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { ResourceNames } from "../../../../models/machinery/resources.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { Change, Store } from "./api.ts";

/** One request of a user, in the form that scenarios have it. */
export type UserRequest = Extract<ClusterOperation, { readonly kind: "raw" }>;

/** Something that a user does in one step. */
export interface Edit {
  /** The name of the step, which follows "the user". */
  readonly name: string;
  readonly requests: readonly UserRequest[];
}

/**
 * The faults of a small world. `relist`: a watch loses its events, and its informer gets a new list. `loseAnswer`: the
 * API has handled a request, but the controller times out. `timeOut`: the controller times out, and the API handles the
 * request later. `fail`: the API never handles it. `restart`: the controller manager stops, and later starts again.
 * `wait`: the clock moves on to the next delayed key while other steps are possible. `clockBack`: the manager's calendar
 * jumps back. `silence`: the last node stops or resumes.
 */
export type FaultName = "relist" | "loseAnswer" | "timeOut" | "fail" | "restart" | "wait" | "clockBack" | "silence";

/** Reads the stored objects of a resource. */
export type Objects = <O extends KubeObject>(resource: ResourceName) => readonly O[];

/** The definition of a small world: a few controllers and objects, and what may disturb them. */
export interface WorldSpec {
  readonly name: string;
  /**
   * The names of the controllers. The first is the subject of the search. The others only complete its work, so their
   * answers arrive at once.
   */
  readonly controllers: readonly string[];
  readonly settings?: ControllerSettings;
  /** The number of nodes. Default: 1. */
  readonly nodes?: number;
  /** The requests that set the world up. The controllers come to rest before the search begins. */
  readonly setup?: readonly UserRequest[];
  /** The requests with which the search begins. They do not count as a disturbance. */
  readonly first?: readonly UserRequest[];
  readonly edits: readonly Edit[];
  /** How many of the disturbances may be edits. Default: 1. */
  readonly editsMax?: number;
  /** Default: all but `clockBack` and `silence`. */
  readonly faults?: readonly FaultName[];
  /** The number of events by which an informer may lag. Default: 2. */
  readonly lag?: number;
  /** The time for which the clock goes on after the last disturbance, in which the controllers must converge. */
  readonly horizonUs?: Micros;
  /** The ids of the suite's properties that judge the stored objects. */
  readonly properties?: readonly string[];
  /** The ids of the properties that judge the same controllers only in a whole cluster. */
  readonly related?: readonly string[];
  /** For a controller whose desired state no liveness property describes: explains how the objects differ from it. */
  goal?(this: void, objects: Objects, facts: { readonly wall: Micros; readonly silent: string }): string | null;
  /** Explains what is wrong with the objects after a controller's write, or returns null. */
  invariant?(this: void, objects: Objects): string | null;
  readonly searches: readonly WorldSearch[];
}

/** The bounds of one search. It may set other faults and another lag than its world, to stay small or to reach further. */
export interface WorldSearch extends Pick<WorldSpec, "faults" | "lag"> {
  /** The bound on edits and faults together. */
  readonly disturbances: number;
  /** About how many states the search has. */
  readonly size: number;
  /** The ids of the known findings that explain the counterexamples of the search. */
  readonly findings?: readonly string[];
}

/** An informer, with the events that it has yet to get. */
export interface Watch extends Cache {
  readonly version: number;
  readonly events: readonly Change[];
}

/** A sync whose request the API has handled, and which waits for the answer. */
export interface Call {
  readonly key: string;
  readonly task: unknown;
  /** The name of the request, as faults name it. */
  readonly name: string;
  readonly response: ApiResponse;
}

/** The data of one controller. */
export interface Slot {
  readonly state: unknown;
  /** The keys that wait for a worker, or for the end of their present sync. */
  readonly queue: readonly string[];
  /** The keys whose last sync has failed, in order. Their backoff may end at any time. */
  readonly retries: readonly string[];
  /** The delayed keys with their times, ordered by key. */
  readonly delayed: readonly (readonly [key: string, at: Micros])[];
  /** The syncs in progress, ordered by key. */
  readonly calls: readonly Call[];
}

export interface WorldState {
  readonly now: Micros;
  /** The amount by which the calendar of the manager and the API server is ahead of that of the nodes. */
  readonly skewUs: Micros;
  /** The time at which the clock stops. */
  readonly until: Micros;
  readonly store: Store;
  readonly watches: Readonly<Record<ResourceName, Watch>>;
  /** The data of each controller. Empty while the manager is down. */
  readonly slots: readonly Slot[];
  /** The custom resources that discovery has found. */
  readonly customResources: readonly ResourceNames[];
  /** The requests that are still on their way, although nobody waits for their answers any more. */
  readonly late: readonly ApiRequest[];
  /** The name of the node that has stopped, or an empty string. */
  readonly silent: string;
  /** The number of edits so far. */
  readonly edits: number;
  /** The explanation of a violated safety property, or null. */
  readonly violation: string | null;
}
