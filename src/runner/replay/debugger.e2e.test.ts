import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { inProcess, Reports } from "../../../test/cli.ts";
import { Debuggee, type Place } from "../../../test/inspector.ts";
import { InstalledProject } from "../../../test/package.ts";
import { PROJECT_ROOT } from "../files/project.ts";

/** The `skipFiles` of docs/guides/debugging.md, as regular expressions. */
const SKIPPED = ["^node:", "/src/engine/", "/src/api/", "/models/kernel/"];
const WAITING = "waiting for a debugger";

const RAFT = "suite: raft\nsystem: { voters: 3 }\nphases: { chaosMs: 10 }\n";
const MACHINE = `suite: two-phase-commit
module: examples/two-phase-commit/simulation.ts
workload: [{ kind: request, atMs: 1, to: coordinator }]
phases: { chaosMs: 10 }
`;
const PROGRAM = `suite: replicated-table
module: examples/replicated-table/simulation.ts
workload: [{ kind: request, atMs: 500, to: n1 }]
phases: { chaosMs: 1000 }
`;

const files = new Reports();
afterAll(() => files.remove());

function scenarioFile(text: string): string {
  writeFileSync(files.at("scenario.yaml"), text);
  return files.at("scenario.yaml");
}

/** Returns the line of the source at a place. */
function sourceAt({ url, line }: Place): string {
  return readFileSync(fileURLToPath(url), "utf8").split("\n")[line - 1]!;
}

/** Steps into calls until the debugger has left the stop's own file. */
async function stepIntoMachine(debuggee: Debuggee): Promise<Place> {
  for (let steps = 0; steps < 10; steps++) {
    await debuggee.send("Debugger.stepInto");
    const place = debuggee.placeOf(await debuggee.paused());
    if (!/\/replay\/debugger\.[jt]s$/.test(place.url)) return place;
  }
  throw new Error("the debugger has not left the stop");
}

async function installedRoot(): Promise<string> {
  const project = await InstalledProject.create();
  project.write("package.json", '{ "type": "module" }');
  for (const name of ["two-phase-commit", "replicated-table"])
    cpSync(join(PROJECT_ROOT, "examples", name), project.at("examples", name), { recursive: true });
  return project.path;
}

describe.each([
  ["a checkout", async () => PROJECT_ROOT, "src/cli/seatrial.mjs"],
  ["the installed package", installedRoot, "node_modules/seatrial/src/cli/seatrial.mjs"],
])("a replay in %s", (_name, rootOf, program) => {
  let root: string;
  beforeAll(async () => {
    root = await rootOf();
  });

  function replay(flag: string, scenario: string, ...options: readonly string[]): Debuggee {
    const debuggee = new Debuggee(root, [flag, program, "replay", scenarioFile(scenario), ...options]);
    onTestFinished(() => debuggee.kill());
    return debuggee;
  }

  test("waits under --inspect at the event, steps into a built-in model, and keeps its hash", async () => {
    const debuggee = replay("--inspect=127.0.0.1:0", RAFT, "--break-at", "2", "--json", "--verbose");
    await debuggee.attach(WAITING, SKIPPED);
    const stop = await debuggee.paused();
    const locals = await debuggee.evaluate(stop, "({ event, process: processId, kind: input.kind, from: input.from })");
    const place = await stepIntoMachine(debuggee);
    expect(place.url).toMatch(/(?<!\/dist)\/models\/raft\/[\w-]+\.ts$/);
    // A package has the source only in its map.
    const url = pathToFileURL(PROJECT_ROOT + place.url.slice(place.url.lastIndexOf("/models/"))).href;
    expect(sourceAt({ ...place, url })).toMatch(/input/);
    expect(await debuggee.finish()).toBe(0);
    // The trace comes from a second run, in a worker.
    const events = debuggee.output.match(/^\{"event":2,.*/gm)!.map((line) => JSON.parse(line));
    expect(events[0]).toMatchObject(locals as object);
    const hashOf = (output: string) => /; hash (\w+)/.exec(output)![1];
    expect(hashOf(debuggee.output)).toBe(hashOf((await inProcess(["replay", scenarioFile(RAFT), "--verbose"])).stdout));
  });

  test("stops under --inspect-brk once, and steps into a user's TypeScript machine", async () => {
    const debuggee = replay("--inspect-brk=127.0.0.1:0", MACHINE, "--break-at", "2");
    await debuggee.attach("Debugger listening", SKIPPED);
    await debuggee.paused();
    await debuggee.send("Debugger.resume");
    const stop = await debuggee.paused();
    expect(await debuggee.evaluate(stop, "[processId, input.body.kind, state.log]")).toEqual([
      "coordinator",
      "begin",
      {},
    ]);
    const place = await stepIntoMachine(debuggee);
    expect(place.url).toMatch(/two-phase-commit\/machine\.ts$/);
    expect(sourceAt(place)).toContain("turn.state.votes = ");
    expect(await debuggee.finish()).toBe(0);
    expect(debuggee.output.match(/stops before event 2/g)).toHaveLength(1);
    expect(debuggee.output).not.toContain(WAITING);
  });

  test("opens an inspector itself, and hits a breakpoint on one host of a Node program", async () => {
    const debuggee = replay("--inspect-port=0", PROGRAM, "--break-at", "1");
    await debuggee.attach(WAITING);
    await debuggee.paused();
    const source = readFileSync(join(PROJECT_ROOT, "examples/replicated-table/server.ts"), "utf8");
    const line = 1 + source.split("\n").findIndex((text) => text.includes("table.set(key, value)"));
    await debuggee.breakAt("replicated-table/server.ts", line, 'process.env.HOSTNAME === "n2"');
    await debuggee.send("Debugger.resume");
    const frame = await debuggee.paused();
    expect(sourceAt(debuggee.placeOf(frame))).toContain("table.set(key, value)");
    expect(await debuggee.evaluate(frame, 'request.headers["x-from-peer"]')).toBe("yes");
    expect(await debuggee.finish()).toBe(0);
  });
});

test("a replay says so if the run ends before the event", async () => {
  const args = [
    "--inspect=127.0.0.1:0",
    "src/cli/seatrial.mjs",
    "replay",
    scenarioFile(RAFT),
    "--break-at",
    "1,000,000",
  ];
  const debuggee = new Debuggee(PROJECT_ROOT, args);
  expect(await debuggee.finish()).toBe(2);
  expect(debuggee.output).toMatch(/--break-at 1000000: the run has only \d+ events/);
});
