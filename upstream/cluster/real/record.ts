import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as after } from "node:timers/promises";
import type { VolumeAttachment } from "../../../models/machinery/attachments.ts";
import { isConditionTrue } from "../../../models/machinery/conditions.ts";
import type { Deployment, EndpointSlice, KubeObject, Lease, Node, Pod } from "../../../models/machinery/kinds/index.ts";
import { isPodReady } from "../../../models/machinery/pods.ts";
import { parseDocuments } from "../../../src/kubernetes/cluster/manifests/documents.ts";
import { ControlPlane, until } from "../../control-plane.ts";
import { manifestsOf } from "../model.ts";
import { HELP_AFTER_SECONDS, OUT_OF_SERVICE, PAIRS, type Pair } from "../pairs.ts";
import { affectedNodes } from "../target.ts";
import { Recording, writeTimeline } from "../timeline.ts";
import { viewOf } from "../view.ts";
import { Disks, volumeFor } from "./disks.ts";
import { COURSES } from "./incidents.ts";
import { Nodes, PAIR } from "./nodes.ts";

/** Records what a real control plane makes of the pairs: npx tsx upstream/cluster/real/record.ts BINARIES [PAIR…] */
const [binaries, ...names] = process.argv.slice(2);
const chosen = Object.entries(PAIRS).filter(([name]) => names.length === 0 || names.includes(name));
const controlPlane = new ControlPlane(binaries!);
const nodes = new Nodes(controlPlane);
const disks = new Disks(controlPlane);

/** No pod of a pair has changed for this time: it is calm. */
const CALM_MS = 15_000;

const recorders = new Map<string, () => void>();
const changedAt = new Map<string, number>();
const pairOf = ({ metadata }: KubeObject): string => metadata.namespace ?? metadata.labels?.[PAIR] ?? "";
const onChange = (object: KubeObject): void => {
  const pair = pairOf(object);
  changedAt.set(pair, performance.now());
  recorders.get(pair)?.();
};

try {
  await controlPlane.start();
  await controlPlane.startControllers();
  console.log(`The control plane runs in ${controlPlane.folder}`);
  await nodes.add(chosen);
  const shown = {
    nodes: await controlPlane.watch<Node>("/api/v1/nodes", onChange),
    pods: await controlPlane.watch<Pod>("/api/v1/pods", onChange),
    slices: await controlPlane.watch<EndpointSlice>("/apis/discovery.k8s.io/v1/endpointslices", onChange),
    deployments: await controlPlane.watch<Deployment>("/apis/apps/v1/deployments", onChange),
    attachments: await controlPlane.watch<VolumeAttachment>("/apis/storage.k8s.io/v1/volumeattachments", (attachment) =>
      disks.follow(attachment),
    ),
  };
  const isReady = ({ status }: Node) => isConditionTrue(status?.conditions, "Ready");
  await until("all nodes to be ready", () => [...shown.nodes.values()].every(isReady));
  const objects = chosen.flatMap(([name, pair]) => objectsOf(name, pair));
  await controlPlane.kubectl(["apply", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }));
  await Promise.all(chosen.map(([name, pair]) => record(name, pair, shown)));
} finally {
  await controlPlane.stop();
}

/** The manifests of a pair, in a namespace and on nodes of its own. */
function objectsOf(name: string, pair: Pair): readonly object[] {
  const { documents, flaws: errors } = parseDocuments(manifestsOf(pair));
  if (errors.length > 0) throw new Error(`${name}: ${errors[0]!.message}`);
  const objects = documents.map(({ value }) => JSON.parse(JSON.stringify(value)));
  for (const { metadata, spec } of objects) {
    metadata.namespace = name;
    if (spec.template !== undefined) spec.template.spec.nodeSelector = { [PAIR]: name };
  }
  const volumes = objects.filter(({ kind }) => kind === "PersistentVolumeClaim").map(volumeFor);
  return [{ apiVersion: "v1", kind: "Namespace", metadata: { name } }, ...volumes, ...objects];
}

interface Objects {
  readonly nodes: ReadonlyMap<string, Node>;
  readonly pods: ReadonlyMap<string, Pod>;
  readonly slices: ReadonlyMap<string, EndpointSlice>;
  readonly deployments: ReadonlyMap<string, Deployment>;
  readonly attachments: ReadonlyMap<string, VolumeAttachment>;
}

