import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { isDeleting } from "../cluster/objects.ts";

export const bindingsAreChecked: ClusterProperty = {
  id: "apiserver/bindings-are-checked",
  kind: "always",
  summary: "At most one binding of a pod succeeds, and none while the pod has scheduling gates or is being deleted.",
  source: "kubernetes pkg/registry/core/pod/storage/storage.go, setPodNodeAndMetadata",
  monitor(context) {
    const calls = callLedgerOf(context);
    const bound = new Set<Uid>();
    calls.listen({
      resources: ["pods"],
      answered({ server, request }, response) {
        if (request.verb !== "create" || request.subresource !== "binding" || request.dryRun) return;
        const { uid } = request.object.metadata;
        if (uid === undefined || (response.kind === "status" && response.status.status !== "Success")) return;
        if (bound.has(uid)) context.violate(`${server} accepts a second binding of pod ${keyOfRequest(request)}`);
        bound.add(uid);
      },
    });
    calls.ledger.on<Pod>("pods", ({ key, before, after, revision }) => {
      if (before === null || before.spec.nodeName || !after?.spec.nodeName) return;
      if (isDeleting(before)) context.violate(`pod ${key} is bound while it is being deleted`, { revision });
      else if ((before.spec.schedulingGates ?? []).length > 0)
        context.violate(`pod ${key} is bound while it has scheduling gates`, { revision });
    });
    return calls.with();
  },
};
