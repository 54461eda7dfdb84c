/** A second implementation of how limit ranges, quotas and default classes treat a new object. */

import type { ResourceName } from "../../models/machinery/api.ts";
import type {
  Container,
  KubeObject,
  LimitRange,
  LimitRangeItem,
  PersistentVolumeClaim,
  Pod,
  PriorityClass,
  ResourceQuota,
  StorageClass,
} from "../../models/machinery/kinds/index.ts";
import { BETA_STORAGE_CLASS_ANNOTATION, DEFAULT_STORAGE_CLASS_ANNOTATION } from "../../models/machinery/well-known.ts";
import type { ClusterContext } from "./cluster-property.ts";
import { containersOf } from "./containers.ts";
import type { ClusterLedger } from "./ledger.ts";
import { requestOf } from "./objects.ts";
import { isInScope, limitOf, milliOf, usageOf } from "./quota-usage.ts";

/** Whether the API servers run the default admission plugins, with none of the named plugins disabled. */
export function runsPlugins({ processes }: ClusterContext, ...plugins: readonly string[]): boolean {
  return processes.some(
    ({ config }) =>
      config.kind === "apiServer" && config.disableAdmissionPlugins?.some((name) => plugins.includes(name)) === false,
  );
}

/** The objects that admission consults for a new object in one namespace. */
export interface Policies {
  readonly ranges: readonly LimitRange[];
  readonly quotas: readonly ResourceQuota[];
  readonly priorityClasses: readonly PriorityClass[];
  readonly storageClasses: readonly StorageClass[];
}

/** The policies of a namespace as the store has them now. */
export function storedPolicies(ledger: ClusterLedger, namespace: string): Policies {
  const all = <O extends KubeObject>(resource: ResourceName): O[] =>
    ledger.objects<O>(resource).filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace);
  return {
    ranges: all("limitranges"),
    quotas: all("resourcequotas"),
    priorityClasses: all("priorityclasses"),
    storageClasses: all("storageclasses"),
  };
}

/**
 * Returns the policies with their limit ranges in each order that can give a pod other defaults. The first range with a
 * default for a resource sets it, and Kubernetes lists the ranges in no defined order (limitranger, GetLimitRanges).
 */
export function inEachOrder(policies: Policies): readonly Policies[] {
  return ordersOf(policies.ranges, []).map((ranges) => ({ ...policies, ranges }));
}

/** @param decided the defaults that earlier ranges have set. The position of a range without others does not matter. */
function ordersOf(ranges: readonly LimitRange[], decided: readonly string[]): readonly (readonly LimitRange[])[] {
  const defaultsOf = (range: LimitRange) =>
    containerItemsOf(range).flatMap((item) =>
      (["default", "defaultRequest"] as const).flatMap((side) =>
        Object.keys(item[side] ?? {}).map((name) => `${side} ${name}`),
      ),
    );
  const deciding = ranges.filter((range) => defaultsOf(range).some((name) => !decided.includes(name)));
  const open = deciding.flatMap(defaultsOf).filter((name) => !decided.includes(name));
  if (new Set(open).size === open.length) return [ranges];
  return deciding.flatMap((first) => {
    const others = ranges.filter((range) => range !== first);
    return ordersOf(others, [...decided, ...defaultsOf(first)]).map((rest) => [first, ...rest]);
  });
}

function containerItemsOf({ spec }: LimitRange): readonly LimitRangeItem[] {
  return (spec?.limits ?? []).filter(({ type }) => type === "Container");
}

/** The kind of admission policy that refuses an object. */
export type Refuser = "limit range" | "priority class" | "quota";

/** Returns the kind of policy that refuses the creation of an object, or null if none does. */
export function refuserOf(policies: Policies, resource: ResourceName, sent: KubeObject): Refuser | null {
  const object = withDefaults(policies, sent);
  if (policies.ranges.some((range) => rangeViolationOf(range, object) !== null)) return "limit range";
  if (object.kind === "Pod") {
    if (policies.ranges.length > 0 && requestsExceedLimits(object as Pod)) return "limit range";
    const { priorityClassName: name = "" } = (object as Pod).spec;
    // The classes of the system count even before they are stored.
    if (
      name !== "" &&
      !/^system-(cluster|node)-critical$/.test(name) &&
      !policies.priorityClasses.some(({ metadata }) => metadata.name === name)
    )
      return "priority class";
  }
  return policies.quotas.some((quota) => quotaViolationOf(quota, resource, object) !== null) ? "quota" : null;
}

