import { forbidden, required } from "../../../../models/apiserver/kinds/fields.ts";
import type {
  ApiRequest,
  ApiWatchRequest,
  Selection,
  Subresource,
  UserName,
} from "../../../../models/machinery/api.ts";
import { getRequest, listRequest } from "../../../../models/machinery/client/requests.ts";
import { deepEqual } from "../../../../models/machinery/equality.ts";
import { badRequest, failure, notFound } from "../../../../models/machinery/status.ts";
import { onBehalfOf, userNamed } from "../../../../models/machinery/users.ts";
import type { ApiCall, ApiWatch } from "./answers.ts";
import { type AuthContext, type Caller, uncheckedCaller } from "./auth/context.ts";
import { authorizedCaller } from "./auth/filters.ts";
import { accessOf } from "./auth/request-info.ts";
import { parseAccept, type ResponseFormat } from "./content-types.ts";
import { toStoredFields, versionOfRequest } from "./conversions.ts";
import { parseDeleteOptions } from "./deletion.ts";
import { discoveryDocumentAt } from "./discovery/documents.ts";
import { BUILT_IN_RESOURCES, type ServedResource } from "./discovery/resources.ts";
import { type HttpRequest, type HttpResponse, headerOf, textResponse, toStatusResponse } from "./http.ts";
import { podRequestForMetrics } from "./metrics.ts";
import { parseResourcePath, type ResourcePath } from "./resource-paths.ts";
import { answerAuthReview } from "./reviews.ts";
import { integerParameter, invalidOption, isDryRun, isTrue, StatusError } from "./status-errors.ts";
import { bodyOf, objectInBody, patchInBody, patchType } from "./write-requests.ts";

/** The result of parsing an HTTP request. */
export type ParsedApiRequest =
  /** A request that was answered without an API server: a discovery document, a review, or a malformed request. */
  { readonly kind: "answered"; readonly response: HttpResponse } | ApiCall | ApiWatch;

/** The user of the kubeconfig that a served cluster writes. */
export const ADMINISTRATOR: UserName = "kubernetes-admin";

const SUBRESOURCES: readonly string[] = [
  "",
  "status",
  "scale",
  "binding",
  "eviction",
  "finalize",
  "approval",
  "resize",
  "ephemeralcontainers",
] satisfies Subresource[];

/** The subresources that are rejected, because they need a real program in a container. */
const REFUSED = ["exec", "attach", "portforward", "proxy"];

/**
 * Parses an HTTP request into the API request that it stands for.
 *
 * @param custom the custom resources that are defined; see `customResources`
 * @param from the context that authenticates and authorises the request, or the name of a user who may do everything
 */
export function parseApiRequest(
  http: HttpRequest,
  custom: readonly ServedResource[] = [],
  from: UserName | AuthContext = ADMINISTRATOR,
): ParsedApiRequest {
  try {
    const question = http.url.indexOf("?");
    const query = new URLSearchParams(question < 0 ? "" : http.url.slice(question + 1));
    const parts = partsOf(question < 0 ? http.url : http.url.slice(0, question));
    if (typeof from === "string") return route(http, parts, query, custom, uncheckedCaller(from));
    const caller = authorizedCaller(from, http, accessOf(http.method, parts, query, isTrue(query.get("watch"))));
    return withCaller(route(http, parts, query, custom, caller), caller);
  } catch (error) {
    if (error instanceof StatusError) return answered(toStatusResponse(error.status));
    throw error;
  }
}

/**
 * Attaches the calling user to a write request, because admission must know who is writing. The administrator need not
 * be attached, being the default sender.
 */
function withCaller(asked: ParsedApiRequest, { user }: Caller): ParsedApiRequest {
  if (asked.kind !== "call" || asked.request.verb === "get" || asked.request.verb === "list") return asked;
  return deepEqual(user, userNamed(ADMINISTRATOR)) ? asked : { ...asked, request: onBehalfOf(user, asked.request) };
}

