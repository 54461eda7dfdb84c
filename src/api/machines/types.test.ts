import { expectTypeOf, test } from "vitest";
import {
  always,
  atMostOnce,
  defineMachine,
  eventually,
  everyStep,
  inFlight,
  leadsTo,
  noLostWrites,
  type ProgramTypes,
  remembering,
  replicasConverge,
  simulate,
  sometimes,
  stateOf,
} from "../../index.ts";

type Message = { kind: "store"; value: number } | { kind: "ack" | "nack" };

// Only the compiler checks these functions.
test("types are inferred without type arguments", () => {
  expectTypeOf(() => {
    const writer = defineMachine({
      types: {} as { message: Message; request: { value: number }; config: { needed: number } },
      state: ({ config }) => ({ acks: [] as string[], needed: config.needed }),
      durable: ["acks"],
      request(turn, body) {
        expectTypeOf(body).toEqualTypeOf<{ value: number }>();
        expectTypeOf(turn.state.needed).toEqualTypeOf<number>();
        // @ts-expect-error: the value is missing
        turn.broadcast({ kind: "store" });
        // @ts-expect-error: there is no such field
        turn.save("ack");
      },
      receive: { store: (_turn, { value }) => expectTypeOf(value).toEqualTypeOf<number>(), ack() {} },
    });
    const replica = defineMachine({
      state: { value: 0 },
      receive: { store: ({ state }, message) => (state.value = message.value) },
      timer: { tick: ({ state }) => expectTypeOf(state.value).toEqualTypeOf<number>() },
    });
    // @ts-expect-error: there is no such field
    defineMachine({ state: { value: 0 }, durable: ["valeu"] });
    // @ts-expect-error: there is no such kind
    defineMachine({ types: {} as { message: Message }, receive: { stor() {} } });

    simulate("one machine", {
      machine: replica,
      processes: ["a", "b"],
      properties: [
        always("typed", (nodes) => expectTypeOf(nodes[0]!.state).toEqualTypeOf<{ value: number }>()),
        sometimes("typed", (nodes) => expectTypeOf(stateOf(nodes, "a")!.value).toEqualTypeOf<number>()),
        replicasConverge(({ state }) => expectTypeOf(state.value).toEqualTypeOf<number>()),
        atMostOnce((nodes) => [expectTypeOf(nodes[0]!.state.value).toEqualTypeOf<number>()]),
      ],
    });
    simulate("several machines", {
      machines: { writer, a: replica, b: replica },
      processes: { writer: { needed: 2 } },
      request: (n) => ({ value: n }),
      properties: [
        eventually("typed", (nodes) => {
          expectTypeOf(stateOf(nodes, "writer")!.acks).toEqualTypeOf<string[]>();
          expectTypeOf(stateOf(nodes, "a")).toEqualTypeOf<{ value: number } | undefined>();
          expectTypeOf(nodes[0]!.state.value).toEqualTypeOf<number | undefined>();
        }),
        everyStep("typed", (before) => expectTypeOf(stateOf(before, "a")!.value).toEqualTypeOf<number>()),
        remembering("typed", { n: 0 }, (nodes, { n }) => n < stateOf(nodes, "a")!.value),
        inFlight("typed", (_nodes, [first]) => expectTypeOf(first!.message).toEqualTypeOf<Message>()),
        leadsTo(
          "typed",
          ([node]) => node!.state.value === 1,
          ([node]) => node!.state.needed === 1,
        ),
        noLostWrites(
          ({ request }) => expectTypeOf(request).toEqualTypeOf<{ value: number }>(),
          () => [],
        ),
      ],
    });
    const server = defineMachine({ types: {} as { request: Message }, request() {} });
    simulate("literals", { machines: { server }, request: (value) => ({ kind: "store", value }), properties: [] });
    simulate("literals", { machine: server, processes: ["a"], request: () => ({ kind: "ack" }), properties: [] });
    // @ts-expect-error: there is no such kind
    simulate("literals", { machines: { server }, request: (value) => ({ kind: "stor", value }), properties: [] });
    // @ts-expect-error: the config has another type
    simulate("config", { machines: { writer }, processes: { writer: { needed: "2" } }, properties: [] });
    simulate("program", {
      program: "./server.ts",
      nodes: 1,
      properties: [always("typed", (nodes) => expectTypeOf(nodes[0]!.state).toEqualTypeOf<ProgramTypes["state"]>())],
    });
  }).toBeFunction();
});