/**
 * Returns the kind of policy that refuses the update of a PersistentVolumeClaim, or null if none does. Quotas count
 * only the increase in its usage.
 */
export function refuserOfUpdate({ ranges, quotas }: Policies, before: KubeObject, after: KubeObject): Refuser | null {
  if (ranges.some((range) => rangeViolationOf(range, after) !== null)) return "limit range";
  return quotas.some((quota) => growsBeyond(quota, "persistentvolumeclaims", before, after)) ? "quota" : null;
}

/** Whether an update adds more usage than the status of a quota has room for. */
export function growsBeyond(
  quota: ResourceQuota,
  resource: ResourceName,
  before: KubeObject,
  after: KubeObject,
): boolean {
  if (!isInScope(quota, after)) return false;
  return Object.entries(quota.status?.hard ?? {}).some(([name, hard]) => {
    const used = isInScope(quota, before) ? (usageOf(name, resource, before) ?? 0) : 0;
    const added = (usageOf(name, resource, after) ?? 0) - used;
    return added > 0 && milliOf(quota.status?.used?.[name]) + added > milliOf(hard);
  });
}

/**
 * Returns the object with the default requests, limits and classes that admission gives it when it is created. A new pod
 * is pending, whatever status its client has sent.
 */
export function withDefaults(policies: Policies, object: KubeObject): KubeObject {
  if (object.kind === "Pod")
    return { ...podWithDefaults(policies, object as Pod), status: { phase: "Pending" } } as Pod;
  const claim = object as PersistentVolumeClaim;
  if (object.kind !== "PersistentVolumeClaim") return object;
  if ((claim.spec.storageClassName ?? claim.metadata.annotations?.[BETA_STORAGE_CLASS_ANNOTATION]) !== undefined)
    return object;
  const chosen = newestDefaultOf(policies.storageClasses, DEFAULT_STORAGE_CLASS_ANNOTATION);
  if (chosen === undefined) return object;
  return { ...claim, spec: { ...claim.spec, storageClassName: chosen.metadata.name } } as PersistentVolumeClaim;
}

/** The newest of the classes that an annotation marks as default, and of two equally old ones the first by name. */
export function newestDefaultOf(classes: readonly KubeObject[], annotation: string): KubeObject | undefined {
  const made = ({ metadata }: KubeObject) => metadata.creationTimestamp ?? "";
  return classes
    .filter(({ metadata }) => metadata.annotations?.[annotation] === "true")
    .sort((a, b) => ((made(a) === made(b) ? a.metadata.name < b.metadata.name : made(a) > made(b)) ? -1 : 1))[0];
}

function podWithDefaults({ ranges, priorityClasses }: Policies, pod: Pod): Pod {
  const items = ranges.flatMap(containerItemsOf);
  const complete = (container: Container): Container => {
    let limits = container.resources?.limits ?? {};
    let requests = { ...limits, ...container.resources?.requests };
    for (const item of items) {
      limits = { ...item.default, ...limits };
      requests = { ...item.defaultRequest, ...requests };
    }
    return { ...container, resources: { requests, limits } };
  };
  const [lowest] = priorityClasses.filter((one) => one.globalDefault === true).sort((a, b) => a.value - b.value);
  const { containers, initContainers = [], priorityClassName } = pod.spec;
  const spec = {
    ...pod.spec,
    containers: containers.map(complete),
    initContainers: initContainers.map(complete),
    priorityClassName: priorityClassName || (lowest?.metadata.name ?? ""),
  };
  return { ...pod, spec };
}

/** Whether a container requests more than its limit. This makes a pod invalid, and can result from a default limit. */
function requestsExceedLimits(pod: Pod): boolean {
  return containersOf(pod.spec).some(({ resources }) =>
    Object.entries(resources?.limits ?? {}).some(
      ([name, limit]) => milliOf(resources?.requests?.[name]) > milliOf(limit),
    ),
  );
}