function route(
  http: HttpRequest,
  parts: readonly string[],
  query: URLSearchParams,
  custom: readonly ServedResource[],
  caller: Caller,
): ParsedApiRequest {
  const document = discoveryDocumentAt(http, parts, custom);
  if (document !== null) {
    if (http.method === "GET" || http.method === "HEAD") return answered(document);
    throw NOT_ALLOWED;
  }
  const isObject = (parts[0] === "api" && parts.length > 2) || (parts[0] === "apis" && parts.length > 3);
  const place = isObject ? parseResourcePath(parts, custom) : null;
  if (place === null) return answered(nothingAt(parts));
  const { resource, subresource } = place;
  if (place.isWatch && http.method !== "GET") throw NOT_ALLOWED;
  // Across namespaces, objects can only be listed and watched.
  if (resource.namespaced && place.namespace === "" && (http.method === "POST" || http.method === "DELETE")) {
    if (resource.defined === undefined) throw NOT_ALLOWED;
    return answered(nothingAt(parts));
  }
  if (REFUSED.includes(subresource))
    throw new StatusError(failure("", 501, `${resource.name}/${subresource} cannot be simulated`));
  const form = parseAccept(http, query, resource.defined === undefined && resource.group !== "metrics.k8s.io");
  const review = resource.verbs.includes("create") && !resource.verbs.includes("get") && http.method === "POST";
  if (form === null || (review && form.kind === "table"))
    throw new StatusError(
      failure("NotAcceptable", 406, "only the following media types are accepted: application/json"),
    );
  const answer = review
    ? answerAuthReview(resource.kind, objectInBody(http, query, place).value, caller, place.namespace)
    : null;
  if (answer !== null) return answered(answer);
  if (resource.group === "metrics.k8s.io") {
    if (http.method !== "GET") throw NOT_ALLOWED;
    const usage: ResponseFormat = { kind: "usage", of: resource.plural, name: place.name };
    const request = podRequestForMetrics(place, query.get("labelSelector") ?? "");
    return { kind: "call", request, resource, form: usage, warnings: [] };
  }
  if (subresource === "log" || subresource === "token") return derivedSubresource(http, place, query, caller);
  const isKnown = subresource === "" || resource.subresources.some(({ name }) => name === subresource);
  if (!isKnown && resource.defined !== undefined) throw new StatusError(notFound(resource.name, place.name));
  if (!isKnown || !SUBRESOURCES.includes(subresource)) return answered(NOT_HERE);
  return toApiRequest(http, place, query, form);
}

const NOT_ALLOWED = new StatusError(
  failure("MethodNotAllowed", 405, "the server does not allow this method on the requested resource", {}),
);

const NOT_HERE = toStatusResponse(failure("NotFound", 404, "the server could not find the requested resource", {}));

/**
 * Returns the 404 response for a path that names no resource: a JSON status within a built-in group, and plain text
 * anywhere else.
 */
function nothingAt([first, group, version]: readonly string[]): HttpResponse {
  const apiVersion = first === "api" ? group : `${group}/${version}`;
  const isServed = BUILT_IN_RESOURCES.some((resource) => resource.apiVersion === apiVersion);
  return isServed || first === "api" ? NOT_HERE : textResponse(404, "404 page not found\n");
}

function partsOf(path: string): readonly string[] {
  try {
    return path.split("/").filter(Boolean).map(decodeURIComponent);
  } catch {
    throw new StatusError(badRequest(`the path ${path} is not valid`));
  }
}

function answered(response: HttpResponse): ParsedApiRequest {
  return { kind: "answered", response };
}

/**
 * Handles a subresource whose response is computed from the object itself: the log of a pod, or a token for a service
 * account.
 */
function derivedSubresource(
  http: HttpRequest,
  place: ResourcePath,
  query: URLSearchParams,
  { auth }: Caller,
): ParsedApiRequest {
  const { resource, namespace, name, subresource } = place;
  if (!resource.subresources.some((one) => one.name === subresource)) return answered(NOT_HERE);
  if ((http.method === "POST") !== (subresource === "token")) throw NOT_ALLOWED;
  const request = getRequest(resource.name, namespace, name);
  const call = (form: ResponseFormat): ParsedApiRequest => ({ kind: "call", request, resource, form, warnings: [] });
  if (subresource === "log") return call({ kind: "log", container: query.get("container") ?? "" });
  return call({ kind: "token", request: objectInBody(http, query, place).value, auth });
}

