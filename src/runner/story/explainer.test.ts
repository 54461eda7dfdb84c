import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { type Machine, Turn } from "../../../models/kernel/index.ts";
import { defineMachine } from "../../api/define-machine.ts";
import { noLostWrites } from "../../api/invariants/index.ts";
import { always, eventually } from "../../api/properties.ts";
import { machineSuite } from "../../api/simulate.ts";
import type { Property } from "../../engine/checkers/property.ts";
import { decode } from "../../engine/harness/suite/schema.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { storyLines } from "../replay/report.ts";
import { replayScenario } from "../tasks/replay.ts";

interface Relay {
  config: { next: string | null };
  state: Relay["config"] & { ticks: number; hops: number; flags: { isDone: boolean } };
  message: { kind: "token"; hops: number };
  request: { kind: "go" };
  response: null;
  record: number;
  durable: number;
}

function passOn(turn: Turn<Relay>) {
  turn.persist(turn.state.hops, true);
  turn.send(turn.state.next!, { kind: "token", hops: turn.state.hops + 1 });
}

function finish(turn: Turn<Relay>) {
  turn.state.flags.isDone = true;
}

/** Passes a token on after a timer and a sync. The last process changes its state in place, and all count ticks. */
const machine: Machine<Relay> = {
  boot(_, config, clock) {
    const turn = new Turn<Relay>(clock, { ...config, ticks: 0, hops: 0, flags: { isDone: false } });
    if (config.next === "nobody") turn.setTimer("tick", 1000);
    return turn.end();
  },
  step(state, input) {
    const turn = new Turn<Relay>(input, { ...state });
    if (input.kind === "timer" && input.name === "tick") {
      turn.state.ticks++;
      if (turn.state.ticks < 300) turn.setTimer("tick", 1000);
    } else if (input.kind === "timer") passOn(turn);
    else if (state.next === null) finish(turn);
    else {
      if (input.kind === "receive") Object.assign(turn, { state: { ...turn.state, hops: input.message.hops } });
      if (turn.state.next !== null) turn.setTimer("pass", 100_000);
    }
    return turn.end();
  },
  disk: { empty: 0, write: (_, hops) => hops, pieces: (hops) => [hops] },
};

function simulation(property: Property<Relay>, used = machine) {
  const processes = { a: { next: "b" }, b: { next: "c" }, c: { next: null }, noise: { next: "nobody" } };
  const options = { machine: used, processes, request: () => ({ kind: "go" as const }), properties: [property] };
  const suite = machineSuite<Relay>("relay", options) as unknown as AnySuite;
  const workload = [{ kind: "request", atMs: 10, to: "a", n: 0 }];
  const parts = { suite: "relay", seed: 1, workload, phases: { chaosMs: 500, settleMs: 1000 } };
  return { suite, scenario: decode(suite.schema, parts, "a scenario") };
}

function explain(property: Property<Relay>, used = machine) {
  const { suite, scenario } = simulation(property, used);
  const replay = replayScenario(suite, { suite: suite.name, scenario });
  const textOf = (isVerbose: boolean) => storyLines(replay, 0, isVerbose).join("\n").replace(/ +/g, " ");
  return { ...replay, text: textOf(true), short: textOf(false) };
}

const lines = readFileSync(new URL(import.meta.url), "utf8").split("\n");
const placeOf = (code: string) => `explainer.test.ts:${lines.findIndex((line) => line.includes(code)) + 1}`;

const neverDone = always<Relay>("never done", (nodes) => nodes.every(({ state }) => !state.flags.isDone));

