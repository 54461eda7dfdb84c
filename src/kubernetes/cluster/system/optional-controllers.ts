import type { ControllerSettings } from "../../../../models/controllers/types.ts";
import { OPTIONAL_RESOURCES } from "../../../../models/machinery/resources.ts";
import { type ClusterOperation, objectsStoredBy } from "../scenario/operations.ts";
import type { ClusterSpec } from "../scenario/schema.ts";

/** The controllers that only work on objects of one kind, and are disabled by default. */
const CONTROLLERS: Readonly<Record<string, string>> = {
  ResourceQuota: "resourcequota",
  HorizontalPodAutoscaler: "horizontal-pod-autoscaler",
};

/**
 * The settings of a controller manager for a cluster with these objects. They enable the controllers that only some
 * clusters need, and have their objects deleted with their namespaces.
 */
export function controllerSettingsFor(
  objects: readonly { readonly kind?: unknown }[],
  settings: ControllerSettings = {},
): ControllerSettings {
  const found = OPTIONAL_RESOURCES.filter((resource) => objects.some(({ kind }) => kind === resource.kind));
  if (found.length === 0) return settings;
  const enabled = found.flatMap(({ kind }) => (kind in CONTROLLERS ? [[CONTROLLERS[kind]!, {}]] : []));
  const own = (settings["namespace"]?.["customResources"] ?? []) as readonly string[];
  const customResources = [...new Set([...own, ...found.map(({ name }) => name)])];
  return {
    ...Object.fromEntries(enabled),
    ...settings,
    namespace: { ...settings["namespace"], customResources },
  };
}

/** The system of a scenario, with the controllers for the objects that only its operations create. */
export function withControllersOfWorkload<Spec extends ClusterSpec>(scenario: {
  readonly system: Spec;
  readonly workload: readonly ClusterOperation[];
}): Spec {
  const { system, workload } = scenario;
  const later = workload.flatMap(objectsStoredBy);
  const isNew = ({ kind }: { readonly kind?: unknown }) => !system.objects.some((first) => first["kind"] === kind);
  const settings = system.config.controllers as ControllerSettings;
  const controllers = controllerSettingsFor(
    later.filter((object) => String(object["kind"]) in CONTROLLERS && isNew(object)),
    settings,
  );
  return controllers === settings ? system : { ...system, config: { ...system.config, controllers } };
}
