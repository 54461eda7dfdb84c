import type { ControllerSettings } from "../../../models/controllers/types.ts";
import { OPTIONAL_RESOURCES } from "../../../models/machinery/resources.ts";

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
