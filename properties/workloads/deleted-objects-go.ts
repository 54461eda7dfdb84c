import type { Micros } from "../../models/kernel/index.ts";
import type { Job, KubeObject, Namespace, PersistentVolumeClaim, Pod } from "../../models/machinery/kinds/index.ts";
import { CLAIM_PROTECTION_FINALIZER, JOB_TRACKING_FINALIZER } from "../../models/machinery/well-known.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { controllerOf, isDeleting, uidOf } from "../cluster/objects.ts";
import { announcedEnding, JobFacts } from "./batch/job-facts.ts";
import { runsController } from "./leaders.ts";
import { awaits, blocks, FOREGROUND, hasInvalidOwner } from "./lifecycle/owners.ts";
import { BINDER, protectors } from "./lifecycle/storage.ts";

/** Finalizers that the cluster's own controllers remove. */
const OWN: readonly string[] = ["orphan", "foregroundDeletion", JOB_TRACKING_FINALIZER];

/**
 * How long an object may be terminating before the liveness check counts its removal as overdue. This allowance is
 * needed because, where Jobs come and go, some object is always being deleted.
 */
const GRACE_US: Micros = 10_000_000;

export const deletedObjectsGo: ClusterProperty = {
  id: "workloads/deleted-objects-go",
  kind: "eventually",
  components: ["kubelet"],
  summary: "A deleted object goes, unless a finalizer that is not Kubernetes' own holds it or what it waits for.",
  source: "kubernetes concepts, Finalizers; pkg/controller/namespace/deletion; kubernetes#77081, #36891, #109485",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      pending() {
        for (const resource of ledger.resources())
          for (const { key, object, atUs } of ledger.all(resource).values())
            if (
              isDeleting(object) &&
              isOurs(context, ledger, object) &&
              context.now() - atUs > GRACE_US &&
              !isHeld(ledger, object)
            ) {
              const { finalizers = [], deletionTimestamp } = object.metadata;
              return `${resource} ${key} is being deleted${finalizers.length === 0 ? "" : `, with finalizers ${finalizers.join(", ")}`}, and should have been gone by ${deletionTimestamp}`;
            }
        return null;
      },
    });
  },
};

/** Whether the cluster's own controllers must remove all finalizers of an object. */
function isOurs(context: ClusterContext, ledger: ClusterLedger, object: KubeObject): boolean {
  const isUnused = () => protectors(ledger.objects<Pod>("pods"), object as PersistentVolumeClaim).length === 0;
  return (object.metadata.finalizers ?? []).every(
    (one) => OWN.includes(one) || (one === CLAIM_PROTECTION_FINALIZER && isUnused() && runsController(context, BINDER)),
  );
}

/**
 * Whether an object that is being deleted legitimately stays, because it waits, directly or through other objects, for
 * somebody to remove a finalizer or to correct the owner reference of a dependent that blocks it.
 */
function isHeld(ledger: ClusterLedger, object: KubeObject, path: readonly KubeObject[] = []): boolean {
  const { finalizers = [], name } = object.metadata;
  if (finalizers.some((one) => !OWN.includes(one) && one !== CLAIM_PROTECTION_FINALIZER)) return true;
  if (object.kind === "Pod" && awaitsSuccessor(ledger, object as Pod)) return true;
  const holds = (other: KubeObject) => !path.includes(other) && isHeld(ledger, other, [...path, object]);
  if (finalizers.includes(CLAIM_PROTECTION_FINALIZER)) {
    const pods = ledger.objects<Pod>("pods");
    if (protectors(pods, object as PersistentVolumeClaim).some((pod) => holds(pod) || isKept(ledger, pod))) return true;
  }
  if (object.kind === "Namespace") {
    const all = [...ledger.resources()].flatMap((resource) => [...ledger.all(resource).values()]);
    const contents = all.map((stored) => stored.object).filter(({ metadata }) => metadata.namespace === name);
    if (contents.length > 0) return contents.some(holds);
    const { finalizers: ofSpec = [] } = (object as Namespace).spec ?? {};
    return ofSpec.length > 0 && !ofSpec.includes("kubernetes");
  }
  const dependents = awaits(object, FOREGROUND) ? [...ledger.dependentsOf(uidOf(object))] : [];
  return dependents.some(({ object: one }) => blocks(one, uidOf(object)) && (hasInvalidOwner(one) || holds(one)));
}

/** Whether nobody has deleted a pod, its namespace or its controller. */
function isKept(ledger: ClusterLedger, pod: Pod): boolean {
  const namespace = ledger.get("namespaces", pod.metadata.namespace ?? "")?.object;
  const controller = ledger.byUid(controllerOf(pod)?.uid ?? "")?.object;
  return [pod, namespace, controller].every((object) => object === undefined || !isDeleting(object));
}

/**
 * Whether a failed pod of an indexed Job may keep its finalizer. The last failed pod of an index keeps it until the
 * index has a new pod, which a suspension may delay. That does not apply in a namespace that is being deleted, which
 * admits no new pod even if the Job is resumed.
 */
function awaitsSuccessor(ledger: ClusterLedger, pod: Pod): boolean {
  const namespace = ledger.get("namespaces", pod.metadata.namespace ?? "")?.object;
  if (namespace !== undefined && isDeleting(namespace)) return false;
  const job = ledger.byUid(controllerOf(pod)?.uid ?? "")?.object as Job | undefined;
  if (job?.kind !== "Job" || isDeleting(job) || announcedEnding(job) !== null) return false;
  const facts = new JobFacts(
    job,
    ledger.podsOf(uidOf(job)).map(({ object }) => object),
    new Set(),
  );
  return facts.predecessorsOf(facts.indexOf(pod)).includes(pod);
}
