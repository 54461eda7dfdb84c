import { type Micros, mapEach } from "../../models/kernel/index.ts";
import type { ApiRequest } from "../../models/machinery/api.ts";
import type { Deployment, ReplicaSet } from "../../models/machinery/kinds/index.ts";
import { revisionOf } from "../../models/machinery/meta.ts";
import { DESIRED_REPLICAS_ANNOTATION } from "../../models/machinery/well-known.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf, cachedObject } from "../cluster/informers.ts";
import { controllerOf, joinKey, scaled } from "../cluster/objects.ts";
import { RecentNumbers } from "../cluster/recent.ts";

/** How long a sync may take that began with other replicas. */
const SYNC_US: Micros = 60_000_000;

/**
 * Checked against the controller's view when it writes. Pods that crash or are lost with their node do not count
 * against it. While the replicas change, it may use the bounds of either number.
 */
export const rollingUpdateWithinBounds: ClusterProperty = {
  id: "workloads/rolling-update-within-bounds",
  kind: "always",
  summary:
    "A rollout creates at most replicas + maxSurge pods, and leaves at least replicas - maxUnavailable available.",
  source:
    'kubernetes concepts, Deployment: "maxUnavailable: the maximum number of Pods that can be unavailable during the update process; maxSurge: the maximum number that can be created over the desired number"; pkg/controller/deployment/rolling.go; kubernetes#19299, #22719',
  monitor(context) {
    const calls = callLedgerOf(context);
    const replicas = new RecentNumbers(SYNC_US);
    calls.ledger.on<Deployment>("deployments", ({ before, after, atUs }) => {
      const uid = (after ?? before)?.metadata.uid ?? "";
      if (after === null) replicas.forget(uid);
      else replicas.set(uid, after.spec.replicas ?? 1, atUs);
    });
    calls.listen({
      called({ request }, process) {
        const written = process.config.kind === "controllerManager" ? scaledSet(process, request) : null;
        const owner = written === null ? undefined : controllerOf(written.set);
        if (written === null || owner?.kind !== "Deployment") return;
        const namespace = written.set.metadata.namespace ?? "";
        const deployment = cachedObject(process.state, "deployments", joinKey(namespace, owner.name));
        if (deployment === null || deployment.metadata.uid !== owner.uid) return;
        check(context, process, deployment as Deployment, written, replicas);
      },
    });
    return calls.with();
  },
};

/** A ReplicaSet as its Deployment's controller sees it, and how the controller scales it. */
interface Written {
  readonly set: ReplicaSet;
  readonly from: number;
  readonly to: number;
}

function scaledSet(process: ClusterProcess, request: ApiRequest): Written | null {
  if (request.resource !== "replicasets" || !("subresource" in request) || request.subresource !== "") return null;
  if (request.verb === "create") {
    const set = request.object as ReplicaSet;
    return {
      set: { ...set, metadata: { ...set.metadata, namespace: request.namespace } },
      from: 0,
      to: set.spec.replicas ?? 1,
    };
  }
  if (request.verb !== "update" && request.verb !== "patch") return null;
  const seen = cachedObject(
    process.state,
    "replicasets",
    joinKey(request.namespace, request.name),
  ) as ReplicaSet | null;
  // The cache has received a newer set since the sync began, so the API server will refuse this write with a conflict.
  if (request.verb === "update" && seen !== null && revisionOf(request.object) < revisionOf(seen)) return null;
  const to = (request.verb === "update" ? (request.object as ReplicaSet) : (request.patch as Partial<ReplicaSet>))?.spec
    ?.replicas;
  return seen === null || to === undefined ? null : { set: seen, from: seen.spec.replicas ?? 1, to };
}

function check(
  context: ClusterContext,
  process: ClusterProcess,
  deployment: Deployment,
  { set, from, to }: Written,
  recent: RecentNumbers,
): void {
  if (to === from) return;
  const others = setsSeen(process, deployment).filter(({ metadata }) => metadata.name !== set.metadata.name);
  const now = context.now();
  const uid = deployment.metadata.uid ?? "";
  const wanted = deployment.spec.replicas ?? 1;
  const most = Math.max(wanted, recent.max(uid, now) ?? 0);
  const { surge, unavailable } = boundsOf(deployment, most);
  const name = `Deployment ${deployment.metadata.namespace}/${deployment.metadata.name}`;
  if (to > from) {
    const total = others.reduce((sum, one) => sum + (one.spec.replicas ?? 1), to);
    if (total > most + surge)
      context.violate(
        `${process.id} scales ReplicaSet ${set.metadata.name} up to ${to}: ${name} then has ${total} replicas, but its maxSurge allows ${most + surge}`,
        { uid },
      );
    return;
  }
  if (deployment.spec.strategy?.type === "Recreate" || !recent.isSteady(uid, now)) return;
  // Sets that were made for another size are scaled in proportion, whether their pods are available or not. Those of a
  // former Deployment are, too.
  if ([...others, set].some((one) => isMeantForOthers(one, wanted))) return;
  const available = others.reduce((sum, one) => sum + availableOf(one), availableOf(set));
  const lost = Math.max(0, from - to - Math.max(0, from - availableOf(set)));
  if (lost > 0 && available - lost < wanted - unavailable)
    context.violate(
      `${process.id} scales ReplicaSet ${set.metadata.name} down to ${to}: ${name} then has ${available - lost} available pods, but its maxUnavailable demands ${wanted - unavailable}`,
      { uid, available, lost },
    );
}

/**
 * Surge rounds up, unavailable rounds down, and if both are 0, unavailable is 1 (deployment/util, ResolveFenceposts).
 */
function boundsOf({ spec }: Deployment, replicas: number): { readonly surge: number; readonly unavailable: number } {
  if (spec.strategy?.type === "Recreate") return { surge: 0, unavailable: replicas };
  const { maxSurge = "25%", maxUnavailable = "25%" } = spec.strategy?.rollingUpdate ?? {};
  const surge = scaled(maxSurge, replicas, true);
  const unavailable = scaled(maxUnavailable, replicas, false);
  return { surge, unavailable: surge === 0 && unavailable === 0 ? 1 : unavailable };
}

/** Whether a set was last scaled for another size of its Deployment (deployment_controller.go, isScalingEvent). */
function isMeantForOthers({ metadata, spec }: ReplicaSet, wanted: number): boolean {
  const size = metadata.annotations?.[DESIRED_REPLICAS_ANNOTATION];
  return (spec.replicas ?? 1) > 0 && size !== undefined && Number(size) !== wanted;
}

/**
 * A set that was scaled down may still report pods that are about to go. The controller knows that these do not count.
 */
function availableOf({ spec, status }: ReplicaSet): number {
  return Math.min(status?.availableReplicas ?? 0, spec.replicas ?? 1);
}

function setsSeen(process: ClusterProcess, { metadata }: Deployment): readonly ReplicaSet[] {
  const informer = apiOf(process.state)?.informers.find(({ spec }) => spec.resource === "replicasets");
  const sets: ReplicaSet[] = [];
  if (informer === undefined) return sets;
  const prefix = `${metadata.namespace}/`;
  mapEach(informer.objects, prefix, `${metadata.namespace}0`, (object) => {
    if (controllerOf(object)?.uid === metadata.uid) sets.push(object as ReplicaSet);
  });
  return sets;
}
