import type { ObjectName } from "../../../../models/kubectl/types.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { DEFINITIONS, type ResourceInfo } from "../../../../models/machinery/resources.ts";
import { matchesLabels, parseLabelSelector } from "../../../../models/machinery/selectors.ts";
import { nearestName } from "../../../engine/narration/nearest.ts";
import { BUILT_IN_RESOURCES, customResources, type ServedResource } from "../http/discovery/resources.ts";
import type { Flags } from "./flags.ts";
import { CommandError, type KubectlContext, type ParsedCommand } from "./types.ts";

/** All resources that a cluster can list, in the order of its API. */
export function resourcesOf(view: Pick<KubectlContext, "objects">): readonly ServedResource[] {
  const all = [...BUILT_IN_RESOURCES, ...customResources(view.objects(DEFINITIONS))];
  const names = new Set<string>();
  return all.filter(({ name, verbs }) => verbs.includes("list") && names.size < names.add(name).size);
}

/** The resource that a word names: its plural, singular or short name, with or without its group. */
export function resolveResource(view: Pick<KubectlContext, "objects">, word: string): ServedResource {
  const all = resourcesOf(view);
  const [name = "", ...group] = word.toLowerCase().split(".");
  const found = all.find(
    (one) =>
      [one.plural, one.singular, ...one.shortNames].includes(name) &&
      (group.length === 0 || `${one.version}.${one.group}`.endsWith(group.join("."))),
  );
  if (found !== undefined) return found;
  const meant = nearestName(
    name,
    all.flatMap(({ plural, shortNames }) => [plural, ...shortNames]),
  );
  const hint = meant === null ? "" : `\nDid you mean ${meant}?`;
  throw new CommandError(`error: the server doesn't have a resource type "${word}"${hint}`);
}

/** The objects of one resource that a command selects: those in `names`, or all if `names` is null. */
export interface ResourceSelection {
  readonly resource: ServedResource;
  readonly names: readonly string[] | null;
}

/** Reads `pods`, `pods,svc`, `pod web db`, `pod/web svc/db`, `all`. */
export function parseResourceArgs(view: KubectlContext, words: readonly string[]): readonly ResourceSelection[] {
  const [first = "", ...names] = words;
  if (first.includes("/"))
    return words.map((word) => {
      const [type = "", name = ""] = word.split("/");
      if (type === "" || name === "" || word.split("/").length > 2)
        throw new CommandError(
          `error: arguments in resource/name form must have a single resource and name, not ${word}`,
        );
      return { resource: resolveResource(view, type), names: [name] };
    });
  const inAll = () => resourcesOf(view).filter(({ categories }) => categories.includes("all"));
  const resources = first.split(",").flatMap((type) => (type === "all" ? inAll() : [resolveResource(view, type)]));
  if (names.some((name) => name.includes("/")))
    throw new CommandError(
      "error: there is no need to specify a resource type as a separate argument when passing arguments in resource/name form",
    );
  return resources.map((resource) => ({ resource, names: names.length === 0 ? null : names }));
}

/** The namespace of a command; empty for objects without one. */
export function namespaceFor({ namespaced }: ResourceInfo, flags: Flags): string {
  return namespaced ? (flags.text("namespace") ?? "default") : "";
}

/** Returns a kind's name as kubectl's messages print it, such as `deployment.apps`. */
export function kindName({ kind, group }: Pick<ResourceInfo, "kind" | "group">): string {
  return `${kind.toLowerCase()}${group === "" ? "" : `.${group}`}`;
}

/** Returns the API's message for a missing object, such as `deployments.apps "web" not found`. */
export function notFound({ plural, group }: ServedResource, name: string): string {
  return `Error from server (NotFound): ${plural}${group === "" ? "" : `.${group}`} "${name}" not found`;
}

/**
 * Returns the objects of one resource that a kubectl command's arguments and flags select, and an error message for
 * each named object that does not exist.
 */
export function selectObjects(
  { view, flags }: ParsedCommand,
  { resource, names }: ResourceSelection,
): { readonly objects: readonly KubeObject[]; readonly missing: readonly string[] } {
  const everywhere = !resource.namespaced || flags.isOn("all-namespaces");
  const namespace = namespaceFor(resource, flags);
  const there = view.objects(resource.name).filter(({ metadata }) => everywhere || metadata.namespace === namespace);
  if (names !== null) {
    if (resource.namespaced && everywhere)
      throw new CommandError("error: a resource cannot be retrieved by name across all namespaces");
    const found = names.map((name) => there.find(({ metadata }) => metadata.name === name) ?? name);
    return {
      objects: found.filter((one) => typeof one !== "string"),
      missing: found.flatMap((one) => (typeof one === "string" ? [notFound(resource, one)] : [])),
    };
  }
  const text = flags.text("selector");
  if (text === null) return { objects: there, missing: [] };
  const selector = parseLabelSelector(text);
  if (selector === null) throw new CommandError(`error: unable to parse requirement: ${text}`);
  return { objects: there.filter(({ metadata }) => matchesLabels(selector, metadata.labels)), missing: [] };
}

/** Returns the single object that the command's arguments name. Throws if it does not exist. */
export function selectObject<O extends KubeObject>(
  given: ParsedCommand,
  words: readonly string[],
): { resource: ServedResource; object: O } {
  const [picked] = parseResourceArgs(given.view, words);
  if (picked === undefined || picked.names === null) throw new CommandError("error: resource name must be specified");
  const { objects, missing } = selectObjects(given, picked);
  if (missing.length > 0) throw new CommandError(missing.join("\n"));
  return { resource: picked.resource, object: objects[0] as O };
}

export function nameOf(resource: ResourceInfo, { metadata }: KubeObject): ObjectName {
  return {
    resource: resource.name,
    namespace: resource.namespaced ? (metadata.namespace ?? "default") : "",
    name: metadata.name,
  };
}
