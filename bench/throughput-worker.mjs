// Runs generated scenarios with the code of one version of seatrial, for throughput.ts. Each message names a CPU time;
// the worker runs until it has used that much in all, and answers with its totals.
import { existsSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { claimProcess } from "../src/os/own-process.mjs";

const [checkout, hooks, suiteName] = process.argv.slice(2);
/** @param {string} file */
const load = (file) => import(pathToFileURL(join(checkout, file)).href);

claimProcess();
(await load(hooks)).acceptOwnSources();
// The release has its sources in other folders.
const isRelease = !existsSync(join(checkout, "src/engine"));
/** @param {string} name */
const harnessFile = (name) =>
  [`src/engine/harness/${name}/${name}.ts`, `src/engine/harness/${name}.ts`].find((file) =>
    existsSync(join(checkout, file)),
  ) ?? `src/harness/${name}.ts`;
const { scenarioOf } = await load(harnessFile("campaign"));
const { runScenario } = await load(harnessFile("run"));
const isSimulation = suiteName.includes("/");
if (isSimulation) await load("src/runner/loader/hooks/packages.mjs");
const suite = isSimulation
  ? (await (await load("src/runner/loader/suites.ts")).suitesIn(join(checkout, suiteName)))[0]
  : (await load(isRelease ? "src/suites/index.ts" : "src/entries/built-in-suites.ts")).SUITES.find(
      (/** @type {{ name: string }} */ { name }) => name === suiteName,
    );
if (isSimulation) (await load("src/runner/workers/v8-flags.ts")).tuneV8For(suite);

/** The operations of the current run that succeeded. One that repeats its request (`op3.1`) counts once. */
const completed = new Set();
const counter = {
  id: "bench/completed-operations",
  kind: "always",
  monitor: () => ({
    /**
     * @param {unknown} _process
     * @param {string} id
     * @param {{ kind: string }} response
     */
    onReply(_process, id, response) {
      if (response.kind === "done" && /^op\d/.test(id)) completed.add(id.split(".")[0]);
    },
  }),
};
const counting = { ...suite, properties: [...suite.properties, counter] };
const plan = { seed: 1, profile: suite.profiles.quick };
const totals = { runs: 0, events: 0, operations: 0, faults: 0, seconds: 0 };
const start = process.cpuUsage();

process.on("message", (seconds) => {
  while (totals.seconds < Number(seconds)) {
    completed.clear();
    const scenario = scenarioOf(suite, plan, totals.runs++);
    // The release has only the older name of the field.
    const { verdict, events, struck, faultCounts = struck } = runScenario(counting, scenario);
    const { user, system } = process.cpuUsage(start);
    totals.seconds = (user + system) / 1e6;
    totals.events += events;
    if (verdict.kind === "unknown") continue;
    // Dry runs cost next to nothing, and would inflate the count.
    totals.operations += [...completed].filter((id) => !scenario.workload[Number(id.slice(2))].dryRun).length;
    for (const count of Object.values(faultCounts)) totals.faults += count;
  }
  process.send?.(totals);
});
