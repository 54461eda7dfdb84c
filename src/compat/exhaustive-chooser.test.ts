import { describe, expect, test } from "vitest";
import { ChosenAgenda } from "../engine/simulator/chooser.ts";
import type { WorldEvent } from "../engine/simulator/process.ts";
import { putSync, runToys, send, type ToyTypes } from "../engine/simulator/testing.ts";
import { ExhaustiveChooser } from "./exhaustive-chooser.ts";

/** The order in which a chooser takes three lanes of two items each. */
function orderOf(chooser: ExhaustiveChooser): string {
  const agenda = new ChosenAgenda<{ readonly lane: number }>(chooser, Infinity);
  for (const dueUs of [1, 2]) for (const lane of [0, 1, 2]) agenda.push(dueUs, { lane });
  while (agenda.take(Infinity) !== null);
  return agenda.choices.join(" ");
}

describe("ExhaustiveChooser", () => {
  test("tries every order once: 6!/(2! 2! 2!) of them", () => {
    const chooser = new ExhaustiveChooser(100);
    const orders: string[] = [];
    do orders.push(orderOf(chooser));
    while (chooser.next());
    expect(orders.length).toBe(90);
    expect(new Set(orders).size).toBe(90);
    expect(chooser.truncated).toBe(0);
  });

  test("counts the runs that exceed its limit", () => {
    const chooser = new ExhaustiveChooser(2);
    const orders: string[] = [];
    do orders.push(orderOf(chooser));
    while (chooser.next());
    expect(orders.length).toBe(9);
    expect(chooser.truncated).toBe(9);
  });
});

describe("a world with an ExhaustiveChooser", () => {
  /** All orders in which a hears of two messages of each of some others: (2n)! / 2^n of them. */
  function orders(senders: readonly string[], windowUs: number): string[] {
    const chooser = new ExhaustiveChooser(100);
    const seen: string[] = [];
    const configs = Object.fromEntries(senders.map((id) => [id, { onBoot: [send("a", id, 1), send("a", id, 2)] }]));
    do {
      const agenda = new ChosenAgenda<WorldEvent<ToyTypes>>(chooser, windowUs);
      const { journal } = runToys({ a: {}, ...configs }, [], 10, { agenda });
      seen.push(
        journal
          .texts("a", /receive/)
          .map((text) => text.slice(8, 10))
          .join(" "),
      );
    } while (chooser.next());
    expect(chooser.truncated).toBe(0);
    return seen;
  }

  test("exhaustively: every interleaving of a tiny world, once each", () => {
    expect(orders(["b", "c"], Number.POSITIVE_INFINITY)).toMatchInlineSnapshot(`
      [
        "b1 b2 c1 c2",
        "b1 c1 b2 c2",
        "b1 c1 c2 b2",
        "c1 b1 b2 c2",
        "c1 b1 c2 b2",
        "c1 c2 b1 b2",
      ]
    `);
    const three = orders(["b", "c", "d"], Number.POSITIVE_INFINITY);
    expect([three.length, new Set(three).size]).toEqual([90, 90]);
  });

  test("exhaustively: two messages, and a kill and a restart of the receiver, in each of 4!/(2! 2!) orders", () => {
    const chooser = new ExhaustiveChooser(100);
    const seen = new Set<string>();
    let runs = 0;
    do {
      const agenda = new ChosenAgenda<WorldEvent<ToyTypes>>(chooser, Number.POSITIVE_INFINITY);
      const { journal } = runToys(
        { a: { onReceive: { x: [putSync(1)] } }, b: { onBoot: [send("a", "x", 1), send("a", "x", 2)] } },
        [{ kind: "kill", atMs: 1, target: "a", downMs: 1 }],
        10,
        { agenda },
      );
      seen.add(journal.texts("a").join(", "));
      runs++;
    } while (chooser.next());
    expect(runs).toBe(6);
    expect([...seen].sort()).toMatchInlineSnapshot(`
      [
        "boot, crash, boot",
        "boot, crash, boot, receive x1 from b, receive x2 from b",
        "boot, crash, boot, receive x2 from b",
        "boot, receive x1 from b, crash 1, boot 1",
        "boot, receive x1 from b, crash 1, boot 1, receive x2 from b",
        "boot, receive x1 from b, receive x2 from b, crash 1 1, boot 1 1",
      ]
    `);
  });
});
