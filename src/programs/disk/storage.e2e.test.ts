import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findIneffectiveFaults } from "../../engine/harness/campaign/fault-trials.ts";
import { runScenario } from "../../engine/harness/run/run.ts";
import { decode } from "../../engine/harness/suite/schema.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { isProcessStart } from "../../engine/narration/faults.ts";
import type { TraceEntry } from "../../engine/simulator/trace.ts";
import { always, eventually, simulate } from "../../index.ts";
import { ProgramNarrator } from "../program-narrator.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";

function suiteOf(source: string, options: object = {}): AnySuite {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-disk-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "node_modules/wrapper"), { recursive: true });
  writeFileSync(
    join(folder, "node_modules/wrapper/index.js"),
    'exports.put = (path) => require("fs").writeFileSync(path, "x");',
  );
  const program = join(folder, "main.cjs");
  writeFileSync(program, `const fs = require("fs"); const isFirst = !fs.existsSync("/data/a");\n${source}`);
  const runs = eventually<ProgramTypes>("it runs", (nodes) => nodes.every(({ state }) => state.exitCode === null));
  return simulate("disk", { program, nodes: 1, properties: [runs], ...options });
}

function run(source: string, faults: readonly object[], options?: object) {
  const suite = suiteOf(source, options);
  const narrator = new ProgramNarrator();
  const story = [] as string[];
  const phases = { chaosMs: 2000, settleMs: 5000 };
  const data = { suite: "disk", phases, faults: faults.map((fault) => ({ target: "n1", ...fault })) };
  const tell = (entry: TraceEntry<ProgramTypes>) => {
    for (const { what } of isProcessStart(entry) ? narrator.tellStart(entry) : narrator.tell(entry)) story.push(what);
  };
  const { verdict, excuse, faultCounts, virtualUs } = runScenario(suite, decode(suite.schema, data, "a test"), {
    trace: { tell },
  });
  const printed = story.filter((line) => line.startsWith("prints ")).map((line) => line.slice("prints ".length));
  return { verdict: verdict.kind, excuse, faultCounts, virtualUs, story, printed };
}

const killAt = (detail: string) => ({ kind: "kill", downMs: 10, on: { effect: "persist", detail, edge: "before" } });

test("modification times survive a restart", () => {
  const { printed } = run(
    `if (isFirst) { fs.writeFileSync("/data/a", "x"); fs.mkdirSync("/data/lock"); fs.utimesSync("/data/lock", 7, 7); }
     console.log(fs.statSync("/data/a").mtimeMs, fs.statSync("/data/lock").mtimeMs);`,
    [{ kind: "kill", atMs: 500, downMs: 500 }],
  );
  expect(printed).toEqual([expect.stringMatching(/ 7000$/), printed[0]]);
});

test("a fault reaches the calls of the first step", () => {
  const source = `if (isFirst) fs.writeFileSync("/data/a", "x"); else console.log(fs.statSync("/data/a").size);`;
  expect(run(source, [killAt("file write /data/a")]).printed).toEqual(["0"]);
});

test("nobody sees the output that would have followed an interrupted call", () => {
  const source = `setTimeout(() => { fs.writeFileSync("/data/a", "x"); console.log("stored", isFirst); }, 100);`;
  expect(run(source, [killAt("file write")]).printed).toEqual(["stored false"]);
});

test("a program that stops at an error starts again, and the story names the line of an asynchronous call", () => {
  const source = `setInterval(() => fs.appendFile("/data/a", "x", (error) => { if (error) throw error; }), 100);`;
  const { story, ...result } = run(source, [{ kind: "fullDisk", durationMs: 500, afterCalls: 2 }]);
  expect(result).toMatchObject({ verdict: "holds", excuse: null });
  expect(story).toContain("gets ENOSPC from write of /data/a at main.cjs:2");
  expect(story).toContain("ends with exit code 1");
  expect(story).toContain("finds /data/a with all 1 byte");
});

test("a program that cannot start after the errors have ended is violated", () => {
  const source = `if (!isFirst) JSON.parse(fs.readFileSync("/data/a"));
    setInterval(() => fs.writeFileSync("/data/a", "{}"), 100);`;
  expect(run(source, [{ kind: "fullDisk", atMs: 150, durationMs: 100 }]).verdict).toBe("violated");
});

