/** Checks which products each entry point and command of the installed package loads, in all threads together. */
import { cpSync, readdirSync, readFileSync, rmSync } from "node:fs";
import process from "node:process";
import { beforeAll, expect, test } from "vitest";
import { MODULE_TABLE, type ModuleTable } from "../../src/runner/loader/hooks/chunks.ts";
import { InstalledProject } from "../package.ts";

const PRODUCTS = {
  kubernetes: /^(src\/kubernetes|models\/(?!kernel|raft|store|client)|properties\/(?!raft|store))/,
  // The entry point exports `commands`, `withInput` and `NoAnswerError`, which need no sandbox.
  programs: /^src\/programs\/(?!clients\/(client|commands)\.js)/,
  runner: /^src\/runner\//,
};

let project: InstalledProject;
let modules: ModuleTable;

beforeAll(async () => {
  project = await InstalledProject.create();
  const table = project.run("tar", ["-xzOf", "node_modules/seatrial/dist/archives/dist.tar.gz", MODULE_TABLE]);
  modules = JSON.parse(table.stdout);
  cpSync(project.at("node_modules/seatrial/examples"), project.at("examples"), { recursive: true });
  project.write(
    "history.jsonl",
    '{"client":0,"op":"write","value":1,"start":0,"end":1}\n{"client":0,"op":"read","value":1,"start":2,"end":3}\n',
  );
  project.write(
    "web.yaml",
    "{ apiVersion: v1, kind: Pod, metadata: { name: web }, spec: { containers: [{ name: web, image: web }] } }",
  );
});

/** Runs Node, and returns the paths of seatrial's modules that it has loaded. */
function modulesOf(args: readonly string[]) {
  const folder = project.at("loaded");
  rmSync(folder, { recursive: true, force: true });
  const { status, stdout, stderr } = project.run(process.execPath, args, { NODE_V8_COVERAGE: folder });
  // An example may find its bug.
  expect([0, 1], stdout + stderr).toContain(status);
  expect(stderr).not.toContain("Error");
  const scripts = readdirSync(folder).flatMap((file) => JSON.parse(readFileSync(`${folder}/${file}`, "utf8")).result);
  const files = new Set(scripts.map(({ url }) => /\/node_modules\/seatrial\/dist\/([^?]*)/.exec(url)?.[1]));
  return Object.keys(modules).filter((path) => files.has(modules[path]!.chunk));
}

function expectOnly(modules: readonly string[], allowed: readonly string[]) {
  for (const [product, pattern] of Object.entries(PRODUCTS)) {
    const loaded = modules.filter((path) => pattern.test(path));
    if (allowed.includes(product)) expect(loaded, product).not.toEqual([]);
    else expect(loaded, product).toEqual([]);
  }
  expect(modules.length).toBeGreaterThan(0);
}

test.each([
  ["seatrial", []],
  ["seatrial/vitest", ["runner"]],
  ["seatrial/checkers", []],
  ["seatrial/raft", []],
  ["seatrial/store", []],
  ["seatrial/cluster", ["kubernetes"]],
  ["seatrial/suites", ["kubernetes"]],
])("the entry point %s loads only its own products", (entry, allowed) => {
  expectOnly(modulesOf(["--input-type=module", "--eval", `import "${entry}"`]), allowed);
});

test("the entry point seatrial does not load the exhaustive search", () => {
  const modules = modulesOf(["--input-type=module", "--eval", 'import "seatrial"']);
  expect(modules.filter((path) => /^src\/engine\/explorer\/(?!types\.js)/.test(path))).toEqual([]);
});

test.each([
  ["--help", []],
  ["run raft --runs 1 --no-corpus", []],
  ["run store --runs 1 --no-corpus", []],
  ["run examples/two-phase-commit/simulation.ts --runs 1", []],
  ["run examples/replicated-table/simulation.ts --runs 1 --seed 1 --no-shrink", ["programs"]],
  ["run examples/two-phase-commit/simulation.ts --runs 1 --coverage", []],
  ["verify examples/two-phase-commit/simulation.ts --bounds requests=1", []],
  ["replay --suite raft --seed 1 --run 0", []],
  ["check-history history.jsonl --model register", []],
  ["schema result", []],
  ["check web.yaml --incidents none", ["kubernetes"]],
])("seatrial %s loads only its own products", (command, allowed) => {
  expectOnly(modulesOf(["node_modules/.bin/seatrial", ...command.split(" ")]), ["runner", ...allowed]);
});

/** These need a server, input or minutes, so only the imports of their actions are checked. */
test.each([
  ["bisect", []],
  ["bugs", []],
  ["mutate", []],
  ["update-edits", []],
  ["report", []],
  ["list", []],
  ["worker", []],
  ["build", ["programs"]],
  ["init", ["programs"]],
  ["envtest", ["kubernetes"]],
  ["play", ["kubernetes"]],
  ["schedule", ["kubernetes"]],
])("the command %s imports only its own products", (command, allowed) => {
  const file = project.at(`node_modules/seatrial/dist/src/cli/commands/${command}.js`);
  expectOnly(modulesOf([file]), ["runner", ...allowed]);
});
