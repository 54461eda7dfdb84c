import type { ApiRequest } from "../../../models/machinery/api.ts";
import type { ControllerRevision, Deployment, KubeObject, ReplicaSet } from "../../../models/machinery/kinds/index.ts";
import { isAlreadyExists } from "../../../models/machinery/status.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { controllerOf, same, uidOf } from "../../cluster/objects.ts";
import { leadersOf } from "../../controllers/leaders.ts";
import { answerOf, resourceOf, type Sync } from "../../controllers/sync.ts";
import { newSetOf } from "./deployments.ts";
import { REVISIONS, templateIn, type Versioned } from "./revisions.ts";
import { createdBy, followSyncs, reportSync, updatedBy } from "./workload-syncs.ts";

export const collisionsAreCounted: ClusterProperty = {
  id: "workloads/apps/collisions-are-counted",
  kind: "always",
  components: ["deployment", "statefulset", "daemonset"],
  summary:
    "A workload raises its collisionCount by one exactly when it finds that another ReplicaSet or ControllerRevision has the name of its new one.",
  source:
    "kubernetes pkg/controller: deployment/sync.go, getNewReplicaSet; daemon/update.go, snapshot; history, CreateControllerRevision; API, DeploymentStatus.collisionCount",
  monitor(context) {
    followSyncs(context, "deployment", (sync, request) => {
      const why = wrongCollisionCount(sync, request);
      if (why !== null) reportSync(context, sync, why);
    });
    for (const controller of ["statefulset", "daemonset"] as const)
      followSyncs(context, controller, (sync, request) => {
        const why = wrongRevisionCollisions(sync, request);
        if (why !== null) reportSync(context, sync, why);
      });
    return leadersOf(context).with();
  },
};

/** Checks the count in a written status, and that a sync does not end at a collision. */
function wrongRevisionCollisions({ owner, controller, exchanges }: Sync<Versioned>, request: ApiRequest | null) {
  const written = request && updatedBy<Versioned>(request, resourceOf(controller));
  if (request !== null && written === null) return null;
  const read = <O extends KubeObject>(resource: string) =>
    exchanges
      .filter((one) => one.request.verb === "get" && one.request.resource === resource)
      .flatMap((one) => answerOf<O>(one) ?? []);
  const taken = read<ControllerRevision>(REVISIONS).filter((one) => !same(templateIn(one), owner.spec.template));
  const countOf = ({ status }: Versioned) => status?.collisionCount ?? 0;
  const live = read<Versioned>(resourceOf(controller));
  if (written === null) {
    // A DaemonSet gives up if its cached count is stale.
    const needingAction =
      taken.length === 0 ? [] : [...taken, ...live.filter((set) => countOf(set) === countOf(owner))];
    const last = exchanges.at(-1);
    const givesUp = last?.request.verb === "get" && needingAction.some((one) => one === answerOf(last));
    return givesUp ? `does not count the collision with ${taken.at(-1)!.metadata.name}` : null;
  }
  // After a conflict, a sync may keep the count of the set that it reads again.
  const right = taken.length > 0 ? [countOf(owner) + taken.length] : [owner, ...live].map(countOf);
  return right.includes(countOf(written))
    ? null
    : `writes the wrong ${describeMismatch("collisionCount", right[0], countOf(written))}`;
}

function wrongCollisionCount(sync: Sync<Deployment>, request: ApiRequest | null): string | null {
  const before = sync.owner.status?.collisionCount ?? 0;
  const written = request && updatedBy<Deployment>(request, "deployments");
  const after = written ? (written.status?.collisionCount ?? 0) : before;
  const taken = takenName(sync);
  if (taken === null) return after === before ? null : `changes its collisionCount to ${after} without a collision`;
  return after === before + 1 ? null : `does not count that the name ${taken} belongs to another set`;
}

/**
 * Returns the name of the ReplicaSet that the sync's last request could not create because of a hash collision: the
 * cache has a set of that name with another owner or template. Otherwise returns null.
 */
function takenName({ owner, exchanges, moments }: Sync<Deployment>): string | null {
  const last = exchanges.at(-1);
  const wanted = last !== undefined && isAlreadyExists(last.response) ? createdBy(last.request, "replicasets") : null;
  const found =
    wanted && moments.at(-1)!.view.named<ReplicaSet>("replicasets", owner.metadata.namespace, wanted.metadata.name);
  if (!found) return null;
  const isOwn = controllerOf(found)?.uid === uidOf(owner) && newSetOf(owner, [found]) !== undefined;
  return isOwn ? null : found.metadata.name;
}
