import type {
  ConfigMap,
  HorizontalPodAutoscaler,
  KubeObject,
  PersistentVolumeClaim,
  PodAffinityTerm,
  PodSpec,
  Secret,
  Service,
  StatefulSet,
  StorageClass,
} from "../../../../models/machinery/kinds/index.ts";
import { classOfClaim, hasClass } from "../../../../models/machinery/storage-class.ts";
import { NO_PROVISIONER } from "../../../../models/machinery/well-known.ts";
import { allowsManyNodes } from "../../cluster/driver/disks.ts";
import { displayName, displayNameOf, type ObjectName } from "../../cluster/driver/names.ts";
import { desiredPodCount, podSpecFieldOf, podSpecOf, withPodSpec } from "../../cluster/manifests/pod-specs.ts";
import { claimTemplatesOf, selectsPodsOf, volumesOf } from "../application/selection.ts";
import { ignoredField } from "../findings/context.ts";
import type { Finding } from "../result.ts";

/**
 * Supplies the things that manifests expect from their cluster and that the simulated cluster lacks. A limitation of
 * the simulation must not keep a pod from starting.
 */

/**
 * Returns the PersistentVolumeClaims and PriorityClasses that pods refer to but the manifests do not define. They are
 * assumed to exist.
 *
 * @param refused the objects that the API server rejected, which are not assumed to exist
 */
export function assumedObjects(objects: readonly KubeObject[], refused: readonly ObjectName[]): readonly KubeObject[] {
  const known = new Set([...objects.map(displayNameOf), ...refused.map(displayName)]);
  const specs = objects.flatMap((object) => podSpecOf(object) ?? []);
  const classes = Map.groupBy(specs, ({ priorityClassName = "" }) => priorityClassName);
  const autoscalers = objects.filter(({ kind }) => kind === "HorizontalPodAutoscaler") as HorizontalPodAutoscaler[];
  const scaled = new Set(autoscalers.flatMap(({ spec }) => (spec.maxReplicas > 1 ? spec.scaleTargetRef.name : [])));
  const mounts = objects.flatMap((object) =>
    volumesOf(object)
      // A claim template of a StatefulSet replaces the pod volume with the same name.
      .filter(({ name }) => !claimTemplatesOf(object).some(({ metadata }) => metadata?.name === name))
      .flatMap(({ persistentVolumeClaim: claim }) => (claim === undefined ? [] : { object, name: claim.claimName })),
  );
  const claims = [...Map.groupBy(mounts, ({ object, name }) => `${object.metadata.namespace}/${name}`).values()].map(
    (users) => {
      const { object, name } = users[0]!;
      // Pods on several nodes can only share a volume that is no disk.
      const isShared =
        users.length > 1 ||
        object.kind === "DaemonSet" ||
        desiredPodCount(object) > 1 ||
        scaled.has(object.metadata.name);
      const spec = {
        accessModes: [isShared ? "ReadWriteMany" : "ReadWriteOnce"],
        resources: { requests: { storage: "1Gi" } },
      };
      return {
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: { name, namespace: object.metadata.namespace },
        spec,
      };
    },
  );
  const priorities = [...classes]
    .filter(([name]) => name !== "" && !name.startsWith("system-"))
    .map(([name, users]) => {
      // The pods of a dump have the value of their class.
      const value = users.find(({ priority }) => priority !== undefined)?.priority ?? 0;
      return { apiVersion: "scheduling.k8s.io/v1", kind: "PriorityClass", metadata: { name }, value };
    });
  return ([...priorities, ...claims] as readonly KubeObject[]).filter((object) => !known.has(displayNameOf(object)));
}

type Note = (field: string, text: string) => void;

/**
 * Removes from the objects the fields that depend on parts of a cluster that are not simulated. Each change to a pod is
 * reported in a note.
 *
 * @param isForApply whether the user installs the objects with `kubectl apply`
 */
export function adaptedObjects(
  objects: readonly KubeObject[],
  isForApply: boolean,
): {
  readonly objects: readonly KubeObject[];
  readonly notes: readonly Finding[];
} {
  const notes: Finding[] = [];
  const adapted = objects.map((object) => {
    const note: Note = (field, why) => notes.push(ignoredField(object, field, why, field));
    if (object.kind === "Service") return withoutAddress(object as Service);
    if (object.kind === "Secret") return withoutType(object as Secret);
    if (object.kind === "ConfigMap" && !isForApply) return withoutValues(object as ConfigMap);
    if (object.kind === "PersistentVolumeClaim")
      return provisioned(object as PersistentVolumeClaim, "spec", objects, note);
    const spec = podSpecOf(object);
    if (spec === null) return object;
    const inPod: Note = (field, text) => note(`${podSpecFieldOf(object)}.${field}`, text);
    const simulated = withoutForeignAffinity(withoutControllers(spec, inPod), objects, inPod);
    const workload = withPodSpec(object, simulated) as StatefulSet;
    const volumeClaimTemplates = workload.spec.volumeClaimTemplates?.map((claim, i) =>
      provisioned(claim as PersistentVolumeClaim, `spec.volumeClaimTemplates[${i}].spec`, objects, note),
    );
    return volumeClaimTemplates === undefined
      ? workload
      : { ...workload, spec: { ...workload.spec, volumeClaimTemplates } };
  });
  return { objects: adapted, notes };
}

