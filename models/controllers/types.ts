import type { MachineTypes, Micros, OrderedMap, ProcessId } from "../kernel/index.ts";
import type { ApiMessage } from "../machinery/api.ts";
import type { ElectionConfig, ElectionState } from "../machinery/client/election.ts";
import type { ApiConfig, ApiState } from "../machinery/client/types.ts";
import type { WorkQueue } from "../machinery/client/workqueue.ts";
import type { Json } from "../machinery/kinds/index.ts";
import type { ResourceNames } from "../machinery/resources.ts";

/** Settings that differ from the defaults, by the names of the controller and the setting. */
export type ControllerSettings = Readonly<Record<string, Readonly<Record<string, Json>>>>;

/**
 * The configuration of a controller manager. Durations are in microseconds. The values in brackets are those of
 * kube-controller-manager.
 */
export interface ControllerManagerConfig {
  readonly kind: "controllerManager";
  readonly id: ProcessId;
  /** The settings of the manager's API client. They have no informers, because the enabled controllers supply those. */
  readonly api: Omit<ApiConfig, "informers">;
  /** The lease `kube-controller-manager` in `kube-system`. */
  readonly election: ElectionConfig;
  /** The names of the controllers that run. `*` stands for all that are not disabled by default. */
  readonly controllers: readonly string[];
  readonly settings: ControllerSettings;
  /**
   * The delay before the manager restarts after it has lost leadership and exited [1 s, the kubelet's relist period].
   */
  readonly restartUs: Micros;
}

/** The data that a manager keeps for one controller: its settings, state, work queue and syncs in progress. */
export interface ControllerSlot {
  readonly name: string;
  /** The controller's settings: its defaults, with the overrides from the manager's config. */
  readonly config: unknown;
  /** The state that the controller keeps between syncs. */
  readonly state: unknown;
  /** Whether the controller's informers have completed their first lists, so that it has started to process keys. */
  readonly started: boolean;
  readonly queue: WorkQueue;
  /**
   * For each queue key whose sync is waiting for an API response, the data (the task) with which the controller
   * continues that sync.
   */
  readonly tasks: OrderedMap<unknown>;
}

/** The tag of a controller's API call. */
export type CallTag = {
  /** The index of the controller's slot, and the key being synced. */
  readonly slot: number;
  readonly key: string;
  /** False for the first request of a sync. */
  readonly continuesSync: boolean;
  /** The id by which a controller that is not a model knows the call. Its sync may have several calls at once. */
  readonly request?: string;
};

/**
 * The phase of a controller manager. In `standby`, it waits for leadership and runs no informers. In `leading`, its
 * informers and controllers run. In `exited`, it has lost leadership and is waiting to restart.
 */
export type ManagerPhase = "standby" | "leading" | "exited";

export interface ControllerManagerState {
  readonly kind: "controllerManager";
  readonly config: ControllerManagerConfig;
  /** The API config with the merged informers of the controllers. */
  readonly apiConfig: ApiConfig;
  readonly phase: ManagerPhase;
  readonly api: ApiState;
  readonly election: ElectionState;
  /** The slots with the data of each enabled controller, in the order of `CONTROLLERS`. */
  readonly slots: readonly ControllerSlot[];
  /** The custom resources that discovery has found. Each has an informer. */
  readonly customResources: readonly ResourceNames[];
  /** When the queue timer is due, by the local monotonic clock; 0 if it is not set. */
  readonly wakeAt: Micros;
}

export interface ControllerManagerTypes extends MachineTypes {
  readonly state: ControllerManagerState;
  readonly message: ApiMessage;
  readonly request: never;
  readonly response: never;
  readonly record: never;
  readonly durable: null;
  readonly config: ControllerManagerConfig;
}
