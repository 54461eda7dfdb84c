import type { ApiServerState, CacheEvent } from "../../../models/apiserver/types.ts";
import { at } from "../../../models/kernel/index.ts";
import type { ApiRequest } from "../../../models/machinery/api.ts";

/** The API group of the objects with which clients inject faults and control time. */
export const CONTROL_API_GROUP = "seatrial.io";

/** Resources that change all the time, or only tell of other changes. */
const NOISY_RESOURCES: readonly string[] = ["leases", "events"];

/** Whether anybody but the components themselves cares about changes of this resource. */
export function isClientVisible(resource: string): boolean {
  return !NOISY_RESOURCES.includes(resource) && !resource.endsWith(`.${CONTROL_API_GROUP}`);
}

export function isWriteRequest({ verb }: ApiRequest): boolean {
  return verb !== "get" && verb !== "list";
}

/** The meaning of a step of an API server: something new, or only that a CronJob is due. */
export type ApiActivity = "nothing" | "change" | "schedule";

export function activityIn(before: ApiServerState, after: ApiServerState): ApiActivity {
  // It has its first list, and answers from now on.
  if (before.reflector.phase !== after.reflector.phase) return "change";
  let news: ApiActivity = "nothing";
  for (let i = 0; i < after.caches.length; i++) {
    const cache = after.caches[i]!;
    const old = before.caches[i];
    if (cache === old || cache.objects === old?.objects || !isClientVisible(cache.resource)) continue;
    for (const event of changesAfter(before.reflector.revision, cache)) {
      if (cache.resource === "jobs" && isScheduled(event)) news = "schedule";
      else if (cache.resource !== "nodes" || !isHeartbeat(event)) return "change";
    }
  }
  return news;
}

/** The events of a cache after a revision, the newest first. */
export function* changesAfter(revision: number, { ring, ringStart }: ApiServerState["caches"][number]) {
  for (let last = ring.length - 1; last >= ringStart; last--) {
    const event = at(ring, last)!;
    if (event.revision <= revision) return;
    yield event;
  }
}

function isScheduled({ type, object }: CacheEvent): boolean {
  return type === "added" && (object.metadata.ownerReferences ?? []).some(({ kind }) => kind === "CronJob");
}

/** Whether a kubelet only says that its node is still there. */
export function isHeartbeat({ type, object, old }: CacheEvent): boolean {
  return type === "modified" && withoutTimes(object) === withoutTimes(old);
}

function withoutTimes(node: unknown): string {
  return JSON.stringify(node, (key, value) =>
    key === "lastHeartbeatTime" || key === "resourceVersion" || key === "managedFields" ? undefined : value,
  );
}
