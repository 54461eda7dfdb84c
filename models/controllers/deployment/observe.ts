import type { InformerEvent } from "../../machinery/client/types.ts";
import type { Deployment, Pod, ReplicaSet } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import { controllingOwner, dependentChanged, type OwnerKind } from "../shared/owners.ts";
import type { DeploymentTurn } from "./types.ts";

const DEPLOYMENTS: OwnerKind = { kind: "Deployment", resource: "deployments" };
const REPLICA_SETS: OwnerKind = { kind: "ReplicaSet", resource: "replicasets" };

/**
 * Enqueues the Deployments that a change concerns (kubernetes pkg/controller/deployment/deployment_controller.go, the
 * handlers of NewDeploymentController).
 */
export function observe(turn: DeploymentTurn, event: InformerEvent): void {
  switch (event.resource) {
    case "deployments":
      turn.enqueue(event.key);
      return;
    case "replicasets":
      dependentChanged(turn, DEPLOYMENTS, event);
      return;
    case "pods":
      if (event.type === "deleted") podDeleted(turn, event.object as Pod);
      return;
  }
}

/**
 * Enqueues a Deployment with the Recreate strategy when its last pod is deleted, so that its rollout can continue
 * (deletePod).
 */
function podDeleted(turn: DeploymentTurn, pod: Pod): void {
  const set = controllingOwner(turn, REPLICA_SETS, pod);
  const deployment = set === null ? null : controllingOwner<Deployment>(turn, DEPLOYMENTS, set);
  if (deployment === null || deployment.spec.strategy?.type !== "Recreate") return;
  const pods = turn.view<Pod>("pods");
  const all = turn.view<ReplicaSet>("replicasets").byIndex("byController", deployment.metadata.uid ?? "");
  if (all.every(({ metadata }) => pods.byIndex("byController", metadata.uid ?? "").length === 0))
    turn.enqueue(keyOf(deployment));
}
