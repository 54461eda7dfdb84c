/** Shows that the tests of `properties/invariants.test.ts` can fail. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import type { Patch } from "../../src/engine/harness/edits/bugs.ts";
import { loadBug, patchedBug } from "../../src/runner/bugs/catalogue.ts";
import { PROJECT_ROOT } from "../../src/runner/files/project.ts";
import { patchedSources } from "../../src/runner/loader/patched-suites.ts";
import { copyCheckout, runAsUser } from "../package.ts";

const TESTS = readFileSync(join(PROJECT_ROOT, "properties/invariants.test.ts"), "utf8");

/** Takes the place of Vitest's `test`. It runs one test, and again with the seed and the path that its error prints. */
const RUNNER = String.raw`
async function test(name, body) {
  if (!name.includes(process.argv[2])) return;
  const failure = async () => {
    try {
      await body();
    } catch ({ message, cause }) {
      return { message, counterexample: /Counterexample: .*/.exec(message)?.[0], cause: cause?.message };
    }
    throw new Error("the test passes");
  };
  const first = await failure();
  const [, seed, path] = /seed: (-?\d+), path: "(.*?)"/.exec(first.message);
  assert = (property, parameters) => fc.assert(property, { ...parameters, seed: Number(seed), path, endOnFailure: true });
  console.log(JSON.stringify([first, await failure()]));
}
let { assert } = fc;`;

const copy = mkdtempSync(join(tmpdir(), "seatrial-invariants-"));

beforeAll(() => {
  copyCheckout(copy);
  // Trying the fixes of known findings would take most of the time.
  rmSync(join(copy, "scenarios/findings"), { recursive: true });
  const tests = TESTS.replaceAll("fc.assert", "assert")
    .replace('import { test } from "vitest";', RUNNER)
    .replace('"seatrial"', '"./src/index.ts"')
    .replace('"seatrial/suites"', '"./src/entries/suites.ts"')
    .replace('"seatrial/vitest"', '"./src/vitest.ts"');
  writeFileSync(join(copy, "tests.ts"), tests);
  return () => rmSync(copy, { recursive: true });
});

/** Returns the edits of a seeded bug, or the edit that the README asks its reader to make. */
function patchOf(id: string): Patch {
  if (id !== "README") return patchedBug(loadBug(PROJECT_ROOT, join(PROJECT_ROOT, `scenarios/bugs/${id}.yaml`))).patch;
  const readme = readFileSync(join(PROJECT_ROOT, "README.md"), "utf8");
  const [, path, find, replace] = /```diff\n# (.*)\n-(.*)\n\+(.*)\n```/.exec(readme)!;
  const file = pathToFileURL(join(PROJECT_ROOT, path!)).href;
  return { name: id, edits: [{ file, find: find!, replace: replace! }] };
}

/** Replaces a file of the copy until the test ends. */
function replaceInCopy(path: string, text: string): void {
  const original = readFileSync(join(copy, path));
  onTestFinished(() => writeFileSync(join(copy, path), original));
  writeFileSync(join(copy, path), text);
}

test.each([
  ["one leader", "B01", /✗ raft\/(election-safety|single-vote)/],
  ["one leader", "R01", /✗ raft\/(election-safety|single-vote|monotonic-terms)/],
  ["one leader", "R19", /✗ raft\/(election-safety|elected-by-quorum)/],
  ["one leader", "R23", /✗ raft\/(election-safety|elected-by-quorum)/],
  ["Raft's log", "README", /✗ raft\/commit-only-current-term/],
  ["the store", "B18", /✗ store\/(acknowledged-writes-survive|leader-completeness)/],
  ["the store", "B15", /✗ store\/(committed-entries-stay|snapshots-are-installed)/],
  ["the store", "E02", /✗ store\/(acknowledged-writes-survive|durable-acknowledgements)/],
  ["converge", "B61", /✗ workloads\/replicasets-converge/],
  ["converge", "K59", /✗ workloads\/deployments-converge/],
  ["converge", "HN45", /✗ workloads\/deployments-converge/],
])("the test of %s fails with %s, and its seed and path repeat that", (name, id, cause) => {
  for (const [url, source] of patchedSources([patchOf(id)]))
    replaceInCopy(relative(PROJECT_ROOT, fileURLToPath(url)), source);
  const { status, stdout, stderr } = runAsUser(copy, process.execPath, ["tests.ts", name], {
    NODE_COMPILE_CACHE: join(copy, ".cache"),
  });
  expect(status, stderr).toBe(0);
  const [first, again] = JSON.parse(stdout);
  expect(first.cause).toMatch(cause);
  expect(again).toEqual({ ...first, message: expect.stringContaining("failed after 1 tests") });
});
