import type { ApiRequest } from "../../models/machinery/api.ts";
import type { KubeObject, Namespace } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import type { Fields } from "../cluster/objects.ts";
import { CLEANUP } from "./definitions-outlive-their-objects.ts";
import { isAbout } from "./effects.ts";

/**
 * Checks that an object is removed only after a client has asked to remove each of its finalizers. One write may remove
 * both the last finalizer and the object, so that the store never has the object without the finalizer. In that case a
 * request that removes the finalizer from the last version must be in flight, however long ago it was sent. The cleanup
 * finalizer of a CustomResourceDefinition belongs to the server, and a separate property checks it.
 */
export const finalizersHold: ClusterProperty = {
  id: "apiserver/finalizers-hold",
  kind: "always",
  components: ["apiserver"],
  summary: "An object is removed only after someone has asked to take away each of its finalizers.",
  source:
    'kubernetes apimachinery meta/v1 ObjectMeta.Finalizers: "Must be empty before the object is deleted from the registry"; registry/generic/registry/store.go, deleteWithoutFinalizers',
  monitor(context) {
    const calls = callLedgerOf(context);
    calls.ledger.on("*", (change) => {
      const { resource, key, before, after, revision } = change;
      if (before === null || after !== null) return;
      const isRemoved = (finalizer: string) =>
        [...calls.unsettled()].some(({ request }) => isAbout(request, change) && removes(request, finalizer));
      const left = finalizersOf(before).find((one) => one !== CLEANUP && !isRemoved(one));
      if (left !== undefined)
        context.violate(`${resource} ${key} is gone, but nobody removed its finalizer ${left}`, { revision });
    });
    return calls.with();
  },
};

/** The finalizers in the metadata, and those in the spec of a namespace. */
function finalizersOf(object: KubeObject): readonly string[] {
  const ofSpec = object.kind === "Namespace" ? ((object as Namespace).spec?.finalizers ?? []) : [];
  return [...(object.metadata.finalizers ?? []), ...ofSpec];
}

function removes(request: ApiRequest, finalizer: string): boolean {
  if (request.verb === "update") return !finalizersOf(request.object).includes(finalizer);
  if (request.verb !== "patch") return false;
  // Assume that a JSON patch or a server-side apply removes the finalizer: their effect depends on list positions and
  // on field ownership.
  if (request.type === "json" || request.type === "apply") return true;
  const metadata = ((request.patch as Fields | null)?.["metadata"] ?? {}) as Fields;
  const { finalizers: listed, "$deleteFromPrimitiveList/finalizers": removed } = metadata;
  if (listed === null) return true;
  if (request.type === "merge") return Array.isArray(listed) && !listed.includes(finalizer);
  return Array.isArray(removed) && removed.includes(finalizer);
}
