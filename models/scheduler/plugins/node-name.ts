import type { Plugin } from "../framework/plugin.ts";
import { unresolvable } from "../framework/status.ts";

/** The NodeName plugin: a pod that sets `spec.nodeName` fits only on that node (plugins/nodename/node_name.go). */
export const nodeName: Plugin = {
  name: "NodeName",
  canRefuse: ({ pod }) => (pod.pod.spec.nodeName ?? "") !== "",
  filter: (_, { pod }, info) => {
    const { nodeName: wanted } = pod.pod.spec;
    return wanted === undefined || wanted === "" || wanted === info.name ? null : OTHER_NODE;
  },
};

const OTHER_NODE = unresolvable("node(s) didn't match the requested node name");
