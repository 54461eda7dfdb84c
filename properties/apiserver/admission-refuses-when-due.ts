import type { Pod } from "../../models/machinery/kinds/index.ts";
import { type Policies, refuserOf } from "../cluster/admission.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting } from "../cluster/objects.ts";
import { isCheckedRefusal } from "./admission/index.ts";
import { type Admission, admissionListenersOf } from "./admissions.ts";
import { versionsSince } from "./history.ts";
import { isRefusedByPodSecurity } from "./pod-security-is-enforced.ts";

/**
 * Checks that admission forbids a new object if its namespace is being deleted, or a limit range or a missing priority
 * class refuses it. Otherwise only a quota, or a check with its own property, may forbid it.
 * `apiserver/quotas-are-charged` checks which objects a quota must refuse.
 */
export const admissionRefusesWhenDue: ClusterProperty = {
  id: "apiserver/admission-refuses-when-due",
  kind: "always",
  components: ["apiserver"],
  summary:
    "A new object is forbidden if its namespace is being deleted, or a limit range or a missing priority class refuses it; and otherwise only by a quota, or by a check that has a property of its own.",
  source: "kubernetes reference, Admission Control: NamespaceLifecycle, LimitRanger, Priority, ResourceQuota",
  monitor(context) {
    const calls = callLedgerOf(context);
    admissionListenersOf(context).push((admission) => {
      const { call, request, response, knownFrom, policies } = admission;
      const namespaces = versionsSince(calls.ledger, "namespaces", request.namespace, knownFrom);
      if (namespaces === null) return;
      const name = keyOfRequest(request) + (request.object.metadata.generateName ?? "");
      const what = `${request.resource} ${name} of ${call.from}`;
      const refuser = (known: Policies) => refuserOf(known, request.resource, request.object);
      if (response.kind === "object") {
        const refusers = policies.map((known) => refuser({ ...known, quotas: [] }));
        if (namespaces.every(({ object }) => object === null || isDeleting(object)))
          context.violate(`${call.server} admits ${what}, although its namespace is being deleted or gone`);
        else if (!refusers.includes(null))
          context.violate(`${call.server} admits ${what}, although a ${refusers[0]} refuses it`);
      } else if (
        isForbiddenByPolicy(admission) &&
        !namespaces.some(({ object }) => object !== null && isDeleting(object))
      ) {
        // The server takes the defaults from its cache, and may read a quota from the store later.
        if (!policies.some((cached) => policies.some(({ quotas }) => refuser({ ...cached, quotas }) !== null)))
          context.violate(`${call.server} forbids ${what}, although no quota, limit range or class refuses it`);
      }
    });
    return calls.with();
  },
};

/**
 * Whether a create was refused with a 403 that a terminating namespace, a quota, a limit range or a priority class must
 * justify. Requests of kubelets are excluded, because they may create only some objects. So are pods that state a
 * priority, because it must agree with their priority class.
 */
function isForbiddenByPolicy({ call, request, response }: Admission): boolean {
  if (response.kind !== "status" || response.status.code !== 403 || call.user.startsWith("system:node:")) return false;
  if (isRefusedByPodSecurity(response) || isCheckedRefusal(response.status.message)) return false;
  const spec = request.resource === "pods" ? (request.object as Pod).spec : undefined;
  return spec?.priority === undefined && spec?.preemptionPolicy === undefined;
}
