import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { ZONE_LABEL } from "../models/machinery/well-known.ts";
import type { Figure } from "./figures.ts";
import { SEATRIAL, scratchFolder } from "./files.ts";

const ZONES = 3;
const CLAIM = {
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};

/** A node as `kubectl get nodes -o json` writes it, in one of three zones. */
function nodeOf(index: number): object {
  const metadata = { name: `worker-${index + 1}`, labels: { [ZONE_LABEL]: `zone-${(index % ZONES) + 1}` } };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata,
    status: { allocatable: { cpu: "4", memory: "16Gi", pods: "110" } },
  };
}

/** Manifests as teams have them: mostly Deployments, each with a Service, some with a budget or a volume of its own. */
function workloadOf(index: number): readonly object[] {
  const name = `app-${index + 1}`;
  const metadata = { name, namespace: `team-${(index % 5) + 1}` };
  const matchLabels = { app: name };
  const container = {
    name: "main",
    image: `registry.example.com/${name}:1`,
    ports: [{ containerPort: 8080 }],
    resources: { requests: { cpu: "250m", memory: "256Mi" } },
    readinessProbe: { httpGet: { path: "/ready", port: 8080 } },
  };
  const common = {
    selector: { matchLabels },
    template: { metadata: { labels: matchLabels }, spec: { containers: [container] } },
  };
  const replicas = 1 + (index % 4);
  const object = (apiVersion: string, kind: string, spec: object) => ({ apiVersion, kind, metadata, spec });
  const objects = [object("v1", "Service", { selector: matchLabels, ports: [{ port: 8080 }] })];
  if (index % 25 === 24) objects.push(object("apps/v1", "DaemonSet", common));
  else if (index % 10 === 9)
    objects.push(
      object("apps/v1", "StatefulSet", { ...common, replicas, serviceName: name, volumeClaimTemplates: [CLAIM] }),
    );
  else objects.push(object("apps/v1", "Deployment", { ...common, replicas }));
  if (index % 5 === 3)
    objects.push(object("policy/v1", "PodDisruptionBudget", { maxUnavailable: 1, selector: common.selector }));
  return objects;
}

/** Writes the files `all.json` and `nodes.json` into a folder. */
export function writeTeams(folder: string, nodes: number, workloads: number): void {
  mkdirSync(folder, { recursive: true });
  const all = Array.from({ length: workloads }, (_, i) => workloadOf(i)).flat();
  for (const [name, items] of Object.entries({ all, nodes: Array.from({ length: nodes }, (_, i) => nodeOf(i)) }))
    writeFileSync(join(folder, `${name}.json`), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
}

export function checkTimes(): readonly Figure[] {
  const figure = (name: string, value: number, note: string) => ({ name, value, unit: "s", note });
  return [
    figure("check calm", checkSeconds(6, 5, "--incidents", "none"), "5 workloads on 6 nodes, without incidents"),
    figure("check", checkSeconds(6, 5), "the same with all incidents"),
    figure("check large", checkSeconds(100, 50), "50 workloads on 100 nodes, all incidents"),
  ];
}

/** The time that `seatrial check` takes as a whole process, in seconds. */
function checkSeconds(nodes: number, workloads: number, ...options: readonly string[]): number {
  using scratch = scratchFolder();
  writeTeams(scratch.path, nodes, workloads);
  const files = [join(scratch.path, "all.json"), "--nodes", join(scratch.path, "nodes.json")];
  const from = performance.now();
  const { status } = spawnSync(process.execPath, [SEATRIAL, "check", ...files, ...options], { stdio: "ignore" });
  if (status !== 0) throw new Error(`check ended with status ${status}`);
  return (performance.now() - from) / 1000;
}
