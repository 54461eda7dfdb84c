import type {
  Container,
  KubeObject,
  LabelSelector,
  PodDisruptionBudget,
  Service,
  StatefulSet,
  Volume,
} from "../../../../models/machinery/kinds/index.ts";
import { isSidecar } from "../../../../models/machinery/pods.ts";
import { matchesLabels, selectorOf } from "../../../../models/machinery/selectors.ts";
import { POD_INDEX_LABEL, POD_NAME_LABEL } from "../../../../models/machinery/well-known.ts";
import { backendService, backendsOf, hasBackends } from "../../cluster/driver/ingress.ts";
import { podMetadataOf, podSpecFieldOf, podSpecOf } from "../../cluster/manifests/pod-specs.ts";

/** Labels that the controller of a StatefulSet gives to each pod. */
const OF_ONE_POD: readonly string[] = [POD_NAME_LABEL, POD_INDEX_LABEL];

/** Whether a Service sends requests to the pods of a workload, or to one of them. */
export function selects({ metadata, spec }: Service, workload: KubeObject): boolean {
  const entries = Object.entries(spec.selector ?? {});
  if (entries.length === 0 || metadata.namespace !== workload.metadata.namespace) return false;
  const podName = spec.selector?.[POD_NAME_LABEL];
  if (podName !== undefined && podName.replace(/-\d+$/, "") !== workload.metadata.name) return false;
  const common = entries.filter(([key]) => workload.kind !== "StatefulSet" || !OF_ONE_POD.includes(key));
  return selectsPodsOf({ matchLabels: Object.fromEntries(common) }, workload);
}

/** Whether a selector matches the labels of a workload's pods. Namespaces are not compared. */
export function selectsPodsOf(selector: LabelSelector | undefined, workload: KubeObject): boolean {
  return matchesLabels(selectorOf(selector), podLabelsOf(workload));
}

/** Whether a budget applies to a pod, or to the pods of a workload. */
export function covers({ metadata, spec }: PodDisruptionBudget, workload: KubeObject): boolean {
  return metadata.namespace === workload.metadata.namespace && selectsPodsOf(spec?.selector, workload);
}

export function podLabelsOf(workload: KubeObject): Readonly<Record<string, string>> {
  return podMetadataOf(workload).labels ?? {};
}

/** Returns whether a Service selects only a single pod of a StatefulSet. */
export function isForOnePod({ spec: { selector = {} } }: Service): boolean {
  return OF_ONE_POD.some((label) => label in selector);
}

/** Returns an object's `namespace/name`, such as `shop/web`. */
export function serviceKey({ metadata }: KubeObject): string {
  return `${metadata.namespace ?? "default"}/${metadata.name}`;
}

export function containersOf(workload: KubeObject): readonly Container[] {
  return podSpecOf(workload)?.containers ?? [];
}

/** Returns the containers that keep running, including sidecars among the init containers. */
export function runningContainersOf(workload: KubeObject): readonly Container[] {
  return [...containersOf(workload), ...(podSpecOf(workload)?.initContainers ?? []).filter(isSidecar)];
}

export function declaredPortsOf(workload: KubeObject): NonNullable<Container["ports"]> {
  return runningContainersOf(workload).flatMap(({ ports = [] }) => ports);
}

/** Returns the number of the port that a container declares with this name or number, if it has one. */
export function declaredPort({ ports = [] }: Container, port: string | number): number | undefined {
  return ports.find(({ name, containerPort }) => port === name || port === containerPort)?.containerPort;
}

export function volumesOf(workload: KubeObject): readonly (Volume & { hostPath?: { readonly path?: string } })[] {
  return podSpecOf(workload)?.volumes ?? [];
}

export function mountsOf({ volumeMounts = [] }: Container) {
  return volumeMounts as readonly { readonly name: string; readonly mountPath?: string; readonly readOnly?: boolean }[];
}

/** Returns the names of the claims in a workload's volumes. Claim templates are not among them. */
export function claimNamesOf(workload: KubeObject): readonly string[] {
  return volumesOf(workload).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
}

export function claimTemplatesOf(workload: KubeObject): NonNullable<StatefulSet["spec"]["volumeClaimTemplates"]> {
  return (workload as StatefulSet).spec.volumeClaimTemplates ?? [];
}

export function hasClaims(workload: KubeObject): boolean {
  return claimNamesOf(workload).length > 0 || claimTemplatesOf(workload).length > 0;
}

/** Whether a container counts as ready as soon as it has been started. */
export function isUnprobed({ readinessProbe, startupProbe }: Container): boolean {
  return (readinessProbe ?? startupProbe) === undefined;
}

/** Returns the field path of a container in its workload, such as `spec.template.spec.containers[0]`. */
export function fieldOfContainer(workload: KubeObject, container: Container): string {
  const init = podSpecOf(workload)?.initContainers?.indexOf(container) ?? -1;
  const place = init < 0 ? `containers[${containersOf(workload).indexOf(container)}]` : `initContainers[${init}]`;
  return `${podSpecFieldOf(workload)}.${place}`;
}

/** Returns those of `others` that are in the namespace of `object`. */
export function besides<O extends KubeObject>(object: KubeObject, others: readonly O[]): readonly O[] {
  return others.filter(({ metadata }) => metadata.namespace === object.metadata.namespace);
}

/** Whether an object is an Ingress or a route that has one of the Services as a backend. */
export function routesTo(object: KubeObject, services: readonly Service[]): boolean {
  return hasBackends(object) && backendsOf(object).some((backend) => backendService(object, backend, services));
}
