import type { Lease, Node, Pod } from "../../../../../models/machinery/kinds/index.ts";
import { isPodTerminal, podRequests, requestOf } from "../../../../../models/machinery/pods.ts";
import { formatQuantity, milliValue } from "../../../../../models/machinery/quantity.ts";
import { agesAt } from "../../http/tables/index.ts";
import { rolesOf } from "../../http/tables/nodes.ts";
import type { KubectlContext } from "../types.ts";
import { DescribeWriter, dateText } from "./sheet.ts";

export function describeNode(node: Node, view: KubectlContext): DescribeWriter {
  const { metadata, spec = {}, status = {} } = node;
  const sheet = new DescribeWriter();
  sheet.field("Name", metadata.name);
  sheet.field("Roles", rolesOf(node).join(",") || "<none>");
  sheet.labels("Labels", metadata.labels);
  sheet.annotations(metadata.annotations);
  sheet.field("CreationTimestamp", dateText(metadata.creationTimestamp));
  const taints = (spec.taints ?? []).map(({ key, value, effect }) => `${key}${value ? `=${value}` : ""}:${effect}`);
  sheet.list("Taints", taints.toSorted());
  sheet.field("Unschedulable", spec.unschedulable ?? false);
  const lease = view
    .objects<Lease>("leases")
    .find((one) => one.metadata.namespace === "kube-node-lease" && one.metadata.name === metadata.name);
  if (lease !== undefined) {
    sheet.line("Lease:");
    sheet.field("HolderIdentity", lease.spec?.holderIdentity ?? "<unset>", 1);
    sheet.field("RenewTime", dateText(lease.spec?.renewTime), 1);
  }
  const conditions = (status.conditions ?? []).map((one) => {
    const cells = [one.type, one.status, dateText(one.lastHeartbeatTime), dateText(one.lastTransitionTime), one.reason];
    return [...cells.map((cell = "") => `${cell} `), one.message];
  });
  const head = ["Type", "Status", "LastHeartbeatTime", "LastTransitionTime", "Reason", "Message"];
  sheet.table("Conditions:", head, conditions);
  sheet.line("Addresses:");
  for (const { type, address } of status.addresses ?? []) sheet.field(type, address, 1);
  sheet.quantities("Capacity", status.capacity);
  sheet.quantities("Allocatable", status.allocatable);
  sheet.some("PodCIDR", spec.podCIDR);
  describePods(sheet, node, view);
  return sheet;
}

function describePods(sheet: DescribeWriter, node: Node, view: KubectlContext): void {
  const { allocatable = {} } = node.status ?? {};
  const pods = view
    .objects<Pod>("pods")
    .filter((pod) => pod.spec.nodeName === node.metadata.name && !isPodTerminal(pod));
  const cpuMax = milliValue(allocatable["cpu"]);
  const memoryMax = milliValue(allocatable["memory"]) / 1000;
  const used = (some: readonly Pod[]) => {
    const requests = some.map(podRequests);
    const cpu = requests.reduce((sum, one) => sum + requestOf(one, "cpu"), 0);
    const memory = requests.reduce((sum, one) => sum + requestOf(one, "memory"), 0);
    const share = (part: number, of: number) => `(${of === 0 ? 0 : Math.trunc((100 * part) / of)}%)`;
    return {
      cpu: `${formatQuantity(cpu, false)} ${share(cpu, cpuMax)}`,
      memory: `${formatQuantity(memory * 1000, true)} ${share(memory, memoryMax)}`,
    };
  };
  const rows = pods.map((pod) => {
    const { namespace, name, creationTimestamp } = pod.metadata;
    const { cpu, memory } = used([pod]);
    return [namespace, name, cpu, memory, agesAt(view.wallUs)(creationTimestamp)];
  });
  const head = ["Namespace", "Name", "CPU Requests", "Memory Requests", "Age"];
  sheet.table(`Non-terminated Pods:\t(${pods.length} in total)`, head, rows);
  sheet.table("Allocated resources:", ["Resource", "Requests"], Object.entries(used(pods)));
}
