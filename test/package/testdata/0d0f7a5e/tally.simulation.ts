import { always, simulate } from "seatrial";
import { type Counter, counter } from "../counter.ts";

export const suite = simulate<Counter>("tally", {
  machine: counter,
  processes: { a: {}, b: {} },
  request: () => ({ kind: "add" }),
  properties: [always("not negative", (processes) => processes.every(({ state }) => state.count >= 0))],
});
