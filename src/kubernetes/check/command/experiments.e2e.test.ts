import { expect, test } from "vitest";
import type { Node } from "../../../../models/machinery/kinds/index.ts";
import { app, nodesIn } from "../../../../test/check.ts";
import { WorkerPool } from "../../../runner/workers/pool.ts";
import { readManifests } from "../../cluster/manifests/index.ts";
import { parseIncidentNames } from "../incidents.ts";
import { applyManifests, planExperiments } from "../index.ts";
import { runShare } from "./experiments.ts";

test("a worker takes what nobody has taken, and comes to the same results", async () => {
  const text = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: main, image: "web:1"}]}}
`;
  const manifests = readManifests([{ path: "web.yaml", text }]);
  const incidents = ["pod-killed", "rollout", "rollout-broken"];
  const taken = new SharedArrayBuffer(4);
  new Int32Array(taken)[0] = 1;
  const pool = new WorkerPool({ workers: 1, suites: [] });
  const share = await runShare(pool, { manifests, nodes: [], incidents, isFilmed: false, taken });
  await pool.close();
  const experiments = planExperiments(applyManifests(manifests, []), manifests, parseIncidentNames(incidents));
  expect(share).toEqual(experiments.map(({ tryOut }, i) => [i, tryOut()]).slice(1));
});

test("a worker's cluster has the workloads that are not measured", async () => {
  const container = { resources: { requests: { cpu: "3" } } };
  const items = [app("web", { container })[0], app("other", { container })[0]];
  const manifests = readManifests([
    { path: "all.json", text: JSON.stringify({ apiVersion: "v1", kind: "List", items }) },
  ]);
  const measured = { objects: manifests.objects.slice(0, 1) };
  const task = { manifests, measured, nodes: nodesIn("ab") as Node[], incidents: ["rollout"], isFilmed: false };
  const pool = new WorkerPool({ workers: 1, suites: [] });
  const share = await runShare(pool, { ...task, taken: new SharedArrayBuffer(4) });
  await pool.close();
  // The other workload takes the room that the new pod needs.
  expect(share).toMatchObject([[0, { target: "Deployment default/web", blocked: [{ waitsFor: "node" }] }]]);
});
