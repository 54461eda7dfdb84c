import { describe, expect, test } from "vitest";
import { longTest } from "../../../test/long-cases.ts";
import { SCENARIO_ACTOR } from "../../engine/narration/faults.ts";
import { type NarratedLine, WEIGHT } from "../../engine/narration/narrator.ts";
import { ColumnFormatter } from "../../engine/narration/render.ts";
import type { ProcessView } from "../../engine/simulator/system.ts";
import type { TraceEntry, TraceEvent } from "../../engine/simulator/trace.ts";
import { EVENT_WORDS } from "../../engine/simulator/trace.ts";
import { Story, type StorySubject, withNote } from "./story.ts";

type Types = { state: null; message: object; request: null; response: null; record: null; durable: null; config: null };

const clock = { now: 0, wall: 0 };

/** A run with hand-written lines. Event 7 happens after 7 seconds. */
class Run {
  readonly story = new Story();

  happens(event: number, process: string, what: TraceEvent<Types>, ...told: readonly Partial<NarratedLine>[]): this {
    const view = { id: process } as ProcessView<Types>;
    const entry: TraceEntry<Types> = { event, atUs: event * 1e6, process: view, hash: 0, what, text: () => "" };
    this.story.take(
      entry as unknown as TraceEntry,
      told.map((one) => ({ who: process, what: "", weight: WEIGHT.change, about: [], ...one })),
    );
    return this;
  }

  of(explanation: string, event: number): readonly string[] {
    const incident: StorySubject = { explanation, evidence: {}, event, atUs: event * 1e6 };
    return this.story.traced(incident).map(({ what }) => what);
  }
}

describe("a story", () => {
  test("has the lines about names in the explanation, and no others", () => {
    const run = new Run();
    for (let i = 0; i < 50; i++)
      run.happens(i, "m1", EVENT_WORDS, { what: `writes other-${i}`, about: [`other-${i}`] });
    run.happens(50, "m1", EVENT_WORDS, { what: "writes k", about: ["k/1"] });
    run.happens(51, "m1", EVENT_WORDS, { what: "writes k/12", about: ["k/12"] });
    expect(run.of('"k/1" is lost', 60)).toEqual(["writes k"]);
  });

  test("has everything that changed something if the explanation points to nothing", () => {
    const run = new Run().happens(
      1,
      "m1",
      EVENT_WORDS,
      { what: "is asked" },
      { what: "beats", weight: WEIGHT.plumbing },
    );
    expect(run.of("they differ", 9)).toEqual(["is asked"]);
  });

  test("follows messages back to the event that sent them", () => {
    const message = { kind: "ack" };
    const run = new Run()
      .happens(1, "m2", { kind: "effect", effect: { kind: "send", to: "m1", message } }, { what: "hears of it" })
      .happens(2, "m3", EVENT_WORDS, { what: "has nothing to do with it" })
      .happens(3, "m1", { kind: "step", before: null, input: { kind: "receive", from: "m2", message, ...clock } });
    expect(run.of("it is wrong", 3)).toEqual(["hears of it"]);
  });

  longTest("begins with the fault, even if it was injected long ago and many events followed", () => {
    const run = new Run().happens(0, "m1", EVENT_WORDS, {
      who: SCENARIO_ACTOR,
      what: "FAULT m1 is killed",
      role: "fault",
      weight: WEIGHT.turn,
      about: ["m1"],
    });
    for (let i = 1; i < 50_000; i++) run.happens(i, "m2", EVENT_WORDS, { what: `writes ${i}` });
    run.happens(50_000, "m1", EVENT_WORDS, { what: "forgets op3", about: ["op3"] });
    expect(run.of("op3 is lost", 50_000)).toEqual(["FAULT m1 is killed", "forgets op3"]);
  });

  test("has few network faults, what first made a named object, and commands that use another name of it", () => {
    const run = new Run();
    const fault = { who: SCENARIO_ACTOR, weight: WEIGHT.turn, about: ["m1"] };
    const ofSet = { about: ["default/web", "uid-1"] };
    run.happens(1, "m1", EVENT_WORDS, { ...ofSet, what: "create web" });
    for (let i = 2; i < 30; i++)
      run.happens(
        i,
        "m1",
        EVENT_WORDS,
        { ...fault, role: "networkFault", what: `FAULT network ${i}` },
        { ...ofSet, what: `update ${i}` },
      );
    run.happens(30, "user", EVENT_WORDS, { what: "scale web", weight: WEIGHT.turn, about: ["default/web"] });
    const told = run.of("m1 makes too many pods for uid-1", 31);
    expect(told).toHaveLength(20);
    expect(told[0]).toBe("create web");
    expect(told.at(-1)).toBe("scale web");
    expect(told.filter((what) => what.startsWith("FAULT"))).toHaveLength(2);
  });

  test("shows a request together with its answer, and only the last of repeated lines", () => {
    const asked = { what: "get k", about: ["k/1"] };
    const run = new Run()
      .happens(1, "c1", EVENT_WORDS, asked)
      .happens(2, "c1", EVENT_WORDS, { ...asked, what: "get k: 1" })
      .happens(3, "c1", EVENT_WORDS, { ...asked, what: "get k: 1" });
    expect(run.story.traced({ explanation: "k/1", evidence: {}, event: 9, atUs: 9e6 })).toMatchObject([
      { what: "get k: 1", event: 3 },
    ]);
  });
});

