import { describe, expect, test } from "vitest";
import { COUNTER } from "../../../../test/cli.ts";
import { longTest } from "../../../../test/long-cases.ts";
import { randomUniform } from "../../simulator/random.ts";
import { varyScenario } from "../shrinking/variations.ts";
import type { Scenario } from "../suite/scenario.ts";
import { scenarioOf } from "./campaign.ts";
import { compareWithBase, type History, type Outcome, type Versions } from "./comparison.ts";

const TIMED = scenarioOf(COUNTER, { seed: 1, profile: COUNTER.profiles["quick"]! }, 3);
const SCRIPT: Scenario = { ...TIMED, schedule: { kind: "script", allows: [], events: [{ kind: "wait", ms: 100 }] } };
const VIOLATION = { property: "p", explanation: "m1 has 2 leaders", evidence: {}, event: 1, atUs: 1 };
const FAILS: Outcome = { kind: "violated", hash: "other", property: "p", explanation: "m3 has 4 leaders" };
const HOLDS: Outcome = { kind: "holds" };

type Code = (scenario: Scenario) => Outcome;

/** Code with a bug that a share of all seeds shows. Bugs with different salts show at unrelated seeds. */
const withBug =
  (share: number, salt: number, otherwise: Code = () => HOLDS): Code =>
  (scenario) =>
    randomUniform(scenario.seed, salt, 0) < share ? FAILS : otherwise(scenario);

const inFunction = (name: string): Outcome => ({ ...FAILS, hash: name, function: { name, file: "machine.ts" } });

function compare(base: Code, change: Code, scenario = TIMED, limits: Partial<Versions> = {}, history?: History) {
  const versions = {
    suite: COUNTER,
    runAtBase: async (one: Scenario) => base(one),
    runWithChange: async (one: Scenario) => change(one),
    decisiveFunction: async () => ({ name: "vote", file: "machine.ts" }),
    goesOn: () => true,
    hasBudget: () => true,
    ...limits,
  };
  return compareWithBase({ scenario, violation: VIOLATION, hash: "found", events: 100 }, versions, history);
}

/** Returns how many of 50 violations of the change are pre-existing. */
async function countPreexisting(base: Code, change: Code, isFound: (one: Scenario) => boolean = () => true) {
  let found = 0;
  let preexisting = 0;
  const history: History = new Map();
  for (let seed = 1; found < 50; seed++) {
    const scenario = { ...TIMED, seed };
    if (change(scenario).kind === "holds" || !isFound(scenario)) continue;
    found++;
    if ((await compare(base, change, scenario, undefined, history)).kind === "preexisting") preexisting++;
  }
  return preexisting;
}

