import type * as kinds from "../../../models/machinery/kinds/index.ts";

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
