// Verifies a protocol with the given number of participants or clients, for verify.ts, and prints the figures as JSON.
import process from "node:process";
import { fileURLToPath } from "node:url";
import { acceptOwnSources } from "../src/runner/loader/hooks/typescript.mjs";

acceptOwnSources();
const { scenarioOf } = await import("../src/engine/harness/campaign/campaign.ts");
const { runSearch } = await import("../src/engine/searches/exhaustive-search.ts");
const { planSearches } = await import("../src/engine/harness/campaign/search-plan.ts");
const { suitesIn } = await import("../src/runner/loader/suites.ts");

process.env["PARTICIPANTS"] = process.argv[2];
process.env["PROTOCOL"] = process.argv[3];
const [suite] = await suitesIn(fileURLToPath(new URL("./verify-simulation.mjs", import.meta.url)));
if (suite?.exploration === undefined) throw new Error("the simulation cannot be explored");
const verification = planSearches(suite.exploration, suite.bounds ?? [], 2 ** 30);
const plan = { profile: suite.profiles["quick"], seed: 1 };
const started = performance.now();
const resident = process.memoryUsage.rss();
const { search } = runSearch(suite, verification, 0, scenarioOf(suite, plan, 0), () => true);
const seconds = (performance.now() - started) / 1000;
if (search.end !== "complete") throw new Error(`the search has ended early: ${search.end}`);
const bytes = process.resourceUsage().maxRSS * 1024 - resident;
process.stdout.write(JSON.stringify({ states: search.states, seconds, bytes }));
