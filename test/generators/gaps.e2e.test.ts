/** Checks that default campaigns give each search, sort and comparison of some models operands that show its mistakes. */
import { readFileSync } from "node:fs";
import process from "node:process";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { scenarioOf } from "../../src/engine/harness/campaign/campaign.ts";
import { runScenario } from "../../src/engine/harness/run/run.ts";
import { componentScenariosOf } from "../../src/engine/searches/component-runs.ts";
import { loadProbedSuite } from "./probed-suite.ts";

const ACCEPTED = Object.values<string[]>(parse(readFileSync(new URL("gaps.yaml", import.meta.url), "utf8"))).flat();
const WORKLOADS = ["replicaset", "deployment", "statefulset", "daemonset", "job"];

/**
 * Makes the runs of a default campaign until every probe is exercised, and expects that to happen. In a suite with
 * components, only their runs count, because a campaign has too few whole clusters to meet a rare input reliably.
 *
 * @param paths the beginnings of paths in `models`
 */
async function expectNoGaps(suite: string, paths: readonly string[], components?: readonly string[]): Promise<void> {
  const { original, probed, probes } = await loadProbedSuite(suite, paths);
  const entries = ACCEPTED.filter((entry) => paths.some((path) => entry.startsWith(path)));
  expect(
    entries.filter((entry) => !probes.some(({ name }) => name.startsWith(entry))),
    "outdated entries of gaps.yaml",
  ).toEqual([]);
  let open = probes.filter(({ name }) => !entries.some((entry) => name.startsWith(entry)));
  expect(open).not.toEqual([]);
  const plan = { seed: 1, profile: original.profiles["quick"]! };
  for (let run = 0; run < plan.profile.runs && open.length > 0; run++) {
    if (components === undefined) runScenario(probed, scenarioOf(original, plan, run));
    else
      for (const scenario of componentScenariosOf(original, plan, run))
        if (components.includes((scenario as { component?: string }).component!))
          runScenario({ ...probed, properties: [] }, scenario);
    open = open.filter(({ isExercised }) => !isExercised);
  }
  expect(open.map(({ name, isReached }) => `${name}${isReached ? "" : " (never reached)"}`)).toEqual([]);
}

test("the filters of ports, taints and node affinity meet lists whose elements differ", () =>
  expectNoGaps(
    "scheduler",
    ["scheduler/plugins/node-ports", "scheduler/framework/taints", "scheduler/framework/node-affinity"],
    ["scheduler"],
  ));

test.for<Parameters<typeof expectNoGaps>>([
  ["raft", ["raft/"]],
  ["scheduler", ["scheduler/"], ["scheduler", "scheduling-queue"]],
  ["control-plane", [...WORKLOADS, "shared"].map((name) => `controllers/${name}/`), WORKLOADS],
])("the generators of %s have only the listed gaps", { timeout: 600_000 }, (row, { skip }) => {
  skip(process.env["SEATRIAL_TEST_GENERATORS"] !== "1", "SEATRIAL_TEST_GENERATORS=1 runs it");
  return expectNoGaps(...row);
});
