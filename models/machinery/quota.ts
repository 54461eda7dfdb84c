/**
 * Computes how much of a ResourceQuota each object uses (kubernetes pkg/quota/v1/evaluator/core). The API server and
 * the quota controller share these rules.
 */
import { copyWith, type Micros, memoized } from "../kernel/index.ts";
import type { ResourceName } from "./api.ts";
import type {
  ContainerStatus,
  KubeObject,
  PersistentVolumeClaim,
  Pod,
  Quantity,
  ResourceList,
  ResourceQuota,
  ScopeRequirement,
  Service,
} from "./kinds/index.ts";
import { valueAt } from "./meta.ts";
import { isPodTerminal, podRequests, qosClass, requestOf, requestsOfList } from "./pods.ts";
import { formatQuantity, milliValue, value } from "./quantity.ts";
import { meets } from "./selectors.ts";
import { qualifiedName } from "./status.ts";
import { wallOf } from "./time.ts";

/** Amounts keyed by the resource names in a quota. CPU is in thousandths, and everything else is in whole units. */
export type Amounts = Readonly<Record<string, number>>;

const SIZES = /memory|storage$|hugepages-/;

function isCpu(name: string): boolean {
  return name === "cpu" || name.endsWith(".cpu");
}

export function amountOf(name: string, quantity: Quantity): number {
  return isCpu(name) ? milliValue(quantity) : value(quantity);
}

/**
 * Formats the amount of the ResourceQuota entry `name` as the API writes it. For CPU, `amount` is in millicores. A size
 * in bytes gets a binary unit if it is a multiple of 1024.
 */
export function quantityOf(name: string, amount: number): Quantity {
  if (isCpu(name)) return formatQuantity(amount, false);
  return formatQuantity(amount * 1000, SIZES.test(name) && amount % 1024 === 0);
}

const PODS: readonly string[] = ["pods", "count/pods"];
const COMPUTE: readonly string[] = ["cpu", "memory", "ephemeral-storage"];
const SERVICES: readonly string[] = ["services", "count/services", "services.loadbalancers", "services.nodeports"];
const CLAIMS: readonly string[] = ["persistentvolumeclaims", "count/persistentvolumeclaims", "requests.storage"];
const OF_CLASS = ".storageclass.storage.k8s.io/";
/** The resources whose objects a quota can count under the plain resource name, in addition to `count/<resource>`. */
const PLAIN: readonly ResourceName[] = ["configmaps", "secrets", "resourcequotas", "replicationcontrollers"];

/** Whether objects of `resource` count against the quota entry `name` (MatchingResources). */
export function counts(resource: ResourceName, name: string): boolean {
  switch (resource) {
    case "pods":
      return PODS.includes(name) || isCompute(name);
    case "services":
      return SERVICES.includes(name);
    case "persistentvolumeclaims":
      return CLAIMS.includes(name) || name.includes(OF_CLASS);
    default:
      return name === `count/${qualifiedName(resource)}` || (name === resource && PLAIN.includes(resource));
  }
}

function isCompute(name: string): boolean {
  const plain = name.replace(/^(requests|limits)\./, "");
  if (COMPUTE.includes(plain)) return true;
  if (plain.startsWith("hugepages-")) return !name.startsWith("limits.");
  return name.startsWith("requests.") && plain.includes("/") && !plain.includes(OF_CLASS);
}

/** Returns the amounts that an object uses in a ResourceQuota (Usage). */
export function usageOf(resource: ResourceName, object: KubeObject, wall: Micros): Amounts {
  if (resource === "pods") return isCharged(object as Pod, wall) ? chargedUsage(object as Pod) : POD_COUNT;
  const own = { [`count/${qualifiedName(resource)}`]: 1 };
  switch (resource) {
    case "services":
      return { ...own, services: 1, ...portUsage(object as Service) };
    case "persistentvolumeclaims":
      return { ...own, ...claimUsage(object as PersistentVolumeClaim) };
    default:
      return PLAIN.includes(resource) ? { ...own, [resource]: 1 } : own;
  }
}

const POD_COUNT: Amounts = Object.freeze({ "count/pods": 1 });

const chargedUsage = memoized((pod: Pod) => copyWith(POD_COUNT, podUsage(pod)));

/**
 * Whether a pod's resources count against quotas. They do not once the pod has terminated, or its deletion grace period
 * has passed (QuotaV1Pod).
 */
function isCharged(pod: Pod, wall: Micros): boolean {
  if (isPodTerminal(pod)) return false;
  const { deletionTimestamp, deletionGracePeriodSeconds } = pod.metadata;
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds === undefined) return true;
  return wall <= wallOf(deletionTimestamp) + deletionGracePeriodSeconds * 1_000_000;
}

function podUsage(pod: Pod): Amounts {
  const requests = podRequests(pod);
  const limits = podRequests(limitsAsRequests(pod));
  const overhead = requestsOfList(pod.spec.overhead);
  const usage: Record<string, number> = { pods: 1 };
  for (const name of COMPUTE) {
    usage[name] = usage[`requests.${name}`] = requestOf(requests, name);
    // A resource without a limit stays without one.
    const limit = requestOf(limits, name);
    usage[`limits.${name}`] = limit === 0 ? 0 : limit + requestOf(overhead, name);
  }
  for (const [name, amount] of Object.entries(requests.others)) {
    if (name.startsWith("hugepages-")) usage[name] = amount;
    usage[`requests.${name}`] = amount;
  }
  return usage;
}

