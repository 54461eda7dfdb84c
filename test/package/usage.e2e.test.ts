import { cpSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { beforeAll, expect, test } from "vitest";
import { PROJECT_ROOT, VERSION } from "../../src/runner/files/project.ts";
import { hashSeatrial } from "../../src/runner/loader/code-identity.ts";
import { InstalledProject } from "../package.ts";

/** A project that has installed seatrial and nothing else. */
let project: InstalledProject;

function node(...args: readonly string[]): string {
  const { status, stdout, stderr } = project.run(process.execPath, args);
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

const seatrial = (...args: readonly string[]): string => node("node_modules/seatrial/src/cli/seatrial.mjs", ...args);

/** The blocks of a page in a language. */
function blocksOf(page: string, language: string): readonly string[] {
  const text = readFileSync(join(PROJECT_ROOT, page), "utf8");
  return [...text.matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)].flatMap(([, of, block]) => (of === language ? block! : []));
}

beforeAll(async () => {
  project = await InstalledProject.create(["@types/node"]);
  const compilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: true,
    skipLibCheck: false,
    noEmit: true,
    module: "nodenext",
    target: "es2023",
    types: ["node"],
    paths: { "@models/*": ["./models/*.ts"] },
  };
  project.write("tsconfig.json", JSON.stringify({ compilerOptions, include: ["*.ts", "models"] }));
});

test("the example of its page prints what the page says", () => {
  const [code] = blocksOf("docs/guides/package.md", "js");
  const [output] = blocksOf("docs/guides/package.md", "");
  project.write("cluster.mjs", code!);
  expect(node("cluster.mjs")).toBe(output);
});

test("a simulation in TypeScript runs with the paths of the project, and its types fit", () => {
  const example = join(PROJECT_ROOT, "examples", "two-phase-commit");
  cpSync(join(example, "machine.ts"), project.at("models", "machine.ts"));
  const simulation = readFileSync(join(example, "simulation.ts"), "utf8");
  project.write("simulation.ts", simulation.replace('"./machine.ts"', '"@models/machine"'));
  expect(seatrial("run", "simulation.ts", "--runs", "5", "--seed", "1", "--workers", "1")).toContain("HOLDS");
  project.write(
    "types.ts",
    `import { type Pod, startCluster } from "seatrial/cluster";
     import { type Machine, type RunResult, runScenario } from "seatrial";
     export const result: RunResult = runScenario({} as never, {} as never);
     export const images = (pod: Pod) => pod.spec.containers.map(({ image }) => image);
     export type Both = [Machine<never>, typeof startCluster];`,
  );
  node(join(PROJECT_ROOT, "node_modules", "typescript", "bin", "tsc"), "--project", ".");
});

test("the compiler reports each mistake in a call of simulate at its option", () => {
  const compiler = join(PROJECT_ROOT, "node_modules", "typescript", "bin", "tsc");
  node(join(PROJECT_ROOT, "test/fixtures/types/check-types.mjs"), compiler, "--ignoreConfig", "--module", "preserve");
});

test("a JavaScript simulation imports TypeScript in a project without a tsconfig.json", async () => {
  const plain = await InstalledProject.create();
  // Node cannot strip an enum.
  plain.write(
    "machine.ts",
    `import { defineMachine } from "seatrial";
     enum Role { Follower }
     export const machine = defineMachine({ state: { role: Role.Follower } });`,
  );
  plain.write("all.mjs", 'export * from "./machine.ts";');
  plain.write(
    "simulation.mjs",
    `import { always, simulate } from "seatrial";
     import { machine } from "./all.mjs";
     const follows = always("follows", (nodes) => nodes.every(({ state }) => state.role === 0));
     simulate("idle", { machine, processes: ["a"], properties: [follows] });`,
  );
  const { stdout, stderr } = plain.seatrial(["run", "simulation.mjs", "--runs", "3", "--seed", "1", "--workers", "1"]);
  expect(stdout + stderr).toContain("HOLDS");
});

test("the first simulation of a project runs as it is written", () => {
  const server = 'require("node:http").createServer((_, response) => response.end("hello")).listen(80);';
  project.write("src/server.js", server);
  expect(seatrial("init")).toContain("Wrote project.simulation.mjs: src/server.js on three hosts");
  expect(seatrial("run", "project.simulation.mjs", "--runs", "3", "--seed", "1", "--workers", "1")).toContain("HOLDS");
});

test("a seeded bug is planted in the compiled models", () => {
  const found = seatrial("bugs", "B01", "--no-shrink", "--seed", "1", "--workers", "1");
  expect(found).toMatch(/^B01 +yes +raft\/election-safety/m);
});

test("a seeded bug can edit a file of `src`, in a run and in its page", () => {
  const file = "src/raft-suites/raft/suite.ts";
  const find = "export const raftSuite";
  const edits = [{ file, find, replace: `console.log("The edit applies.");\n${find}` }];
  const about = { id: "U01", title: "It prints", suite: "raft", source: "a test", faults: "none" };
  project.write("scenarios/bugs/U01.yaml", JSON.stringify({ ...about, violates: ["raft/election-safety"], edits }));
  const run = ["--suite", "raft", "--seed", "1", "--run", "0"];
  expect(seatrial("replay", ...run, "--bug", "U01", "--html", "run.html")).toContain("The edit applies.");
  expect(project.read("run.html").includes('console.log("The edit applies.")')).toBe(true);
});

test("the package has the hash of its checkout, so that they can share a queue", () => {
  expect(hashSeatrial(project.at("node_modules", "seatrial"))).toBe(hashSeatrial(PROJECT_ROOT));
});

test("the package has at most 8,000 files, which take at most 50 MB in blocks of 4 KB", () => {
  const root = project.at("node_modules", "seatrial");
  const entries = readdirSync(root, { recursive: true, encoding: "utf8" }).map((path) => statSync(join(root, path)));
  const files = entries.filter((entry) => entry.isFile());
  const blocks = files.reduce((sum, { size }) => sum + Math.ceil(size / 4096), 0);
  expect(files.length).toBeLessThanOrEqual(600);
  expect((blocks * 4096) / 2 ** 20).toBeLessThanOrEqual(28);
});

test("npx finds the command, and the package has no test and no helper of tests", () => {
  expect(project.run("npx", ["--no", "--", "seatrial", "--version"])).toMatchObject({
    status: 0,
    stdout: `${VERSION}\n`,
  });
  const files = readdirSync(project.at("node_modules", "seatrial"), { recursive: true, encoding: "utf8" });
  expect(files).toContain("dist/src/cli/main.js");
  expect(files.filter((file) => /\.test\.[jt]s$|^(dist\/)?(test\/|src\/cli\/[\w-]*testing\.)/.test(file))).toEqual([]);
});

test("the command of a checkout needs nothing compiled, and gives the project its own sources", () => {
  rmSync(project.at("node_modules", "seatrial"), { recursive: true });
  const program = join(PROJECT_ROOT, "src", "cli", "seatrial.mjs");
  const args = ["run", "simulation.ts", "--runs", "5", "--seed", "1", "--workers", "1"];
  expect(node(program, ...args)).toContain("HOLDS");
});