describe("the story of a user's machine", () => {
  test("follows causes through syncs and timers back to the request, and leaves unrelated steps out", () => {
    const { story } = explain(neverDone);
    expect(story.map(({ what }) => what)).toEqual([
      "is asked op0: go",
      "timer pass fires",
      "writes 0",
      "token hops=1",
      "state: hops 0 → 1",
      "timer pass fires",
      "writes 1",
      "token hops=2",
      "state: flags.isDone false → true",
    ]);
  });

  test("names the lines that sent the last message, changed the state and checked it", () => {
    const { text, checkedAt } = explain(neverDone);
    expect(text).toContain(`token hops=2 [sent in passOn (${placeOf("turn.send(")})]`);
    expect(text).toContain(`false → true [finish (${placeOf("isDone = true")})]`);
    expect(checkedAt).toContain(placeOf("const neverDone"));
  });

  test("names the lines of the handlers of defineMachine", () => {
    const defined = defineMachine({
      state: { flags: { isDone: false } },
      durable: ["flags"],
      request: (turn) => turn.broadcast({ kind: "token" }, ["c"]),
      receive: {
        token({ state }) {
          state.flags.isDone ||= true;
        },
      },
    });
    const { text } = explain(neverDone, defined as never);
    expect(text).toContain(`[sent in request (${placeOf("turn.broadcast(")})]`);
    expect(text).toContain(`false → true [token (${placeOf("isDone ||= true")})]`);
  });

  test("names the line of a change if the machine has its Turn from another copy of seatrial", async () => {
    const copy: { Turn: typeof Turn } = await import(
      new URL("../../../models/kernel/turn.ts?copy", import.meta.url).href
    );
    expect(copy.Turn).not.toBe(Turn);
    const step: typeof machine.step = (state, input) => {
      const turn = new copy.Turn<Relay>(input, { ...state });
      turn.state.flags = { isDone: true };
      return turn.end();
    };
    expect(explain(neverDone, { ...machine, step }).text).toContain(`${placeOf("flags = { isDone")})]`);
    expect("state" in {}).toBe(false);
  });

  test("names the line that replaced the state of a turn, and not the one that read it last", () => {
    const { text } = explain(always<Relay>("no hops", (nodes) => nodes.every(({ state }) => state.hops === 0)));
    expect(text).toMatch(new RegExp(`hops 0 → 1 .*${placeOf("Object.assign(turn")}\\b`));
  });

  test("marks the decisive step, and names its input", () => {
    const { story, decisive } = explain(neverDone);
    expect(story.filter(({ isDecisive }) => isDecisive).map(({ what }) => what)).toEqual([
      "token hops=2",
      "state: flags.isDone false → true",
    ]);
    expect(decisive).toEqual([
      {
        heading: "c, just now:",
        facts: ['Receives from b: {"kind":"token","hops":2}', "Sends and writes nothing"],
        calls: [],
      },
    ]);
  });

  test("has the last changes of a field that the condition reads, although they caused nothing", () => {
    const { text } = explain(
      always("early", ([, , c, noise]) => noise === undefined || noise.state.ticks < 100 || !c!.state.flags.isDone),
    );
    expect(text).toMatch(/state: ticks \d+ → \d+/);
    expect(text).toContain("token hops=1");
  });

  test("says what the process at which a liveness condition stops is waiting for", () => {
    const { waiting, finalState } = explain(
      eventually("no hops", (nodes) => nodes.every(({ state }) => state.hops === 0)),
    );
    expect(waiting![0]!.heading).toContain("b has no timer set, so it waits for a message or a request");
    expect(finalState).toContain('b: hops=1 next="c" ticks=0 flags={"isDone":false} (no timer is set)');
  });
});

describe("the short story", () => {
  test("has one line for each step, and ends with the line that changed what the property reads", () => {
    const { short } = explain(neverDone);
    expect(short).toMatch(/ b timer pass fires; writes 1 explainer.test.ts:\d+\n/);
    expect(short).toMatch(
      new RegExp(`> 0.212 s b → c token hops=2; flags.isDone false → true ${placeOf("isDone = true")}\n`),
    );
    expect(short.split("\n").at(-1)).toBe(
      ` The decisive step changes flags.isDone at src/runner/story/${placeOf("isDone = true")}`,
    );
  });

  test("is bounded, and keeps the change that the property reads, however long the run and its values are", () => {
    const long = "x".repeat(100);
    const chatty = defineMachine({
      state: { before: "", count: 0, after: "" },
      request: (turn) => turn.setTimer("next", 1000),
      timer(turn) {
        turn.state.count++;
        turn.state.before = turn.state.after = `${long}${turn.state.count}\n`;
        turn.setTimer("next", 1000);
      },
    });
    const small = always<Relay>("small", (nodes) => nodes.every(({ state }) => Object(state).count < 70));
    const replay = explain(small, chatty as never);
    for (const width of [60, 116]) {
      const story = storyLines(replay, width);
      expect(story.length).toBeLessThan(70);
      expect(story.join(" ").replace(/ +/g, " ")).toMatch(/after 6\d similar steps/);
      expect(story.filter((line) => line.length > width || line.includes("\n"))).toEqual([]);
      expect(story.join(" ").replace(/ +/g, " ")).toContain("count 69 → 70");
    }
  });

  test("knows the user's line of a liveness condition and of a ready-made invariant", () => {
    const stuck = eventually<Relay>("stuck", () => false);
    expect(explain(stuck).checkedAt).toBe(`src/runner/story/${placeOf("const stuck =")}`);
    const forgetful = defineMachine({ state: {}, request: (turn, _, id) => turn.reply(id, "stored") });
    const [writeOf, stored] = [() => 1, () => []];
    const kept = noLostWrites<Relay>(writeOf, stored);
    expect(explain(kept, forgetful as never).checkedAt).toBe(`src/runner/story/${placeOf("const kept =")}`);
  });
});
