/**
 * Gives the manager an informer for every resource, so that garbage collection, quotas and namespace deletion cover all
 * kinds (kubernetes pkg/controller/garbagecollector, garbagecollector.go, Sync, resyncMonitors). The real controllers
 * poll the discovery API every 30 s. This one watches CustomResourceDefinitions instead.
 */
import type { Micros } from "../../kernel/index.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import { findCondition } from "../../machinery/conditions.ts";
import type { Condition, KubeObject } from "../../machinery/kinds/index.ts";
import { DEFINITIONS, type ResourceNames, regularResource, STORED_RESOURCES } from "../../machinery/resources.ts";
import { type Controller, type ControllerTurn, DONE, type Outcome } from "../controller.ts";
import { note } from "./notes.ts";

export { NOTE_NAMES as DISCOVERY_NOTES } from "./notes.ts";

export const DISCOVERY = "discovery";

export interface DiscoveryConfig {
  /** How long a resource stays known after its definition has gone [30 s, the period of the real discovery]. */
  readonly forgetUs: Micros;
  /**
   * Additional custom kinds that the discovery controller treats as served, because they have objects but no
   * CustomResourceDefinition.
   */
  readonly kinds: readonly Pick<ResourceNames, "apiVersion" | "kind" | "namespaced">[];
}

interface Definition extends KubeObject {
  readonly spec?: {
    readonly group?: string;
    readonly scope?: string;
    readonly names?: { readonly kind?: string };
    readonly versions?: readonly { readonly name: string; readonly storage?: boolean }[];
  };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

type Turn = ControllerTurn<null, DiscoveryConfig>;

export const discovery: Controller<null, never, DiscoveryConfig> = {
  name: DISCOVERY,
  // Off by default, because its watches slow down every run, and most simulated clusters have no objects of the
  // additional kinds.
  isDisabledByDefault: true,
  informers: STORED_RESOURCES.filter(({ name }) => name !== "events").map(({ name }) => informer(name)),
  workers: 1,
  defaults: { forgetUs: 30_000_000, kinds: [] },
  initial: null,
  started(turn) {
    for (const resource of undefinedResources(turn))
      if (turn.view(DEFINITIONS).byKey(resource.name) === null) turn.discovery!.add(resource);
  },
  observe(turn, { resource, type, key, object }) {
    if (resource !== DEFINITIONS) return;
    if (type === "deleted") turn.enqueueAfter(key, turn.config.forgetUs);
    else define(turn, object as Definition);
  },
  sync: forget,
  answered: () => DONE,
};

function undefinedResources({ config }: Turn): readonly ResourceNames[] {
  return config.kinds.map(({ apiVersion, kind, namespaced }) => regularResource(apiVersion, kind, namespaced));
}

function define(turn: Turn, { metadata: { name }, spec = {}, status }: Definition): void {
  // Another definition has its names.
  if (findCondition(status?.conditions, "Established")?.status === "False") return;
  const { group = "", scope, names, versions = [] } = spec;
  const apiVersion = `${group}/${versions.find(({ storage }) => storage === true)?.name}`;
  turn.note(note.added);
  turn.discovery!.add({ name, kind: names?.kind ?? "", apiVersion, group, namespaced: scope !== "Cluster" });
}

/**
 * Stops the informer of a custom resource whose definition is gone, once the informer has reported the deletion of all
 * its objects.
 */
function forget(turn: Turn, name: string): Outcome<never> {
  const isNamed = (resource: ResourceNames) => resource.name === name;
  if (turn.view(DEFINITIONS).byKey(name) !== null || undefinedResources(turn).some(isNamed)) return DONE;
  if (!turn.discovery!.resources.some(isNamed)) return DONE;
  if (turn.view(name).list().length > 0) return { kind: "after", us: turn.config.forgetUs };
  turn.note(note.removed);
  turn.discovery!.remove(name);
  return DONE;
}
