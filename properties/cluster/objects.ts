/**
 * Helpers with which properties read API objects. The models have similar functions, but properties do not share them,
 * because they check the models.
 */
import { LruMap } from "toad-cache";
import type { ResourceName } from "../../models/machinery/api.ts";
import type {
  Condition,
  Container,
  KubeObject,
  LabelSelector,
  ObjectMeta,
  OwnerReference,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodAffinityTerm,
  StringMap,
  Uid,
} from "../../models/machinery/kinds/index.ts";
import { clearedWithAllCaches } from "../../src/engine/simulator/lru-cache.ts";

/** The owner that controls an object, or undefined. */
export function controllerOf({ metadata }: KubeObject): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller === true);
}

/** Returns an object's key: `namespace/name`, or just the name for a cluster-scoped object. */
export function keyOf({ metadata }: KubeObject): string {
  return joinKey(metadata.namespace, metadata.name);
}

export function joinKey(namespace: string | undefined, name: string): string {
  return namespace === undefined || namespace === "" ? name : `${namespace}/${name}`;
}

/** Returns the namespace in a key, or an empty string for a cluster-scoped object. */
export function namespaceOf(key: string): string {
  const slash = key.indexOf("/");
  return slash < 0 ? "" : key.slice(0, slash);
}

export function uidOf({ metadata }: KubeObject): Uid {
  return metadata.uid ?? "";
}

export function isDeleting({ metadata }: { readonly metadata: ObjectMeta }): boolean {
  return metadata.deletionTimestamp !== undefined;
}

export function conditionOf(conditions: readonly Condition[] | undefined, type: string): Condition | undefined {
  return conditions?.find((condition) => condition.type === type);
}

export function isTrue(conditions: readonly Condition[] | undefined, type: string): boolean {
  return conditionOf(conditions, type)?.status === "True";
}

export function isReady(pod: Pod): boolean {
  return isTrue(pod.status?.conditions, "Ready");
}

export function phaseOf(pod: Pod): string {
  return pod.status?.phase ?? "Pending";
}

export function isTerminal(pod: Pod): boolean {
  const phase = phaseOf(pod);
  return phase === "Succeeded" || phase === "Failed";
}

/** Whether a pod has neither ended nor is being deleted (controller_utils.go, IsPodActive). */
export function isActive(pod: Pod): boolean {
  return !isTerminal(pod) && !isDeleting(pod);
}

