import { always, check, type Running, simulate } from "seatrial";
import { whole } from "seatrial/src/harness/schema.ts";
import { type Counter, counter } from "./counter.ts";

const isSmall = ({ state }: Running<Counter>) => check(whole(0, 3), state.count).kind !== "flawed";

export const suite = simulate<Counter>("counter", {
  machine: counter,
  processes: { a: {}, b: {} },
  request: () => ({ kind: "add" }),
  properties: [always("at most three", (processes) => processes.every(isSmall))],
});
