/**
 * An ordered StatefulSet never replaces a pod of an old revision that is not ready, and its documentation tells the
 * user to delete that pod (kubernetes#67250). Most scenarios let the model do so. With the real controller, a user does.
 */
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Pod, StatefulSet } from "../../../../models/machinery/kinds/index.ts";
import { REVISION_HASH_LABEL } from "../../../../models/machinery/well-known.ts";
import { controllerOf, isDeleting, isReady } from "../../../../properties/cluster/objects.ts";
import { isOrdered, isRolledOut, ordinalOf } from "../../../../properties/workloads/apps/statefulsets.ts";
import type { World } from "../../../engine/simulator/world.ts";
import { currentObjects } from "../../cluster/system/objects.ts";
import { deleteAsUser } from "../../suites/shared/suite-base.ts";

/** A pod that is only starting gets this many polls for that. */
const POLLS = 20;

export function deleteBrokenPods(world: World<ClusterTypes>, poll: number): void {
  const { processes } = world;
  const isAsked = processes.some(
    ({ config }) =>
      config.kind === "controllerManager" && config.settings["statefulset"]?.["replacesBrokenPods"] === true,
  );
  if (!isAsked || poll % POLLS !== POLLS - 1) return;
  for (const set of currentObjects<StatefulSet>(processes, "statefulsets").filter(isOrdered))
    for (const pod of currentObjects<Pod>(processes, "pods")) {
      const { name, namespace = "", labels } = pod.metadata;
      if (controllerOf(pod)?.uid !== set.metadata.uid || isDeleting(pod) || isReady(pod)) continue;
      if (labels?.[REVISION_HASH_LABEL] !== set.status?.updateRevision && isRolledOut(set, ordinalOf(set, name)))
        deleteAsUser(world, `broken.${namespace}.${name}.${poll}`, { resource: "pods", namespace, name });
    }
}
