import { BUILT_IN_RESOURCES, type ServedResource } from "./discovery/resources.ts";

/** The target of a request: a resource, or one of its objects. */
export interface ResourcePath {
  readonly resource: ServedResource;
  /** The namespace. Empty for all namespaces, or for a cluster-scoped object. */
  readonly namespace: string;
  /** The object's name. Empty for the whole collection. */
  readonly name: string;
  readonly subresource: string;
}

/** The subresources of a Namespace. Any other path segment after a namespace's name is a resource in that namespace. */
const OF_NAMESPACES: readonly string[] = ["status", "finalize"];

/**
 * Parses a path below `/api` or `/apis` into resource, namespace, name and subresource. Returns null if the API has no
 * such resource (apiserver pkg/endpoints/request/requestinfo.go).
 *
 * @param parts the decoded segments of the path
 * @param custom the custom resources that are defined
 */
export function parseResourcePath(parts: readonly string[], custom: readonly ServedResource[]): ResourcePath | null {
  const isCore = parts[0] === "api";
  const apiVersion = isCore ? parts[1]! : parts.slice(1, 3).join("/");
  let rest = parts.slice(isCore ? 2 : 3);
  const isScoped = rest[0] === "namespaces" && rest.length > 2 && !OF_NAMESPACES.includes(rest[2]!);
  const namespace = isScoped ? rest[1]! : "";
  if (isScoped) rest = rest.slice(2);
  const [plural = "", name = "", ...further] = rest;
  const resource = resourceAt(apiVersion, plural, custom);
  // A resource has paths only in its scope, but all objects of a namespaced one can be listed together.
  if (resource === null || (resource.namespaced ? !isScoped && name !== "" : isScoped)) return null;
  return { resource, namespace, name, subresource: further.join("/") };
}

function resourceAt(apiVersion: string, plural: string, custom: readonly ServedResource[]): ServedResource | null {
  const isHere = (one: ServedResource) => one.apiVersion === apiVersion && one.plural === plural;
  return BUILT_IN_RESOURCES.find(isHere) ?? custom.find(isHere) ?? null;
}
