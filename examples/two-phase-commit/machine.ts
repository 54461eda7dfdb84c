import { defineMachine, type TypesOf } from "seatrial";

export type Outcome = "committed" | "aborted";
export type TwoPhaseCommit = TypesOf<typeof machine>;

const ASK_US = 100_000;

/** Two-phase commit: a coordinator asks all participants to prepare, and commits when each has said yes. */
export const machine = defineMachine({
  types: {} as {
    message: { kind: "prepare" | "yes" | "outcome?" | Outcome; transaction: string };
    request: { kind: "begin"; transaction: string };
    /** The peers of the coordinator are its participants. The only peer of a participant is the coordinator. */
    config: { peers: readonly string[]; isCoordinator: boolean };
  },
  state: ({ config }) => ({
    ...config,
    log: {} as Record<string, "prepared" | Outcome>,
    /** The participants that have said yes, for each transaction that the coordinator has begun. */
    votes: {} as Record<string, readonly string[]>,
  }),
  // A vote or an outcome is on disk before anybody hears of it.
  durable: ["log"],

  start: (turn) => turn.setTimer("ask", ASK_US),

  request(turn, { transaction }, id) {
    turn.state.votes = { ...turn.state.votes, [transaction]: [] };
    turn.broadcast({ kind: "prepare", transaction }, turn.state.peers);
    turn.reply(id, { kind: "begun" });
  },

  // A participant that has prepared may not decide alone: it asks until it is told.
  timer(turn) {
    const { log, peers } = turn.state;
    for (const transaction in log)
      if (log[transaction] === "prepared") turn.broadcast({ kind: "outcome?", transaction }, peers);
    turn.setTimer("ask", ASK_US);
  },

  receive(turn, { kind, transaction }, from) {
    const { log, votes, peers } = turn.state;
    const known = log[transaction];
    const record = (entry: "prepared" | Outcome) => (turn.state.log = { ...log, [transaction]: entry });
    if (kind === "prepare" && known === undefined) {
      record("prepared");
      turn.send(from, { kind: "yes", transaction });
    } else if (kind === "yes" && known === undefined && votes[transaction] !== undefined) {
      const yes = [...new Set([...votes[transaction], from])];
      turn.state.votes = { ...votes, [transaction]: yes };
      if (yes.length < peers.length) return;
      record("committed");
      turn.broadcast({ kind: "committed", transaction }, peers);
    } else if (kind === "outcome?") {
      // A transaction without an outcome is aborted here, so that nobody waits for a vote that was lost.
      const outcome = known === "committed" ? known : "aborted";
      record(outcome);
      turn.send(from, { kind: outcome, transaction });
    } else if ((kind === "committed" || kind === "aborted") && known === "prepared") record(kind);
  },
});