/**
 * Removes a Service's fixed cluster IP and IP families, because they come from the address range of the user's cluster.
 * A headless Service stays headless.
 */
function withoutAddress(service: Service): KubeObject {
  const { clusterIP, clusterIPs, ipFamilies, ipFamilyPolicy, ...spec } = service.spec as Service["spec"] &
    Readonly<Record<string, unknown>>;
  const isHeadless = (clusterIP || clusterIPs?.[0]) === "None";
  return { ...service, spec: isHeadless ? { ...spec, clusterIP: "None" } : spec } as KubeObject;
}

/**
 * Removes a Secret's type. For some types, the API server would validate the values, which have already been validated
 * and then hidden.
 */
function withoutType({ type: _, ...secret }: Secret): KubeObject {
  return secret;
}

/**
 * Empties the values of a ConfigMap, which no model reads. Large values would be rejected, because `kubectl apply`
 * copies the object into an annotation of at most 256 KiB.
 */
function withoutValues(map: ConfigMap): KubeObject {
  const { data, binaryData, ...rest } = map;
  return {
    ...rest,
    data: Object.fromEntries(Object.keys({ ...data, ...binaryData }).map((key) => [key, ""])),
  } as KubeObject;
}

function withoutControllers(given: PodSpec, note: Note): PodSpec {
  const { schedulerName, schedulingGates = [], readinessGates = [], ...spec } = given;
  if (schedulerName && schedulerName !== "default-scheduler")
    note("schedulerName", "the default scheduler places the pods");
  if (schedulingGates.length > 0) note("schedulingGates", "they are taken to open at once");
  if (readinessGates.length > 0) note("readinessGates", "they are taken to be met at once");
  const volumes = spec.volumes?.map((volume, i) => {
    if (volume.ephemeral === undefined) return volume;
    note(`volumes[${i}].ephemeral`, "each pod is taken to get its volume at once");
    return { name: volume.name, emptyDir: {} };
  });
  const pulling = (list: "containers" | "initContainers") =>
    spec[list]?.map((container, i) => {
      if (container.imagePullPolicy !== "Never") return container;
      note(`${list}[${i}].imagePullPolicy`, "every node is taken to have the image");
      return { ...container, imagePullPolicy: "IfNotPresent" };
    });
  const lists = Object.entries({
    volumes,
    containers: pulling("containers"),
    initContainers: pulling("initContainers"),
  });
  return { ...spec, ...Object.fromEntries(lists.filter(([, list]) => list !== undefined)) };
}

/** Leaves out the required affinities to pods that are not among the manifests. */
function withoutForeignAffinity(spec: PodSpec, objects: readonly KubeObject[], note: Note): PodSpec {
  const { podAffinity } = spec.affinity ?? {};
  const terms = podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const isMet = ({ labelSelector }: PodAffinityTerm) =>
    objects.some((other) => podSpecOf(other) !== null && selectsPodsOf(labelSelector, other));
  if (terms.every(isMet)) return spec;
  note(
    "affinity.podAffinity",
    "the pods that it asks for are not among the manifests, and are taken to run on every node",
  );
  const own = { ...podAffinity, requiredDuringSchedulingIgnoredDuringExecution: terms.filter(isMet) };
  return { ...spec, affinity: { ...spec.affinity, podAffinity: own } };
}

/**
 * If a PersistentVolumeClaim needs a volume that exists only in the user's cluster, changes the claim so that it gets a
 * new volume of the default StorageClass. Returns other claims unchanged.
 */
function provisioned(
  claim: PersistentVolumeClaim,
  field: string,
  objects: readonly KubeObject[],
  note: Note,
): PersistentVolumeClaim {
  const { volumeName = "", selector, storageClassName: _, ...spec } = claim.spec ?? {};
  const volumes = objects.filter(({ kind }) => kind === "PersistentVolume").map(({ metadata }) => metadata.name);
  const named = objects.find(({ kind, metadata }) => kind === "StorageClass" && metadata.name === classOfClaim(claim));
  const isStatic =
    selector !== undefined ||
    (hasClass(claim) && classOfClaim(claim) === "") ||
    (named as StorageClass | undefined)?.provisioner === NO_PROVISIONER;
  if (volumeName === "" ? !isStatic || volumes.length > 0 : volumes.includes(volumeName)) return claim;
  const cause = volumeName !== "" ? "volumeName" : selector === undefined ? "storageClassName" : "selector";
  const volume = allowsManyNodes(claim) ? "shared by all nodes" : "a disk that one node at a time can attach";
  note(`${field}.${cause}`, `its volume is not among the manifests, and is taken to be ${volume}`);
  // The annotations of a dump say that it is bound.
  const { annotations: __, ...metadata } = claim.metadata;
  return { ...claim, metadata, spec };
}
