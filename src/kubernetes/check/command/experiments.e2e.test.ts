import { expect, test } from "vitest";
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
