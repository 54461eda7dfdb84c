import process from "node:process";
import { beforeEach, expect, test } from "vitest";
import { runScenario, type Verdict } from "../engine/harness/run/run.ts";
import { findingsForWorkers, loadFindings } from "../runner/bugs/known-findings.ts";
import { PatchedSuites } from "../runner/loader/patched-suites.ts";
import { loadScenario } from "../runner/scenarios/scenarios.ts";
import { ViolationAttributor } from "../runner/tasks/attribution.ts";
import { FIXED_FINDINGS } from "./fixes.ts";

const patched = new PatchedSuites([], [{ suite: "store" }]);
/** The finding's own scenario has settings that only the models have. */
const SCENARIOS: Readonly<Record<string, string>> = {
  "etcd-18428": "scenarios/real/lease-renewed-by-a-former-leader.yaml",
};

beforeEach(({ skip }) => {
  if (process.env["SEATRIAL_UPSTREAM"] !== "1") skip("SEATRIAL_UPSTREAM=1 runs it: its build takes minutes");
});

const CASES: readonly (readonly [id: string, file: string | undefined])[] = [
  ...FIXED_FINDINGS.map((id) => [id, SCENARIOS[id]] as const),
  ["former-leader-revokes-a-lease", "scenarios/real/revocation-forwarded-after-a-pause.yaml"],
];

test.for(CASES)("etcd shows %s, and only its own fix changes the run", { timeout: 900_000 }, async ([id, file]) => {
  const suite = await patched.suite("store");
  const findings = loadFindings([suite]);
  const { scenario } = loadScenario([suite], file ?? findings.find((one) => one.id === id)!.finding.scenario!);
  const { verdict, hash } = runScenario(suite, scenario);
  expect(verdict).toMatchObject({ violation: { property: scenario.expect!.property } });
  const { violation } = verdict as Extract<Verdict, { readonly kind: "violated" }>;
  const attributor = new ViolationAttributor(patched, "store", findingsForWorkers(findings), null);
  expect(await attributor.attribute(scenario, violation)).toEqual({ kind: "known", findings: [id] });
  const others = findings.filter((one) => one.id !== id && FIXED_FINDINGS.includes(one.id)).map(({ patch }) => patch);
  expect(runScenario(await patched.suite("store", others), scenario).hash).toBe(hash);
});