/** The request and the limit for a resource in thousandths, each undefined if it is not stated. */
type Stated = (resource: string) => readonly [request: number | undefined, limit: number | undefined];

/**
 * Describes how a pod or claim, with its defaults applied, violates the bounds of a limit range, or returns null if it
 * does not.
 */
function rangeViolationOf({ spec }: LimitRange, object: KubeObject): string | null {
  for (const item of spec?.limits ?? [])
    for (const [part, stated] of partsOf(item.type, object)) {
      const violation = boundViolationOf(item, stated);
      if (violation !== null) return `${part} ${violation}`;
    }
  return null;
}

/**
 * Returns the parts of an object (a claim, a pod or its containers) to which a limit range item of this type applies.
 */
function partsOf(type: string, object: KubeObject): readonly (readonly [name: string, stated: Stated])[] {
  const milli = (quantity: string | number | undefined) => (quantity === undefined ? undefined : milliOf(quantity));
  if (object.kind === "PersistentVolumeClaim" && type === object.kind) {
    const { requests } = (object as PersistentVolumeClaim).spec.resources ?? {};
    return [["the claim", (name) => [milli(requests?.[name]), milli(requests?.[name])]]];
  }
  if (object.kind !== "Pod") return [];
  const pod = object as Pod;
  if (type === "Container")
    return containersOf(pod.spec).map(({ name, resources }) => [
      `container ${name}`,
      (resource) => [milli(resources?.requests?.[resource]), milli(resources?.limits?.[resource])],
    ]);
  const sum = (side: "requests" | "limits", name: string, total: number) =>
    containersOf(pod.spec).some(({ resources }) => resources?.[side]?.[name] !== undefined)
      ? milliOf(total)
      : undefined;
  const stated: Stated = (name) => [
    sum("requests", name, requestOf(pod, name)),
    sum("limits", name, limitOf(pod, name)),
  ];
  return type === "Pod" ? [["the pod", stated]] : [];
}

function boundViolationOf({ min, max, maxLimitRequestRatio }: LimitRangeItem, stated: Stated): string | null {
  for (const [name, least] of Object.entries(min ?? {})) {
    const [request = -1, limit = request] = stated(name);
    if (Math.min(request, limit) < milliOf(least)) return `requests less ${name} than ${least}`;
  }
  for (const [name, most] of Object.entries(max ?? {})) {
    const [request = 0, limit = Number.POSITIVE_INFINITY] = stated(name);
    if (Math.max(request, limit) > milliOf(most)) return `may use more ${name} than ${most}`;
  }
  for (const [name, ratio] of Object.entries(maxLimitRequestRatio ?? {})) {
    const [request = 0, limit = 0] = stated(name);
    if (request === 0 || limit === 0 || limit * 1000 > request * milliOf(ratio))
      return `may use more than ${ratio} times the ${name} that it requests`;
  }
  return null;
}

/**
 * Returns why a quota, according to its status, does not allow a new object with its defaults applied, or null if it
 * allows the object.
 */
export function quotaViolationOf(quota: ResourceQuota, resource: ResourceName, object: KubeObject): string | null {
  if (!isInScope(quota, object)) return null;
  for (const [name, hard] of Object.entries(quota.status?.hard ?? {})) {
    const usage = usageOf(name, resource, object);
    if (usage === null) continue;
    if (object.kind === "Pod" && !states(object as Pod, name)) return `a container does not state its ${name}`;
    const used = quota.status?.used?.[name];
    if (used === undefined) return `the usage of ${name} is not known yet`;
    if (usage > 0 && milliOf(used) + usage > milliOf(hard)) return `${used} of ${hard} ${name} are in use`;
  }
  return null;
}

/**
 * Whether a pod states the amount that the quota entry `name` requires. If a quota limits CPU or memory, every
 * container must state its amount, unless the pod has pod-level resources.
 */
function states(pod: Pod, name: string): boolean {
  const [, side = "requests", resource] = /^(?:(requests|limits)\.)?(cpu|memory)$/.exec(name) ?? [];
  const { requests, limits } = pod.spec.resources ?? {};
  if (resource === undefined || Object.keys({ ...requests, ...limits }).length > 0) return true;
  return containersOf(pod.spec).every(({ resources }) => resources?.[side as "limits"]?.[resource] !== undefined);
}
