import { cpSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { beforeAll, expect, test } from "vitest";
import { InstalledProject } from "../../../test/package.ts";
import type { CampaignResult } from "../../engine/harness/result.ts";
import { PROJECT_ROOT } from "../loader/project.ts";

const COMMON = ["--coverage", "--runs", "4", "--seed", "1", "--workers", "1", "--no-corpus"];

let project: InstalledProject;

beforeAll(async () => {
  project = await InstalledProject.create();
});

function resultOf({ stdout, stderr }: { readonly stdout: string; readonly stderr: string }): CampaignResult {
  expect(stdout, stderr).toContain("HOLDS");
  return JSON.parse(project.read("reports/last-run.json")) as CampaignResult;
}

test("a package measures its models as a checkout does", () => {
  const args = ["run", "raft", ...COMMON];
  const installed = resultOf(project.seatrial(args));
  expect(project.read("reports/coverage/lcov.info")).toContain("SF:node_modules/seatrial/models/raft/step.ts\n");
  const checkout = resultOf(project.run(process.execPath, [join(PROJECT_ROOT, "src", "cli", "seatrial.mjs"), ...args]));
  expect(installed.suites[0]!.code!.some(({ lines }) => lines.some(([, hits]) => hits > 0))).toBe(true);
  expect(installed.suites[0]!.code).toEqual(checkout.suites[0]!.code);
  expect(installed.unusedCode).toEqual(checkout.unusedCode);
});

test("a package measures the user's own files without c8, and each suite has its own", () => {
  cpSync(join(PROJECT_ROOT, "examples", "two-phase-commit"), project.at("commit"), { recursive: true });
  project.write("idle/rules.cjs", "exports.boot = () => ({ state: {}, effects: [] });\n");
  project.write("idle/unused.mjs", "export function never() {\n  return 1;\n}\n");
  project.write(
    "idle/simulation.mjs",
    `import { always, simulate } from "seatrial";
import rules from "./rules.cjs";
import "./unused.mjs";

const disk = { empty: null, write: () => null, pieces: (record) => [record] };
const machine = { boot: rules.boot, step: (state) => ({ state, effects: [] }), disk };
simulate("idle", { machine, processes: { a: {} }, faults: ["pause"], properties: [always("holds", () => true)] });
`,
  );
  const { suites, unusedCode } = resultOf(
    project.seatrial(["run", "idle/simulation.mjs", "commit/simulation.ts", ...COMMON]),
  );
  const [idle, commit] = suites.map(({ code }) => Object.fromEntries(code!.map(({ path, lines }) => [path, lines])));
  expect(Object.keys(idle!)).toEqual(["idle/rules.cjs", "idle/simulation.mjs", "idle/unused.mjs"]);
  expect(idle).toMatchObject({ "idle/rules.cjs": [[1, 4]], "idle/unused.mjs": [[2, 0]] });
  expect(Object.keys(commit!)).toEqual(["commit/machine.ts", "commit/simulation.ts"]);
  expect(commit!["commit/machine.ts"]!.filter(([, hits]) => hits > 4).length).toBeGreaterThan(5);
  expect(unusedCode).toEqual([]);
});
