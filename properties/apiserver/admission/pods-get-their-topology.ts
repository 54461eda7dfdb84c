import { REGION_LABEL, ZONE_LABEL } from "../../../models/machinery/well-known.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { checkedBy } from "./writes.ts";

/**
 * Checks that a pod created with a node name gets that node's topology labels. The labels that a pod gets when it is
 * bound later are not checked.
 */
export const podsGetTheirTopology: ClusterProperty = {
  id: "apiserver/admission/pods-get-their-topology",
  summary: "A pod that is created on a node gets that node's zone and region as labels, in place of its own.",
  source: "kubernetes reference, Admission Control: PodTopologyLabels",
  ...checkedBy({
    plugins: ["PodTopologyLabels"],
    resources: ["pods"],
    verb: "create",
    differenceOf({ asked, admitted }, known) {
      const ofNode = known.get("nodes", asked.spec.nodeName ?? "")?.metadata.labels ?? {};
      const dueOf = (label: string) => ofNode[label] ?? asked.metadata.labels?.[label];
      const label = [ZONE_LABEL, REGION_LABEL].find((label) => admitted.metadata.labels?.[label] !== dueOf(label));
      return label === undefined
        ? null
        : `it gets the wrong label ${describeMismatch(label, dueOf(label), admitted.metadata.labels?.[label])}`;
    },
  }),
};
