// @ts-nocheck: these simulations are written as in plain JavaScript.
// biome-ignore-all lint/suspicious/noAssignInExpressions: it keeps each rule on one line
import { describe, expect, test } from "vitest";
import { baseOf, search, suiteOf } from "../engine/explorer/testdata/search.ts";
import { walksOf } from "../engine/searches/walks.ts";
import { always, choose, eventually, everyStep, inFlight, leadsTo, remembering, runScenario, Turn } from "../index.ts";

const MS = 1000;

function suiteWith(ids, start, step, options) {
  const take = (rule, state, input) => {
    const turn = new Turn(input, state);
    rule(turn, state, input);
    return turn.end();
  };
  const machine = {
    boot: (disk, config, clock) => take(start, { ...config, ...disk }, clock),
    step: (state, input) => take(step, { ...state }, input),
    disk: { empty: {}, write: (_, record) => record, pieces: (record) => [record], syncsAtBoot: true },
  };
  return suiteOf({ machine, processes: Object.fromEntries(ids.map((me) => [me, { me }])), faults: [], ...options });
}

/** Returns the property that some walk violates, after checking that its script violates it too. */
function walk(suite) {
  for (const { result, scenario } of walksOf(suite, baseOf(suite), 3000, 4)) {
    if (result.verdict.kind === "holds") continue;
    expect(runScenario(suite, { ...scenario(), seed: 77 }).verdict.kind).toBe("violated");
    return result.verdict.violation.property.split("/")[1];
  }
  return "verified";
}

const tick = (turn) => turn.setTimer("tick", 100 * MS);

const PAIRS = {
  "a choice in a boot": (isWrong) =>
    suiteWith(
      ["a", "b"],
      (_, s) => (s.x = choose(isWrong ? [0, 1, 2] : [0, 1])),
      () => {},
      {
        symmetric: [["a", "b"]],
        properties: [always("p", ([a, b]) => b === undefined || a.state.x + b.state.x !== 3)],
      },
    ),
  "choices in a step": (isWrong) =>
    suiteWith(["a"], tick, (_, s) => (s.x = choose([0, 1]) === 1 ? choose([1, 2, isWrong ? 3 : 0]) : 0), {
      properties: [always("p", ([a]) => a.state.x !== 3)],
    }),
  everyStep: (isWrong) =>
    suiteWith(
      ["a", "b"],
      (turn, s) => tick(turn, (s.x = 0)),
      (turn, s) => tick(turn, (s.x = s.x < 2 ? s.x + 1 : isWrong ? 0 : 2)),
      {
        properties: [everyStep("p", (before, after) => after.some(({ state }, i) => state.x > before[i].state.x))],
      },
    ),
  remembering: (isWrong) =>
    suiteWith(
      ["a"],
      tick,
      (turn, s) => {
        s.isTold = s.vote !== undefined;
        s.vote ??= choose(["yes", "no"]);
        turn.persist({ vote: s.vote }, !isWrong);
        if (!s.isTold) tick(turn);
      },
      {
        faults: ["crash"],
        properties: [remembering("p", new Set(), ([a], told) => !a.state.isTold || told.add(a.state.vote).size === 1)],
      },
    ),
  inFlight: (isWrong) =>
    suiteWith(
      ["a", "b"],
      (turn, s) => tick(turn, (s.has = s.me === "a")),
      (turn, s, { kind }) => {
        if (kind === "timer" && s.has) {
          turn.persist({}, true);
          turn.send(s.me === "a" ? "b" : "a", { kind: "token" });
        }
        s.has = kind === "receive";
        if (s.has) tick(turn);
      },
      {
        faults: ["storm"],
        connected: !isWrong,
        properties: [
          inFlight("p", (nodes, messages) => nodes.filter(({ state }) => state.has).length + messages.length === 1),
        ],
      },
    ),
  leadsTo: (isWrong) =>
    suiteWith(
      ["a"],
      (turn, s) => tick(turn, (s.x = 0)),
      (turn, s) => tick(turn, (s.x = [1, 2, isWrong ? 1 : 3, 0][s.x])),
      {
        properties: [
          leadsTo(
            "p",
            ([a]) => a.state.x === 0,
            ([a]) => a.state.x === 3,
          ),
        ],
      },
    ),
  "leadsTo with the history": (isWrong) =>
    suiteWith(
      ["a"],
      () => {},
      (turn, _, { id, body }) => (isWrong && body === 1) || turn.reply(id, "ok"),
      {
        request: (n) => n,
        properties: [
          leadsTo(
            "p",
            (_, __, { calls }) => calls.length > 0,
            (_, __, { calls }) => calls.every(({ outcome }) => outcome === "ok"),
          ),
        ],
      },
    ),
};

