import { always, defineMachine, simulate } from "seatrial";

const machine = defineMachine({
  state: { votedFor: null, isLeader: false },
  durable: ["votedFor"],
  start: (turn) => turn.setTimer("election", 150_000, 300_000),
  timer(turn) {
    if (turn.state.votedFor !== null) return;
    turn.state.votedFor = turn.id;
    turn.broadcast({ kind: "requestVote" });
  },
  receive(turn, { kind }, from) {
    if (kind === "vote") turn.state.isLeader = true;
    else if (turn.state.votedFor === null) {
      turn.state.votedFor = from;
      turn.send(from, { kind: "vote" });
    }
  },
});

simulate("election", {
  machine,
  processes: ["a", "b", "c"],
  properties: [always("at most one leader", (nodes) => nodes.filter(({ state }) => state.isLeader).length <= 1)],
});
