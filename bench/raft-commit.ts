import type { Effect, Input, Machine, Step } from "../models/kernel/index.ts";
import {
  type ChainState,
  chain,
  type RaftConfig,
  type RaftMessage,
  type RaftState,
  type RaftTypes,
  raft,
  simpleConfiguration,
} from "../models/raft/index.ts";
import type { Figure } from "./figures.ts";

type Types = RaftTypes<ChainState>;

const MEMBERS = ["m1", "m2", "m3"];
const QUEUE_SIZE = 64;
const COMMANDS = 256;

export function commitRates(): readonly Figure[] {
  raftCommit(200_000);
  const { entries, messages, seconds } = raftCommit(1_500_000);
  const note = "3 members, one proposal at a time, node --max-semi-space-size=64";
  return [
    { name: "raft-commit", value: entries / seconds, unit: "entries/s", note },
    { name: "raft-commit messages", value: messages / seconds, unit: "messages/s", note: "" },
  ];
}

/**
 * Measures the entries a second that three members commit on one core, without the simulator. All features are on.
 * Messages go through a queue, disks are instant, and the only timer that fires is the one that starts the election.
 *
 * Entries have 16 bytes and are proposed one at a time: the next one follows when the client has its answer and all
 * members have applied the entry.
 */
export function raftCommit(entries: number): { entries: number; messages: number; seconds: number } {
  const cluster = new Cluster(raft(chain));
  cluster.fireElection(0);
  const commands = Array.from({ length: COMMANDS }, (_, i) => ["command-", String(i).padStart(8, "0")].join(""));
  cluster.propose(commands[0]!);
  const messagesBefore = cluster.messages;
  const start = performance.now();
  for (let i = 0; i < entries; i++) cluster.propose(commands[i % COMMANDS]!);
  const seconds = (performance.now() - start) / 1000;
  cluster.check(entries + 1);
  return { entries, messages: cluster.messages - messagesBefore, seconds };
}

function configOf(id: string): RaftConfig {
  return {
    id,
    initialConfiguration: simpleConfiguration(MEMBERS),
    heartbeatIntervalUs: 100_000,
    electionTimeoutUs: 1_000_000,
    electionTimeoutMaxUs: 2_000_000,
    preVote: true,
    checkQuorum: true,
    readMode: "lease",
    clockDriftBound: 1.1,
    pipelining: true,
    inflightAppendsMax: 256,
    entriesPerAppendMax: 64,
    fastBackup: true,
    snapshotEntries: 10_000,
    snapshotCatchUpEntries: 5_000,
    pendingProposalsMax: 1_000,
    promotionLagMax: 100,
    forwardReads: true,
    autoLeave: true,
  };
}

/** Members are m1, m2, m3. */
function numberOf(id: string): number {
  return id.charCodeAt(1) - 49;
}

class Cluster {
  messages = 0;
  #now = 0;
  #committed = 0;
  #leader = 0;
  #head = 0;
  #tail = 0;
  readonly #machine: Machine<Types>;
  readonly #states: RaftState<ChainState>[];
  readonly #queuedTo: number[] = new Array(QUEUE_SIZE).fill(0);
  readonly #queuedFrom: number[] = new Array(QUEUE_SIZE).fill(0);
  readonly #queuedMessage: (RaftMessage<ChainState> | null)[] = new Array(QUEUE_SIZE).fill(null);

  constructor(machine: Machine<Types>) {
    this.#machine = machine;
    const clock = { now: 0, wall: 0, hostBoots: 1 };
    this.#states = MEMBERS.map((id) => machine.boot(machine.disk.empty, configOf(id), clock).state);
  }

  /** Fires a member's election timer and handles all messages that follow. */
  fireElection(member: number): void {
    this.#now = 2_000_000;
    this.#take(member, { kind: "timer", name: "election", now: this.#now, wall: 0 });
    this.#drain();
    this.#leader = this.#states.findIndex(({ role }) => role === "leader");
    if (this.#leader < 0) throw new Error("no leader was elected");
  }

  /** Proposes a command to the leader and handles messages until all members know that it is committed. */
  propose(command: string): void {
    const before = this.#committed;
    const body = { kind: "propose" as const, command };
    this.#take(this.#leader, { kind: "request", id: "p", body, now: this.#now, wall: 0 });
    this.#drain();
    if (this.#committed !== before + 1) throw new Error("the proposal was not committed");
    const { lastApplied } = this.#states[this.#leader]!;
    for (const state of this.#states) if (state.lastApplied !== lastApplied) throw new Error("a member was not told");
  }

  /** Throws unless all members have applied the same `count` commands. */
  check(count: number): void {
    const { hash } = this.#states[0]!.application;
    for (const { application } of this.#states)
      if (application.count !== count || application.hash !== hash) throw new Error("members differ");
  }

  #take(member: number, input: Input<Types>): void {
    const { state, effects }: Step<Types> = this.#machine.step(this.#states[member]!, input);
    this.#states[member] = state;
    for (let i = 0; i < effects.length; i++) this.#carryOut(member, effects[i]!);
  }

  #carryOut(member: number, effect: Effect<Types>): void {
    if (effect.kind === "send") {
      const slot = this.#tail++ & (QUEUE_SIZE - 1);
      if (this.#tail - this.#head > QUEUE_SIZE) throw new Error("the queue is full");
      this.#queuedTo[slot] = numberOf(effect.to);
      this.#queuedFrom[slot] = member;
      this.#queuedMessage[slot] = effect.message;
      this.messages++;
    } else if (effect.kind === "reply" && effect.response.kind === "committed") this.#committed++;
  }

  #drain(): void {
    const now = this.#now;
    while (this.#head < this.#tail) {
      const slot = this.#head++ & (QUEUE_SIZE - 1);
      const message = this.#queuedMessage[slot]!;
      const from = MEMBERS[this.#queuedFrom[slot]!]!;
      this.#take(this.#queuedTo[slot]!, { kind: "receive", from, message, now, wall: 0 });
    }
  }
}
