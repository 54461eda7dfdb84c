import type { Micros, Note } from "../kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../machinery/api.ts";
import type { View } from "../machinery/client/api.ts";
import type { InformerEvent, InformerSpec } from "../machinery/client/types.ts";
import type { RateLimits } from "../machinery/client/workqueue.ts";
import type { KubeObject } from "../machinery/kinds/index.ts";
import type { ResourceNames } from "../machinery/resources.ts";

/**
 * A controller brings the cluster from its present state to the wanted one, one key at a time.
 *
 * It sees only its informers, and makes one request in each step, so that a crash between any two requests is an
 * ordinary event. Its task keeps what one sync needs between requests, its state what it needs between syncs. Both are
 * plain data. The manager (`manager.ts`) runs the work queues, the workers and the election. No key is worked on twice
 * at the same time; a key that is enqueued meanwhile is worked on again (client-go util/workqueue).
 *
 * @typeParam S what it keeps between syncs: expectations, timers, observations
 * @typeParam Task what it keeps between the requests of one sync
 * @typeParam C durations and limits that scenarios may change
 */
export interface Controller<S = unknown, Task = unknown, C = unknown> {
  /** The name in kube-controller-manager, such as `replicaset` or `node-lifecycle`. Its queue has the same name. */
  readonly name: string;
  /**
   * It runs only if the config of the manager names it; `*` does not include it (controllermanager.go,
   * IsControllerEnabled).
   */
  readonly isDisabledByDefault?: true;
  /** The manager merges the informers of all controllers by resource. */
  readonly informers: readonly InformerSpec[];
  /**
   * With discovery, it also observes the objects of all other resources, and starts when all informers have completed
   * their first lists.
   */
  readonly observesDiscovered?: true;
  /** The number of keys that it works on at the same time. */
  readonly workers: number;
  /** How long a key waits after a failure. The default is that of client-go: 5 ms, doubled each time, up to 1000 s. */
  readonly rateLimits?: RateLimits;
  /** The settings of the real controller. The config of the manager may replace some. */
  readonly defaults: C;
  /** Its state when the process starts to lead. */
  readonly initial: S;
  /** Called once before the first sync, when its informers have completed their first lists. */
  started?(turn: ControllerTurn<S, C>): void;
  /** Enqueues the keys that a change of an object concerns. */
  observe(turn: ControllerTurn<S, C>, event: InformerEvent): void;
  sync(turn: ControllerTurn<S, C>, key: string): Outcome<Task>;
  /**
   * Continues a sync with the answer to its request. Null means that no answer came in time, and the request may have
   * been carried out.
   */
  answered(turn: ControllerTurn<S, C>, key: string, task: Task, response: ApiResponse | null): Outcome<Task>;
}

export type Outcome<Task> =
  /** Makes a request, and continues with the answer. */
  | { readonly kind: "call"; readonly request: ApiRequest; readonly task: Task }
  /** Nothing is left to do, as far as the caches show. The next failure waits for the shortest time again. */
  | { readonly kind: "done" }
  /** Tries the key again after a time that doubles with each failure (`rateLimits`). */
  | { readonly kind: "retry"; readonly error: string }
  /** Done, but the key is worked on again after this time. */
  | { readonly kind: "after"; readonly us: Micros };

/** One step of a controller in progress. */
export interface ControllerTurn<S = unknown, C = unknown> {
  readonly config: C;
  /** The monotonic clock of the host, and the calendar clock. */
  readonly now: Micros;
  readonly wall: Micros;
  /** Assign a new state; never change the old one. */
  state: S;
  /** Undefined: the manager runs without the controller `discovery`. */
  readonly discovery?: Discovery | undefined;
  /** The cache of an informer. */
  view<O extends KubeObject>(resource: ResourceName): View<O>;
  enqueue(key: string): void;
  /** Enqueues the key after this time. Of two such times the earlier one counts. */
  enqueueAfter(key: string, us: Micros): void;
  note(note: Note): void;
}

/** The resources that the API serves. All but events have an informer. */
export interface Discovery {
  /** The built-in resources, then the custom ones. */
  readonly resources: readonly ResourceNames[];
  /** Adds a custom resource, or changes its names. */
  add(resource: ResourceNames): void;
  remove(name: ResourceName): void;
}

/** The settings of a controller that has none. */
export const NO_SETTINGS: Readonly<Record<string, never>> = Object.freeze({});

export const DONE: Outcome<never> = Object.freeze({ kind: "done" });