/** The required and preferred terms of a pod's affinity and anti-affinity to other pods. */
export function podAffinityTermsOf({ spec: { affinity } }: Pod): readonly PodAffinityTerm[] {
  return [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((side) => [
    ...(side?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(side?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ]);
}

/**
 * Whether a label selector matches the labels. An empty selector matches everything, and a missing selector matches
 * nothing.
 */
export function selects(selector: LabelSelector | undefined, labels: StringMap | undefined): boolean {
  if (selector === undefined) return false;
  const { matchLabels, matchExpressions } = selector;
  for (const key in matchLabels) if (labels?.[key] !== matchLabels[key]) return false;
  return (matchExpressions ?? []).every(({ key, operator, values = [] }) => {
    const value = labels?.[key];
    switch (operator) {
      case "In":
        return value !== undefined && values.includes(value);
      case "NotIn":
        return value === undefined || !values.includes(value);
      case "Exists":
        return value !== undefined;
      default:
        return value === undefined;
    }
  });
}

/** The pods that a workload or a disruption budget selects in its namespace, whoever owns them. */
export function selectedBy(
  { metadata, spec }: { readonly metadata: ObjectMeta; readonly spec: { readonly selector?: LabelSelector } },
  pods: readonly Pod[],
): readonly Pod[] {
  return pods.filter(
    (pod) => pod.metadata.namespace === metadata.namespace && selects(spec.selector, pod.metadata.labels),
  );
}

/** Whether two JSON values are equal, whatever the order of their fields. Undefined fields count as absent. */
export function same(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== "object" || typeof right !== "object" || left === null || right === null) return false;
  if (Array.isArray(left) !== Array.isArray(right)) return false;
  if (Array.isArray(left)) {
    const other = right as readonly unknown[];
    return left.length === other.length && left.every((item, i) => same(item, other[i]));
  }
  return sameExcept(left as Fields, right as Fields, null);
}

export type Fields = Readonly<Record<string, unknown>>;

/** Whether two objects are equal apart from the field `except`. */
export function sameExcept(left: Fields, right: Fields, except: string | null): boolean {
  let fields = 0;
  for (const key in left) {
    if (key === except || left[key] === undefined) continue;
    fields++;
    if (!same(left[key], right[key])) return false;
  }
  for (const key in right) if (key !== except && right[key] !== undefined) fields--;
  return fields === 0;
}

/** A number as it is, or a percentage of `total`, rounded up or down. */
export function scaled(value: number | string, total: number, roundUp: boolean): number {
  if (typeof value === "number") return value;
  const share = (Number.parseInt(value, 10) * total) / 100;
  return value.endsWith("%") ? (roundUp ? Math.ceil(share) : Math.floor(share)) : Number.parseInt(value, 10);
}

/**
 * A cache from API timestamps to simulated microseconds. It saves parsing, because properties read the same few
 * timestamps at each of their periodic checks.
 */
const microsByTime = clearedWithAllCaches(new LruMap<number>(512));

/** Virtual microseconds of a timestamp of the API, since 2026-01-01T00:00:00Z. */
export function microsOf(time: string): number {
  let micros = microsByTime.get(time);
  if (micros === undefined) {
    micros = parseTime(time);
    microsByTime.set(time, micros);
  }
  return micros;
}

function parseTime(time: string): number {
  const [, seconds = "", fraction = ""] = /^(.{19})(?:\.(\d+))?/.exec(time) ?? [];
  const [days = "", clock = ""] = seconds.split("T");
  const [year = 0, month = 1, day = 1] = days.split("-").map(Number);
  const [hour = 0, minute = 0, second = 0] = clock.split(":").map(Number);
  const total = ((daysFromCivil(year, month, day) * 24 + hour) * 60 + minute) * 60 + second;
  return total * 1_000_000 + Number(`${fraction}000000`.slice(0, 6));
}

/** Days since 2026-01-01, by the rule of the Gregorian calendar. */
function daysFromCivil(year: number, month: number, day: number): number {
  const shifted = month <= 2 ? year - 1 : year;
  const era = Math.floor(shifted / 400);
  const yearOfEra = shifted - era * 400;
  const dayOfYear = Math.floor((153 * (month + (month > 2 ? -3 : 9)) + 2) / 5) + day - 1;
  const dayOfEra = yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100) + dayOfYear;
  return era * 146_097 + dayOfEra - 739_922;
}

const SUFFIXES: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  "": 1,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** The numeric value of a quantity such as `500m` or `2Gi`. */
export function quantityOf(quantity: string | number | undefined): number {
  if (typeof quantity === "number" || quantity === undefined) return quantity ?? 0;
  const [, digits = "0", suffix = ""] = /^([\d.eE+-]*?\d)([a-zA-Z]*)$/.exec(quantity) ?? [];
  return Number(digits) * (SUFFIXES[suffix] ?? 1);
}

/**
 * Returns how much of a resource a pod requests: the sum over its containers, or the request of its largest init
 * container if that is more (component-helpers, resource). A pod-level request takes precedence over both. The pod's
 * overhead is added in either case.
 */
export function requestOf({ spec }: Pod, resource: string): number {
  const own = spec.resources?.requests?.[resource];
  if (own !== undefined) return quantityOf(own) + quantityOf(spec.overhead?.[resource]);
  const requested = (container: Container) => quantityOf(container.resources?.requests?.[resource]);
  let total = 0;
  for (const container of spec.containers) total += requested(container);
  let sidecars = 0;
  let initial = 0;
  for (const container of spec.initContainers ?? [])
    if (container.restartPolicy === "Always") {
      sidecars += requested(container);
      initial = Math.max(initial, sidecars);
    } else initial = Math.max(initial, sidecars + requested(container));
  return Math.max(total + sidecars, initial) + quantityOf(spec.overhead?.[resource]);
}

export function capacityOf({ spec }: PersistentVolume): number {
  return quantityOf(spec.capacity?.["storage"]);
}

/** The storage that a claim requests, in bytes. */
export function claimSizeOf({ spec }: PersistentVolumeClaim): number {
  return quantityOf(spec.resources?.requests?.["storage"]);
}

/** The revision of the store at which this version of an object was written. */
export function versionOf({ metadata }: KubeObject): number {
  return Number(metadata.resourceVersion ?? 0);
}

export function hasFinalizer({ metadata }: KubeObject, finalizer: string): boolean {
  return metadata.finalizers?.includes(finalizer) === true;
}

/**
 * Whether the dependents of an object stay if its deletion names no propagation policy (kubernetes pkg/registry,
 * DefaultGarbageCollectionPolicy).
 */
export function orphansByDefault(resource: ResourceName): boolean {
  return resource === "jobs" || resource === "replicationcontrollers";
}
