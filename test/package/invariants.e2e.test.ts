/** Shows that the tests of `properties/invariants.test.ts` can fail. A change of a generator may need new seeds there. */
import { readFileSync, rmSync } from "node:fs";
import { join, relative } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { loadBug, patchedBug } from "../../src/runner/bugs/catalogue.ts";
import { compileForPackage } from "../../src/runner/loader/compile.ts";
import { patchedSources } from "../../src/runner/loader/patched-suites.ts";
import { PROJECT_ROOT } from "../../src/runner/loader/project.ts";
import { InstalledProject } from "../package.ts";

const TESTS = readFileSync(join(PROJECT_ROOT, "properties/invariants.test.ts"), "utf8");

/** Takes the place of Vitest's `test`. It runs one test, and again with the seed and the path that its error prints. */
const RUNNER = String.raw`
function test(name, body) {
  if (!name.includes(process.argv[2])) return;
  const failure = () => {
    try {
      body();
    } catch ({ message, cause }) {
      return { message, counterexample: /Counterexample: .*/.exec(message)?.[0], cause: cause?.message };
    }
    throw new Error("the test passes");
  };
  const first = failure();
  const [, seed, path] = /seed: (-?\d+), path: "(.*?)"/.exec(first.message);
  assert = (property) => fc.assert(property, { seed: Number(seed), path, endOnFailure: true });
  console.log(JSON.stringify([first, failure()]));
}
let { assert } = fc;`;

test.each([
  ["one leader", "B01", /✗ raft\/election-safety/],
  ["committed write", "B18", /✗ store\/(committed-entries-stay|acknowledged-writes-survive)/],
  ["converge", "B61", /✗ workloads\/replicasets-converge/],
  ["converge", "K59", /✗ workloads\/deployments-converge/],
])("the test of %s fails with %s, and its seed and path repeat that", { timeout: 600_000 }, async (name, id, cause) => {
  const project = await InstalledProject.create();
  // Trying the fixes of known findings would take most of the time.
  rmSync(project.at("node_modules/seatrial/scenarios/findings"), { recursive: true });
  const { patch } = patchedBug(loadBug(PROJECT_ROOT, join(PROJECT_ROOT, `scenarios/bugs/${id}.yaml`)));
  for (const [url, source] of patchedSources([patch])) {
    const path = relative(PROJECT_ROOT, fileURLToPath(url));
    project.write(`node_modules/seatrial/${path}`, source);
    project.write(`node_modules/seatrial/dist/${path.replace(/ts$/, "js")}`, await compileForPackage(source));
  }
  const tests = TESTS.replaceAll("fc.assert", "assert").replace('import { test } from "vitest";', RUNNER);
  project.write("tests.mjs", await compileForPackage(tests));
  const { status, stdout, stderr } = project.run(process.execPath, ["tests.mjs", name]);
  expect(status, stderr).toBe(0);
  const [first, again] = JSON.parse(stdout);
  expect(first.cause).toMatch(cause);
  expect(again).toEqual({ ...first, message: expect.stringContaining("failed after 1 tests") });
});
