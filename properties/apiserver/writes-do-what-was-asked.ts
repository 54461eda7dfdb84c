import type { RequestId } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import { resourceNamed } from "../../models/machinery/resources.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Change } from "../cluster/ledger.ts";
import { type Fields, same } from "../cluster/objects.ts";
import { hasWebhooks } from "./admissions.ts";
import { isEffectOf } from "./effects.ts";
import { remember } from "./history.ts";

/** Custom resources and clusters with webhooks are left out, because a schema or a webhook changes what was asked. */
export const writesDoWhatWasAsked: ClusterProperty = {
  id: "apiserver/writes-do-what-was-asked",
  kind: "always",
  summary:
    "Each stored change of an object is one request applied to the version before it: it has what the request states, and keeps the rest. A dry run changes nothing.",
  source:
    "kubernetes api-concepts, Updates to existing resources, Dry-run; RFC 7386; apiserver storage/etcd3/store.go, GuaranteedUpdate",
  monitor(context) {
    const calls = callLedgerOf(context);
    /** Requests that have failed with an unknown outcome. */
    const doubtful = new Map<RequestId, ApiRequest>();
    calls.listen({
      answered({ id, request }, response) {
        if (response.kind === "status" && response.status.code >= 500) remember(doubtful, id, request);
      },
    });
    calls.ledger.on("*", (change) => {
      const { resource, key, before, after, beforeRevision, revision } = change;
      if (before === null || after === null || resource === "leases" || resource.includes(".")) return;
      const update = { before, after, beforeRevision };
      const explains = (request: ApiRequest) => isAbout(request, change) && isEffectOf(request, update);
      for (const { request } of calls.open()) if (explains(request)) return;
      if ([...doubtful.values()].some(explains) || isCharge(change) || hasWebhooks(calls.ledger)) return;
      context.violate(`${resource} ${key} changes from version ${beforeRevision} in a way that no request asks for`, {
        revision,
      });
    });
    return calls.with();
  },
};

function isAbout(request: ApiRequest, { resource, key }: Change): boolean {
  if (request.resource !== resource) return false;
  if (request.verb === "deletecollection") return true;
  return keyOfRequest(resourceNamed(resource).namespaced ? request : { ...request, namespace: "" }) === key;
}

/** A server writes the status of a quota for a create, and that of a budget for an eviction. */
function isCharge({ resource, before, after }: Change): boolean {
  if (resource !== "resourcequotas" && resource !== "poddisruptionbudgets") return false;
  const [old, now] = [before, after] as unknown as [Fields, Fields];
  return same(old["spec"], now["spec"]) && same(old["metadata"], now["metadata"]);
}
