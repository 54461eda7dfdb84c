import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runScenario } from "../../../engine/harness/run/run.ts";
import { sampleArbitrary } from "../../../engine/harness/suite/fast-check.ts";
import { takeSimulations } from "../../../engine/harness/suite/registry.ts";
import { decode } from "../../../engine/harness/suite/schema.ts";
import { always, type Cluster, eventually, simulate } from "../../../entries/api.ts";

const directory = mkdtempSync(join(tmpdir(), "seatrial-api-faults-"));
afterAll(() => {
  rmSync(directory, { recursive: true });
  takeSimulations();
});

// It notes each pod that it sees terminating in a ConfigMap, and each pod that it finds at its start.
const program = join(directory, "operator.mjs");
writeFileSync(
  program,
  `import { readFileSync } from "node:fs";
   const token = readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8");
   const headers = { authorization: "Bearer " + token, "content-type": "application/json" };
   const api = "https://" + process.env.KUBERNETES_SERVICE_HOST + "/api/v1/namespaces/default/";
   const note = (name) => fetch(api + "configmaps", { method: "POST", headers, body: JSON.stringify({ metadata: { name } }) });
   const started = Date.now();
   for (let version = "0"; ; version = "") {
     const { items, metadata } = await (await fetch(api + "pods?resourceVersion=" + version, { headers })).json();
     for (const pod of items) if (pod.metadata.deletionTimestamp) await note("listed-" + started);
     const { body } = await fetch(api + "pods?watch=1&resourceVersion=" + metadata.resourceVersion, { headers });
     for await (const part of body) if (Buffer.from(part).includes('"deletionTimestamp"')) await note("watched");
   }`,
);

const has = (cluster: Cluster["view"], prefix: string) =>
  cluster.list("configmaps").some(({ metadata }) => metadata.name.startsWith(prefix));

const suite = simulate<Cluster>("cleaner", {
  cluster: {},
  program,
  campaign: "randomFaults",
  properties: [
    eventually("saw the deletion", (cluster) => has(cluster, "watched")),
    always("sees no past", (cluster) => !has(cluster, "listed")),
  ],
});

function run(workload: readonly object[], faults: readonly object[] = []) {
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p" },
    spec: { containers: [{ name: "c", image: "i" }] },
  };
  const deletion = { kind: "delete", atMs: 8000, resource: "pods", name: "p" };
  const parts = { system: { nodes: 1, objects: [pod] }, phases: { chaosMs: 15_000, settleMs: 15_000 }, faults };
  const scenario = decode(
    suite.schema,
    { suite: suite.name, ...parts, workload: [...workload, deletion] },
    "a scenario",
  );
  expect(suite.contradiction(scenario)).toBeNull();
  const { verdict, faultCounts } = runScenario(suite, scenario);
  return [verdict.kind === "violated" ? verdict.violation.property : verdict.kind, Object.keys(faultCounts)];
}

test("a gap hides a terminating pod from a program, and a stale server shows it again after a restart", () => {
  const restart = [{ kind: "kill", atMs: 13_000, target: "operator-1", downMs: 100 }];
  const fault = (kind: string) => [{ kind, atMs: 5000, durationMs: 10_000, resource: "po", when: "terminating" }];
  expect(run([], restart)).toEqual(["holds", ["kill"]]);
  expect(run(fault("watchGap"))).toEqual(["cleaner/saw-the-deletion", ["watchGap"]]);
  expect(run(fault("staleApiServer"), restart)).toEqual(["cleaner/sees-no-past", ["staleApiServer", "kill"]]);
});

test("a fault does not count if the change that it waits for never comes", () => {
  const gap = {
    kind: "watchGap",
    atMs: 5000,
    durationMs: 10_000,
    resource: "pods",
    when: "terminating",
    name: "other",
  };
  expect(run([gap])).toEqual(["holds", []]);
});

test.each([[["clog"]], [["clog", "crash"]]] as const)("a program gets only the listed faults %j", (faults) => {
  const properties = [always("runs", () => true)];
  const own = simulate<Cluster>(faults.join(" "), {
    cluster: {},
    program,
    campaign: "randomFaults",
    properties,
    faults,
  });
  const drawn = Array.from({ length: 16 }, (_, run) => sampleArbitrary(own.arbitrary(own.profiles["smoke"]!), 1, run));
  const ofProgram = drawn.flatMap((one) => one.faults).filter((one) => JSON.stringify(one).includes("operator-1"));
  expect(faults).toEqual(expect.arrayContaining(ofProgram.map(({ kind }) => kind)));
  const isDrawn = (kind: string) => drawn.some(({ workload }) => workload.some((one) => one.kind === kind));
  expect([isDrawn("watchGap"), isDrawn("staleApiServer")]).toEqual([true, faults.length > 1]);
});

test("generated runs have both faults, and can be simplified", () => {
  const drawn = Array.from({ length: 16 }, (_, run) =>
    sampleArbitrary(suite.arbitrary(suite.profiles["smoke"]!), 1, run),
  );
  for (const kind of ["watchGap", "staleApiServer"]) {
    const scenario = drawn.find(({ workload }) => workload.some((one) => one.kind === kind))!;
    const operation = scenario.workload.find((one) => one.kind === kind)!;
    expect(() => [...suite.simplifyOperation!(operation)]).not.toThrow();
    for (const { system } of suite.simplify(scenario)) expect(system.config.kubectl.sessions).toBeGreaterThan(0);
  }
});

test("a mistake in an operation is reported at its position, although a fault precedes it", () => {
  const workload = [
    { kind: "watchGap", atMs: 5000, durationMs: 1000 },
    { kind: "delete", atMs: 8000, resource: "pods", name: "p", session: 9 },
  ];
  const phases = { chaosMs: 15_000, settleMs: 15_000 };
  const scenario = decode(suite.schema, { suite: suite.name, system: {}, phases, workload }, "a scenario");
  expect(suite.contradiction(scenario)?.path).toEqual(["workload", 1, "session"]);
});
