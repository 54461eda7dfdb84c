import { strategyFor } from "../../../models/apiserver/kinds/index.ts";
import { daemonTolerations, fitnessOf, pinnedTo } from "../../../models/controllers/daemonset/nodes.ts";
import { jobPod } from "../../../models/controllers/job/pods.ts";
import { podFromTemplate } from "../../../models/controllers/shared/pod-control.ts";
import { claimsOf, newPod } from "../../../models/controllers/statefulset/identity.ts";
import { isConditionTrue } from "../../../models/machinery/conditions.ts";
import type {
  DaemonSet,
  Deployment,
  Job,
  KubeObject,
  Node,
  Pod,
  PodTemplateSpec,
  ReplicaSet,
  StatefulSet,
} from "../../../models/machinery/kinds/index.ts";
import { controllerOf, withMeta } from "../../../models/machinery/meta.ts";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import { UsageError } from "../../runner/files/usage-error.ts";
import { storageClass } from "../cluster/manifests/index.ts";
import { objectsOfKind } from "./admission.ts";

/** The default StorageClass that is added if workloads create claims and the files have no StorageClass at all. */
const STANDARD_CLASS = storageClass("standard", true);

const PODS = strategyFor(resourceOfKind("v1", "Pod"));

/** Adds the pods, and their claims, that controllers would create for workloads that have no pods yet. */
export function withPodsOfWorkloads(objects: readonly KubeObject[]): readonly KubeObject[] {
  const owners = ownersOfPods(objects);
  const nodes = objectsOfKind<Node>(objects, "Node");
  const created = objects
    .filter((object) => !owners.has(keyOf(object.kind, object.metadata)))
    .flatMap((object) => (controllerOf(object) === null ? objectsCreatedFor(withUid(object), nodes) : []))
    .map((object) => (object.kind === "Pod" ? PODS.defaults(object) : object));
  if (created.length === 0) return objects;
  const needsClass = created.some(({ kind }) => kind === "PersistentVolumeClaim") && !objects.some(isClass);
  return [...objects, ...created, ...(needsClass ? [STANDARD_CLASS] : [])];
}

function isClass({ kind }: KubeObject): boolean {
  return kind === "StorageClass";
}

function keyOf(kind: string, { namespace, name }: { readonly namespace?: string; readonly name: string }): string {
  return `${kind}/${namespace ?? ""}/${name}`;
}

/** Returns the keys of the workloads that already have pods, either directly or through a ReplicaSet or a Job. */
function ownersOfPods(objects: readonly KubeObject[]): ReadonlySet<string> {
  const byKey = new Map(objects.map((object) => [keyOf(object.kind, object.metadata), object]));
  const owners = new Set<string>();
  for (const pod of objectsOfKind<Pod>(objects, "Pod"))
    for (let at: KubeObject | undefined = pod; at !== undefined;) {
      const owner = controllerOf(at);
      if (owner === null) break;
      const key = keyOf(owner.kind, { ...at.metadata, name: owner.name });
      owners.add(key);
      at = byKey.get(key);
    }
  return owners;
}

function withUid(object: KubeObject): KubeObject {
  return withMeta(object, { uid: object.metadata.uid ?? keyOf(object.kind, object.metadata) });
}

function objectsCreatedFor(workload: KubeObject, nodes: readonly Node[]): readonly KubeObject[] {
  switch (workload.kind) {
    case "Deployment": {
      const { metadata, spec } = workload as Deployment;
      const { replicas, selector, template } = spec;
      const owned = { apiVersion: "apps/v1", kind: "ReplicaSet", metadata, spec: { replicas, selector, template } };
      return [owned as ReplicaSet, ...replicated(owned as ReplicaSet)];
    }
    case "ReplicaSet":
    case "ReplicationController":
      return replicated(workload as ReplicaSet);
    case "StatefulSet": {
      const set = workload as StatefulSet;
      const first = set.spec.ordinals?.start ?? 0;
      return numbered(set.spec.replicas ?? 1).flatMap((i) => [
        ...claimsOf(set, first + i),
        newPod(set, set.spec.template, "1", first + i),
      ]);
    }
    case "DaemonSet":
      return nodes
        .filter((node) => fitnessOf(node, workload as DaemonSet).shouldRun)
        .map((node) => daemonPod(workload as DaemonSet, node.metadata.name));
    case "Job": {
      const job = workload as Job;
      const { parallelism = 1, completions = parallelism, suspend, completionMode } = job.spec;
      const isOver = ["Complete", "Failed"].some((type) => isConditionTrue(job.status?.conditions, type));
      const count = isOver || suspend === true ? 0 : Math.min(parallelism, completions);
      return numbered(count).map((i) => withNumberedName(jobPod(job, completionMode === "Indexed" ? i : null), i));
    }
    default:
      return [];
  }
}

/** The limit on the number of pods. Kubernetes is designed for clusters of up to 150,000 pods. */
const PODS_MAX = 150_000;

function numbered(count: number): readonly number[] {
  if (count > PODS_MAX) throw new UsageError(`a workload asks for ${count} pods: expected at most ${PODS_MAX}`);
  return Array.from({ length: count }, (_, i) => i);
}

function replicated(set: ReplicaSet): readonly Pod[] {
  return numbered(set.spec.replicas ?? 1).map((i) => withNumberedName(podFromTemplate(set.spec.template, set), i));
}

function daemonPod(set: DaemonSet, node: string): Pod {
  const { template } = set.spec;
  const spec = {
    ...template.spec,
    tolerations: daemonTolerations(template),
    affinity: pinnedTo(template.spec.affinity, node),
  };
  const pod = podFromTemplate({ ...template, spec } as PodTemplateSpec, set);
  return { ...pod, metadata: { ...pod.metadata, name: `${set.metadata.name}-${node}` } };
}

/** Names a pod after its `generateName` and its index, where a real pod would get a random suffix. */
function withNumberedName(pod: Pod, index: number): Pod {
  const { generateName = "", ...metadata } = pod.metadata as Pod["metadata"] & { readonly generateName?: string };
  return { ...pod, metadata: { ...metadata, name: `${generateName}${index + 1}` } };
}
