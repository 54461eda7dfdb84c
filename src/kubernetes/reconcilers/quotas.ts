/**
 * Runs the controller of quotas on a store. It needs no queue and no memory, so its sync is called directly. Among the
 * other built-in controllers, it would need an informer for every resource, and its resyncs would use up their delays.
 */
import type { ControllerTurn } from "../../../models/controllers/controller.ts";
import { type ResourceQuotaConfig, resourceQuota } from "../../../models/controllers/resource-quota/index.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import { emptyCache } from "../../../models/machinery/client/cache.ts";
import { CacheView } from "../../../models/machinery/client/view.ts";
import type { ResourceQuota } from "../../../models/machinery/kinds/index.ts";
import { keyOf } from "../../../models/machinery/meta.ts";
import { type ResourceNames, resourceNamed, STORED_RESOURCES } from "../../../models/machinery/resources.ts";
import { type Change, MANAGER_USER, objectsOf, type Store, tableOf, type Written } from "../suites/small-worlds/api.ts";
import type { ApiServer } from "./api-server.ts";
import { isCustom } from "./resources.ts";

export const QUOTAS = "resourcequotas";

const COUNT_PREFIX = "count/";

/** Brings the status of each quota up to date. Returns null if that changes nothing. */
export function recountQuotas(api: ApiServer, before: Store, nowUs: Micros): Written | null {
  let store = before;
  const changes: Change[] = [];
  for (const quota of objectsOf<ResourceQuota>(before, QUOTAS)) {
    const outcome = resourceQuota.sync(turnFor(before, quota, nowUs), keyOf(quota));
    if (outcome.kind !== "call") continue;
    const served = api.direct.serve(store, outcome.request, nowUs, MANAGER_USER);
    store = served.store;
    changes.push(...served.changes);
  }
  return changes.length === 0 ? null : { store: api.share({ store, changes }), changes };
}

function turnFor(store: Store, quota: ResourceQuota, nowUs: Micros): ControllerTurn<null, ResourceQuotaConfig> {
  return {
    config: resourceQuota.defaults,
    now: nowUs,
    wall: nowUs,
    state: null,
    discovery: { resources: [...STORED_RESOURCES, ...customResourcesOf(quota)], add() {}, remove() {} },
    view(resource) {
      const { objects, version } = tableOf(store, resource);
      return new CacheView({ ...emptyCache([]), objects }, true, String(version));
    },
    enqueue() {},
    enqueueAfter() {},
    note() {},
  };
}

/** A custom resource needs no definition here, so each one that a quota limits counts as served. */
function customResourcesOf({ spec }: ResourceQuota): readonly ResourceNames[] {
  const counts = Object.keys(spec?.hard ?? {}).filter((name) => name.startsWith(COUNT_PREFIX));
  return counts
    .map((name) => name.slice(COUNT_PREFIX.length))
    .filter(isCustom)
    .map((name) => resourceNamed(name));
}
