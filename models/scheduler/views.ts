/**
 * The informers of a scheduler (kubernetes pkg/scheduler/scheduler.go, NewInformerFactory), and what its plugins see of
 * them.
 */
import type { Api } from "../machinery/client/api.ts";
import { informer } from "../machinery/client/informer-spec.ts";
import type { InformerSpec } from "../machinery/client/types.ts";
import type { KubeObject } from "../machinery/kinds/index.ts";
import { type Listers, listerOf } from "./framework/listers.ts";
import { overlaid } from "./storage.ts";
import type { AssumedStorage, EventResource, SchedulerTypes } from "./types.ts";

/** The scheduler's informers. Pods that have succeeded or failed use no capacity, and are filtered out. */
export const INFORMERS: readonly InformerSpec[] = [
  { ...informer("pods"), fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" },
  informer("nodes"),
  informer("persistentvolumeclaims"),
  informer("persistentvolumes"),
  informer("storageclasses"),
  informer("namespaces"),
  informer("services"),
  informer("replicasets"),
  informer("statefulsets"),
  informer("poddisruptionbudgets"),
  informer("csinodes.storage.k8s.io"),
  informer("csidrivers.storage.k8s.io"),
  informer("csistoragecapacities.storage.k8s.io"),
  informer("volumeattachments.storage.k8s.io"),
];

/** Storage objects whose changes may help waiting pods (eventhandlers.go, addAllEventHandlers). */
export const STORAGE_RESOURCES: Readonly<Record<string, EventResource>> = {
  persistentvolumeclaims: "claim",
  persistentvolumes: "volume",
  storageclasses: "storageClass",
  "csinodes.storage.k8s.io": "csiNode",
  "csidrivers.storage.k8s.io": "csiDriver",
  "csistoragecapacities.storage.k8s.io": "csiStorageCapacity",
  "volumeattachments.storage.k8s.io": "volumeAttachment",
};

/** The objects of the informers, with assumed claims and volumes in place of the stored ones. */
export function listersOf(api: Api<SchedulerTypes>, storage: AssumedStorage): Listers {
  const of = <O extends KubeObject>(resource: string) => api.view<O>(resource);
  return {
    namespaces: of("namespaces"),
    services: of("services"),
    replicaSets: of("replicasets"),
    statefulSets: of("statefulsets"),
    replicationControllers: listerOf([]),
    claims: overlaid(of("persistentvolumeclaims"), storage.claims),
    volumes: overlaid(of("persistentvolumes"), storage.volumes),
    classes: of("storageclasses"),
    csiNodes: of("csinodes.storage.k8s.io"),
    csiDrivers: of("csidrivers.storage.k8s.io"),
    capacities: of("csistoragecapacities.storage.k8s.io"),
    attachments: of("volumeattachments.storage.k8s.io"),
    budgets: of("poddisruptionbudgets"),
    priorityClasses: listerOf([]),
  };
}
