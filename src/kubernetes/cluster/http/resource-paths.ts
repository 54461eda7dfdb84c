import { BUILT_IN_RESOURCES, type KindName, type ServedResource } from "./discovery/resources.ts";

/** The target of a request: a resource, or one of its objects. */
export interface ResourcePath {
  readonly resource: ServedResource;
  /** The namespace. Empty for all namespaces, or for a cluster-scoped object. */
  readonly namespace: string;
  /** The object's name. Empty for the whole collection. */
  readonly name: string;
  readonly subresource: string;
  /** Whether the path has the deprecated prefix `watch`. */
  readonly isWatch: boolean;
}

/** The subresources of a Namespace. Any other path segment after a namespace's name is a resource in that namespace. */
const OF_NAMESPACES: readonly string[] = ["status", "finalize"];

/**
 * Returns the segments of a path below `/api` or `/apis` that follow its version. A first segment `watch`, as in
 * `/api/v1/watch/pods`, is a verb and no resource. Kubernetes has deprecated such paths, but still serves them.
 */
export function segmentsAfterVersion(parts: readonly string[]) {
  const all = parts.slice(parts[0] === "api" ? 2 : 3);
  const isWatch = all[0] === "watch" && all.length > 1;
  return { segments: isWatch ? all.slice(1) : all, isWatch };
}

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
  const { segments, isWatch } = segmentsAfterVersion(parts);
  const isScoped = segments[0] === "namespaces" && segments.length > 2 && !OF_NAMESPACES.includes(segments[2]!);
  const namespace = isScoped ? segments[1]! : "";
  const [plural = "", name = "", ...further] = isScoped ? segments.slice(2) : segments;
  const resource = resourceAt(apiVersion, plural, custom);
  // A resource has paths only in its scope, but all objects of a namespaced one can be listed together.
  if (resource === null || (resource.namespaced ? !isScoped && name !== "" : isScoped)) return null;
  if (isWatch && (further.length > 0 || !resource.verbs.includes("watch"))) return null;
  return { resource, namespace, name, subresource: further.join("/"), isWatch };
}

/** Returns the kind that the body of a request to this path must have. */
export function kindAt({ resource, subresource }: ResourcePath): KindName {
  return resource.subresources.find(({ name }) => name === subresource)?.kind ?? resource;
}

function resourceAt(apiVersion: string, plural: string, custom: readonly ServedResource[]): ServedResource | null {
  const isHere = (one: ServedResource) => one.apiVersion === apiVersion && one.plural === plural;
  return BUILT_IN_RESOURCES.find(isHere) ?? custom.find(isHere) ?? null;
}