describe("a violation", () => {
  test("is pre-existing after one run if the base has the identical run", async () => {
    const comparison = await compare(
      () => ({ ...FAILS, hash: "found" }),
      () => expect.unreachable(),
    );
    expect(comparison).toEqual({ kind: "preexisting", reason: "The base has the identical run." });
  });

  longTest.each([0.03, 0.3, 1])(
    "of an old bug in %f of the runs is pre-existing after a change of timing",
    async (share) => {
      expect(await countPreexisting(withBug(share, 1), withBug(share, 2))).toBe(50);
    },
  );

  longTest("of a rare new bug is new, although a frequent old bug fails in the same way", async () => {
    const base = withBug(0.4, 1);
    expect(await countPreexisting(base, withBug(0.01, 2, base), (one) => base(one).kind === "holds")).toBe(0);
  });

  test("is not compared with a base whose runs are all undecided", async () => {
    const comparison = await compare(
      () => ({ kind: "undecided", reason: "too long" }),
      () => FAILS,
    );
    expect(comparison).toEqual({ kind: "uncompared", reason: expect.stringContaining("is undecided: too long") });
  });

  test("whose variations fail in both versions is pre-existing only if their timing differs", async () => {
    const base: Code = (one) => (one === TIMED ? HOLDS : FAILS);
    expect(await compare(base, () => ({ ...FAILS, hash: "later" }))).toMatchObject({ kind: "preexisting" });
    expect(await compare(base, () => FAILS)).toMatchObject({ kind: "undecided" });
  });

  test("is pre-existing after a partial fix", async () => {
    const { kind } = await compare((one) => (one === TIMED ? HOLDS : FAILS), withBug(0.01, 2));
    expect(kind).toBe("preexisting");
  });

  test("is new if the change makes an old bug clearly more frequent", async () => {
    const base = withBug(0.3, 1);
    expect(await countPreexisting(base, withBug(0.9, 2), (one) => base(one).kind === "holds")).toBeLessThan(5);
  });

  test("is new if the scenario fails at the base in another function, which the change still has", async () => {
    const change = withBug(0.3, 1, () => inFunction("commit"));
    const { kind, reason } = await compare(
      () => inFunction("commit"),
      (one) => (change(one) === FAILS ? inFunction("vote") : change(one)),
    );
    expect(kind).toBe("new");
    expect(reason).toContain("The decisive step is in vote (machine.ts), but at the base in commit (machine.ts).");
  });

  test("is undecided if its function may only have been renamed", async () => {
    const { kind } = await compare(
      () => inFunction("elect"),
      () => inFunction("vote"),
    );
    expect(kind).toBe("undecided");
  });

  test("is not compared if its scenario does not fit the base", async () => {
    const comparison = await compare(
      () => ({ kind: "unfit", reason: "faults.0: unknown" }),
      () => FAILS,
    );
    expect(comparison).toEqual({
      kind: "uncompared",
      reason: "The scenario does not fit the base: faults.0: unknown.",
    });
  });

  test.each<[Outcome, string]>([
    [HOLDS, "holds at the base. In 4 variations of its timing, this failure occurs 0 times at the base and 4 times"],
    [{ ...FAILS, property: "q" }, "violates another property, q"],
    [{ ...FAILS, hash: "base", explanation: "nobody leads" }, "in another way: nobody leads"],
    [{ ...FAILS, kind: "known", hash: "found" }, "a known finding explains"],
  ])("is new if the base answers %j", async (outcome, reason) => {
    expect(
      await compare(
        () => outcome,
        () => FAILS,
      ),
    ).toEqual({ kind: "new", reason: expect.stringContaining(reason) });
  });

  test.each<[string, Code, number, string]>([
    ["never", () => HOLDS, 3, "undecided"],
    ["less often", withBug(0.3, 1), 8, "undecided"],
    ["only in another way", () => ({ ...FAILS, property: "q" }), 4, "new"],
  ])("whose time ends while the base fails %s", async (_, base, made, kind) => {
    const comparison = await compare(
      (scenario) => (scenario === TIMED ? HOLDS : base(scenario)),
      () => FAILS,
      TIMED,
      { goesOn: (variations) => variations < made },
    );
    expect(comparison.kind).toBe(kind);
  });

  test("gets variations after others have used up the budget, if it is the first of its kind", async () => {
    const history: History = new Map();
    const kindWithoutBudget = async () =>
      (
        await compare(
          () => HOLDS,
          () => FAILS,
          TIMED,
          { hasBudget: () => false },
          history,
        )
      ).kind;
    expect([await kindWithoutBudget(), await kindWithoutBudget()]).toEqual(["new", "undecided"]);
  });

  test("of a script is pre-existing if the base needs a longer wait, but not if it only fails by chance", async () => {
    const needsWait =
      (ms: number): Code =>
      ({ schedule }) =>
        schedule.kind === "script" && schedule.events.some((event) => event.kind === "wait" && event.ms >= ms)
          ? FAILS
          : HOLDS;
    expect(await compare(needsWait(120), needsWait(100), SCRIPT)).toMatchObject({ kind: "preexisting" });
    expect(await compare(withBug(0.02, 1), needsWait(100), SCRIPT)).toMatchObject({ kind: "new" });
  });
});

