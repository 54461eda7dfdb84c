import type { ApiRequest, ApiResponse } from "../../models/machinery/api.ts";
import type { Eviction, ObjectMeta } from "../../models/machinery/kinds/index.ts";
import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  ROLE_BINDINGS,
  ROLES,
  type RoleBinding,
} from "../../models/machinery/rbac.ts";
import { resourceNamed } from "../../models/machinery/resources.ts";
import { delegatedUserOf } from "../../models/machinery/users.ts";
import { type ApiCall, callLedgerOf, keyOfRequest, racingCalls } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { hasWebhooks } from "./admissions.ts";
import { type Version, versionsSince } from "./history.ts";

/**
 * Checks that NotFound, AlreadyExists and Conflict errors of writes are justified. A server's cache may be stale, but
 * these errors must reflect the state of the store.
 */
export const conflictsAreDue: ClusterProperty = {
  id: "apiserver/conflicts-are-due",
  kind: "always",
  components: ["apiserver"],
  summary:
    "A write is refused as not found, as existing or as a conflict only if it was so, and succeeds only if its preconditions held.",
  source:
    "kubernetes apiserver storage/etcd3/store.go, GuaranteedUpdate: origStateIsCurrent, Preconditions.Check; api-conventions, Concurrency Control and Consistency",
  monitor(context) {
    const calls = callLedgerOf(context);
    const racing = racingCalls(calls, ["pods"]);
    calls.listen({
      answered(call, response) {
        const why =
          whyUndue(calls.ledger, call, response) ??
          (racing.has(call) ? null : whyUndueEviction(calls.ledger, call, response));
        if (why === null) return;
        const { server, from, request } = call;
        context.violate(
          `${server} answers the ${request.verb} of ${request.resource} ${keyOfRequest(request)} by ${from} ${why}`,
        );
      },
    });
    return calls.with();
  },
};

function whyUndue(ledger: ClusterLedger, { request, sentAt }: ApiCall, response: ApiResponse): string | null {
  const reason =
    response.kind === "status" && response.status.status === "Failure" ? response.status.reason : "Success";
  const wrongRefusal = whyWrongWithoutVersion(request, response, reason);
  if (wrongRefusal !== null) return wrongRefusal;
  if (missesNamespace(request, response) && !hasWebhooks(ledger)) {
    const versions = versionsSince(ledger, "namespaces", request.namespace, sentAt);
    const wasThere = versions?.every(({ object }) => object !== null);
    return wasThere ? `with NotFound for its namespace, which has existed since revision ${sentAt}` : null;
  }
  const isExplainedBy = explanationOf(request, reason);
  if (isExplainedBy === null) return null;
  const isPlaced = resourceNamed(request.resource).namespaced;
  const key = keyOfRequest(isPlaced ? request : { ...request, namespace: "" });
  const fits = (version: Version) => isExplainedBy(version) || isAboutItsRole(request, response, version);
  if (versionsSince(ledger, request.resource, key, sentAt)?.some(fits) !== false) return null;
  return `with ${reason}, which fits no version of the object since revision ${sentAt}`;
}

/**
 * Returns why the Conflict of an eviction that raced with no other write is wrong, or null. The eviction's own change of
 * the pod must not break its preconditions (eviction.go, addConditionAndDeletePod).
 */
function whyUndueEviction(ledger: ClusterLedger, { request, sentAt }: ApiCall, response: ApiResponse): string | null {
  if (request.verb !== "create" || request.subresource !== "eviction" || response.kind !== "status") return null;
  if (response.status.reason !== "Conflict" || response.status.details?.kind === "poddisruptionbudgets") return null;
  const first = ledger.changeUpTo("pods", keyOfRequest(request), sentAt);
  if (!first || !explanationOf(request, "Success")!({ object: first.after, revision: first.revision })) return null;
  return "with Conflict, although its preconditions held and nobody else wrote the pod";
}

/**
 * Whether a create was refused because its namespace does not exist. A server whose cache lacks the namespace confirms
 * that in the store (admission/plugin/namespace/lifecycle).
 */
function missesNamespace(request: ApiRequest, response: ApiResponse): boolean {
  if (request.verb !== "create" || request.subresource !== "" || response.kind !== "status") return false;
  const { reason, details } = response.status;
  return reason === "NotFound" && details?.kind === "namespaces" && details.name === request.namespace;
}