async function record(name: string, pair: Pair, shown: Objects): Promise<void> {
  const near = <O extends KubeObject>(objects: ReadonlyMap<string, O>): readonly O[] =>
    [...objects.values()].filter((object) => pairOf(object) === name);
  const isCalm = () => performance.now() - (changedAt.get(name) ?? 0) > CALM_MS;
  const isUp = () => near(shown.pods).length > 0 && near(shown.pods).every(isPodReady);
  await until(`${name} to be calm`, () => isCalm() && isUp());
  const affected = affectedNodes(pair, near(shown.nodes), near(shown.pods));
  if (affected[0] !== undefined) await afterHeartbeat(affected[0]);
  const affectedOnes = () => near(shown.nodes).filter(({ metadata }) => affected.includes(metadata.name));

  const recording = new Recording();
  let start = Number.POSITIVE_INFINITY;
  const seconds = () => Math.max(0, performance.now() - start) / 1000;
  const look = () => {
    const parts = { pods: near(shown.pods), slices: near(shown.slices), deployments: near(shown.deployments) };
    const isNear = (attachment: VolumeAttachment) =>
      near(shown.nodes).some(({ metadata }) => metadata.name === attachment.spec.nodeName);
    const attachments = [...shown.attachments.values()].filter(isNear);
    recording.add(seconds(), viewOf({ ...parts, attachments, nodes: affectedOnes(), lost: nodes.lost }));
  };
  look();
  recorders.set(name, look);
  const [kind = "", workload = ""] = pair.at.split(" ");
  const pod = near(shown.pods).find(({ metadata }) => metadata.labels?.["app"] === workload)!;
  const place = { namespace: name, workload: `${kind.toLowerCase()}s/${workload}`, nodes: affected, pod, affectedOnes };
  const course = COURSES[pair.incident]!(controlPlane, nodes, place);
  // kubectl takes a while to start: a drain begins when the first node is cordoned.
  const isDrained = /^node(-drained|s-upgraded)$/.test(pair.incident);
  if (isDrained) await until("a drain to begin", () => affectedOnes().some(({ spec }) => spec?.unschedulable), 10);
  start = performance.now();
  // Some drains never end.
  course.catch((error) => {
    if (recorders.has(name)) throw error;
  });
  let { help } = pair;
  while (seconds() < pair.seconds) {
    if (help !== undefined && seconds() >= HELP_AFTER_SECONDS) {
      const lost = near(shown.pods).filter(({ spec }) => affected.includes(spec.nodeName ?? ""));
      const { key, value, effect } = OUT_OF_SERVICE;
      const args = {
        taint: ["taint", "nodes", ...affected, `${key}=${value}:${effect}`],
        delete: ["delete", "pods", ...lost.map((one) => one.metadata.name), `--namespace=${name}`, "--force"],
      };
      await controlPlane.kubectl(args[help]);
      help = undefined;
    }
    look();
    await after(1000);
  }
  recorders.delete(name);
  const file = new URL(`../timelines/${name}.jsonl`, import.meta.url);
  const about = {
    kubernetes: versionIn("../../go.mod", "k8s.io/kubernetes"),
    kwok: versionIn("../kwok/go.mod", "sigs.k8s.io/kwok"),
    seconds: pair.seconds,
  };
  writeFileSync(file, writeTimeline(about, recording.timeline));
  console.log(`${name}: recorded`);
}

/** Waits until a node has just renewed its lease. */
async function afterHeartbeat(node: string): Promise<void> {
  const path = `/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/${node}`;
  const heartbeat = async () => (await controlPlane.get<Lease>(path)).spec?.renewTime;
  const before = await heartbeat();
  await until(`a heartbeat of ${node}`, async () => (await heartbeat()) !== before, 100);
}

/** The version of a module, from which the programs were built. */
function versionIn(file: string, module: string): string {
  const lines = readFileSync(new URL(file, import.meta.url), "utf8").split("\n");
  return lines
    .map((line) =>
      line
        .replace(/^require /, "")
        .trim()
        .split(" "),
    )
    .find(([name]) => name === module)![1]!;
}
