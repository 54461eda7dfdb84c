import type { Micros } from "../../kernel/index.ts";
import type { ResourceName } from "../../machinery/api.ts";
import type { Namespace } from "../../machinery/kinds/index.ts";
import type { ControllerTurn } from "../controller.ts";

/** Durations are in microseconds. The values in brackets are those of kubernetes pkg/controller/namespace. */
export interface NamespaceConfig {
  /**
   * How long to wait before the content is deleted, because API servers that do not know of the deletion still let
   * objects in [5 s].
   */
  readonly gracePeriodUs: Micros;
  /** How long to wait for finalizers of others [finalizerEstimateSeconds, 15 s]. */
  readonly finalizerEstimateSeconds: number;
  /** Names of further resources, such as `widgets.example.com`. */
  readonly customResources: readonly ResourceName[];
  /** Whether to ask which custom resources are defined, as the real controller does. Most clusters have none. */
  readonly discovers: boolean;
}

export const NAMESPACE_DEFAULTS: NamespaceConfig = Object.freeze({
  gracePeriodUs: 5_000_000,
  finalizerEstimateSeconds: 15,
  customResources: [],
  discovers: false,
});

export interface Content {
  /** For example `pods. has 2 resource instances`. */
  readonly remaining: readonly string[];
  /** The number of objects with each finalizer. */
  readonly finalizers: Readonly<Record<string, number>>;
  readonly errors: readonly string[];
  /** After how many seconds to check again. */
  readonly estimateSeconds: number;
}

export type NamespaceTask =
  | { readonly step: "read" }
  | { readonly step: "phase" }
  | { readonly step: "discover"; readonly namespace: Namespace }
  | {
      readonly step: "delete";
      readonly namespace: Namespace;
      readonly left: readonly ResourceName[];
      readonly content: Content;
    }
  | {
      readonly step: "list";
      readonly namespace: Namespace;
      readonly left: readonly ResourceName[];
      readonly content: Content;
    }
  | { readonly step: "conditions"; readonly content: Content }
  | { readonly step: "finalize" };

export type NamespaceTurn = ControllerTurn<null, NamespaceConfig>;
