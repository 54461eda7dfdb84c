import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { requestOf } from "../../cluster/objects.ts";
import { milliOf } from "../../cluster/quota-usage.ts";
import { checkedBy } from "./writes.ts";

const RESOURCES = ["cpu", "memory"];

export const resizesFitTheirNodes: ClusterProperty = {
  id: "apiserver/admission/resizes-fit-their-nodes",
  summary:
    "The resize of a pod on a node is refused exactly if it requests more CPU or memory than that node has for pods.",
  source: "kubernetes plugin/pkg/admission/podresize",
  ...checkedBy({
    plugins: ["PodResizeValidator"],
    resources: ["pods"],
    verb: "patch",
    refusal: /node didn't have enough allocatable resources/,
    violationOf({ request, old, asked, admitted }, known) {
      if (request.subresource !== "resize" || !old.spec?.nodeName) return null;
      const pod = admitted ?? asked;
      // A patch that changes nothing is not checked.
      if (RESOURCES.every((name) => requestOf(pod, name) === requestOf(old, name))) return undefined;
      const node = known.get("nodes", old.spec.nodeName);
      if (node === undefined) return "its node does not exist";
      const name = RESOURCES.find((name) => milliOf(requestOf(pod, name)) > milliOf(node.status?.allocatable?.[name]));
      return name === undefined ? null : `it requests more ${name} than its node has`;
    },
  }),
};
