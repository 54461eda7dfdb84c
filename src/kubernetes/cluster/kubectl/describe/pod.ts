import type {
  Container,
  ContainerState,
  ContainerStatus,
  Pod,
  PodTemplateSpec,
  Probe,
  Toleration,
  Volume,
} from "../../../../../models/machinery/kinds/index.ts";
import { controllerOf } from "../../../../../models/machinery/meta.ts";
import { isPodTerminal, qosClass } from "../../../../../models/machinery/pods.ts";
import { agesAt } from "../../http/tables/index.ts";
import type { KubectlContext } from "../types.ts";
import { DescribeWriter, dateText } from "./sheet.ts";

export function describePod(pod: Pod, view: KubectlContext): DescribeWriter {
  const { metadata, spec, status = {} } = pod;
  const sheet = new DescribeWriter();
  sheet.field("Name", metadata.name);
  sheet.field("Namespace", metadata.namespace);
  sheet.some("Priority", spec.priority);
  sheet.some("Priority Class Name", spec.priorityClassName);
  sheet.some("Service Account", spec.serviceAccountName);
  sheet.field("Node", spec.nodeName ? `${spec.nodeName}/${status.hostIP ?? ""}` : "<none>");
  if (status.startTime !== undefined) sheet.field("Start Time", dateText(status.startTime));
  sheet.labels("Labels", metadata.labels);
  sheet.annotations(metadata.annotations);
  const { deletionTimestamp, deletionGracePeriodSeconds } = metadata;
  if (deletionTimestamp !== undefined && !isPodTerminal(pod)) {
    sheet.field("Status", `Terminating (lasts ${agesAt(view.wallUs)(deletionTimestamp)})`);
    sheet.field("Termination Grace Period", `${deletionGracePeriodSeconds ?? 0}s`);
  } else sheet.field("Status", status.phase);
  sheet.some("Reason", status.reason);
  sheet.some("Message", status.message);
  sheet.field("IP", status.podIP);
  const owner = controllerOf(pod);
  if (owner !== null) sheet.field("Controlled By", `${owner.kind}/${owner.name}`);
  sheet.some("NominatedNodeName", status.nominatedNodeName);
  if (spec.initContainers?.length)
    describeContainers(sheet, "Init Containers", spec.initContainers, status.initContainerStatuses ?? []);
  describeContainers(sheet, "Containers", spec.containers, status.containerStatuses ?? []);
  if ((status.conditions ?? []).length > 0) {
    sheet.line("Conditions:");
    sheet.line("Type\tStatus", 1);
    for (const condition of status.conditions ?? []) sheet.line(`${condition.type} \t${condition.status} `, 1);
  }
  describeVolumes(sheet, spec.volumes ?? [], 0);
  sheet.field("QoS Class", qosClass(pod));
  sheet.labels("Node-Selectors", spec.nodeSelector);
  sheet.list("Tolerations", tolerationsText(spec.tolerations));
  return sheet;
}

export function describeTemplate(sheet: DescribeWriter, { metadata, spec }: PodTemplateSpec): void {
  sheet.line("Pod Template:");
  sheet.labels("Labels", metadata?.labels, 1);
  sheet.some("Service Account", spec.serviceAccountName, 1);
  if (spec.initContainers?.length) describeContainers(sheet, "Init Containers", spec.initContainers, null);
  describeContainers(sheet, "Containers", spec.containers, null);
  describeVolumes(sheet, spec.volumes ?? [], 1);
  sheet.some("Priority Class Name", spec.priorityClassName, 1);
  sheet.labels("Node-Selectors", spec.nodeSelector, 1);
  sheet.list("Tolerations", tolerationsText(spec.tolerations), 1);
}

/**
 * Writes the section of `kubectl describe` about a list of containers.
 *
 * @param statuses the containers' statuses, or null if the containers belong to a pod template
 */
