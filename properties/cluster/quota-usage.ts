/** A second implementation of what objects count in a quota (kubernetes concepts, Resource Quotas). */
import type { ResourceName } from "../../models/machinery/api.ts";
import type {
  Container,
  KubeObject,
  PersistentVolumeClaim,
  Pod,
  ResourceQuota,
  Service,
} from "../../models/machinery/kinds/index.ts";
import { valueAt } from "../../models/machinery/meta.ts";
import { resourceNamed } from "../../models/machinery/resources.ts";
import { isTerminal, podAffinityTermsOf, quantityOf, requestOf, selects } from "./objects.ts";
import { asHeld } from "./resizes.ts";

/** An amount in thousandths, so that sums are exact. */
export function milliOf(quantity: string | number | undefined): number {
  return Math.round(quantityOf(quantity) * 1000);
}

/** The limit of a pod for a resource. Limits add up like requests, unless the pod has one of its own. */
export function limitOf(pod: Pod, resource: string): number {
  const swap = (container: Container) => ({ ...container, resources: { requests: container.resources?.limits ?? {} } });
  const { containers, initContainers = [], resources } = pod.spec;
  if (resources?.limits?.[resource] !== undefined) return quantityOf(resources.limits[resource]);
  const spec = { containers: containers.map(swap), initContainers: initContainers.map(swap) };
  return requestOf({ ...pod, spec }, resource);
}

/**
 * Returns how much an object counts towards the quota entry `name`, in thousandths, or null if that entry applies to
 * other resources.
 */
export function usageOf(name: string, resource: ResourceName, object: KubeObject): number | null {
  const amount = amountOf(name, resource, object);
  return amount === null ? null : milliOf(amount);
}

function amountOf(name: string, resource: ResourceName, object: KubeObject): number | null {
  const { group } = resourceNamed(resource);
  if (name === `count/${resource}` || name === `count/${resource}.${group}`) return 1;
  switch (resource) {
    case "pods": {
      const amount = podAmount(name, asHeld(object as Pod));
      return amount !== null && isTerminal(object as Pod) ? 0 : amount;
    }
    case "services":
      return serviceAmount(name, object as Service);
    case "persistentvolumeclaims":
      return claimAmount(name, object as PersistentVolumeClaim);
    default:
      return name === resource && group === "" ? 1 : null;
  }
}

function podAmount(name: string, pod: Pod): number | null {
  if (name === "pods") return 1;
  const [, side, compute] = /^(?:(requests|limits)\.)?(cpu|memory|ephemeral-storage|hugepages-.*)$/.exec(name) ?? [];
  if (compute !== undefined && side === "limits") {
    const limit = limitOf(pod, compute);
    return limit === 0 ? 0 : limit + quantityOf(pod.spec.overhead?.[compute]);
  }
  if (compute !== undefined) return requestOf(pod, compute);
  const [, extended] = /^requests\.(.*\/.*)$/.exec(name) ?? [];
  return extended === undefined ? null : requestOf(pod, extended);
}

function serviceAmount(name: string, { spec }: Service): number | null {
  const { type, ports = [], allocateLoadBalancerNodePorts } = spec;
  if (name === "services") return 1;
  if (name === "services.loadbalancers") return type === "LoadBalancer" ? 1 : 0;
  if (name !== "services.nodeports") return null;
  if (type !== "NodePort" && type !== "LoadBalancer") return 0;
  return ports.filter(({ nodePort = 0 }) => nodePort > 0 || allocateLoadBalancerNodePorts !== false).length;
}

function claimAmount(name: string, { spec }: PersistentVolumeClaim): number | null {
  const [, storageClass, what] =
    /^(?:(.*)\.storageclass\.storage\.k8s\.io\/)?(persistentvolumeclaims|requests\.storage)$/.exec(name) ?? [];
  if (what === undefined) return null;
  if (storageClass !== undefined && storageClass !== spec.storageClassName) return 0;
  return what === "persistentvolumeclaims" ? 1 : quantityOf(spec.resources?.requests?.["storage"]);
}

/** The fields in which a claim names the VolumeAttributesClass that it wants, has, or is changing to. */
const CLASS_PATHS = [
  ".spec.volumeAttributesClassName",
  ".status.currentVolumeAttributesClassName",
  ".status.modifyVolumeStatus.targetVolumeAttributesClassName",
];

/** Whether an object is within all scopes of a quota. A quota with a scope is only about pods or claims. */
export function isInScope({ spec }: ResourceQuota, object: KubeObject): boolean {
  const scopes = [
    ...(spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: "Exists" as const, values: [] })),
    ...(spec?.scopeSelector?.matchExpressions ?? []),
  ];
  if (object.kind === "PersistentVolumeClaim") {
    const names = CLASS_PATHS.map((path) => valueAt(object, path)).filter(Boolean);
    const labels = names.length === 0 ? [{}] : names.map((name) => ({ class: String(name) }));
    return scopes.every(
      ({ scopeName, operator, values = [] }) =>
        scopeName === "VolumeAttributesClass" &&
        labels.some((one) => selects({ matchExpressions: [{ key: "class", operator, values }] }, one)),
    );
  }
  if (object.kind !== "Pod") return scopes.length === 0;
  const pod = object as Pod;
  return scopes.every(({ scopeName, operator, values = [] }) => {
    if (scopeName !== "PriorityClass") return hasScope(pod, scopeName);
    const { priorityClassName = "" } = pod.spec;
    const labels = priorityClassName === "" ? {} : { class: priorityClassName };
    return selects({ matchExpressions: [{ key: "class", operator, values }] }, labels);
  });
}

function hasScope(pod: Pod, scope: string): boolean {
  if (scope.startsWith("Not")) return !hasScope(pod, scope.slice("Not".length));
  if (scope === "Terminating") return pod.spec.activeDeadlineSeconds !== undefined;
  if (scope === "BestEffort") {
    // The overhead of a pod has no part in its quality of service.
    const bare = { ...pod, spec: { ...pod.spec, overhead: {} } };
    return ["cpu", "memory"].every((name) => requestOf(bare, name) + limitOf(bare, name) === 0);
  }
  return (
    scope === "CrossNamespacePodAffinity" &&
    podAffinityTermsOf(pod).some(
      ({ namespaces = [], namespaceSelector }) => namespaces.length > 0 || namespaceSelector !== undefined,
    )
  );
}
