import type { KubeObject, UnstructuredObject } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, same } from "../cluster/objects.ts";

/**
 * Checks that an object's generation grows exactly when its spec changes or its deletion begins, with exceptions for
 * some kinds. A Deployment's generation also grows when its annotations change, unless a status update changes them. An
 * EndpointSlice's grows when its labels change, or anything outside its metadata. A pod's may or may not grow when the
 * pod is bound.
 */
export const generationCountsChanges: ClusterProperty = {
  id: "apiserver/generation-counts-changes",
  kind: "always",
  components: ["apiserver"],
  summary: "An object's generation grows by one when its spec changes or its deletion begins, and only then.",
  source:
    'kubernetes pkg/registry/apps/deployment/strategy.go, PrepareForUpdate: "Spec updates bump the generation so that we can distinguish status updates"; apiserver registry/rest/delete.go, BeforeDelete; api-conventions: generation',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    ledger.on("*", (change) => {
      const { resource, key, before, after, revision } = change;
      if (before === null || after === null || before.metadata.uid !== after.metadata.uid) return;
      const old = before.metadata.generation;
      const now = after.metadata.generation;
      if (old === undefined && now === undefined) return;
      const grown = (now ?? 0) - (old ?? 0);
      const reasons = reasonsOf(before, after).filter((reason) => reason === DELETION || !UNCOUNTED.test(resource));
      if (grown === 0 && reasons.length > 0 && !mayStay(change, reasons))
        context.violate(`${resource} ${key} keeps its generation ${old} though ${reasons.join(" and ")}`, { revision });
      else if (grown !== 0 && (grown !== 1 || reasons.length === 0))
        context.violate(
          `${resource} ${key} goes from generation ${old} to ${now} though ${reasons.join(" and ") || "neither its spec changed nor its deletion began"}`,
          { revision },
        );
    });
    return ledger.with();
  },
};

/** The resources whose strategies count no change of the spec. They have a generation only if their creator sent one. */
const UNCOUNTED =
  /^(services|namespaces|nodes|persistentvolume(claim)?s|resourcequotas|limitranges|leases|csinodes|horizontalpodautoscalers|certificatesigningrequests|ipaddresses|servicecidrs|resourceclaim(template)?s)$/;
const ANNOTATIONS = "its annotations changed";
const DELETION = "its deletion began";

function reasonsOf(before: KubeObject, after: KubeObject): readonly string[] {
  const reasons: string[] = [];
  if (after.kind === "EndpointSlice") {
    const changed = !same({ ...before, metadata: null }, { ...after, metadata: null });
    if (changed || !same(before.metadata.labels, after.metadata.labels)) reasons.push("its endpoints changed");
  } else if (!same((before as UnstructuredObject).spec, (after as UnstructuredObject).spec))
    reasons.push("its spec changed");
  if (!isDeleting(before) && isDeleting(after)) reasons.push(DELETION);
  if (after.kind === "Deployment" && !same(before.metadata.annotations, after.metadata.annotations))
    reasons.push(ANNOTATIONS);
  return reasons;
}

/**
 * Whether an object's generation may stay the same after a change that normally increases it. A write of a Deployment's
 * status may change its annotations (apps/deployment/strategy.go, deploymentStatusStrategy), and a binding sets
 * `spec.nodeName` (core/pod/storage/storage.go, setPodNodeAndMetadata). A CustomResourceDefinition is marked as deleted
 * in a way of its own (apiextensions-apiserver registry/customresourcedefinition/etcd.go, Delete).
 */
function mayStay({ resource, before, after }: Change, reasons: readonly string[]): boolean {
  if (resource === "deployments") return reasons.length === 1 && reasons[0] === ANNOTATIONS;
  if (after!.kind === "CustomResourceDefinition") return reasons.length === 1 && reasons[0] === DELETION;
  if (resource !== "pods" || reasons.length > 1 || isDeleting(before!) !== isDeleting(after!)) return false;
  const { nodeName: _old, ...one } = (before as unknown as { spec: Record<string, unknown> }).spec;
  const { nodeName: _new, ...two } = (after as unknown as { spec: Record<string, unknown> }).spec;
  return same(one, two);
}
