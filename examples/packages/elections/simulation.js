import { simulate } from "seatrial";

// The library keeps its term and its vote in memory, so a node that restarts forgets both.
simulate("elections", {
  program: new URL("./node.js", import.meta.url),
  nodes: 3,
  raft: { withoutLog: ({ state }) => state.exports?.status },
  properties: [],
});
