import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import type { KubeObject } from "../models/machinery/kinds/index.ts";
import { ZONE_LABEL } from "../models/machinery/well-known.ts";

const ZONES = 3;

/** Manifests as teams have them: mostly Deployments, each with a Service, some with a budget or a volume of its own. */
function manifestsOfTeams(workloads: number): readonly KubeObject[] {
  return Array.from({ length: workloads }, (_, i) => workloadOf(i)).flat();
}

/** Nodes as `kubectl get nodes -o json` writes them, in three zones. */
function nodesOfTeams(nodes: number): readonly KubeObject[] {
  return Array.from({ length: nodes }, (_, i) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name: `worker-${i + 1}`,
      labels: { [ZONE_LABEL]: `zone-${(i % ZONES) + 1}` },
    },
    status: { allocatable: { cpu: "4", memory: "16Gi", pods: "110" } },
  }));
}

function workloadOf(index: number): readonly KubeObject[] {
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
  const objects: object[] = [
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: matchLabels, ports: [{ port: 8080 }] } },
  ];
  if (index % 25 === 24) objects.push({ apiVersion: "apps/v1", kind: "DaemonSet", metadata, spec: common });
  else if (index % 10 === 9)
    objects.push({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata,
      spec: { ...common, replicas, serviceName: name, volumeClaimTemplates: [claim()] },
    });
  else objects.push({ apiVersion: "apps/v1", kind: "Deployment", metadata, spec: { ...common, replicas } });
  if (index % 5 === 3)
    objects.push({
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata,
      spec: { maxUnavailable: 1, selector: common.selector },
    });
  return objects as unknown as readonly KubeObject[];
}

function claim(): object {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return { metadata: { name: "data" }, spec };
}

/** Writes the files `all.json` and `nodes.json` into a folder. */
export function writeTeams(folder: string, nodes: number, workloads: number): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, items] of Object.entries({ all: manifestsOfTeams(workloads), nodes: nodesOfTeams(nodes) }))
    writeFileSync(join(folder, `${name}.json`), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
}

const PROGRAM = fileURLToPath(new URL("../src/cli/seatrial.mjs", import.meta.url));

/** The time that `seatrial check` takes as a whole process, in seconds. */
export function checkSeconds(nodes: number, workloads: number, ...options: readonly string[]): number {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
  try {
    writeTeams(folder, nodes, workloads);
    const files = [join(folder, "all.json"), "--nodes", join(folder, "nodes.json")];
    const from = performance.now();
    const { status } = spawnSync(process.execPath, [PROGRAM, "check", ...files, ...options], { stdio: "ignore" });
    if (status !== 0) throw new Error(`check ended with status ${status}`);
    return (performance.now() - from) / 1000;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