describe("a story has what the explanation cites", () => {
  /** So many lines about the named key that no other one has room. */
  function crowded(run: Run): Run {
    for (let i = 100; i < 140; i++)
      run.happens(i, "m1", EVENT_WORDS, { what: `writes k/1=${i}`, weight: WEIGHT.turn, about: ["k/1"] });
    return run;
  }

  function asked(run: Run, event: number, id: string, words: string, answer: string): Run {
    const input = { kind: "request", id, body: null, ...clock } as const;
    const line = { weight: WEIGHT.detail, about: [id] };
    return run
      .happens(event, "m2", { kind: "step", before: null, input }, { ...line, what: words })
      .happens(
        event + 1,
        "m2",
        { kind: "effect", effect: { kind: "reply", id, response: null } },
        { ...line, what: answer },
      );
  }

  test.each([
    ["a request by its id", "op1 of k/1 is lost"],
    ["a value in quotation marks", 'k/1 has lost "apple"'],
    ["a number", "k/1 has lost write 17"],
  ])("%s, with request and answer", (_, explanation) => {
    const run = asked(asked(new Run(), 1, "op1", "put apple n=17", "stored"), 3, "op2", "put pear n=18", "stored too");
    for (let i = 3; i < 15; i++) asked(run, 2 * i, `op${i}`, "get", "nothing");
    const told = crowded(run).of(explanation, 200);
    expect(told.slice(0, 2)).toEqual(["put apple n=17", "stored"]);
    expect(told).not.toContain("put pear n=18");
  });

  test("and all requests, if there are few", () => {
    const told = crowded(asked(new Run(), 1, "op1", "put pear", "stored")).of("k/1 is wrong", 200);
    expect(told.slice(0, 2)).toEqual(["put pear", "stored"]);
  });

  longTest("the first line that makes a fact true, however long ago", () => {
    const run = new Run().happens(1, "m2", EVENT_WORDS, {
      what: "renews",
      weight: WEIGHT.plumbing,
      facts: ["version 40"],
    });
    for (let i = 2; i < 41_000; i++) run.happens(2, "m2", EVENT_WORDS, { what: "beats", weight: WEIGHT.plumbing });
    const [first] = crowded(run).story.traced({
      explanation: "k/1 goes from version 57 to 40",
      evidence: {},
      event: 200,
      atUs: 2e8,
    });
    expect(withNote(first!).what).toBe("renews (version 40)");
  });
});

test("a story folds repeats, and keeps the first outcome that differs", () => {
  const run = new Run().happens(1, "m1", EVENT_WORDS, {
    what: "create: timeout",
    same: "timeout",
    weight: WEIGHT.detail,
  });
  for (let i = 2; i < 14; i++)
    run.happens(i, "m1", EVENT_WORDS, { what: `create: pod-${i} is over quota`, same: "quota", about: ["k/1"] });
  const lines = run.story.traced({ explanation: "k/1 is short", evidence: {}, event: 20, atUs: 2e7 });
  expect(lines.map((line) => withNote(line).what)).toEqual([
    "create: timeout",
    "create: pod-2 is over quota (12 times in 11 s)",
  ]);
});

describe("whatever the wording of its lines, a story", () => {
  const storyOf = (explanation: string, ...lines: readonly Partial<NarratedLine>[]) =>
    lines.reduce((run, line, i) => run.happens(i + 1, "m1", EVENT_WORDS, line), new Run()).of(explanation, 20);

  test("cites each kind of event that has a fact", () => {
    const lines = ["committed", "applied"].map((eventKind) => ({
      what: `has ${eventKind} 5`,
      eventKind,
      facts: ["index 5"],
      weight: WEIGHT.plumbing,
    }));
    expect(storyOf("index 5 is lost", ...lines)).toEqual(["has committed 5", "has applied 5"]);
  });

  test("omits a request if it has the outcome", () => {
    expect(storyOf("they differ", { what: "put" }, { what: "stored", outcomeOf: "put" })).toEqual(["stored"]);
  });

  test("keeps the first outcome that differs", () => {
    const first = { what: "timeout", outcomeOf: "create", weight: WEIGHT.detail };
    const repeated = { what: "over quota", outcomeOf: "create", same: "quota", about: ["k/1"] };
    expect(storyOf("k/1 is short", first, repeated, repeated)).toEqual(["timeout", "over quota"]);
  });
});

test("a line of a story continues on further rows, and loses no word", () => {
  const what = `${"refused because ".repeat(20)}${"x".repeat(70)} used: pods=6`;
  const rows = new ColumnFormatter(60)
    .line("0", { who: "m1", what, weight: WEIGHT.change, about: [] }, 1, true)
    .split("\n");
  expect(Math.max(...rows.map(({ length }) => length))).toBeLessThanOrEqual(60);
  expect(rows.join("").replaceAll(" ", "")).toBe(`0m1${what.replaceAll(" ", "")}`);
});