function toApiRequest(
  http: HttpRequest,
  place: ResourcePath,
  query: URLSearchParams,
  form: ResponseFormat,
): ParsedApiRequest {
  const { resource, namespace, name } = place;
  const subresource = place.subresource as Subresource;
  const at = { resource: resource.name, namespace, name };
  const call = (request: ApiRequest, warnings: readonly string[] = []): ApiCall => ({
    kind: "call",
    request: { ...request, ...versionOfRequest(resource) },
    resource,
    form,
    warnings,
  });
  const text = (key: string) => query.get(key) ?? "";
  const fieldSelector = toStoredFields(resource, text("fieldSelector"));
  const selection = { labelSelector: text("labelSelector"), fieldSelector };
  const resourceVersion = text("resourceVersion");
  const dryRun = isDryRun(query.getAll("dryRun"));
  const written = {
    dryRun,
    fieldManager: managerOf(http, query),
    // Reading the body checks it.
    fieldValidation: (text("fieldValidation") || "Warn") as "Warn",
    ...(resource.group === "events.k8s.io" ? { apiVersion: resource.apiVersion } : {}),
  };
  switch (http.method) {
    case "GET":
    case "HEAD": {
      if (place.isWatch || isTrue(text("watch")))
        return { kind: "watch", request: watchOf(place, query, selection), resource, form };
      if (name !== "") return call({ verb: "get", ...at, subresource, resourceVersion });
      const match = text("resourceVersionMatch");
      if (match !== "" && match !== "Exact" && match !== "NotOlderThan")
        throw new StatusError(badRequest(`resourceVersionMatch: Unsupported value: ${JSON.stringify(match)}`));
      const page = { limit: integerParameter(text("limit")), continue: text("continue") };
      return call(
        listRequest(resource.name, { namespace, ...selection, resourceVersion, resourceVersionMatch: match, ...page }),
      );
    }
    case "POST": {
      if ((name === "") !== (subresource === "")) break;
      const { value, warnings } = objectInBody(http, query, place);
      return call({ verb: "create", ...at, subresource, object: value, ...written }, warnings);
    }
    case "PUT": {
      if (name === "") break;
      const { value, warnings } = objectInBody(http, query, place);
      return call({ verb: "update", ...at, subresource, object: value, ...written }, warnings);
    }
    case "PATCH": {
      if (name === "") break;
      const type = patchType(http, place);
      if (type === "apply" && text("fieldManager") === "")
        throw invalidOption("PatchOptions", required("fieldManager", "is required for apply patch"));
      if (type !== "apply" && query.has("force"))
        throw invalidOption("PatchOptions", forbidden("force", "may not be specified for non-apply patch"));
      const { value, warnings } = patchInBody(http, query, place, type);
      const force = isTrue(text("force"));
      return call({ verb: "patch", ...at, subresource, type, patch: value, ...written, force }, warnings);
    }
    case "DELETE": {
      if (subresource !== "") break;
      const { options: given, isDry, cascades } = parseDeleteOptions(bodyOf(http) ?? {}, query);
      // The garbage collector ignores events, so they get none of its finalizers (core/event/strategy.go).
      const options = resource.name === "events" ? { ...given, propagationPolicy: "Background" as const } : given;
      if (name !== "") return { ...call({ verb: "delete", ...at, options, dryRun: dryRun || isDry }), cascades };
      // Nothing is deleted, and the answer is what would be.
      if (dryRun || isDry)
        return call({ verb: "list", ...at, ...selection, resourceVersion: "", resourceVersionMatch: "", ...ALL }, [
          "seatrial: admission does not see a dry run of deleting a collection, and might refuse the real request",
        ]);
      return call({ verb: "deletecollection", resource: resource.name, namespace, ...selection, options });
    }
  }
  throw NOT_ALLOWED;
}

const ALL = { limit: 0, continue: "" };
const MANAGER_MAX = 128;

/** The field manager: a parameter, or the user agent up to its first slash (managerOrUserAgent). */
function managerOf(http: HttpRequest, query: URLSearchParams): string {
  return query.get("fieldManager") || headerOf(http, "user-agent").split("/")[0]!.slice(0, MANAGER_MAX) || "unknown";
}

function watchOf(
  { resource, namespace, name }: ResourcePath,
  query: URLSearchParams,
  selection: Selection,
): ApiWatchRequest {
  const only = name === "" ? "" : `metadata.name=${name}`;
  const sendInitialEvents = isTrue(query.get("sendInitialEvents"));
  if (sendInitialEvents && query.get("resourceVersionMatch") !== "NotOlderThan") {
    const why = "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan";
    throw invalidOption("ListOptions", forbidden("resourceVersionMatch", why));
  }
  return {
    verb: "watch",
    resource: resource.name,
    namespace,
    labelSelector: selection.labelSelector,
    fieldSelector: [only, selection.fieldSelector].filter(Boolean).join(","),
    resourceVersion: query.get("resourceVersion") ?? "",
    allowWatchBookmarks: isTrue(query.get("allowWatchBookmarks")),
    timeoutSeconds: integerParameter(query.get("timeoutSeconds") ?? ""),
    ...(sendInitialEvents ? { sendInitialEvents } : {}),
    ...versionOfRequest(resource),
  };
}
