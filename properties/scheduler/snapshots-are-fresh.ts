import { mapEntries } from "../../models/kernel/index.ts";
import { nodesOf } from "../../models/scheduler/framework/snapshot.ts";
import type { CachedNode, SchedulerState } from "../../models/scheduler/types.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";

/**
 * Checks that a scheduler decides on a snapshot of its cache from when it took up the pod. The property compares the
 * versions of the nodes, and of the pods on each node.
 */
export const snapshotsAreFresh: ClusterProperty = {
  id: "scheduler/snapshots-are-fresh",
  kind: "always",
  components: ["scheduler"],
  summary: "A decision is made on what the cache had when its pod was taken up.",
  source:
    "kubernetes pkg/scheduler/backend/cache/cache.go, UpdateSnapshot: nodes whose generation is newer; kubernetes#63262",
  monitor(context) {
    return {
      concerns: { changes: ["scheduling"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        if (after.kind !== "scheduler" || after.attempt === null) return;
        if (after.attempt === (before as SchedulerState).attempt) return;
        const wrong = staleIn(after);
        if (wrong !== null) context.violate(`${id} tries ${after.attempt.queued.key} ${wrong}`, { scheduler: id });
      },
    };
  },
};

function staleIn({ cache, snapshot }: SchedulerState): string | null {
  const infos = new Map(nodesOf(snapshot.nodes).map((info) => [info.name, info]));
  for (const [, { name, node, pods }] of mapEntries(cache.nodes)) {
    const info = infos.get(name);
    infos.delete(name);
    if (info === undefined && node === null) continue;
    if (info === undefined) return `without ${name} in its snapshot`;
    if (node === null) return `with ${name}, which is deleted, in its snapshot`;
    if (info.node !== node) return `with ${name} in an old version in its snapshot`;
    if (idsOf(info.pods) !== idsOf(pods))
      return `with the wrong ${describeMismatch(`pods on ${name} in its snapshot`, labelsOf(pods), labelsOf(info.pods))}`;
  }
  const [left] = infos.keys();
  return left === undefined ? null : `with ${left}, which is deleted, in its snapshot`;
}

function idsOf(pods: CachedNode["pods"]): string {
  const ids = pods.map(({ id, pod }) => `${id}@${pod.metadata.resourceVersion}`);
  return ids.sort().join(" ");
}

function labelsOf(pods: CachedNode["pods"]): readonly string[] {
  return pods.map(({ pod: { metadata } }) => `${metadata.name}@${metadata.resourceVersion}`).sort();
}
