import type { Access } from "../../../../../models/apiserver/authorization/rules.ts";
import { parseFieldSelector } from "../../../../../models/machinery/selectors.ts";
import { segmentsAfterVersion } from "../resource-paths.ts";

const VERBS: Readonly<Record<string, string>> = {
  POST: "create",
  GET: "get",
  HEAD: "get",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};

/**
 * Returns the verb and the resource or path for which a request needs permission, whether or not the server has such a
 * resource (apiserver pkg/endpoints/request/requestinfo.go).
 *
 * @param parts the decoded segments of the request's path
 */
export function accessOf(method: string, parts: readonly string[], query: URLSearchParams, isWatch: boolean): Access {
  const start = parts[0] === "api" ? 2 : parts[0] === "apis" ? 3 : parts.length;
  if (parts.length <= start) return { verb: method.toLowerCase(), path: `/${parts.join("/")}` };
  const { segments: rest, isWatch: isWatchPath } = segmentsAfterVersion(parts);
  // A namespace is in itself, so a Role can allow to read it.
  const namespace = rest[0] === "namespaces" ? (rest[1] ?? "") : "";
  const isInside = namespace !== "" && rest.length > 2 && rest[2] !== "status" && rest[2] !== "finalize";
  const [resource = "", name = "", subresource = ""] = isInside ? rest.slice(2) : rest;
  const at = { group: start === 2 ? "" : parts[1]!, resource, subresource, namespace };
  // Kubernetes does not look at the field selector of such a path.
  if (isWatchPath) return { verb: "watch", ...at, name };
  const verb = VERBS[method] ?? "";
  if (verb === "get" && isWatch) return { verb: "watch", ...at, name: name || selectedName(query) };
  if (name !== "") return { verb, ...at, name };
  if (verb === "get") return { verb: "list", ...at, name: selectedName(query) };
  return { verb: verb === "delete" ? "deletecollection" : verb, ...at, name };
}

/**
 * Returns the object name that the query's field selector selects, or an empty string. An RBAC rule with
 * `resourceNames` allows a list or a watch that selects one of those names.
 */
function selectedName(query: URLSearchParams): string {
  const selector = parseFieldSelector(query.get("fieldSelector") ?? "") ?? [];
  return selector.find(({ field, equal }) => field === "metadata.name" && equal)?.value ?? "";
}
