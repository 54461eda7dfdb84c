/** Objects and states that the tests of these properties share. */
import { emptyOrderedMap, mapSet } from "../../models/kernel/index.ts";
import { createRequest } from "../../models/machinery/client/requests.ts";
import { EMPTY_QUEUE } from "../../models/machinery/client/workqueue.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { keyOf } from "../cluster/objects.ts";
import { ClusterHarness, type Loose, objectOf, podOf, withMeta } from "../cluster/testing.ts";

export const podA = podOf("a", { node: "node-1" });
export const podB = podOf("b", { node: "node-2" });
export const at = (object: Loose, revision: number) => withMeta(object, { resourceVersion: String(revision) });

export const MANAGER = "controller-manager-1";

export const pod = (resources: Loose = { requests: { cpu: "100m" } }) =>
  podOf("a", { spec: { containers: [{ name: "main", resources }], tolerations: [{ operator: "Exists" }] } });
export const quota = (used: string, hard = { cpu: "300m" }) =>
  objectOf("ResourceQuota", "team", { spec: { hard }, status: { hard, used: { cpu: used } } });
export const range = (item: Loose) =>
  objectOf("LimitRange", "team", { spec: { limits: [{ type: "Container", ...item }] } });

/** Sets up a test in which kubectl asks to create a pod, at a server that has the given policies in its cache. */
export function creating(property: ClusterProperty, ...policies: readonly Loose[]) {
  const run = new ClusterHarness(property).put(objectOf("Namespace", "default"));
  for (const policy of policies) run.put(policy);
  run.step("api-1", { reflector: { revision: run.revision } });
  return { run, id: run.call("kubectl", createRequest(pod())) };
}

const informer = (resource: string, objects: readonly Loose[]) => ({
  spec: { resource },
  objects: objects.reduce((map, object) => mapSet(map, keyOf(object), object), emptyOrderedMap()),
});
const quotas = informer("resourcequotas", [quota("100m")]);
export const manager = (pods: readonly Loose[], queue = EMPTY_QUEUE, resyncUs = 10_000_000) => ({
  phase: "leading",
  api: { informers: [quotas, informer("pods", pods)] },
  slots: [{ name: "resourcequota", started: true, queue, config: { resyncUs } }],
});
