/** The objects that a real cluster acts on, and that the cluster of reconcilers only stores. */

import type { ResourceName } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { valueAt } from "../../../models/machinery/meta.ts";
import { DEFINITIONS } from "../../../models/machinery/resources.ts";
import type { Store } from "../suites/small-worlds/api.ts";
import { objectsIn } from "./outcome.ts";
import { isCustom } from "./resources.ts";

const IGNORED_KINDS = [
  "CronJob",
  "HorizontalPodAutoscaler",
  "ReplicationController",
  "MutatingWebhookConfiguration",
  "ValidatingWebhookConfiguration",
];

/** The name that allows a pod to fit on no node. */
export const UNSCHEDULABLE = "Unschedulable";

/** The names that the option `allowUnsupported` accepts. */
export const IGNORED = [...IGNORED_KINDS, "ConversionWebhook", "LoadBalancer", UNSCHEDULABLE];

/** Returns the names of all that this cluster ignores in a store. */
export function ignoredPartsIn(store: Store): readonly string[] {
  return objectsIn(store).flatMap(([resource, object]) => ignoredPartOf(resource, object) ?? []);
}

/** Returns the name of what this cluster ignores about an object, or null. */
export function ignoredPartOf(resource: ResourceName, object: KubeObject): string | null {
  if (resource === "services") return valueAt(object, ".spec.type") === "LoadBalancer" ? "LoadBalancer" : null;
  if (resource === DEFINITIONS)
    return valueAt(object, ".spec.conversion.strategy") === "Webhook" ? "ConversionWebhook" : null;
  return IGNORED_KINDS.includes(object.kind) && !isCustom(resource) ? object.kind : null;
}
