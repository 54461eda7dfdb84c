/** The plugins that look at the node of a pod. */
import type { Binding, Node, Pod } from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { podRequests, requestOf, requestsOfList } from "../../machinery/pods.ts";
import { forbidden } from "../../machinery/status.ts";
import { OS_LABEL, REGION_LABEL, ZONE_LABEL } from "../../machinery/well-known.ts";
import type { AdmissionPlugin } from "../strategy.ts";

/** A pod gets the zone and the region of its node as labels (kubernetes plugin/pkg/admission/podtopologylabels). */
export const podTopologyLabels: AdmissionPlugin = {
  name: "PodTopologyLabels",
  admit(context, request, object) {
    if (request.verb !== "create" || request.resource !== "pods" || object === null) return object;
    const name = request.subresource === "binding" ? (object as Binding).target?.name : (object as Pod).spec?.nodeName;
    const labels = name ? (context.get("nodes", "", name)?.metadata.labels ?? {}) : {};
    const copied = Object.entries(labels).filter(([key]) => key === ZONE_LABEL || key === REGION_LABEL);
    if (copied.length === 0) return object;
    return withMeta(object, { labels: { ...object.metadata.labels, ...Object.fromEntries(copied) } });
  },
};

/** Rejects a pod resize that does not fit on the pod's node (kubernetes plugin/pkg/admission/podresize). */
export const podResizeValidator: AdmissionPlugin = {
  name: "PodResizeValidator",
  validate(context, request, object, old) {
    if (request.resource !== "pods" || !("subresource" in request) || request.subresource !== "resize") return null;
    const pod = object as Pod;
    const { nodeName } = pod.spec;
    if (!nodeName || pod.metadata.generation === old?.metadata.generation) return null;
    const refuse = (why: string, reason?: string) =>
      forbidden("pods", request.name, why, reason === undefined ? undefined : [{ reason }]);
    const node = context.get("nodes", "", nodeName) as Node | null;
    if (node === null) return refuse(`node "${nodeName}" not found`);
    const os = node.metadata.labels?.[OS_LABEL] ?? "linux";
    if (os !== "linux")
      return refuse(
        `pod resize is only supported on linux nodes, node "${nodeName}" is "${os}"`,
        "UnsupportedPlatform",
      );
    const wanted = podRequests(pod);
    const room = requestsOfList(node.status?.allocatable);
    const lacking = ["cpu", "memory"]
      .filter((name) => requestOf(wanted, name) > requestOf(room, name))
      .map((name) => `${name}, requested: ${requestOf(wanted, name)}, allocatable: ${requestOf(room, name)}`);
    if (lacking.length === 0) return null;
    return refuse(`node didn't have enough allocatable resources: ${lacking.join("; ")}`, "NodeCapacity");
  },
};
