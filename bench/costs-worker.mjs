// Prints the CPU profile of generated scenarios. The arguments are the suite and the number of runs.
import { Session } from "node:inspector/promises";
import process from "node:process";
import { claimProcess } from "../src/os/own-process.mjs";
import { acceptOwnSources } from "../src/runner/loader/hooks/typescript.mjs";

claimProcess();
acceptOwnSources();
const { scenarioOf } = await import("../src/engine/harness/campaign/campaign.ts");
const { runScenario } = await import("../src/engine/harness/run/run.ts");
const { loadBuiltIn } = await import("../src/runner/loader/built-in.ts");
const [suite] = await loadBuiltIn([process.argv[2]]);
(await import("../src/runner/workers/v8-flags.ts")).tuneV8For(suite);

const runs = Number(process.argv[3]);
const plan = { seed: 1, profile: suite.profiles.quick };
const scenarios = Array.from({ length: 2 * runs }, (_, run) => scenarioOf(suite, plan, run));
// The first half of the runs only warms the process up.
for (const scenario of scenarios.slice(0, runs)) runScenario(suite, scenario);
const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.start");
const start = process.cpuUsage();
const events = scenarios.slice(runs).reduce((sum, scenario) => sum + runScenario(suite, scenario).events, 0);
const { user, system } = process.cpuUsage(start);
const { profile } = await session.post("Profiler.stop");
const properties = suite.properties.map(({ id }) => id);
console.log(JSON.stringify({ events, seconds: (user + system) / 1e6, nodes: profile.nodes, properties }));