describe.each(Object.entries(PAIRS))("%s", (_, suiteFor) => {
  const bounds = { requests: 2, timers: 4, crashes: 1, duplicates: 1 };
  test.each([
    [true, "p"],
    [false, "verified"],
  ])("is judged alike by all searches (wrong: %s)", (isWrong, verdict) => {
    const suite = suiteFor(isWrong);
    expect([search(suite, bounds).verdict, search(suite, { ...bounds, deviations: 1 }).verdict, walk(suite)]).toEqual([
      verdict,
      verdict,
      verdict,
    ]);
  });
});

test("timed runs draw choices from their seed", () => {
  const suite = PAIRS["choices in a step"](true);
  const verdicts = () =>
    Array.from({ length: 30 }, (_, seed) => runScenario(suite, { ...baseOf(suite), seed }).verdict.kind);
  expect(new Set(verdicts())).toEqual(new Set(["holds", "violated"]));
  expect(verdicts()).toEqual(verdicts());
});

test("a choice is not fair", () => {
  const suite = suiteWith(["a"], tick, (turn, s) => tick(turn, (s.isDone ||= choose([true, false]))), {
    properties: [eventually("p", ([a]) => a.state.isDone === true)],
  });
  expect(search(suite, { timers: 1 }).script.loop).toEqual([
    { kind: "timer", process: "a", name: "tick", chooses: [1] },
  ]);
});

test("choose is refused outside a step, and a search refuses endless choices", () => {
  expect(() => choose([1, 2])).toThrow("only within a step");
  const retry = () => choose([false, true]) || retry();
  expect(search(suiteWith(["a"], tick, retry, { properties: [] }), { timers: 1 }).end).toBe("unsupported");
});

describe("a constraint", () => {
  const counter = (property, constraint = ([a]) => a.state.x < 5) =>
    search(
      suiteWith(
        ["a"],
        (turn, s) => tick(turn, (s.x = 0)),
        (turn, s) => tick(turn, s.x++),
        { constraint, properties: [property] },
      ),
      { timers: "unlimited" },
    );

  test("ends a search, but the first states beyond it are checked", () => {
    expect(counter(always("p", ([a]) => a.state.x >= 0))).toMatchObject({
      verdict: "verified",
      states: 5,
      beyondConstraint: 1,
    });
    expect(counter(always("p", ([a]) => a.state.x !== 5)).verdict).toBe("p");
  });

  test("is not taken for a deadlock", () => {
    expect(counter(eventually("p", ([a]) => a.state.x > 9)).verdict).toBe("verified");
  });

  test("verifies nothing if it excludes every state", () => {
    expect(
      counter(
        always("p", ([a]) => a.state.x >= 0),
        () => false,
      ).verdict,
    ).toBe("undecided");
  });
});

describe("a lease", () => {
  // The wrong holder counts its lease from the arrival of the grant. No timer marks the end of the lease.
  const lease = (isWrong, more) =>
    suiteWith(
      ["holder", "server"],
      (turn, s) => s.me === "server" && turn.send("holder", { until: (s.until = turn.wall + 1000 * MS) }),
      (turn, s, { kind, message }) => {
        if (kind === "receive") s.until ??= isWrong ? turn.wall + 1000 * MS : message.until;
        else if (s.me === "holder" ? turn.wall < s.until : turn.wall > s.until) s.servedAt = turn.wall;
      },
      {
        faults: ["clog"],
        request: () => "read",
        properties: [always("p", ([holder, server]) => !(holder.state.servedAt > server?.state.servedAt))],
        ...more,
      },
    );
  const bounds = { requests: 2, timers: 1 };

  test("is judged with a clock that moves in steps", () => {
    expect(search(lease(true), bounds).verdict).toBe("p");
    expect(search(lease(false), bounds)).toMatchObject({
      verdict: "verified",
      remarks: [expect.stringContaining("all clocks are assumed to agree")],
    });
    expect(search(lease(true, { clockStepsMs: [600] }), bounds).verdict).toBe("verified");
    expect(search(lease(true, { clockStepsMs: [600] }), { ...bounds, timers: 2 }).verdict).toBe("p");
  });

  test("has its liveness checked from each state", () => {
    const properties = [eventually("q", ([holder]) => holder.state.until > 0)];
    expect(search(lease(false, { properties }), bounds).verdict).toBe("verified");
    expect(search(lease(false, { properties, faults: ["partition"] }), bounds).verdict).toBe("q");
  });
});