describe("a violation that the base explains in other words", () => {
  const OLD = { ...FAILS, explanation: "the leadership is split" };

  test.each<[string, Partial<Outcome>, boolean]>([
    ["the run is identical, and the base has no codes", { hash: "found" }, true],
    ["the code is the same in another run", { code: "two" }, true],
    ["neither the run nor a code is the same", {}, false],
    ["the identical run has another code", { hash: "found", code: "none" }, false],
    ["the identical run violates another property", { hash: "found", property: "q" }, false],
    ["only the words are the same", { code: "none", explanation: VIOLATION.explanation }, false],
  ])("if %s", async (_, atBase, isPreexisting) => {
    const found = { scenario: TIMED, violation: { ...VIOLATION, code: "two" }, hash: "found", events: 100 };
    const versions = {
      suite: COUNTER,
      runAtBase: async () => ({ ...OLD, ...atBase }) as Outcome,
      runWithChange: async () => ({ ...FAILS, code: "two", hash: "changed" }),
      decisiveFunction: async () => null,
      goesOn: () => true,
      hasBudget: () => true,
    };
    expect(await compareWithBase(found, versions)).toMatchObject({ kind: isPreexisting ? "preexisting" : "new" });
  });

  const inTurn = (...outcomes: readonly Outcome[]): Code => {
    let calls = 0;
    return () => outcomes[calls++ % outcomes.length]!;
  };
  const CHANGED = { ...FAILS, hash: "changed" };

  test("is pre-existing if the change leaves one of its variations identical", async () => {
    expect(await compare(() => OLD, inTurn(CHANGED, CHANGED, FAILS))).toMatchObject({ kind: "preexisting" });
  });

  test("is pre-existing if only its fifth variation is identical", async () => {
    const change = inTurn(CHANGED, CHANGED, CHANGED, CHANGED, FAILS);
    expect(await compare(() => OLD, change)).toMatchObject({ kind: "preexisting" });
  });

  test("is new if the change still has the old words for another violation", async () => {
    expect(await compare(() => OLD, inTurn(FAILS, OLD, CHANGED, CHANGED))).toMatchObject({ kind: "new" });
  });

  test("is new if the change also adds failures", async () => {
    expect(await compare(inTurn(HOLDS, OLD), () => FAILS)).toMatchObject({ kind: "new" });
  });
});

test("a variation that the base refuses counts for neither version", async () => {
  const refusing =
    (code: Code): Code =>
    (scenario) =>
      scenario.phases.chaosMs === TIMED.phases.chaosMs ? code(scenario) : { kind: "unfit", reason: "phases.chaosMs" };
  expect(
    await compare(
      refusing((one) => (one === TIMED ? HOLDS : FAILS)),
      withBug(0.5, 1),
    ),
  ).toMatchObject({ kind: "preexisting" });
  expect(
    await compare(
      refusing(() => HOLDS),
      () => FAILS,
    ),
  ).toMatchObject({ kind: "new" });
});

test("variations have other seeds and times, and keep all actions within the fault phase", () => {
  const varied = Array.from({ length: 20 }, (_, number) => varyScenario(COUNTER, TIMED, number));
  expect(new Set(varied.map(({ seed }) => seed)).size).toBe(20);
  expect(new Set(varied.map(({ workload }) => workload.at(-1)!.atMs)).size).toBe(11);
  for (const { faults, workload, phases } of varied)
    for (const { atMs } of [...faults, ...workload]) expect(atMs).toBeLessThanOrEqual(phases.chaosMs);
});

test("about half of the variations of a script wait a moment after each timer", () => {
  const timer = { kind: "timer", process: COUNTER.system(TIMED).processes[0]!.id, name: "election" } as const;
  const script = {
    ...TIMED,
    faults: [],
    workload: [],
    schedule: { kind: "script", allows: [], events: [timer, timer] },
  } as const;
  const varied = Array.from({ length: 40 }, (_, number) => varyScenario(COUNTER, script, number).schedule);
  const delayed = varied.flatMap((one) => (one.kind === "script" && one.events.length > 2 ? [one.events] : []));
  expect(delayed.length / varied.length).toBeCloseTo(0.5, 0.5);
  const wait = { kind: "wait", ms: expect.toSatisfy((ms) => ms >= 0.1 && ms <= 2) };
  for (const events of delayed) expect(events).toEqual([timer, wait, timer, wait]);
});
