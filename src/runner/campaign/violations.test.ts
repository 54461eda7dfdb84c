import { expect, onTestFinished, test, vi } from "vitest";
import { BatchCollector, type FoundViolation, joinBatches } from "../../engine/harness/campaign/campaign.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { ReplayCommands } from "../replay/command.ts";
import type { FoundRun } from "../scenarios/failure-files.ts";
import { TERMINATED } from "../tasks/abort.ts";
import { Deadline } from "./deadline.ts";
import type { RunContext } from "./suite-run.ts";
import { ViolationCollector } from "./violations.ts";

/** @param command the replay command that needs no file. Without it, each row's command names its failure file */
function collectorFor(context: object, command: string | null = null): ViolationCollector {
  const suite = { name: "lamps", properties: [] } as unknown as AnySuite;
  const commands = new ReplayCommands(suite, { modules: [], findings: ["known"] });
  commands.forViolation = () => command;
  return new ViolationCollector({ ...context, deadline: Deadline.NONE } as RunContext, suite, commands);
}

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
  const collector = collectorFor(context);
  const firsts = [found(1, "the lamp is missing", "create"), found(2, "the lamp is off", "patch")];
  // Workers finish their runs in any order.
  for (const one of [found(8, "the lamp is dim", "patch"), found(9, "the lamp remains", "delete"), ...firsts])
    collector.saveEarly(one, one.run);
  const groups = firsts.map((first) => ({ first, occurrences: 2 }));
  const rows = await collector.finish(groups, ({ run }) => firsts[run - 1]!);
  expect(announced).toEqual(
    ["is dim", "remains", "is missing"].map((words) => expect.stringContaining(`the lamp ${words}`)),
  );
  expect(rows).toMatchObject([
    { run: 1, otherRuns: [{ run: 9, explanation: "the lamp remains" }] },
    { run: 2, otherRuns: [{ run: 8, explanation: "the lamp is dim" }] },
  ]);
});

/** Reports one run for each pair of an explanation and a fault site. */
async function report(cases: readonly (readonly [string, string])[]) {
  const lines: string[] = [];
  const files = new Set<string>();
  const finish = vi.fn(async () => null);
  const context = {
    failures: "failures",
    modules: [],
    shrink: true,
    signal: new AbortController().signal,
    progress: { say: (line: string) => lines.push(line), begin: () => {} },
    output: { writeFailure: (file: string) => files.add(file), remove: (file: string) => files.delete(file) },
    work: { finish },
    pool: { run: async () => null },
  };
  const violations = cases.map(([explanation, faultSite], run) => {
    const one = found(run, explanation, "");
    return { ...one, violation: { ...one.violation, evidence: { faultSite, injectedFaults: "failedWrite" } } };
  });
  const collector = collectorFor(context);
  for (const one of violations) collector.saveEarly(one, one.run);
  const tally = new BatchCollector({ causesOnly: true });
  tally.add({ ...joinBatches([]), violations });
  return { lines, files, finish, rows: await collector.finish(tally.causes(), ({ run }) => violations[run]!) };
}

test("each cause gets a live line, a row, a failure file and a command, but only five are shrunk", async () => {
  const causes = ["off", "dim", "hot", "red", "old", "wet", "odd"].map((word) => [word, `${word}.go`] as const);
  const { lines, files, finish, rows } = await report([...causes, ["wet", "roof.go"]]);
  expect([lines.length, files.size, finish.mock.calls.length]).toEqual([7, 8, 5]);
  expect(rows.map(({ replay }) => replay)).toEqual(causes.map((_, run) => expect.stringContaining(`-${run}.json`)));
  expect(rows.filter(({ otherRuns }) => otherRuns)).toMatchObject([
    { run: 5, occurrences: 2, isAbridged: true, otherRuns: [{ run: 7, scenarioFile: expect.any(String) }] },
  ]);
});

test.each([
  ["the lamp is off", "the lamp is missing"],
  ["bulbs[0].color is unset; wires[0] is cut", "bulbs[0].power is unset; wires[0] is cut"],
])("faults at one place have two causes if they end in %j and %j", async (...explanations) => {
  const { rows } = await report(explanations.map((explanation) => [explanation, "lamp.go"]));
  expect(rows.map(({ explanation }) => explanation)).toEqual(explanations);
});

test("the live line names the injected faults", async () => {
  const { lines } = await report([["the lamp is off", "lamp.go"]]);
  expect(lines).toEqual(['Found a violation of "lamps/converges": the lamp is off (injected: failedWrite)']);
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
  const collector = collectorFor(context);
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
  const first = found(1, "the lamp is off", "patch");
  const collector = collectorFor(context, "portable");
  const [row] = await collector.finish([{ first, occurrences: 1 }], () => first);
  expect(row!.replay).toMatch(command);
});
