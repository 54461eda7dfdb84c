import { readFileSync } from "node:fs";
import { ATTACHMENTS, type VolumeAttachment } from "../../models/machinery/attachments.ts";
import type { Deployment, EndpointSlice, KubeObject, Lease, Node, Pod } from "../../models/machinery/kinds/index.ts";
import { applyManifests, INCIDENTS } from "../../src/kubernetes/check/index.ts";
import type { KubectlCommand } from "../../src/kubernetes/cluster/index.ts";
import { readManifests } from "../../src/kubernetes/cluster/manifests/index.ts";
import { HELP_AFTER_SECONDS, OUT_OF_SERVICE, type Pair } from "./pairs.ts";
import { affectedNodes } from "./target.ts";
import { Recording, type Timeline } from "./timeline.ts";
import { viewOf } from "./view.ts";

type Calm = ReturnType<typeof applyManifests>;

export const manifestsOf = ({ manifests }: Pair): string =>
  readFileSync(new URL(`manifests/${manifests}.yaml`, import.meta.url), "utf8");

/** The nodes of a pair, as both clusters get them. */
export function nodesOf({ zones }: Pair, prefix: string): readonly Node[] {
  return zones.flatMap((count, z) =>
    Array.from({ length: count }, (_, i): Node => {
      const name = `${prefix}-${z + 1}-${i + 1}`;
      const resources = { cpu: "16", memory: "64Gi", pods: 110 };
      const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": `${prefix}-${z + 1}` };
      return {
        apiVersion: "v1",
        kind: "Node",
        metadata: { name, labels },
        status: { allocatable: resources, capacity: resources },
      } as unknown as Node;
    }),
  );
}

/** The calm cluster of `check`, from which each incident starts. */
export function calmClusterOf(pair: Pair): Calm {
  return applyManifests(readManifests([{ path: pair.manifests, text: manifestsOf(pair) }]), nodesOf(pair, "node"));
}

/** What `check` sees when the incident begins just after a heartbeat. */
export function followModel(pair: Pair, calm: Calm): Timeline {
  const trial = calm.trial.copy();
  const incident = INCIDENTS.find(({ name }) => name === pair.incident)!;
  const [kind = "", name = ""] = pair.at.split(" ");
  const affected = affectedNodes(pair, trial.nodes, trial.pods);
  const workload = incident.strikes === "workload" ? { kind, namespace: "default", name } : null;
  const heartbeat = (node: string) =>
    trial.objects<Lease>("leases").find(({ metadata }) => metadata.name === node)?.spec?.renewTime;
  const before = affected.map(heartbeat);
  trial.cluster.runUntil(() => affected.every((node, i) => heartbeat(node) !== before[i]), 20_000);
  const start = trial.nowMs;
  const recording = new Recording();
  const course = incident.course(trial, { name: pair.at, nodes: affected, workload, equal: [] }, []);
  const look = () => {
    const near = <O extends KubeObject>(resource: string) =>
      trial.objects<O>(resource).filter(({ metadata }) => metadata.namespace === "default");
    const view = viewOf({
      pods: near<Pod>("pods"),
      slices: near<EndpointSlice>("endpointslices").filter(({ metadata }) => metadata.name !== "kubernetes"),
      deployments: near<Deployment>("deployments"),
      attachments: trial.objects<VolumeAttachment>(ATTACHMENTS),
      nodes: trial.nodes.filter((node) => affected.includes(node.metadata.name)),
      lost: trial.lost,
    });
    recording.add((trial.nowMs - start) / 1000, view);
  };
  look();
  let waiting = course.next();
  let help = pair.help;
  while (trial.nowMs - start < pair.seconds * 1000) {
    while (waiting.done !== true && waiting.value()) waiting = course.next();
    if (help !== undefined && trial.nowMs - start >= HELP_AFTER_SECONDS * 1000) {
      for (const command of helpWith(help, affected, trial.pods)) trial.kubectl(command);
      help = undefined;
    }
    look();
    trial.runToChange(1000);
  }
  return recording.timeline;
}

function helpWith(help: "taint" | "delete", nodes: readonly string[], pods: readonly Pod[]): readonly KubectlCommand[] {
  if (help === "taint") return nodes.map((node) => ({ kind: "taint", node, ...OUT_OF_SERVICE }));
  return pods
    .filter(({ spec }) => nodes.includes(spec.nodeName ?? ""))
    .map(({ metadata: { name } }) => ({ kind: "delete", resource: "pods", name, wait: false, gracePeriodSeconds: 0 }));
}
