// Generates, runs and profiles scenarios with the code of one version of seatrial, for same-scenarios.ts and costs.ts.
// Each message names one of the COMMANDS, and the worker answers with its result.
import { existsSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { claimProcess } from "../src/os/own-process.mjs";

const [checkout, suiteName] = process.argv.slice(2);
/** @param {...string} files the path of a module in this checkout, and its paths in earlier releases */
const load = (...files) =>
  import(pathToFileURL(files.map((file) => join(checkout, "src", file)).find(existsSync) ?? files[0]).href);
/** @type {(folder: string, file: string) => ReturnType<typeof load>} */
const loadHarness = (folder, file) =>
  load(`engine/harness/${folder}/${file}`, `engine/harness/${file}`, `harness/${file}`);

claimProcess();
(await load("runner/loader/hooks/typescript.mjs", "loader/hooks/typescript.mjs")).acceptOwnSources();
const { scenarioOf } = await loadHarness("campaign", "campaign.ts");
const { runScenario } = await loadHarness("run", "run.ts");
const { decode } = await loadHarness("suite", "schema.ts");
const suite = (await load("entries/built-in-suites.ts", "suites/index.ts")).findSuite(suiteName);
(await load("runner/workers/v8-flags.ts")).tuneV8For(suite);

/** @type {unknown[]} */
let stored = [];
let start = process.cpuUsage();

const COMMANDS = {
  /** @param {{ runs: number }} message */
  generate: ({ runs }) =>
    Array.from({ length: runs }, (_, run) => scenarioOf(suite, { seed: 1, profile: suite.profiles.quick }, run)),
  /** @param {{ scenarios: unknown[] }} message */
  store({ scenarios }) {
    stored = scenarios.map((scenario) => decode(suite.schema, scenario, "a stored scenario"));
    start = process.cpuUsage();
    return stored.length;
  },
  /** @param {{ from?: number, to?: number }} message */
  run({ from, to }) {
    const outcomes = stored.slice(from, to).map((scenario) => {
      const { verdict, hash, events, reached } = runScenario(suite, scenario);
      return { verdict: verdict.violation?.property ?? verdict.kind, hash, events, reached: reached.join() };
    });
    const { user, system } = process.cpuUsage(start);
    return { outcomes, seconds: (user + system) / 1e6 };
  },
  /** @param {{ from?: number, to?: number }} message */
  async profile(message) {
    const session = new Session();
    session.connect();
    await session.post("Profiler.enable");
    await session.post("Profiler.start");
    const before = COMMANDS.run({ to: 0 }).seconds;
    const { outcomes, seconds } = COMMANDS.run(message);
    const { profile } = await session.post("Profiler.stop");
    const properties = suite.properties.map((/** @type {{ id: string }} */ { id }) => id);
    return { outcomes, seconds: seconds - before, nodes: profile.nodes, properties };
  },
};

process.on("message", async (/** @type {any} */ message) => {
  process.send?.(await COMMANDS[/** @type {keyof typeof COMMANDS} */ (message.command)](message));
});
