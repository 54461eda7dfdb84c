import type { ApiRequest } from "../../../models/machinery/api.ts";
import type {
  DaemonSet,
  KubeObject,
  Pod,
  PodSpec,
  PodTemplateSpec,
  ReplicaSet,
  StatefulSet,
} from "../../../models/machinery/kinds/index.ts";
import { POD_INDEX_LABEL, POD_NAME_LABEL, REVISION_HASH_LABEL } from "../../../models/machinery/well-known.ts";
import { describeMismatch, findMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { toleratedTaints, tolerates } from "../../cluster/desired.ts";
import { controllerOf, same, selects, uidOf } from "../../cluster/objects.ts";
import type { Sync } from "../../controllers/sync.ts";
import { hasRevision, revisionsIn, templateIn, unlessClaimingRevisions, updateRevisionIn } from "./revisions.ts";
import { hasClaims, isRolledOut, ordinalOf } from "./statefulsets.ts";
import { checkRequests, createdBy } from "./workload-syncs.ts";

export const podsMatchTheirTemplate: ClusterProperty = {
  id: "workloads/apps/pods-match-their-template",
  kind: "always",
  components: ["replicaset", "statefulset", "daemonset"],
  summary:
    "A new pod has its owner and the template of the right revision; in a StatefulSet also its identity and claims, in a DaemonSet its tolerations.",
  source:
    "kubernetes pkg/controller/controller_utils.go, GetPodFromTemplate; statefulset/stateful_set_utils.go, newVersionedStatefulSetPod; daemon/util/daemonset_util.go, CreatePodTemplate",
  monitor: (context) =>
    checkRequests(context, {
      replicaset: ofNewPods(({ owner }: Sync<ReplicaSet>, pod) => difference(owner, owner.spec.template, pod, [])),
      statefulset: unlessClaimingRevisions(ofNewPods(wrongStatefulPod)),
      daemonset: unlessClaimingRevisions(ofNewPods(wrongDaemonPod)),
    }),
};

function ofNewPods<O extends KubeObject>(whatIsWrong: (sync: Sync<O>, pod: Pod) => string | null) {
  return (sync: Sync<O>, request: ApiRequest): string | null => {
    const pod = createdBy<Pod>(request, "pods");
    const wrong = pod && whatIsWrong(sync, pod);
    return wrong && `creates a pod with the wrong ${wrong}`;
  };
}

/**
 * Describes the first part in which a pod differs from its owner's template (owner, labels, annotations,
 * finalizers or a spec field), or returns null. It ignores the spec fields in `set`, which the controller sets.
 */
function difference(owner: KubeObject, template: PodTemplateSpec, pod: Pod, set: readonly (keyof PodSpec)[]) {
  const { labels = {}, annotations, finalizers } = template.metadata ?? {};
  const controller = controllerOf(pod);
  if (controller?.uid !== uidOf(owner) || controller.blockOwnerDeletion !== true) return "owner";
  if (!(pod.metadata.name || pod.metadata.generateName)?.startsWith(owner.metadata.name)) return "name";
  if (!selects({ matchLabels: labels }, pod.metadata.labels))
    return describeMismatch("labels", { ...pod.metadata.labels, ...labels }, pod.metadata.labels);
  if (!same(annotations, pod.metadata.annotations))
    return describeMismatch("annotations", annotations, pod.metadata.annotations);
  if (!same(finalizers, pod.metadata.finalizers))
    return describeMismatch("finalizers", finalizers, pod.metadata.finalizers);
  const fields = Object.keys({ ...template.spec, ...pod.spec }) as (keyof PodSpec)[];
  const wrong = fields.find((field) => !set.includes(field) && !same(template.spec[field], pod.spec[field]));
  return wrong === undefined ? null : describeMismatch(wrong, template.spec[wrong], pod.spec[wrong]);
}

/**
 * Describes what is wrong with a pod that a StatefulSet creates, or returns null. A pod below the partition must get
 * the status's `currentRevision` instead of the update revision.
 */
function wrongStatefulPod(sync: Sync<StatefulSet>, pod: Pod): string | null {
  const { owner: set } = sync;
  const { name, labels = {} } = pod.metadata;
  const ordinal = ordinalOf(set, name);
  const isHeldBack = set.spec.updateStrategy?.type !== "OnDelete" && !isRolledOut(set, ordinal);
  const current = revisionsIn(sync).find(({ metadata }) => metadata.name === set.status?.currentRevision);
  const revision = (isHeldBack ? current : undefined) ?? updateRevisionIn(sync);
  if (revision === undefined || !hasRevision(set, pod, revision)) return wrongRevision(pod, revision);
  const identity =
    findMismatch(POD_NAME_LABEL, name, labels[POD_NAME_LABEL]) ??
    findMismatch(POD_INDEX_LABEL, String(ordinal), labels[POD_INDEX_LABEL]) ??
    findMismatch("hostname", name, pod.spec.hostname) ??
    findMismatch("subdomain", set.spec.serviceName ?? "", pod.spec.subdomain ?? "");
  if (identity !== null) return identity;
  const template = templateIn(revision);
  const claims = (set.spec.volumeClaimTemplates ?? []).map(({ metadata }) => metadata.name);
  const others = ({ volumes = [] }: PodSpec) => volumes.filter((volume) => !claims.includes(volume.name));
  if (!hasClaims(set, pod)) return "claims";
  if (pod.spec.volumes?.some((one) => claims.includes(one.name) && one.persistentVolumeClaim?.readOnly))
    return "access to its claims";
  if (!same(others(template.spec), others(pod.spec)))
    return describeMismatch("volumes", others(template.spec), others(pod.spec));
  if ((pod.spec.volumes?.length ?? 0) > claims.length + others(pod.spec).length) return "number of volumes";
  return difference(set, template, pod, ["hostname", "subdomain", "volumes"]);
}

function wrongRevision({ metadata }: Pod, revision: KubeObject | undefined): string {
  return describeMismatch("revision", revision?.metadata.name, metadata.labels?.[REVISION_HASH_LABEL]);
}

function wrongDaemonPod(sync: Sync<DaemonSet>, pod: Pod): string | null {
  const { owner: set } = sync;
  const { template } = set.spec;
  if (!hasRevision(set, pod, updateRevisionIn(sync))) return wrongRevision(pod, updateRevisionIn(sync));
  const { tolerations = [], affinity } = pod.spec;
  const lasting = tolerations.filter(({ tolerationSeconds }) => tolerationSeconds === undefined);
  const isKept = (template.spec.tolerations ?? []).every((own) =>
    tolerations.some((one) => same({ ...one, tolerationSeconds: 0 }, { ...own, tolerationSeconds: 0 })),
  );
  if (!isKept || !toleratedTaints(set).every((taint) => tolerates(lasting, taint))) return "tolerations";
  const added = tolerations.filter((one) => !template.spec.tolerations?.some((own) => same(own, one)));
  const isDue = ({ key, effect }: (typeof added)[number]) =>
    toleratedTaints(set).some((taint) => taint.key === key && taint.effect === effect);
  if (!added.every(isDue))
    return describeMismatch(
      "further tolerations",
      [],
      added.filter((one) => !isDue(one)),
    );
  const unpinned = (one: PodSpec["affinity"]) => ({
    ...one,
    nodeAffinity: one?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution,
  });
  if (!same(unpinned(affinity), unpinned(template.spec.affinity)))
    return describeMismatch("affinity", unpinned(template.spec.affinity), unpinned(affinity));
  return difference(set, template, pod, ["tolerations", "affinity"]);
}
