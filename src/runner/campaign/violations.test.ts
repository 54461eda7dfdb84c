import { expect, onTestFinished, test, vi } from "vitest";
import type { FoundViolation } from "../../engine/harness/campaign.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import { TERMINATED } from "../abort.ts";
import type { FoundRun } from "../failure-files.ts";
import { ReplayCommands } from "../replay/command.ts";
import type { RunContext } from "./suite-run.ts";
import { ViolationCollector } from "./violations.ts";

function found(run: number, explanation: string, cause: string) {
  const violation = { property: "lamps/converges", explanation, evidence: { cause } };
  const scenario = { faults: [], workload: [], schedule: { kind: "timed" } };
  return { suite: "lamps", run, scenario, violation, hash: `${run}`, events: 1 } as unknown as FoundRun &
    FoundViolation;
}

test("an announced violation is in the row of its cause, or else in the first row of its property", async () => {
  const announced: string[] = [];
  const context = {
    failures: "failures",
    modules: [],
    shrink: false,
    signal: new AbortController().signal,
    progress: { say: (line: string) => announced.push(line), begin: () => {} },
    output: { writeFailure: () => true, remove: () => {} },
    work: { finish: async () => null },
    pool: { run: async () => null },
  };
  const collector = new ViolationCollector(context as unknown as RunContext, { name: "lamps" });
  const firsts = [found(1, "the lamp is missing", "create"), found(2, "the lamp is off", "patch")];
  // Workers finish their runs in any order.
  for (const one of [found(8, "the lamp is dim", "patch"), found(9, "the lamp remains", "delete"), ...firsts])
    collector.saveEarly(one, one.run);
  const groups = firsts.map((first) => ({ first, occurrences: 2 }));
  const rows = await collector.finish(groups, ({ run }) => firsts[run - 1]!);
  expect(announced).toEqual([8, 9, 1].map((run) => expect.stringContaining(`run ${run}:`)));
  expect(rows).toMatchObject([
    { run: 1, otherRuns: [{ run: 9, explanation: "the lamp remains" }] },
    { run: 2, otherRuns: [{ run: 8, explanation: "the lamp is dim" }] },
  ]);
});

test("a row names the violation that remains with the fixes of known findings", async () => {
  const remaining = { property: "lamps/stay-cool", explanation: "the lamp burns" };
  const context = {
    failures: "failures",
    modules: [],
    signal: new AbortController().signal,
    progress: { begin: () => {} },
    output: { writeFailure: () => true },
    work: { finish: async () => null },
    pool: { run: async (kind: string) => (kind === "afterFixes" ? remaining : null) },
  };
  const first = found(1, "the lamp is off", "patch");
  const collector = new ViolationCollector(context as unknown as RunContext, { name: "lamps" });
  const [row] = await collector.finish([{ first, occurrences: 1 }], () => first);
  expect(row!.notes).toEqual([expect.stringContaining("lamps/stay-cool: the lamp burns")]);
});

test.each<[string, string, boolean, RegExp, string?]>([
  ["names the failure file", "", true, /replay failures\/\S+\.json --findings known --shrink$/],
  ["needs no file in CI", "true", true, /^portable$/],
  ["needs no file after SIGTERM", "", true, /^portable$/, TERMINATED],
  ["needs no file if none could be saved", "", false, /^portable$/],
])("after an interrupt, the replay command %s", async (_name, ci, isSaved, command, reason = "interrupted") => {
  vi.stubEnv("CI", ci);
  onTestFinished(() => void vi.unstubAllEnvs());
  const context = {
    failures: "failures",
    modules: [],
    signal: AbortSignal.abort(reason),
    progress: { begin: () => {} },
    output: { writeFailure: () => isSaved },
    work: { finish: async () => null },
  };
  const suite = { name: "lamps" } as AnySuite;
  const commands = new ReplayCommands(suite, { modules: [], findings: ["known"] });
  commands.forViolation = () => "portable";
  const first = found(1, "the lamp is off", "patch");
  const collector = new ViolationCollector(context as unknown as RunContext, suite, commands);
  const [row] = await collector.finish([{ first, occurrences: 1 }], () => first);
  expect(row!.replay).toMatch(command);
});
