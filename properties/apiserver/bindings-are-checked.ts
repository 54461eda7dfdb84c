import type { Pod, Uid } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Change } from "../cluster/ledger.ts";
import { isDeleting } from "../cluster/objects.ts";

export const bindingsAreChecked: ClusterProperty = {
  id: "apiserver/bindings-are-checked",
  kind: "always",
  components: ["apiserver"],
  summary: "At most one binding of a pod succeeds, and none while the pod has scheduling gates or is being deleted.",
  source: "kubernetes pkg/registry/core/pod/storage/storage.go, setPodNodeAndMetadata",
  monitor(context) {
    const calls = callLedgerOf(context);
    const bound = new Set<Uid>();
    calls.listen({
      resources: ["pods"],
      answered({ server, request, sentAt }, response) {
        if (request.verb !== "create" || request.subresource !== "binding" || request.dryRun) return;
        if (response.kind === "status" && response.status.status !== "Success") return;
        const { ledger } = calls;
        const changes = ledger.changesBetween("pods", sentAt, ledger.revision) as readonly Change<Pod>[];
        if (
          sentAt >= ledger.knownFrom &&
          !changes.some((change) => change.key === keyOfRequest(request) && isBinding(change))
        )
          context.violate(`${server} accepts a binding of pod ${keyOfRequest(request)}, but does not bind it`);
        const { uid } = request.object.metadata;
        if (uid === undefined) return;
        if (bound.has(uid)) context.violate(`${server} accepts a second binding of pod ${keyOfRequest(request)}`);
        bound.add(uid);
      },
    });
    calls.ledger.on<Pod>("pods", (change) => {
      const { key, before, revision } = change;
      if (before === null || !isBinding(change)) return;
      if (isDeleting(before)) context.violate(`pod ${key} is bound while it is being deleted`, { revision });
      else if ((before.spec.schedulingGates ?? []).length > 0)
        context.violate(`pod ${key} is bound while it has scheduling gates`, { revision });
    });
    return calls.with();
  },
};

function isBinding({ before, after }: Change<Pod>): boolean {
  return before !== null && !before.spec.nodeName && Boolean(after?.spec.nodeName);
}
