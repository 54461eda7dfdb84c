import type { ResourceName } from "../../machinery/api.ts";
import type {
  Deployment,
  KubeObject,
  ReplicaSet,
  ReplicationController,
  Scale,
  StatefulSet,
} from "../../machinery/kinds/index.ts";
import { valueAt } from "../../machinery/meta.ts";
import { formatSelector, selectorOfOwner } from "../../machinery/selectors.ts";
import type { ScalePaths } from "../kinds/custom/schema.ts";
import { withoutVersion } from "../storage/codec.ts";

type Scalable = Deployment | ReplicaSet | ReplicationController | StatefulSet;

const SCALABLE: readonly ResourceName[] = ["deployments", "replicasets", "replicationcontrollers", "statefulsets"];

/** Whether a resource has the subresource `scale`. */
export function isScalable(resource: ResourceName): boolean {
  return SCALABLE.includes(resource);
}

function withValueAt(object: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  const before = (object ?? {}) as Record<string, unknown>;
  return { ...before, [name]: withValueAt(before[name], rest, value) };
}

/**
 * Builds the Scale object that a workload's `scale` subresource returns. For a custom resource, `paths` says which
 * fields hold the values (registry/apps/deployment/storage, scaleFromDeployment).
 */
export function scaleOf(object: KubeObject, paths: ScalePaths | null = null): Scale {
  const { metadata } = object;
  const { name, namespace, uid, resourceVersion, creationTimestamp } = metadata;
  return {
    apiVersion: "autoscaling/v1",
    kind: "Scale",
    metadata: {
      name,
      ...(namespace === undefined ? {} : { namespace }),
      ...(uid === undefined ? {} : { uid }),
      ...(resourceVersion === undefined ? {} : { resourceVersion }),
      ...(creationTimestamp === undefined ? {} : { creationTimestamp }),
    },
    ...(paths === null ? ofWorkload(object as Scalable) : ofCustom(object, paths)),
  };
}

function ofWorkload(workload: Scalable): Pick<Scale, "spec" | "status"> {
  const { spec, status } = workload;
  const selector = formatSelector(selectorOfOwner(workload));
  return { spec: { replicas: spec.replicas ?? 0 }, status: { replicas: status?.replicas ?? 0, selector } };
}

/**
 * Returns the spec and status of the Scale for a custom resource, read from the fields at `paths`
 * (apiextensions-apiserver registry/customresource/etcd.go, scaleFromCustomResource).
 */
function ofCustom(object: KubeObject, paths: ScalePaths): Pick<Scale, "spec" | "status"> {
  const numberAt = (path: string) => Number(valueAt(object, path) ?? 0);
  const selector = paths.labelSelectorPath === undefined ? undefined : valueAt(object, paths.labelSelectorPath);
  return {
    spec: { replicas: numberAt(paths.specReplicasPath) },
    status: {
      replicas: numberAt(paths.statusReplicasPath),
      ...(typeof selector === "string" ? { selector } : {}),
    },
  };
}

/** Returns the workload with the replica count and the `resourceVersion` of a Scale (scaleUpdatedObjectInfo). */
export function scaled(object: KubeObject, scale: Scale, paths: ScalePaths | null = null): KubeObject {
  const workload = object as Scalable;
  const { resourceVersion } = scale.metadata;
  const metadata =
    resourceVersion === undefined ? withoutVersion(workload).metadata : { ...workload.metadata, resourceVersion };
  if (paths !== null) {
    const path = paths.specReplicasPath.split(".").slice(1);
    return { ...(withValueAt(object, path, scale.spec.replicas) as KubeObject), metadata };
  }
  return { ...workload, metadata, spec: { ...workload.spec, replicas: scale.spec.replicas } } as Scalable;
}