/** Whether an update of a resource may leave out the version (AllowUnconditionalUpdate of its strategy). */
const IS_UNCONDITIONAL: Readonly<Record<string, boolean>> = {
  configmaps: true,
  deployments: true,
  poddisruptionbudgets: false,
  pods: true,
};

/** The resources whose missing objects an update creates (AllowCreateOnUpdate of their strategies). */
const CREATED_BY_UPDATE: readonly string[] = [
  "services",
  "endpoints",
  "limitranges",
  "events",
  "leases",
  "runtimeclasses.node.k8s.io",
  ROLES,
  ROLE_BINDINGS,
  CLUSTER_ROLES,
  CLUSTER_ROLE_BINDINGS,
];

function whyWrongWithoutVersion(request: ApiRequest, response: ApiResponse, reason: string): string | null {
  if (request.verb !== "update" && request.verb !== "patch") return null;
  const isAllowed = request.verb === "patch" || IS_UNCONDITIONAL[request.resource];
  if (
    isAllowed === true &&
    response.kind === "status" &&
    response.status.message.includes("must be specified for an update")
  )
    return "with the demand for a version, which it may leave out";
  const isMissing = request.verb === "update" && Number(request.object.metadata.resourceVersion ?? 0) === 0;
  return isAllowed === false && isMissing && reason === "Success" ? "with Success, although it names no version" : null;
}

/**
 * Whether the NotFound error of a user's update of a role binding refers to the missing role, and not to the binding
 * (pkg/registry/rbac/rolebinding/policybased, Update).
 */
function isAboutItsRole(request: ApiRequest, response: ApiResponse, { object }: Version): boolean {
  const role = (object as RoleBinding | null)?.roleRef?.name;
  if (role === undefined || request.verb === "delete" || delegatedUserOf(request) === undefined) return false;
  return response.kind === "status" && response.status.reason === "NotFound" && response.status.details?.name === role;
}

/**
 * Returns a predicate for the versions of the object that would justify a response with this reason. Returns null if
 * the response does not depend on the object's version.
 */
function explanationOf(request: ApiRequest, reason: string): ((version: Version) => boolean) | null {
  if (request.verb === "create" && request.subresource === "") {
    const isNamed = request.object.metadata.name !== "";
    return isNamed && reason === "AlreadyExists" ? ({ object }) => object !== null : null;
  }
  // An eviction or a binding has further reasons to fail.
  if (request.verb === "create" && reason !== "Success") return null;
  const named = preconditionsOf(request);
  if (named === null) return null;
  // In an object, version 0 is the same as none (registry/store.go, Update).
  const isUnconditional =
    !named.resourceVersion || (named.resourceVersion === "0" && request.verb !== "delete" && request.verb !== "create");
  const holds = ({ object, revision }: Version) =>
    object !== null &&
    (!named.uid || named.uid === object.metadata.uid) &&
    (isUnconditional || Number(named.resourceVersion) === revision);
  if (reason === "NotFound") return ({ object }) => object === null;
  if (reason === "Conflict") return (version) => !holds(version);
  if (reason !== "Success") return null;
  // An update that creates its object ignores its version (registry/store.go, Update).
  const mayCreate =
    request.verb === "update" &&
    request.subresource === "" &&
    !named.uid &&
    CREATED_BY_UPDATE.includes(request.resource);
  return (version) => holds(version) || (mayCreate && version.object === null);
}

/**
 * Returns the UID and resourceVersion that a write requires, or null for requests that are not checked. Server-side
 * apply is one of those, because it may create its object or conflict with another field manager.
 */
function preconditionsOf(request: ApiRequest): Pick<ObjectMeta, "uid" | "resourceVersion"> | null {
  if (request.verb === "delete") return request.options.preconditions ?? {};
  if (request.verb === "create" && request.subresource === "eviction")
    return (request.object as Eviction).deleteOptions?.preconditions ?? {};
  if (request.verb === "update" || request.verb === "create") return request.object.metadata;
  if (request.verb !== "patch" || request.type === "apply" || request.type === "json") return null;
  return (request.patch as { readonly metadata?: ObjectMeta } | null)?.metadata ?? {};
}
