import { type Machine, Turn } from "seatrial";

/** Two-phase commit: a coordinator asks all participants to prepare, and commits when each has said yes. */

export type Outcome = "committed" | "aborted";

export interface TwoPhaseCommit {
  readonly state: {
    /** The other processes: for the coordinator its participants, for a participant the coordinator. */
    readonly peers: readonly string[];
    readonly isCoordinator: boolean;
    /** The durable state: prepared transactions, and the outcomes. */
    readonly log: Log;
    /** The participants that have said yes, for each open transaction of the coordinator. */
    readonly votes: Readonly<Record<string, readonly string[]>>;
  };
  readonly message: { readonly kind: "prepare" | "yes" | "outcome?" | Outcome; readonly transaction: string };
  readonly request: { readonly kind: "begin"; readonly transaction: string };
  readonly response: { readonly kind: "begun" };
  readonly record: { readonly kind: "prepared" | Outcome; readonly transaction: string };
  readonly durable: Log;
  readonly config: { readonly peers: readonly string[]; readonly isCoordinator: boolean };
}

type Log = Readonly<Record<string, "prepared" | Outcome>>;
type CommitTurn = Turn<TwoPhaseCommit>;

const ASK_MS = 100;

export const machine: Machine<TwoPhaseCommit> = {
  boot(log, { peers, isCoordinator }, clock) {
    const turn: CommitTurn = new Turn(clock, { peers, isCoordinator, log, votes: {} });
    turn.setTimer("ask", ASK_MS * 1000);
    return turn.end();
  },

  step({ peers, isCoordinator, log, votes }, input) {
    const turn: CommitTurn = new Turn(input, { peers, isCoordinator, log, votes });
    if (input.kind === "request") begin(turn, input.id, input.body.transaction);
    else if (input.kind === "timer") ask(turn);
    else if (isCoordinator) coordinate(turn, input.from, input.message);
    else participate(turn, input.from, input.message);
    return turn.end();
  },

  disk: {
    empty: {},
    write: (log, { kind, transaction }) => ({ ...log, [transaction]: kind }),
    pieces: (record) => [record],
    syncsAtBoot: true,
  },
};

function begin(turn: CommitTurn, id: string, transaction: string): void {
  turn.state.votes = { ...turn.state.votes, [transaction]: [] };
  for (const peer of turn.state.peers) turn.send(peer, { kind: "prepare", transaction });
  turn.reply(id, { kind: "begun" });
}

/** A participant that has prepared may not decide alone: it asks until it is told. */
function ask(turn: CommitTurn): void {
  const { isCoordinator, log, peers } = turn.state;
  if (!isCoordinator)
    for (const [transaction, outcome] of Object.entries(log))
      if (outcome === "prepared") turn.send(peers[0]!, { kind: "outcome?", transaction });
  turn.setTimer("ask", ASK_MS * 1000);
}

function coordinate(turn: CommitTurn, from: string, { kind, transaction }: TwoPhaseCommit["message"]): void {
  const { log, votes, peers } = turn.state;
  const outcome = log[transaction];
  if (kind === "outcome?") {
    // A transaction without an outcome is aborted here, so that nobody waits for a vote that was lost.
    if (outcome === undefined) decide(turn, transaction, "aborted");
    turn.send(from, { kind: turn.state.log[transaction] as Outcome, transaction });
  } else if (kind === "yes" && outcome === undefined && votes[transaction] !== undefined) {
    const yes = [...new Set([...votes[transaction], from])];
    turn.state.votes = { ...votes, [transaction]: yes };
    if (yes.length < peers.length) return;
    decide(turn, transaction, "committed");
    for (const peer of peers) turn.send(peer, { kind: "committed", transaction });
  }
}

/** The outcome is on disk before anybody hears of it. */
function decide(turn: CommitTurn, transaction: string, outcome: Outcome): void {
  turn.persist({ kind: outcome, transaction }, true);
  turn.state.log = { ...turn.state.log, [transaction]: outcome };
}

function participate(turn: CommitTurn, from: string, { kind, transaction }: TwoPhaseCommit["message"]): void {
  const { log } = turn.state;
  if (kind === "prepare" && log[transaction] === undefined) {
    turn.persist({ kind: "prepared", transaction }, true);
    turn.state.log = { ...log, [transaction]: "prepared" };
    turn.send(from, { kind: "yes", transaction });
  } else if ((kind === "committed" || kind === "aborted") && log[transaction] === "prepared") {
    turn.persist({ kind, transaction }, true);
    turn.state.log = { ...log, [transaction]: kind };
    turn.note(kind === "committed" ? COMMITTED : ABORTED);
  }
}

const COMMITTED = { kind: "note", name: "participant/committed" } as const;
const ABORTED = { kind: "note", name: "participant/aborted" } as const;
