import type {
  Json,
  KubeObject,
  LabelSelector,
  Namespace,
  PersistentVolume,
  PersistentVolumeClaim,
  PodDisruptionBudget,
  PriorityClass,
  ReplicaSet,
  Service,
  StatefulSet,
  StorageClass,
  StringMap,
} from "../../machinery/kinds/index.ts";

/** Looks up objects of one kind. A `View` of the API client is a lister. */
export interface Lister<O extends KubeObject> {
  get(namespace: string, name: string): O | null;
  /** All objects, or those of a namespace, sorted by key. */
  list(namespace?: string): readonly O[];
}

/** A CSINode (storage.k8s.io/v1), which says how many volumes each driver can attach to a node. */
export interface CSINode extends KubeObject {
  readonly spec?: {
    readonly drivers?: readonly {
      readonly name: string;
      readonly nodeID?: string;
      readonly topologyKeys?: readonly string[] | null;
      readonly allocatable?: { readonly count?: number };
    }[];
  };
}

/** The fields of a CSIDriver (storage.k8s.io/v1) that the scheduler reads. */
export interface CSIDriver extends KubeObject {
  readonly spec?: { readonly storageCapacity?: boolean };
}

/** The fields of a CSIStorageCapacity (storage.k8s.io/v1) that the scheduler reads. */
export interface CSIStorageCapacity extends KubeObject {
  readonly storageClassName?: string;
  readonly nodeTopology?: LabelSelector;
  readonly capacity?: string | number;
  readonly maximumVolumeSize?: string | number;
}

/** The fields of a VolumeAttachment (storage.k8s.io/v1) that the scheduler reads. */
export interface VolumeAttachment extends KubeObject {
  readonly spec?: {
    readonly attacher?: string;
    readonly nodeName?: string;
    readonly source?: { readonly persistentVolumeName?: string; readonly inlineVolumeSpec?: Json };
  };
}

/** The fields of a ReplicationController (v1) that the scheduler uses. */
export interface ReplicationController extends KubeObject {
  readonly spec?: { readonly selector?: StringMap; readonly replicas?: number; readonly template?: Json };
}

/** The objects that influence a decision, besides nodes and pods. */
export interface Listers {
  readonly namespaces: Lister<Namespace>;
  readonly services: Lister<Service>;
  readonly replicaSets: Lister<ReplicaSet>;
  readonly statefulSets: Lister<StatefulSet>;
  readonly replicationControllers: Lister<ReplicationController>;
  readonly claims: Lister<PersistentVolumeClaim>;
  readonly volumes: Lister<PersistentVolume>;
  readonly classes: Lister<StorageClass>;
  readonly csiNodes: Lister<CSINode>;
  readonly csiDrivers: Lister<CSIDriver>;
  readonly capacities: Lister<CSIStorageCapacity>;
  readonly attachments: Lister<VolumeAttachment>;
  readonly budgets: Lister<PodDisruptionBudget>;
  readonly priorityClasses: Lister<PriorityClass>;
}

/** A lister of these objects. If two have the same key, the last one counts. */
export function listerOf<O extends KubeObject>(objects: readonly O[]): Lister<O> {
  const byKey = new Map<string, O>();
  for (const object of objects) byKey.set(`${object.metadata.namespace ?? ""}/${object.metadata.name}`, object);
  const sorted = [...byKey.keys()].sort().map((key) => byKey.get(key)!);
  const byNamespace = Map.groupBy(sorted, ({ metadata }) => metadata.namespace ?? "").set("", sorted);
  return {
    get: (namespace, name) => byKey.get(`${namespace}/${name}`) ?? null,
    list: (namespace = "") => byNamespace.get(namespace) ?? [],
  };
}

/** Sorts objects of mixed kinds into listers. Kinds that do not matter to the scheduler are ignored. */
export function listersOf(objects: readonly KubeObject[]): Listers {
  const of = (kind: string): Lister<never> => listerOf(objects.filter((object) => object.kind === kind) as never[]);
  return {
    namespaces: of("Namespace"),
    services: of("Service"),
    replicaSets: of("ReplicaSet"),
    statefulSets: of("StatefulSet"),
    replicationControllers: of("ReplicationController"),
    claims: of("PersistentVolumeClaim"),
    volumes: of("PersistentVolume"),
    classes: of("StorageClass"),
    csiNodes: of("CSINode"),
    csiDrivers: of("CSIDriver"),
    capacities: of("CSIStorageCapacity"),
    attachments: of("VolumeAttachment"),
    budgets: of("PodDisruptionBudget"),
    priorityClasses: of("PriorityClass"),
  };
}
