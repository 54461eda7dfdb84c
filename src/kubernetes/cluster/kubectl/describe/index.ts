import type { EndpointSlice, Event, KubeObject, Service } from "../../../../../models/machinery/kinds/index.ts";
import { ownField } from "../../../../../models/machinery/meta.ts";
import { SERVICE_NAME_LABEL } from "../../../../../models/machinery/well-known.ts";
import { agesAt, labelsText } from "../../http/tables/index.ts";
import { parseResourceArgs, selectObjects } from "../resources.ts";
import { CommandError, type CommandResult, type KubectlContext, type ParsedCommand } from "../types.ts";
import { describeNode } from "./node.ts";
import { describePod } from "./pod.ts";
import { DescribeWriter } from "./sheet.ts";
import * as workloads from "./workloads.ts";

/**
 * Implements `kubectl describe` (kubectl pkg/describe/describe.go). A name that is given may also be a prefix of object
 * names.
 */
export function kubectlDescribe(given: ParsedCommand): CommandResult {
  const { words, view } = given;
  if (words.length === 0) throw new CommandError("error: You must specify the type of resource to describe");
  const texts = parseResourceArgs(view, words).flatMap((picked) => {
    const { objects, missing } = selectObjects(given, picked);
    const [name] = picked.names ?? [];
    const like =
      missing.length > 0 && picked.names?.length === 1
        ? selectObjects(given, { ...picked, names: null }).objects.filter(({ metadata }) =>
            metadata.name.startsWith(name!),
          )
        : [];
    const shown = [...objects, ...like].map((object) => {
      const sheet = ownField(DESCRIBERS, object.kind)?.(object as never, view) ?? describeFields(object);
      describeEvents(sheet, object, view);
      return sheet.toString();
    });
    return like.length > 0 ? shown : [...shown, ...missing];
  });
  return { kind: "printed", text: texts.join("\n\n\n") || "No resources found" };
}

/** The kinds that have a describer of their own. */
const DESCRIBERS: Readonly<Record<string, (object: never, view: KubectlContext) => DescribeWriter>> = {
  Pod: describePod,
  Node: describeNode,
  Deployment: workloads.describeDeployment,
  ReplicaSet: workloads.describeReplicaSet,
  StatefulSet: workloads.describeStatefulSet,
  DaemonSet: workloads.describeDaemonSet,
  Job: workloads.describeJob,
  Service: describeService,
};

function describeEvents(sheet: DescribeWriter, { metadata }: KubeObject, view: KubectlContext): void {
  const age = agesAt(view.wallUs);
  const events = view.objects<Event>("events").filter(({ involvedObject }) => involvedObject.uid === metadata.uid);
  const rows = events.map((one) => [
    one.type,
    one.reason,
    age(one.lastTimestamp),
    one.source?.component,
    one.message?.trim(),
  ]);
  if (rows.length === 0) sheet.field("Events", "<none>");
  else sheet.table("Events:", ["Type", "Reason", "Age", "From", "Message"], rows, 4);
}

function describeMetadata({ name, namespace, labels, annotations }: KubeObject["metadata"]): DescribeWriter {
  const sheet = new DescribeWriter();
  sheet.field("Name", name);
  sheet.field("Namespace", namespace);
  sheet.labels("Labels", labels);
  sheet.annotations(annotations);
  return sheet;
}

function describeService({ metadata, spec }: Service, view: KubectlContext): DescribeWriter {
  const sheet = describeMetadata(metadata);
  sheet.field("Selector", labelsText(spec.selector));
  sheet.field("Type", spec.type);
  sheet.field("IP", spec.clusterIP);
  sheet.some("External Name", spec.externalName);
  const slices = view
    .objects<EndpointSlice>("endpointslices")
    .filter(
      (slice) =>
        slice.metadata.labels?.[SERVICE_NAME_LABEL] === metadata.name &&
        slice.metadata.namespace === metadata.namespace,
    );
  for (const { name, port, protocol = "TCP", targetPort, nodePort } of spec.ports ?? []) {
    sheet.field("Port", `${name || "<unset>"}\t${port}/${protocol}`);
    sheet.field("TargetPort", `${targetPort ?? port}/${protocol}`);
    if (nodePort) sheet.field("NodePort", `${name || "<unset>"}\t${nodePort}/${protocol}`);
    const addresses = slices.flatMap(({ endpoints, ports = [] }) => {
      const at = ports.find((one) => (one.name ?? "") === (name ?? ""))?.port;
      const ready = (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
      return ready.flatMap((endpoint) => endpoint.addresses.map((address) => `${address}:${at}`));
    });
    sheet.field("Endpoints", addresses.join(","));
  }
  sheet.field("Session Affinity", spec.sessionAffinity);
  sheet.some("External Traffic Policy", spec.externalTrafficPolicy);
  sheet.some("Internal Traffic Policy", spec.internalTrafficPolicy);
  return sheet;
}

/** Describes all fields of an object, for kinds that have no describer of their own (describe.go, genericDescriber). */
function describeFields(object: KubeObject): DescribeWriter {
  const { metadata, ...others } = object;
  const { name, namespace, labels, annotations, ...rest } = metadata;
  const sheet = describeMetadata(metadata);
  describeContent(sheet, { ...others, metadata: rest }, 0);
  return sheet;
}

function describeContent(sheet: DescribeWriter, content: object, level: number): void {
  for (const [field, value] of Object.entries(content).toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    const title = titleOf(field);
    if (typeof value !== "object" || value === null) {
      sheet.field(title, value, level);
      continue;
    }
    sheet.line(`${title}:`, level);
    for (const inner of Array.isArray(value) ? value : [value])
      if (typeof inner === "object" && inner !== null) describeContent(sheet, inner, level + 1);
      else sheet.line(String(inner), level + 1);
  }
}

/**
 * Turns a field name into a title: `creationTimestamp` becomes `Creation Timestamp`, and `apiVersion` becomes `API
 * Version`.
 */
function titleOf(field: string): string {
  if (!/^[A-Za-z-]+$/.test(field)) return field;
  const words = field.split(/(?<=[a-z])(?=[A-Z])/);
  return words
    .map((word) =>
      /^(api|url|uid|guid)$/i.test(word) ? word.toUpperCase() : word.slice(0, 1).toUpperCase() + word.slice(1),
    )
    .join(" ");
}
