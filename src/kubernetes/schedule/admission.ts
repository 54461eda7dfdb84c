import { defaultClassOf } from "../../../models/apiserver/admission/storage.ts";
import { SYSTEM_PRIORITY_CLASSES } from "../../../models/apiserver/kinds/index.ts";
import type {
  KubeObject,
  PersistentVolumeClaim,
  Pod,
  PriorityClass,
  StorageClass,
} from "../../../models/machinery/kinds/index.ts";
import { annotationOf, ownField } from "../../../models/machinery/meta.ts";
import { BETA_STORAGE_CLASS_ANNOTATION } from "../../../models/machinery/well-known.ts";

/**
 * Applies the defaults that an API server's admission plugins would add to objects read from files: pod priorities, and
 * the default storage class.
 */
export function applyAdmission(objects: readonly KubeObject[]): readonly KubeObject[] {
  const priorities = objectsOfKind<PriorityClass>(objects, "PriorityClass");
  const storage = defaultClassOf(objectsOfKind<StorageClass>(objects, "StorageClass"));
  return objects.map((object) => {
    if (object.kind === "Pod") return withPriority(object as Pod, priorities);
    if (object.kind === "PersistentVolumeClaim" && storage !== null)
      return withClass(object as PersistentVolumeClaim, storage);
    return object;
  });
}

export function objectsOfKind<O extends KubeObject>(objects: readonly KubeObject[], kind: O["kind"]): readonly O[] {
  return objects.filter((object) => object.kind === kind) as unknown as readonly O[];
}

/**
 * Sets a pod's priority and preemption policy from its PriorityClass, or else from the default class. If there are
 * several default classes, the one with the lowest value is used (plugin/pkg/admission/priority/admission.go).
 */
function withPriority(pod: Pod, classes: readonly PriorityClass[]): Pod {
  if (pod.spec.priority !== undefined) return pod;
  const name = pod.spec.priorityClassName ?? "";
  const found =
    name === ""
      ? classes.filter(({ globalDefault }) => globalDefault === true).toSorted((one, two) => one.value - two.value)[0]
      : classes.find(({ metadata }) => metadata.name === name);
  const priority = found?.value ?? ownField(SYSTEM_PRIORITY_CLASSES, name);
  if (priority === undefined) return pod;
  const preemptionPolicy = pod.spec.preemptionPolicy ?? found?.preemptionPolicy;
  return { ...pod, spec: { ...pod.spec, priority, ...(preemptionPolicy !== undefined && { preemptionPolicy }) } };
}

/**
 * Gives the default class to a claim without one (plugin/pkg/admission/storage/storageclass/setdefault). The volume
 * controller does the same for older claims without a volume.
 */
function withClass(claim: PersistentVolumeClaim, { metadata }: StorageClass): PersistentVolumeClaim {
  const { storageClassName, volumeName = "" } = claim.spec;
  const isOld = annotationOf(claim, BETA_STORAGE_CLASS_ANNOTATION) !== null;
  if (storageClassName !== undefined || volumeName !== "" || isOld) return claim;
  return { ...claim, spec: { ...claim.spec, storageClassName: metadata.name } };
}
