// @ts-nocheck: users write such files without types.
// Single-decree Paxos (Lamport, "Paxos Made Simple", 2001) in the setting of Stateright's benchmark: three servers, of
// which each proposes at most once, and clients that write a value and then read from the next server.
import { always, defineMachine, simulate, sometimes } from "seatrial";

const SERVERS = ["s0", "s1", "s2"];

function tellOthers(turn, kind, value) {
  const others = SERVERS.filter((id) => id !== turn.id);
  turn.broadcast({ kind, ballot: turn.state.ballot, value }, others);
}

const vote = ({ state }, ballot, value) => Object.assign(state, { ballot, vote: { ballot, value } });

/** The handlers of a server that knows no decision. A value is the id of the client that writes it. */
const UNDECIDED = {
  read() {},
  write(turn, _message, client) {
    const { state, config } = turn;
    if (state.value !== null) return;
    state.value = client;
    state.ballot = 10 * (Math.floor(state.ballot / 10) + 1) + config.index;
    state.promises = state.promises.with(config.index, state.vote);
    tellOthers(turn, "prepare", null);
  },
  prepare(turn, { ballot }, proposer) {
    if (ballot <= turn.state.ballot) return;
    turn.state.ballot = ballot;
    turn.send(proposer, { kind: "promise", ballot, last: turn.state.vote });
  },
  promise(turn, { ballot, last }, acceptor) {
    const { state } = turn;
    if (ballot !== state.ballot) return;
    state.promises = state.promises.with(SERVERS.indexOf(acceptor), last);
    const votes = state.promises.filter(Boolean).sort((a, b) => b.ballot - a.ballot);
    if (votes.length !== 2) return;
    state.value = votes[0].value ?? state.value;
    state.voters = [turn.id];
    vote(turn, ballot, state.value);
    tellOthers(turn, "accept", state.value);
  },
  accept(turn, { ballot, value }, proposer) {
    if (ballot < turn.state.ballot) return;
    vote(turn, ballot, value);
    turn.send(proposer, { kind: "accepted", ballot });
  },
  accepted(turn, { ballot }, acceptor) {
    if (ballot !== turn.state.ballot) return;
    Object.assign(turn.state, { voters: [turn.id, acceptor], isDecided: true });
    tellOthers(turn, "learn", turn.state.value);
    turn.send(turn.state.value, { kind: "written" });
  },
  learn(turn, { ballot, value }) {
    vote(turn, ballot, value);
    turn.state.isDecided = true;
  },
};

const server = defineMachine({
  state: {
    ballot: 0,
    vote: { ballot: 0, value: null },
    value: null,
    promises: [null, null, null],
    voters: [],
    isDecided: false,
  },
  receive(turn, message, from) {
    if (!turn.state.isDecided) UNDECIDED[message.kind](turn, message, from);
    else if (message.kind === "read") turn.send(from, { kind: "value", value: turn.state.vote.value });
  },
});

const client = defineMachine({
  state: { hasWritten: false, read: null },
  start: (turn) => turn.send(SERVERS[turn.config.index % 3], { kind: "write" }),
  receive: {
    written(turn) {
      if (!turn.state.hasWritten) turn.send(SERVERS[(turn.config.index + 1) % 3], { kind: "read" });
      turn.state.hasWritten = true;
    },
    value: ({ state }, { value }) => (state.read = value),
  },
});

export function paxos(clients) {
  const ids = [...SERVERS, ...Array.from({ length: clients }, (_, i) => `c${i}`)];
  return simulate("paxos", {
    machines: Object.fromEntries(ids.map((id, index) => [id, index < 3 ? server : client])),
    processes: Object.fromEntries(ids.map((id, index) => [id, { index }])),
    faults: ["storm"],
    bounds: { duplicates: 0 },
    properties: [
      // This implies that the history is linearizable.
      always("one write succeeds, and is read", (nodes) => {
        const writers = nodes.filter(({ state }) => state.hasWritten);
        return writers.length <= 1 && writers.every(({ id, state }) => (state.read ?? id) === id);
      }),
      sometimes("a value is read", (nodes) => nodes.some(({ state }) => typeof state.read === "string")),
    ],
  });
}
