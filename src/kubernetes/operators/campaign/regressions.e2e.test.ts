import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { InstalledProject } from "../../../../test/package.ts";
import { takeSimulations } from "../../../engine/harness/suite/registry.ts";
import { runBatch } from "../../../engine/searches/batch.ts";
import { simulate } from "../../../entries/api.ts";

const FILES = {
  "api.cjs": `
// A minimal client of the Kubernetes API, with caches that list again after a random pause, as client-go's do.
const token = require("node:fs").readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8");
const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
const headers = { authorization: \`Bearer \${token}\`, "content-type": "application/json" };
const call = (path, options) => fetch(\`https://\${host}:\${port}\${path}\`, { headers, ...options });
const pause = () => new Promise((resolve) => setTimeout(resolve, 800 + Math.random() * 800));

exports.create = async (path, object) => {
  const { ok, status } = await call(path, { method: "POST", body: JSON.stringify(object), signal: AbortSignal.timeout(5000) });
  if (!ok && status !== 409) throw new Error(\`status \${status}\`);
};

exports.cache = (path, changed = () => {}) => {
  const objects = new Map();
  async function follow() {
    const list = await (await call(path)).json();
    objects.clear();
    for (const object of list.items) objects.set(object.metadata.name, object);
    changed();
    const { body } = await call(\`\${path}?watch=true&resourceVersion=\${list.metadata.resourceVersion}\`);
    let rest = "";
    for await (const chunk of body) {
      const lines = (rest + Buffer.from(chunk)).split("\\n");
      rest = lines.pop();
      for (const { type, object } of lines.map((line) => JSON.parse(line))) {
        if (type === "ERROR") return;
        if (type === "DELETED") objects.delete(object.metadata.name);
        else objects.set(object.metadata.name, object);
        changed();
      }
    }
  }
  const loop = () => follow().catch(() => {}).then(pause).then(loop);
  loop();
  return objects;
};
`,
  "crd.yaml": `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: sites.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Site, plural: sites }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
`,
  "operator.cjs": `
const { cache, create } = require("./api.cjs");
const MAPS = "/api/v1/namespaces/default/configmaps";
// An unrelated change: the operator draws some random numbers, say for IDs in its log.
const drawIds = () => Array.from({ length: 2 }, Math.random);
// The bug: a change of the ConfigMaps starts no reconcile.
const maps = cache(MAPS);
const sites = cache("/apis/example.com/v1/sites", reconcile);
function reconcile() {
  drawIds();
  for (const { metadata: { name, uid } } of sites.values()) {
    const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Site", name, uid }];
    if (maps.has(name)) console.log(\`\${name} has its ConfigMap already\`);
    else create(MAPS, { apiVersion: "v1", kind: "ConfigMap", metadata: { name, ownerReferences } }).catch(() => setTimeout(reconcile, 1000));
  }
}
`,
  "simulation.mjs": `
import { simulate } from "seatrial";

const site = { apiVersion: "example.com/v1", kind: "Site", metadata: { name: "one", namespace: "default" } };
simulate("relists", {
  program: new URL("./operator.cjs", import.meta.url),
  cluster: { manifests: new URL("./crd.yaml", import.meta.url) },
  resources: { again: [{ create: site }, { delete: "Site/one" }, { create: site }] },
});
`,
};

test("an operator's failure counts as fixed only if its caches may list in either order", {
  timeout: 600_000,
}, async () => {
  const project = await InstalledProject.create();
  for (const [name, text] of Object.entries(FILES)) project.write(name, text);
  const edit = (from: string, to: string) => project.write("operator.cjs", FILES["operator.cjs"].replace(from, to));
  const run = (...args: string[]) =>
    project.seatrial(["run", "simulation.mjs", "--no-shrink", "--workers", "1", ...args]);
  const file = /reports\/failures\/\S+\.json/.exec(run("--seed", "5", "--runs", "15", "--bail").stdout)![0];

  edit("length: 2", "length: 0");
  const { status, stdout } = project.seatrial(["replay", file]);
  expect(stdout).toMatch(/, variation \d+\n\n {2}✗ same-final-objects\n/);
  expect(stdout).toContain("\n  Site default/one");
  expect(stdout).toMatch(
    /FAULT.*list of sites: default\/one.*prints one has its ConfigMap already.*list of configmaps: empty/s,
  );
  expect(status).toBe(1);
  const again = project.seatrial([.../Replay: npx seatrial (.*)/.exec(stdout)![1]!.split(" "), "--verbose"]);
  expect([again.status, again.stdout]).toEqual([1, expect.stringContaining("its run is the same")]);
  expect(again.stdout).toContain("Objects in the scenario:\n    Site default/one");
  expect(again.stdout).toContain('writtenOnlyWithoutFaults: "create configmaps default/one"');

  edit("maps.has(name)", "false");
  const fixed = project.seatrial(["replay", file]);
  expect([fixed.status, fixed.stdout]).toEqual([0, expect.stringContaining("did not return in 16 variations")]);
});

test("a campaign repeats a watch gap with both orders of the caches, which a correct operator survives", () => {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-relists-"));
  onTestFinished(() => {
    takeSimulations();
    rmSync(folder, { recursive: true });
  });
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
  const site = { apiVersion: "example.com/v1", kind: "Site", metadata: { name: "one", namespace: "default" } };
  const violationsWith = (name: string, from: string, to: string) => {
    const program = join(folder, `${name}.cjs`);
    writeFileSync(program, FILES["operator.cjs"].replace(from, to));
    const resources = { again: [{ create: site }, { delete: "Site/one" }, { create: site }] };
    const suite = simulate(name, {
      program,
      cluster: { manifests: join(folder, "crd.yaml") },
      resources,
      settleMs: 40_000,
    });
    const plan = { suite: name, seed: 1, profile: suite.profiles["quick"]!, runs: 40, shard: { index: 0, of: 1 } };
    const { runAt } = suite.planFaults!(plan.seed, plan.profile);
    const point = 'watchGap until after the next command in step 2 of "again"';
    const [, ...repeats] = [...Array(plan.runs).keys()].filter((run) => Object(runAt(run)).name === point);
    const { sums, violations } = runBatch(suite, plan, repeats);
    expect(sums.faultPoints![point]).toBe(2);
    return violations.map(({ violation }) => violation.explanation);
  };
  expect(violationsWith("faulty", "length: 2", "length: 0")).toEqual(["configmaps default/one is missing"]);
  expect(violationsWith("correct", "cache(MAPS)", "cache(MAPS, reconcile)")).toEqual([]);
});
