import { BETA_STORAGE_CLASS_ANNOTATION } from "../../../models/machinery/well-known.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { quantityOf } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";
import { checkedBy } from "./writes.ts";

export const claimsGrowOnlyIfAllowed: ClusterProperty = {
  id: "apiserver/admission/claims-grow-only-if-allowed",
  summary: "The growth of a claim is refused exactly if its storage class is missing or does not allow expansion.",
  source: "kubernetes reference, Admission Control: PersistentVolumeClaimResize",
  ...checkedBy({
    plugins: ["PersistentVolumeClaimResize"],
    resources: ["persistentvolumeclaims"],
    verb: "patch",
    refusal: /only dynamically provisioned pvc can be resized/,
    violationOf({ request, old, asked }, known) {
      if (request.subresource !== "" || sizeOf(asked) <= sizeOf(old)) return null;
      const name = asked.metadata.annotations?.[BETA_STORAGE_CLASS_ANNOTATION] ?? asked.spec.storageClassName ?? "";
      return known.get("storageclasses", name)?.allowVolumeExpansion ? null : "its storage class allows no expansion";
    },
  }),
};

function sizeOf({ spec }: Value): number {
  return quantityOf(spec?.resources?.requests?.storage);
}
