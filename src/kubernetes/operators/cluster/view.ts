import { memoized } from "../../../../models/kernel/index.ts";
import type * as kinds from "../../../../models/machinery/kinds/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { keyFor, withMeta } from "../../../../models/machinery/meta.ts";
import { resourceNamed } from "../../../../models/machinery/resources.ts";
import type { Change, ClusterLedger, Stored } from "../../../../properties/cluster/ledger.ts";
import type { RunningProcess } from "../../../api/properties.ts";
import type { ContainerTypes } from "./container.ts";
import type { StateContent } from "./pods/service-state.ts";

/** A cluster as conditions see it: its objects as they are in the store, and the programs beside it. */
export interface ClusterView {
  /** The user's programs that are running. */
  readonly programs: readonly RunningProcess<ContainerTypes>[];
  /** The state of the other services, as the functions in `exec`, `logs` and `ports` have left it. It begins empty. */
  // biome-ignore lint/suspicious/noExplicitAny: its content is the user's
  readonly state: Readonly<Record<string, any>>;
  /** All objects of a resource: `deployments`, `pods`, `widgets.example.com`. */
  list<R extends keyof ObjectsByResource>(resource: R): readonly ObjectsByResource[R][];
  // biome-ignore lint/suspicious/noExplicitAny: a custom resource has the type that its user gives it
  list<O = any>(resource: string): readonly O[];
  /** Returns the object with this name, or undefined if it does not exist. */
  get<R extends keyof ObjectsByResource>(
    resource: R,
    name: string,
    namespace?: string,
  ): ObjectsByResource[R] | undefined;
  // biome-ignore lint/suspicious/noExplicitAny: see above
  get<O = any>(resource: string, name: string, namespace?: string): O | undefined;
}

type Version = Pick<Stored, "object" | "revision">;

/** The stored objects that a view shows, by their resource and key. */
interface Store {
  all(resource: string): ReadonlyMap<string, Version>;
}

/** Returns a stored object with its `resourceVersion`, which is not part of the stored value. */
const objectOf = memoized(({ object, revision }: Version) => withMeta(object, { resourceVersion: String(revision) }));

export function clusterViewOf(
  store: Store,
  programs: () => readonly RunningProcess<ContainerTypes>[],
  state: () => Readonly<StateContent> = () => ({}),
): ClusterView {
  const list = (resource: string): readonly KubeObject[] => Array.from(store.all(resource).values(), objectOf);
  const get = (resource: string, name: string, namespace = "default"): KubeObject | undefined => {
    const all = store.all(resource);
    const stored = all.get(keyFor(resourceNamed(resource).namespaced ? namespace : "", name)) ?? all.get(name);
    return stored === undefined ? undefined : objectOf(stored);
  };
  return {
    get programs() {
      return programs();
    },
    get state() {
      return state();
    },
    list: list as ClusterView["list"],
    get: get as ClusterView["get"],
  };
}

/** Returns the stored objects as they were before the changes of the ledger's last revision. */
export function storeBefore(ledger: ClusterLedger, changes: readonly Change[]): Store {
  return {
    all(resource) {
      const own = changes.filter((change) => change.resource === resource);
      if (own.length === 0) return ledger.all(resource);
      const all = new Map<string, Version>(ledger.all(resource));
      for (const { key, before, beforeRevision } of own) {
        if (before === null) all.delete(key);
        else all.set(key, { object: before, revision: beforeRevision });
      }
      return all;
    },
  };
}

/** The types of the objects of each resource that the models know. */
export interface ObjectsByResource {
  readonly configmaps: kinds.ConfigMap;
  readonly controllerrevisions: kinds.ControllerRevision;
  readonly cronjobs: kinds.CronJob;
  readonly daemonsets: kinds.DaemonSet;
  readonly deployments: kinds.Deployment;
  readonly endpointslices: kinds.EndpointSlice;
  readonly events: kinds.Event;
  readonly jobs: kinds.Job;
  readonly leases: kinds.Lease;
  readonly namespaces: kinds.Namespace;
  readonly nodes: kinds.Node;
  readonly persistentvolumeclaims: kinds.PersistentVolumeClaim;
  readonly persistentvolumes: kinds.PersistentVolume;
  readonly poddisruptionbudgets: kinds.PodDisruptionBudget;
  readonly pods: kinds.Pod;
  readonly priorityclasses: kinds.PriorityClass;
  readonly replicasets: kinds.ReplicaSet;
  readonly secrets: kinds.Secret;
  readonly services: kinds.Service;
  readonly statefulsets: kinds.StatefulSet;
  readonly storageclasses: kinds.StorageClass;
}
