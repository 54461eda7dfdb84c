/** Converts a change to an AdmissionRequest (apiserver admission/plugin/webhook/request/admissionreview.go). */
import { memoized } from "../../../kernel/index.ts";
import type { ApiRequest, Status } from "../../../machinery/api.ts";
import type { Json, KubeObject } from "../../../machinery/kinds/index.ts";
import { parseApiVersion, resourceNamed } from "../../../machinery/resources.ts";
import { forbidden } from "../../../machinery/status.ts";
import { userInfoOf } from "../../../machinery/users.ts";
import { encoded } from "../../kinds/stored/forms.ts";
import type { AdmissionContext } from "../../strategy.ts";
import type { Change } from "./types.ts";

const encodedOnce = memoized((object: KubeObject) => encoded(object));

/**
 * Returns an object's JSON as Go serializes it. Patches rely on the empty structs that Go includes, such as the
 * `resources` of a container.
 */
export function jsonOf(object: KubeObject | null): Json {
  return object === null ? null : (encodedOnce(object) as unknown as Json);
}

/** Returns the object that a request in admission is about: the new object, or the stored one for a deletion. */
export function subjectOf({ object, old }: Change): KubeObject {
  return object ?? old!;
}

/**
 * Whether a request is for the `scale`, `binding` or `eviction` subresource. Their objects have a different kind than
 * the resource, and only one version.
 */
export function hasOwnKind(request: ApiRequest): boolean {
  return "subresource" in request && ["scale", "binding", "eviction"].includes(request.subresource);
}

/** The version of the resource in the request's URL. */
export function requestedVersion(change: Change): string {
  const { apiVersion, resource } = change.request;
  return apiVersion ?? (resourceNamed(resource).apiVersion || subjectOf(change).apiVersion);
}

function subresourceOf({ request }: Change): string {
  return "subresource" in request ? request.subresource : "";
}

/**
 * Returns the admission attributes of a change, such as its group, version, resource, namespace and name. A Namespace
 * object counts as being in its own namespace.
 */
export function attributesOf(change: Change, apiVersion = change.apiVersion ?? requestedVersion(change)) {
  const { request } = change;
  const { metadata, kind } = subjectOf(change);
  const subresource = subresourceOf(change);
  const namespace = hasOwnKind(request) ? request.namespace : metadata.namespace;
  const { group, version } = parseApiVersion(apiVersion);
  return {
    group,
    version,
    resource: request.resource.split(".")[0]!,
    subresource,
    namespace: kind === "Namespace" ? metadata.name : (namespace ?? ""),
    name: request.verb === "deletecollection" ? "" : metadata.name,
  };
}

function isDryRun({ request }: Change): boolean {
  return "dryRun" in request && request.dryRun === true;
}

function optionsOf(change: Change): Json {
  const { operation, request } = change;
  const kind = { CREATE: "CreateOptions", UPDATE: "UpdateOptions", DELETE: "DeleteOptions" }[operation];
  const given = "options" in request ? (request.options as object) : {};
  return { ...given, kind, apiVersion: "meta.k8s.io/v1", ...(isDryRun(change) ? { dryRun: ["All"] } : {}) };
}

/** Returns the AdmissionRequest for a change, without its UID and its objects. */
export function admissionRequestOf(context: AdmissionContext, change: Change): { readonly [key: string]: Json } {
  const { group, version, resource, subresource, namespace, name } = attributesOf(change);
  const asked = parseApiVersion(requestedVersion(change));
  const subject = subjectOf(change);
  const kind = { ...parseApiVersion(subject.apiVersion), kind: subject.kind };
  return {
    kind,
    resource: { group, version, resource },
    requestKind: hasOwnKind(change.request) ? kind : { ...asked, kind: subject.kind },
    requestResource: { ...asked, resource },
    ...(subresource === "" ? {} : { subResource: subresource, requestSubResource: subresource }),
    ...(name === "" ? {} : { name }),
    ...(namespace === "" ? {} : { namespace }),
    operation: change.operation,
    userInfo: userInfoOf(context.user, change.request) as unknown as Json,
    dryRun: isDryRun(change),
    options: optionsOf(change),
  };
}

/**
 * Returns the Namespace whose labels are matched against the `namespaceSelector` of an admission webhook or policy. For
 * a Namespace, that is the changed object itself. Returns null if the object is not in a namespace.
 */
export function namespaceOf(context: AdmissionContext, change: Change): KubeObject | null {
  const subject = subjectOf(change);
  const { namespace } = attributesOf(change);
  if (subject.kind === "Namespace") return subject;
  return namespace === "" ? null : context.get("namespaces", "", namespace);
}

/** Returns the 403 Forbidden status that rejects a change (apiserver admission/errors.go, NewForbidden). */
export function forbiddenChange(change: Change, why: string): Status {
  const { name, generateName } = subjectOf(change).metadata;
  return forbidden(change.request.resource, name || generateName || "Unknown", why);
}
