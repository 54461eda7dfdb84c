import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import { afterAll, beforeAll, expect, test } from "vitest";
import { PROJECT_ROOT } from "./project.ts";

/** A project that has installed seatrial and nothing else. */
const project = mkdtempSync(join(tmpdir(), "seatrial-package-"));
afterAll(() => rmSync(project, { recursive: true, force: true }), 60_000);

function run(directory: string, command: string, ...args: readonly string[]): string {
  const { VITEST: _vitest, ...env } = process.env;
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: directory, env, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

const seatrial = (...args: readonly string[]): string =>
  run(project, process.execPath, "node_modules/seatrial/src/cli/seatrial.mjs", ...args);

/** The blocks of a page in a language. */
function blocksOf(page: string, language: string): readonly string[] {
  const text = readFileSync(join(PROJECT_ROOT, page), "utf8");
  return [...text.matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)].flatMap(([, of, block]) => (of === language ? block! : []));
}

beforeAll(() => {
  run(PROJECT_ROOT, "npm", "pack", "--silent", "--pack-destination", project);
  const { version, dependencies } = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8"));
  const installed = join(project, "node_modules", "seatrial");
  mkdirSync(installed, { recursive: true });
  run(installed, "tar", "-xzf", join(project, `seatrial-${version}.tgz`), "--strip-components=1");
  // Nothing else: a package that the sources import must be among the dependencies.
  for (const name of [...Object.keys(dependencies), "@types/node"]) {
    const link = join(project, "node_modules", name);
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(PROJECT_ROOT, "node_modules", name), link);
  }
  // As `npm init` writes it.
  writeFileSync(join(project, "package.json"), '{ "name": "project", "type": "commonjs" }');
  const compilerOptions = {
    ...{ strict: true, exactOptionalPropertyTypes: true, skipLibCheck: false, noEmit: true },
    ...{ module: "nodenext", target: "es2023", types: ["node"], paths: { "@models/*": ["./models/*.ts"] } },
  };
  writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions, include: ["*.ts", "models"] }));
}, 300_000);

test("the example of its page prints what the page says", () => {
  const [code] = blocksOf("docs/package.md", "js");
  const [output] = blocksOf("docs/package.md", "");
  writeFileSync(join(project, "cluster.mjs"), code!);
  expect(run(project, process.execPath, "cluster.mjs")).toBe(output);
});

test("a simulation in TypeScript runs with the paths of the project, and its types fit", () => {
  const example = join(PROJECT_ROOT, "examples", "two-phase-commit");
  cpSync(join(example, "machine.ts"), join(project, "models", "machine.ts"));
  const simulation = readFileSync(join(example, "simulation.ts"), "utf8");
  writeFileSync(join(project, "simulation.ts"), simulation.replace('"./machine.ts"', '"@models/machine"'));
  expect(seatrial("run", "simulation.ts", "--runs", "5", "--seed", "1", "--workers", "1")).toContain("HOLDS");
  writeFileSync(
    join(project, "deep.ts"),
    `import { type Pod, startCluster } from "seatrial/cluster";
     import { runScenario } from "seatrial";
     import type { Machine } from "seatrial/models/kernel/index.ts";
     import type { RunResult } from "seatrial/src/harness/run.ts";
     export const result: RunResult = runScenario({} as never, {} as never);
     export const images = (pod: Pod) => pod.spec.containers.map(({ image }) => image);
     export type Both = [Machine<never>, typeof startCluster];`,
  );
  run(project, process.execPath, join(PROJECT_ROOT, "node_modules", "typescript", "bin", "tsc"), "--project", ".");
});

test("the first simulation of a project runs as it is written", () => {
  const server = 'require("node:http").createServer((_, response) => response.end("hello")).listen(80);';
  mkdirSync(join(project, "src"));
  writeFileSync(join(project, "src", "server.js"), server);
  expect(seatrial("init")).toContain("Wrote project.simulation.mjs: src/server.js on three hosts");
  expect(seatrial("run", "project.simulation.mjs", "--runs", "3", "--seed", "1", "--workers", "1")).toContain("HOLDS");
});

test("a seeded bug is planted in the compiled models", () => {
  const found = seatrial("bugs", "B01", "--no-shrink", "--seed", "1", "--workers", "1");
  expect(found).toMatch(/^B01 +yes +raft\/election-safety/m);
});

test("the command of a checkout needs nothing compiled, and gives the project its own sources", () => {
  rmSync(join(project, "node_modules", "seatrial"), { recursive: true });
  const program = join(PROJECT_ROOT, "src", "cli", "seatrial.mjs");
  const args = ["run", "simulation.ts", "--runs", "5", "--seed", "1", "--workers", "1"];
  expect(run(project, process.execPath, program, ...args)).toContain("HOLDS");
});
