import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { afterAll, beforeEach, expect, test } from "vitest";
import { runScenario } from "../../engine/harness/run/run.ts";
import { SUITES } from "../../entries/built-in-suites.ts";
import { findingsForWorkers, loadFindings } from "../../runner/bugs/known-findings.ts";
import { PatchedSuites } from "../../runner/loader/patched-suites.ts";
import { realComponentsFor } from "../../runner/loader/real-components.ts";
import { loadScenario } from "../../runner/scenarios/scenarios.ts";
import { ViolationAttributor } from "../../runner/tasks/attribution.ts";
import { CONTROLLERS_SOURCE } from "./controllers/source.ts";
import { SCHEDULER_SOURCE } from "./scheduler/source.ts";

const BUILD_MS = 900_000;
/** A race may need another order of goroutines and messages than it does with the models. */
const SEEDS = 20;

const SOURCES = { "control-plane": CONTROLLERS_SOURCE, scheduler: SCHEDULER_SOURCE };
const patched = new PatchedSuites([], realComponentsFor({ real: true }, Object.keys(SOURCES)));
const reports = mkdtempSync(join(tmpdir(), "seatrial-real-"));

afterAll(() => rmSync(reports, { recursive: true, force: true }));

beforeEach(({ skip }) => {
  if (process.env["SEATRIAL_UPSTREAM"] !== "1") skip("SEATRIAL_UPSTREAM=1 runs it: it builds Kubernetes");
});

/**
 * Runs a scenario with that many seeds, and yields the attribution of each violation.
 *
 * @param file defaults to the finding's own scenario
 */
async function* attributions(name: string, id: string, seeds: number, file?: string) {
  const suite = await patched.suite(name);
  const findings = loadFindings([suite]);
  const path = file ?? findings.find((one) => one.id === id)!.finding.scenario!;
  // A scenario of the models may expect properties that the real suite does not have.
  const { scenario } = loadScenario(path.startsWith("scenarios/real/") ? [suite] : SUITES, path);
  const attributor = new ViolationAttributor(patched, suite.name, findingsForWorkers(findings), null);
  for (let seed = scenario.seed; seed < scenario.seed + seeds; seed++) {
    const { verdict } = runScenario(suite, { ...scenario, seed });
    if (verdict.kind === "violated") yield attributor.attribute({ ...scenario, seed }, verdict.violation);
  }
}

test.each(Object.entries(SOURCES).flatMap(([name, { fixes }]) => Object.keys(fixes).map((id) => [id, name])))(
  "the real code shows %s, and its fix explains it",
  { timeout: BUILD_MS },
  async (id, name) => {
    const { value } = await attributions(name, id, SEEDS).next();
    expect(value).toEqual({ kind: "known", findings: [id] });
  },
);

test("a known finding explains each surplus deletion of a DaemonSet's pods", { timeout: BUILD_MS }, async () => {
  const id = "daemonset-miscounts-deletions";
  const file = "scenarios/real/daemon-deletion-counted-twice.yaml";
  // About one order of goroutines in twenty shows it.
  let violations = 0;
  for await (const attribution of attributions("control-plane", id, 600, file)) {
    expect(attribution).toEqual({ kind: "known", findings: [id] });
    violations++;
  }
  expect(violations).toBeGreaterThan(10);
});

test.each(["deleted-job-with-a-set-selector", "pod-adopted-during-a-release"])(
  "a known finding explains the failed release of a deleted Job's pods in %s",
  { timeout: BUILD_MS },
  async (name) => {
    const id = "deleted-job-leaves-a-finalizer";
    const { value } = await attributions("control-plane", id, 1, `scenarios/real/${name}.yaml`).next();
    expect(value).toEqual({ kind: "known", findings: [id] });
  },
);

test.each([
  ["kubernetes-141354", "scheduler/node-of-the-last-pod-loses-its-zone"],
  ["nominated-pod-changes", "real/nominated-pod-is-dropped"],
])("%s also explains %s with the real scheduler", { timeout: BUILD_MS }, async (id, name) => {
  const { value } = await attributions("scheduler", id, 1, `scenarios/${name}.yaml`).next();
  expect(value).toEqual({ kind: "known", findings: [id] });
});

test("the real scheduler chooses among equal volumes as the properties expect", { timeout: BUILD_MS }, async () => {
  const file = "scenarios/scheduler/volumes-of-the-same-size.yaml";
  expect(await attributions("scheduler", "", 12, file).next()).toEqual({ done: true });
});

test("a campaign has the same hash on one and on two workers", { timeout: BUILD_MS }, () => {
  const [one, two] = ["1", "2"].map((workers) => {
    const args = ["run", "--real", "--runs", "2", "--seed", "1", "--workers", workers, "--reports", reports];
    expect(spawnSync(process.execPath, ["src/cli/seatrial.mjs", ...args]).status).toBe(0);
    return JSON.parse(readFileSync(join(reports, "last-run.json"), "utf8")).suites.map(
      ({ hash, binaries }: { hash: string; binaries: object }) => [hash, ...Object.keys(binaries)].join(" "),
    );
  });
  expect(one.join()).toMatch(/^\w{16} kube-controller-manager,\w{16} kube-scheduler$/);
  expect(two).toEqual(one);
});
