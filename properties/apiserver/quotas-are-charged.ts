import type { ResourceName } from "../../models/machinery/api.ts";
import type { KubeObject, ResourceQuota } from "../../models/machinery/kinds/index.ts";
import { quotaViolationOf } from "../cluster/admission.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Change } from "../cluster/ledger.ts";
import { keyOf, same } from "../cluster/objects.ts";
import { isInScope, milliOf, usageOf } from "../cluster/quota-usage.ts";
import { admissionListenersOf } from "./admissions.ts";

/**
 * Checks that quotas have room for each new object, and are charged for it. A quota is considered only if the server
 * must have known it with its current limits.
 */
export const quotasAreCharged: ClusterProperty = {
  id: "apiserver/quotas-are-charged",
  kind: "always",
  components: ["apiserver"],
  summary:
    "Before an object is created, every quota in whose scope it is has room for it, and is charged exactly its usage.",
  source:
    "kubernetes concepts, Resource Quotas; apiserver pkg/admission/plugin/resourcequota/controller.go, checkQuotas, CheckRequest",
  monitor(context) {
    const calls = callLedgerOf(context);
    admissionListenersOf(context).push(({ call, request: { resource }, response, policies }) => {
      if (response.kind !== "object") return;
      const { object } = response;
      for (const quota of policies[0]!.quotas) {
        const versions = policies.map(({ quotas }) =>
          quotas.find(({ metadata }) => metadata.uid === quota.metadata.uid),
        );
        if (!versions.every((one) => one !== undefined && same(one.status?.hard, quota.status?.hard))) continue;
        const key = keyOf(quota);
        const isAllowed = isFree(quota, resource, object)
          ? versions.some((one) => quotaViolationOf(one!, resource, object) === null)
          : calls.ledger
              .changesBetween("resourcequotas", call.sentAt, Number(object.metadata.resourceVersion))
              .some((change) => change.key === key && isCharge(change as Change<ResourceQuota>, resource, object));
        if (!isAllowed)
          context.violate(
            `${resource} ${keyOf(object)} is created, but quota ${key} does not allow it or was not charged its usage`,
          );
      }
    });
    return calls.with();
  },
};

function isFree(quota: ResourceQuota, resource: ResourceName, object: KubeObject): boolean {
  return (
    !isInScope(quota, object) || Object.keys(quota.status?.hard ?? {}).every((name) => !usageOf(name, resource, object))
  );
}

function isCharge({ before, after }: Change<ResourceQuota>, resource: ResourceName, object: KubeObject): boolean {
  if (before === null || after === null || quotaViolationOf(before, resource, object) !== null) return false;
  return Object.keys(before.status?.hard ?? {}).every(
    (name) =>
      milliOf(after.status?.used?.[name]) - milliOf(before.status?.used?.[name]) ===
      (usageOf(name, resource, object) ?? 0),
  );
}
