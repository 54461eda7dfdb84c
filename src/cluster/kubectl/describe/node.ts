import type { Lease, Node, Pod, ResourceList } from "../../../../models/machinery/kinds/index.ts";
import { isPodTerminal, podRequests, requestOf } from "../../../../models/machinery/pods.ts";
import { formatQuantity, milliValue } from "../../../../models/machinery/quantity.ts";
import { quantityText } from "../../http/tables/index.ts";
import { rolesOf } from "../../http/tables/nodes.ts";
import type { KubectlContext } from "../types.ts";
import { DescribeWriter, dateText } from "./sheet.ts";

export function describeNode(
  node: Node,
  view: KubectlContext,
  age: (time: string | undefined) => string,
): DescribeWriter {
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
  sheet.line("Conditions:");
  sheet.line("Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage", 1);
  sheet.line("----\t------\t-----------------\t------------------\t------\t-------", 1);
  for (const {
    type,
    status: state,
    lastHeartbeatTime,
    lastTransitionTime,
    reason = "",
    message = "",
  } of status.conditions ?? [])
    sheet.line(
      [
        `${type} `,
        `${state} `,
        `${dateText(lastHeartbeatTime)} `,
        `${dateText(lastTransitionTime)} `,
        `${reason} `,
        message,
      ].join("\t"),
      1,
    );
  sheet.line("Addresses:");
  for (const { type, address } of status.addresses ?? []) sheet.field(type, address, 1);
  describeList(sheet, "Capacity", status.capacity);
  describeList(sheet, "Allocatable", status.allocatable);
  sheet.some("PodCIDR", spec.podCIDR);
  describePods(sheet, node, view, age);
  return sheet;
}

function describeList(sheet: DescribeWriter, name: string, list: ResourceList = {}): void {
  sheet.line(`${name}:`);
  for (const resource of Object.keys(list).toSorted()) sheet.field(resource, quantityText(list[resource]), 1);
}

function describePods(
  sheet: DescribeWriter,
  node: Node,
  view: KubectlContext,
  age: (time: string | undefined) => string,
): void {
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
  sheet.field("Non-terminated Pods", `(${pods.length} in total)`);
  sheet.line("Namespace\tName\tCPU Requests\tMemory Requests\tAge", 1);
  sheet.line("---------\t----\t------------\t---------------\t---", 1);
  for (const pod of pods) {
    const { namespace, name, creationTimestamp } = pod.metadata;
    const { cpu, memory } = used([pod]);
    sheet.line([namespace, name, cpu, memory, age(creationTimestamp)].join("\t"), 1);
  }
  const all = used(pods);
  sheet.line("Allocated resources:");
  sheet.line("Resource\tRequests", 1);
  sheet.line("--------\t--------", 1);
  sheet.line(`cpu\t${all.cpu}`, 1);
  sheet.line(`memory\t${all.memory}`, 1);
}
