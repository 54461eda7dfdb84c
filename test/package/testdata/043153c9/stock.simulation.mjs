import { always, fc, simulate } from "seatrial";
import { stock } from "./stock.mjs";

const shop = { machine: stock, processes: ["a"], request: fc.record({ amount: fc.integer({ min: 1, max: 2 }) }) };

simulate("stock", {
  ...shop,
  properties: [always("not negative", (nodes) => nodes.every(({ state }) => state.left >= 0))],
});

simulate("sale", {
  ...shop,
  properties: [always("never sold out", (nodes) => nodes.every(({ state }) => state.left > 0))],
});
