import type { Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { desiredPods, imagesOf, rootOf } from "../cluster/desired.ts";
import { isActive, isReady } from "../cluster/objects.ts";
import { type RunningLedger, runningLedgerOf } from "../cluster/running.ts";
import { type Exemptions, exemptionsOf } from "../exemptions/index.ts";
import { isKeptDespiteTaint } from "./daemonsets-converge.ts";

const WORKLOADS = ["deployments", "replicasets", "statefulsets", "daemonsets"];

/**
 * Checks that the containers on the nodes eventually match the desired state. That state is computed only from the
 * objects that people wrote: for each workload, how many pods, and with which images. Names, addresses, nodes, UIDs and
 * times may differ. For a blocked workload, only the ready pods must run.
 */
export const endStateIsDesired: ClusterProperty = {
  id: "workloads/end-state-is-desired",
  kind: "eventually",
  components: "cluster",
  summary: "What runs on the nodes is what the objects that people wrote ask for.",
  source:
    "Sieve: the end state of a run with faults equals that of one without, but for fields that may differ; kubernetes concepts, Controllers: desired versus current state",
  monitor(context) {
    const exemptions = exemptionsOf(context);
    const running = runningLedgerOf(context);
    return exemptions.with(WORKLOADS, running.with({ pending: () => firstDifference(exemptions, running) }));
  },
};

function firstDifference(exemptions: Exemptions, running: RunningLedger): string | null {
  const { ledger } = exemptions;
  const desired = desiredPods(ledger);
  const blocked = new Set<string>();
  for (const resource of WORKLOADS)
    for (const stored of ledger.all(resource).values())
      if (exemptions.ofWorkload(stored) !== null) blocked.add(`${stored.object.kind} ${stored.key}`);
  const there = new Map<string, { count: number; other: string | null }>();
  const wantedImages = new Map(desired.map(({ owner, images }) => [owner, images]));
  for (const stored of ledger.all<Pod>("pods").values()) {
    const { object: pod } = stored;
    if (!isActive(pod) || !isReady(pod) || exemptions.ofPod(pod) !== null || isKeptDespiteTaint(ledger, pod)) continue;
    const root = rootOf(ledger, pod);
    const images = wantedImages.get(root);
    if (images === undefined) continue;
    const found = there.getOrInsert(root, { count: 0, other: null });
    found.count++;
    if (images !== null && !blocked.has(root) && imagesOf(pod.spec) !== images)
      found.other ??= `pod ${stored.key} has ${imagesOf(pod.spec)}`;
    found.other ??= whatRunsInstead(running, stored.key, pod);
  }
  for (const { owner, images, count } of desired) {
    const found = there.get(owner) ?? { count: 0, other: null };
    if (found.count !== count && !blocked.has(owner))
      return `${owner} wants ${count} pods of ${images ?? "any image"}, but ${found.count} are ready`;
    if (found.other !== null) return `${owner} wants pods of ${images ?? "any image"}, but ${found.other}`;
  }
  return null;
}

/**
 * Describes a container of a ready pod that does not run on its node, or runs another image. Returns null if there is
 * none.
 */
function whatRunsInstead(running: RunningLedger, key: string, pod: Pod): string | null {
  const now = new Map(
    running.of(pod.metadata.uid ?? "").map(({ container }) => [container.container, container.image]),
  );
  for (const { name, image } of pod.spec.containers) {
    if (!now.has(name)) return `container ${name} of pod ${key} does not run`;
    if (now.get(name) !== image) return `container ${name} of pod ${key} runs ${now.get(name)}`;
  }
  return null;
}