test("a program may refuse a damaged file with an error, and only one host is damaged", () => {
  const exiting = (code: number) => `if (isFirst) fs.writeFileSync("/data/a", "x"); else process.exit(${code});`;
  const faults = ["n1", "n2"].map((target, i) => ({ kind: "corrupt", atMs: 100 + i, target }));
  expect(run(exiting(1), faults, { nodes: 2 })).toMatchObject({
    verdict: "holds",
    excuse: "n1 has stopped with an error after its disk failed",
    faultCounts: { corrupt: 1 },
  });
  expect(run(exiting(0), faults).verdict).toBe("violated");
});

test("disk faults count as ineffective for a program without files", () => {
  const faults = ["fullDisk", "diskError", "corrupt"];
  const suite = suiteOf("", { faults });
  expect(findIneffectiveFaults(suite, { seed: 1, profile: suite.profiles["smoke"] } as never, faults)).toEqual(faults);
});

test.each([
  [{ kind: "fullDisk" }, 'fs.writeSync(fd, "y", 0)', 'fs.writeSync(fd, "y")'],
  [{ kind: "fullDisk" }, "", 'fs.writeSync(fd, "y".repeat(5000))'],
  [{ kind: "diskError", calls: "sync" }, 'fs.writeSync(fd, "y")', "fs.fsyncSync(fd)"],
  [{ kind: "hungDisk" }, 'fs.writeSync(fd, "y")', "fs.fsync(fd, () => {})"],
])("%o counts only if it affects a call", (fault, ...calls) => {
  const counts = calls.map((call) => {
    const source = `const fd = fs.openSync("/data/a", "w"); fs.writeSync(fd, "x"); setTimeout(() => {${call}}, 100);`;
    return run(source, [{ ...fault, atMs: 50, durationMs: 100 }]).faultCounts;
  });
  expect(counts).toEqual([{}, { [fault.kind]: 1 }]);
});

const STORE = `const fd = fs.openSync("/data/a", "w"); fs.writeSync(fd, "x"); fs.fsyncSync(fd);
  exports.isStored = true; console.log("stored");`;
const LATER = `setTimeout(() => { ${STORE} }, 100);`;
const PAUSE = { kind: "pause", durationMs: 500, on: killAt("file write").on };

test.each([
  ["a hanging fsync", LATER, { kind: "hungDisk", durationMs: 500 }],
  ["a slow step", LATER, { kind: "slow", durationMs: 500, stepUs: 400_000 }],
  ["a pause at a write", LATER, PAUSE],
  ["a pause in the first step", STORE, PAUSE],
])("properties see a step's state after %s, unless the power fails meanwhile", (_, store, delay) => {
  const isUnseen = always<ProgramTypes>("unseen", (nodes) => nodes.every(({ state }) => !state.exports.isStored));
  // The steps of the second host make the condition run during the delay.
  const source = `if (require("os").hostname() === "n2") setInterval(() => {}, 50); else { ${store} }`;
  const options = { nodes: 2, properties: [isUnseen] };
  expect(run(source, [delay], options)).toMatchObject({ verdict: "violated", printed: ["stored"] });
  // Only the next start violates the property.
  const { virtualUs, ...result } = run(source, [delay, { kind: "crash", atMs: 300, downMs: 700 }], options);
  expect(result).toMatchObject({ verdict: "violated", printed: ["stored"] });
  expect(virtualUs).toBeGreaterThan(1_000_000);
});

test("the story of a loss names the caller of a package, and a rename without an fsync", () => {
  const source = `require("wrapper").put("/data/b"); fs.renameSync("/data/b", "/data/a");`;
  const { story } = run(
    source,
    [1, 2, 3, 4, 5, 6].map((i) => ({ kind: "crash", atMs: 200 * i, downMs: 10 })),
  );
  expect(story.join("\n")).toContain(
    "wrapper/index.js:1 (called from main.cjs:2), and not synced before the file's rename",
  );
});

test("a preallocated file needs no memory for its zeros", () => {
  const source = `const [fd, bytes] = [fs.openSync("/data/a", "w+"), Buffer.alloc(3, 9)];
    fs.ftruncateSync(fd, 2 ** 45); fs.writeSync(fd, "x"); fs.readSync(fd, bytes, 0, 3, 0); console.log(bytes.join());`;
  expect(run(source, []).printed).toEqual(["120,0,0"]);
});
