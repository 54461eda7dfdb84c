import type { Micros } from "../../kernel/index.ts";
import type { ResourceName } from "../../machinery/api.ts";
import type { Namespace } from "../../machinery/kinds/index.ts";
import type { ControllerTurn } from "../controller.ts";

/**
 * The settings of the namespace controller. Durations are in microseconds. Values in brackets are those of kubernetes
 * pkg/controller/namespace.
 */
export interface NamespaceConfig {
  /**
   * How long to wait before deleting a namespace's content, because API servers that have not seen the deletion yet
   * still admit new objects [5 s].
   */
  readonly gracePeriodUs: Micros;
  /** The estimated time that other controllers need to remove their finalizers [finalizerEstimateSeconds, 15 s]. */
  readonly finalizerEstimateSeconds: number;
  /** The names of additional resources whose objects are deleted with a namespace, such as `widgets.example.com`. */
  readonly customResources: readonly ResourceName[];
  /**
   * Whether the controller asks the API which custom resources are defined, as the real one does. Most simulated
   * clusters have none.
   */
  readonly discovers: boolean;
}

export const NAMESPACE_DEFAULTS: NamespaceConfig = Object.freeze({
  gracePeriodUs: 5_000_000,
  finalizerEstimateSeconds: 15,
  customResources: [],
  discovers: false,
});

export interface Content {
  /** A description of each resource that still has objects, such as `pods. has 2 resource instances`. */
  readonly remaining: readonly string[];
  /** The number of objects with each finalizer. */
  readonly finalizers: Readonly<Record<string, number>>;
  readonly errors: readonly string[];
  /**
   * The estimated number of seconds until the namespace's remaining objects are gone. The controller checks again after
   * about half of this time.
   */
  readonly estimateSeconds: number;
}

/** Deletes the objects of the first resource in `left`, or lists those that remain. */
export interface ResourceTask {
  readonly step: "delete" | "list";
  readonly namespace: Namespace;
  readonly left: readonly ResourceName[];
  readonly content: Content;
}

export type NamespaceTask =
  | { readonly step: "read" }
  | { readonly step: "phase" }
  | { readonly step: "discover"; readonly namespace: Namespace }
  | ResourceTask
  | { readonly step: "conditions"; readonly content: Content }
  | { readonly step: "finalize" };

export type NamespaceTurn = ControllerTurn<null, NamespaceConfig>;
