import type { ApiRequest } from "../../models/machinery/api.ts";
import { type CallLedger, callLedgerOf, isDryRun } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Change } from "../cluster/ledger.ts";
import { type Fields, namespaceOf, same } from "../cluster/objects.ts";
import { hasWebhooks } from "./admissions.ts";
import { isAbout, isEffectOf } from "./effects.ts";

/**
 * Checks that each stored change is the result of applying one request to the previous version. Custom resources and
 * clusters with webhooks are not checked, because a schema or a webhook may change what was requested.
 */
export const writesDoWhatWasAsked: ClusterProperty = {
  id: "apiserver/writes-do-what-was-asked",
  kind: "always",
  components: ["apiserver"],
  summary:
    "Each stored change of an object is one request applied to the version before it: it has what the request states, and keeps the rest. A dry run changes nothing.",
  source:
    "kubernetes api-concepts, Updates to existing resources, Dry-run; RFC 7386; apiserver storage/etcd3/store.go, GuaranteedUpdate",
  monitor(context) {
    const calls = callLedgerOf(context);
    calls.ledger.on("*", (change) => {
      const { resource, key, before, after, beforeRevision, revision } = change;
      if (before === null && areDryRuns(calls, (request) => mayCreate(request) && isAbout(request, change)))
        context.violate(`${resource} ${key} is created by a dry run`, { revision });
      if (before === null || after === null || resource === "leases" || resource.includes(".")) return;
      const update = { before, after, beforeRevision };
      for (const { request } of calls.unsettled()) if (isAbout(request, change) && isEffectOf(request, update)) return;
      if (hasWebhooks(calls.ledger)) return;
      if (isCharge(change) && !areDryRuns(calls, (request) => mayCharge(request, change))) return;
      context.violate(`${resource} ${key} changes from version ${beforeRevision} in a way that no request asks for`, {
        revision,
      });
    });
    return calls.with();
  },
};

/** Whether some pending requests may have caused a change, and all of those are dry runs. */
function areDryRuns(calls: CallLedger, mayCause: (request: ApiRequest) => boolean): boolean {
  const causes = [...calls.unsettled()].filter(({ request }) => mayCause(request));
  return causes.length > 0 && causes.every(({ request }) => isDryRun(request));
}

function mayCreate(request: ApiRequest): boolean {
  if (request.verb === "patch") return request.type === "apply";
  return (request.verb === "create" || request.verb === "update") && request.subresource === "";
}

function mayCharge(request: ApiRequest, { resource, key }: Change): boolean {
  if (request.namespace !== namespaceOf(key)) return false;
  return resource === "resourcequotas"
    ? mayCreate(request)
    : request.verb === "create" && request.subresource === "eviction";
}

/**
 * Whether a change is a status write that the API server makes on its own: to a ResourceQuota for a create, or to a
 * PodDisruptionBudget for an eviction.
 */
function isCharge({ resource, before, after }: Change): boolean {
  if (resource !== "resourcequotas" && resource !== "poddisruptionbudgets") return false;
  const old = before as unknown as Fields;
  const now = after as unknown as Fields;
  return same(old["spec"], now["spec"]) && same(old["metadata"], now["metadata"]);
}
