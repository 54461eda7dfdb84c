/**
 * Computes the current usage of each ResourceQuota (kubernetes
 * pkg/controller/resourcequota/resource_quota_controller.go).
 */
import type { Micros } from "../../kernel/index.ts";
import type { ApiResponse, ResourceName } from "../../machinery/api.ts";
import { informer } from "../../machinery/client/informer-spec.ts";
import { updateRequest } from "../../machinery/client/requests.ts";
import type { InformerEvent } from "../../machinery/client/types.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, ResourceList, ResourceQuota } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import { amountOf, counts, isInScope, quantityOf, usageOf } from "../../machinery/quota.ts";
import { DEFINITIONS, RESOURCES, type ResourceNames } from "../../machinery/resources.ts";
import { isNotFound, isSuccess } from "../../machinery/status.ts";
import { type Controller, type ControllerTurn, DONE, type Outcome } from "../controller.ts";
import { errorOf, retry } from "../shared/answers.ts";
import { note } from "./notes.ts";

export { NOTE_NAMES as RESOURCE_QUOTA_NOTES } from "./notes.ts";

/** The settings of the resource quota controller. The value in brackets is the default of kube-controller-manager. */
export interface ResourceQuotaConfig {
  /** The interval at which the usage of all quotas is recomputed [--resource-quota-sync-period, 5 min]. */
  readonly resyncUs: Micros;
}

const QUOTAS = "resourcequotas";

/**
 * The resources whose objects count towards quotas when discovery is off (GetQuotableResources). Events are excluded.
 */
const COUNTED: readonly ResourceName[] = [...RESOURCES.filter(isQuotable).map(({ name }) => name), QUOTAS];

type Turn = ControllerTurn<null, ResourceQuotaConfig>;

export const resourceQuota: Controller<null, null, ResourceQuotaConfig> = {
  name: "resourcequota",
  // The cluster enables it if it has a ResourceQuota.
  isDisabledByDefault: true,
  informers: COUNTED.map((resource) => informer(resource)),
  observesDiscovered: true,
  workers: 5,
  defaults: { resyncUs: 300_000_000 },
  initial: null,
  observe,
  sync,
  answered(turn, _key, _task, response: ApiResponse | null) {
    if (isNotFound(response)) return DONE;
    return isSuccess(response) ? { kind: "after", us: turn.config.resyncUs } : retry(errorOf(response));
  },
};

/**
 * Enqueues a quota when its hard limits change, or when an object in its namespace releases usage. New objects need no
 * sync, because admission has already charged them to the quota.
 */
function observe(turn: Turn, { resource, type, key, old, object }: InformerEvent): void {
  if (resource === DEFINITIONS && type !== "deleted") definitionChanged(turn, key);
  if (object.metadata.namespace === undefined) return;
  if (resource === QUOTAS && type !== "deleted") {
    const hard = (one: KubeObject | null) => (one as ResourceQuota | null)?.spec?.hard;
    if (type === "added" || !deepEqual(hard(old), hard(object))) turn.enqueue(key);
    return;
  }
  if (type === "added" || type === "resync") return;
  const quotas = turn.view<ResourceQuota>(QUOTAS).list(object.metadata.namespace);
  if (quotas.length === 0 || (type === "updated" && !isReleased(turn, resource, old!, object))) return;
  for (const quota of quotas) {
    if (!Object.keys(quota.status?.hard ?? {}).some((name) => counts(resource, name))) continue;
    turn.note(note.released);
    turn.enqueue(keyOf(quota));
  }
}

/**
 * Enqueues the quotas that limit a newly defined custom resource, so that its usage is computed. Until then, admission
 * rejects objects of that resource.
 */
function definitionChanged(turn: Turn, resource: ResourceName): void {
  for (const quota of turn.view<ResourceQuota>(QUOTAS).list())
    if (Object.keys(quota.spec?.hard ?? {}).some((name) => counts(resource, name))) turn.enqueue(keyOf(quota));
}

/**
 * Whether an update changed an object's quota usage, so that it may have released some
 * (pkg/quota/v1/install/update_filter.go).
 */
function isReleased({ wall }: Turn, resource: ResourceName, old: KubeObject, object: KubeObject): boolean {
  return !deepEqual(usageOf(resource, old, wall), usageOf(resource, object, wall));
}

/** Recomputes the usage of one ResourceQuota, and updates its status (syncResourceQuota). */
function sync(turn: Turn, key: string): Outcome<null> {
  const quota = turn.view<ResourceQuota>(QUOTAS).byKey(key);
  if (quota === null) return DONE;
  const hard = quota.spec?.hard ?? {};
  const limited = countedResources(turn).filter((resource) => Object.keys(hard).some((name) => counts(resource, name)));
  const unlisted = limited.find((resource) => !turn.view(resource).synced);
  if (unlisted !== undefined) return retry(`${unlisted} have not been listed yet`);
  const status = { hard, used: usedOf(turn, quota, hard, limited) };
  if (isSame(quota.status?.hard, hard) && isSame(quota.status?.used, status.used))
    return { kind: "after", us: turn.config.resyncUs };
  turn.note(note.statusWritten);
  return { kind: "call", request: updateRequest({ ...quota, status } as ResourceQuota, "status"), task: null };
}

function countedResources({ discovery }: Turn): readonly ResourceName[] {
  return discovery?.resources.filter(isQuotable).map(({ name }) => name) ?? COUNTED;
}

function isQuotable({ namespaced, name }: ResourceNames): boolean {
  return namespaced && name !== "events";
}

/**
 * Returns the total usage of each resource that a quota limits, summed over the objects of its namespace that are in
 * its scope (CalculateUsage).
 */
function usedOf(turn: Turn, quota: ResourceQuota, hard: ResourceList, limited: readonly ResourceName[]): ResourceList {
  const used: Record<string, number> = {};
  for (const resource of limited) {
    const names = Object.keys(hard).filter((name) => counts(resource, name));
    for (const name of names) used[name] ??= 0;
    for (const object of turn.view(resource).list(quota.metadata.namespace)) {
      if (!isInScope(quota, resource, object)) continue;
      const usage = usageOf(resource, object, turn.wall);
      for (const name of names) used[name]! += usage[name] ?? 0;
    }
  }
  return Object.fromEntries(Object.entries(used).map(([name, amount]) => [name, quantityOf(name, amount)]));
}

/** Whether two lists have the same amounts, however they are written. */
function isSame(one: ResourceList | undefined, two: ResourceList): boolean {
  const names = Object.keys(two);
  if (one === undefined || Object.keys(one).length !== names.length) return false;
  return names.every((name) => one[name] !== undefined && amountOf(name, one[name]) === amountOf(name, two[name]!));
}