function describeContainers(
  sheet: DescribeWriter,
  title: string,
  containers: readonly Container[],
  statuses: readonly ContainerStatus[] | null,
): void {
  const level = statuses === null ? 1 : 0;
  sheet.line(`${title}:`, level);
  for (const container of containers) {
    const status = statuses?.find(({ name }) => name === container.name);
    sheet.line(`${statuses === null ? " " : ""}${container.name}:`, 1);
    sheet.some("Container ID", status?.containerID, 2);
    sheet.field("Image", container.image, 2);
    const ports = (container.ports ?? []).map(
      ({ containerPort, protocol = "TCP", name }) => `${containerPort}/${protocol}${name ? ` (${name})` : ""}`,
    );
    sheet.field(ports.length > 1 ? "Ports" : "Port", ports.join(", ") || "<none>", 2);
    for (const [name, words] of Object.entries({ Command: container.command, Args: container.args }))
      if (words !== undefined && words.length > 0) {
        sheet.line(`${name}:`, 2);
        for (const word of words) sheet.line(word.replaceAll("\n", " "), 3);
      }
    if (status !== undefined) describeStatus(sheet, status);
    const { limits = {}, requests = {} } = container.resources ?? {};
    if (Object.keys(limits).length > 0) sheet.quantities("Limits", limits, 2);
    if (Object.keys(requests).length > 0) sheet.quantities("Requests", requests, 2);
    const { livenessProbe: Liveness, readinessProbe: Readiness, startupProbe: Startup } = container;
    for (const [name, probe] of Object.entries({ Liveness, Readiness, Startup }))
      if (probe !== undefined) sheet.field(name, probeText(probe), 2);
  }
}

function describeStatus(sheet: DescribeWriter, { state, lastState, ready, restartCount }: ContainerStatus): void {
  describeState(sheet, "State", state ?? {});
  if (lastState?.terminated !== undefined) describeState(sheet, "Last State", lastState);
  sheet.field("Ready", ready ? "True" : "False", 2);
  sheet.field("Restart Count", restartCount, 2);
}

function describeState(sheet: DescribeWriter, name: string, { running, terminated, waiting }: ContainerState): void {
  if (running !== undefined) {
    sheet.field(name, "Running", 2);
    sheet.field("Started", dateText(running.startedAt), 3);
  } else if (terminated !== undefined) {
    sheet.field(name, "Terminated", 2);
    sheet.some("Reason", terminated.reason, 3);
    sheet.some("Message", terminated.message, 3);
    sheet.field("Exit Code", terminated.exitCode, 3);
    sheet.field("Started", dateText(terminated.startedAt), 3);
    sheet.field("Finished", dateText(terminated.finishedAt), 3);
  } else {
    sheet.field(name, "Waiting", 2);
    sheet.some("Reason", waiting?.reason, 3);
  }
}

const hostOf = (action: object) => (action as { readonly host?: string }).host ?? "";

function probeText(probe: Probe): string {
  const {
    initialDelaySeconds = 0,
    timeoutSeconds = 1,
    periodSeconds = 10,
    successThreshold = 1,
    failureThreshold = 3,
  } = probe;
  const times = `delay=${initialDelaySeconds}s timeout=${timeoutSeconds}s period=${periodSeconds}s #success=${successThreshold} #failure=${failureThreshold}`;
  const { exec, httpGet, tcpSocket, grpc } = probe;
  if (exec !== undefined) return `exec [${(exec.command ?? []).join(" ")}] ${times}`;
  if (httpGet !== undefined) {
    const { scheme = "HTTP", port = "", path = "" } = httpGet;
    return `http-get ${scheme.toLowerCase()}://${hostOf(httpGet)}:${port}${path} ${times}`;
  }
  if (tcpSocket !== undefined) return `tcp-socket ${hostOf(tcpSocket)}:${tcpSocket.port} ${times}`;
  return grpc === undefined ? `unknown ${times}` : `grpc <pod>:${grpc.port} ${grpc.service ?? ""} ${times}`;
}

function describeVolumes(sheet: DescribeWriter, volumes: readonly Volume[], level: number): void {
  if (volumes.length === 0) {
    sheet.field("Volumes", "<none>", level);
    return;
  }
  sheet.line("Volumes:", level);
  for (const { name, ...source } of volumes) {
    sheet.line(`${name}:`, level + 1);
    const [[kind, content] = ["unknown", {}]] = Object.entries(source);
    sheet.field("Type", kind.slice(0, 1).toUpperCase() + kind.slice(1), level + 2);
    for (const [field, value] of Object.entries((content ?? {}) as object))
      if (typeof value !== "object") sheet.field(field.slice(0, 1).toUpperCase() + field.slice(1), value, level + 2);
  }
}

function tolerationsText(tolerations: readonly Toleration[] = []): readonly string[] {
  return tolerations
    .toSorted((a, b) => ((a.key ?? "") < (b.key ?? "") ? -1 : 1))
    .map(({ key = "", value = "", effect = "", operator, tolerationSeconds }) => {
      const what = `${key}${value === "" ? "" : `=${value}`}${effect === "" ? "" : `:${effect}`}`;
      const exists = operator === "Exists" && value === "" ? `${what === "" ? "" : " "}op=Exists` : "";
      return `${what}${exists}${tolerationSeconds === undefined ? "" : ` for ${tolerationSeconds}s`}`;
    });
}
