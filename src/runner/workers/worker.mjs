// The start of a worker thread. It returns errors as values: if the pool throws, the thread itself has died.
import { workerData } from "node:worker_threads";
import "../loader/hooks/packages.mjs";
import "../loader/hooks/edits.mjs";
import { acceptOwnSources } from "../loader/hooks/typescript.mjs";

acceptOwnSources();

/** @type {import("../coverage/meter.ts").ThreadCoverage | undefined} */
let meter;

/** @param {{ kind: import("../tasks/tasks.ts").TaskKind, input: never }} task */
export default async function run({ kind, input }) {
  try {
    // Before worker.ts, which imports models.
    if (workerData.coverage !== undefined)
      meter ??= new (await import("../coverage/meter.ts")).ThreadCoverage(workerData.coverage);
    return await (await import("./worker.ts")).performAndMeasure(kind, input, meter);
  } catch (error) {
    return { error: describe(error) };
  }
}

// The same as describeError in harness/campaign.ts, which cannot be used here: it may be what could not be loaded.
/** @param {unknown} error */
function describe(error) {
  if (!(error instanceof Error)) return String(error);
  const calls = [...(error.stack ?? "").matchAll(/\n\s+at (.*)/g)].map(([, call]) => call);
  const [place, ...callers] = calls.filter((call) => !call.includes("node:")).slice(0, 8);
  const told = place === undefined ? "" : ` (at ${place})`;
  return [`${error.name}: ${error.message}${told}`, ...callers.map((call) => `    at ${call}`)].join("\n");
}