/**
 * Returns a copy of the pod with its limits as its requests and without overhead, so that limits can be summed in the
 * same way as requests (component-helpers resource/helpers.go, PodLimits).
 */
export function limitsAsRequests(pod: Pod): Pod {
  const swapped = <T extends { readonly resources?: { readonly limits?: ResourceList } }>(part: T): T =>
    part.resources === undefined ? part : { ...part, resources: { requests: part.resources.limits ?? {} } };
  const { containers, initContainers, overhead: _, ...spec } = pod.spec;
  const own = { ...swapped(spec), containers: containers.map(swapped) };
  const reported = ({ allocatedResources: _, ...status }: ContainerStatus) => swapped(status);
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  return {
    ...pod,
    spec: initContainers === undefined ? own : { ...own, initContainers: initContainers.map(swapped) },
    status: {
      ...pod.status,
      containerStatuses: containerStatuses.map(reported),
      initContainerStatuses: initContainerStatuses.map(reported),
    },
  } as Pod;
}

function portUsage({ spec }: Service): Amounts {
  const ports = spec?.ports ?? [];
  const isBalanced = spec?.type === "LoadBalancer";
  const allocates = spec?.allocateLoadBalancerNodePorts !== false;
  const counted = isBalanced && !allocates ? ports.filter(({ nodePort }) => (nodePort ?? 0) !== 0) : ports;
  return {
    "services.loadbalancers": isBalanced ? 1 : 0,
    "services.nodeports": isBalanced || spec?.type === "NodePort" ? counted.length : 0,
  };
}

function claimUsage({ spec }: PersistentVolumeClaim): Amounts {
  const storage = value(spec?.resources?.requests?.["storage"]);
  const plain = { persistentvolumeclaims: 1, "requests.storage": storage };
  const name = spec?.storageClassName ?? "";
  if (name === "") return plain;
  const prefix = `${name}${OF_CLASS}`;
  return { ...plain, [`${prefix}persistentvolumeclaims`]: 1, [`${prefix}requests.storage`]: storage };
}

/** Whether an object is within all scopes of a quota. Only pods and claims have scopes (generic/evaluator.go, Matches). */
export function isInScope({ spec }: ResourceQuota, resource: ResourceName, object: KubeObject): boolean {
  const scopes: readonly ScopeRequirement[] = [
    ...(spec?.scopes ?? []).map((scopeName) => ({ scopeName, operator: "Exists" as const })),
    ...(spec?.scopeSelector?.matchExpressions ?? []),
  ];
  if (resource === "persistentvolumeclaims")
    return scopes.every((scope) => claimIsInScope(object as PersistentVolumeClaim, scope));
  return scopes.every((scope) => resource === "pods" && podIsInScope(object as Pod, scope));
}

/**
 * Whether a claim matches a quota scope. It does if any of its VolumeAttributesClasses matches (pvcMatchesScopeFunc).
 */
function claimIsInScope(claim: PersistentVolumeClaim, { scopeName, operator, values = [] }: ScopeRequirement): boolean {
  if (scopeName !== "VolumeAttributesClass") return false;
  const classes = attributesClassesOf(claim);
  const labels = classes.length === 0 ? [{}] : classes.map((name) => ({ [scopeName]: name }));
  return labels.some((one) => meets({ key: scopeName, operator, values }, one));
}

/** The VolumeAttributesClasses that a claim or a volume asks for, has, or is changing to. */
export function attributesClassesOf(object: KubeObject): readonly string[] {
  const paths = [
    ".spec.volumeAttributesClassName",
    ".status.currentVolumeAttributesClassName",
    ".status.modifyVolumeStatus.targetVolumeAttributesClassName",
  ];
  return paths.map((path) => valueAt(object, path)).filter(Boolean) as readonly string[];
}

function podIsInScope(pod: Pod, { scopeName, operator, values = [] }: ScopeRequirement): boolean {
  switch (scopeName) {
    case "Terminating":
      return pod.spec.activeDeadlineSeconds !== undefined;
    case "NotTerminating":
      return pod.spec.activeDeadlineSeconds === undefined;
    case "BestEffort":
      return qosClass(pod) === "BestEffort";
    case "NotBestEffort":
      return qosClass(pod) !== "BestEffort";
    case "PriorityClass": {
      const { priorityClassName = "" } = pod.spec;
      return meets(
        { key: scopeName, operator, values },
        priorityClassName === "" ? {} : { [scopeName]: priorityClassName },
      );
    }
    case "CrossNamespacePodAffinity":
      return hasCrossNamespaceTerm(pod);
    default:
      return false;
  }
}

function hasCrossNamespaceTerm({ spec: { affinity } }: Pod): boolean {
  return [affinity?.podAffinity, affinity?.podAntiAffinity].some((side) =>
    [
      ...(side?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
      ...(side?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
    ].some(({ namespaces = [], namespaceSelector }) => namespaces.length > 0 || namespaceSelector !== undefined),
  );
}
