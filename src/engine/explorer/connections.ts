import { TcpConnections } from "../simulator/tcp.ts";
import { type MemoryMeter, Pool } from "./pool.ts";
import type { Message, Outcome, Stimulus } from "./processes.ts";
import type { StateSpace } from "./state-space.ts";
import type { Track } from "./tracks.ts";

/** The TCP connections that are open. After the faults none can break, so the check of liveness forgets them. */
export class Connections implements Track {
  readonly column: number;
  /** Whether the search has broken a connection between two running processes. */
  hasResets = false;
  readonly #tcp: TcpConnections;
  readonly #sets: Pool<{ readonly id: number; readonly open: bigint }>;
  readonly #resets: Extract<Stimulus, { readonly kind: "reset" }>[] = [];
  /** The move that is being routed, with the messages that it sends to each process. */
  #move!: { space: StateSpace; next: Int32Array; isInitial: boolean; sent: Message[][] };
  /** The id of the connections after that move. */
  #routed = 0;

  constructor(column: number, count: number, meter: MemoryMeter) {
    this.column = column;
    this.#sets = new Pool(meter);
    this.#tcp = new TcpConnections(count, {
      isListening: (process) =>
        this.#move.isInitial || this.#move.space.localOf(this.#move.next, process).state !== null,
      hasReset: (from, to) =>
        this.#move.space.inboxOf(this.#move.next, to).messages.some((one) => one.from === from && one.isReset),
      sendReset: (from, to) => this.#send(to, [this.#move.space.rules.processes.reset(from, to)]),
    });
    for (let process = 0; process < count; process++)
      for (let peer = process + 1; peer < count; peer++) this.#resets.push({ id: -1, process, kind: "reset", peer });
    this.#idOf(0n);
  }

  movesIn({ rules }: StateSpace, row: Int32Array): readonly Stimulus[] {
    if (rules.allowed.reset === undefined) return [];
    this.#tcp.open = this.#sets.items[row[this.column]!]!.open;
    return this.#resets.filter(({ process, peer }) => this.#tcp.isOpen(process, peer));
  }

  /**
   * Returns an outcome with the messages that really enter the network: without the lost ones, and with the resets.
   *
   * @param next the state after the step has taken its input, and before any of its messages are added
   */
  route(space: StateSpace, next: Int32Array, stimulus: Stimulus, outcome: Outcome, isInitial: boolean): Outcome {
    const { process } = stimulus;
    const tcp = this.#tcp;
    this.#routed = next[this.column]!;
    if (outcome.batches.length === 0 && outcome.crash === null && stimulus.kind !== "reset") return outcome;
    this.#move = { space, next, isInitial, sent: [] };
    tcp.open = this.#sets.items[this.#routed]!.open;
    for (const { to, messages } of outcome.batches)
      if (to === process || tcp.admit(process, to)) this.#send(to, messages);
    if (outcome.crash !== null) tcp.hangUp(process);
    if (stimulus.kind === "reset") tcp.reset(process, stimulus.peer);
    this.#routed = this.#idOf(tcp.open);
    return { ...outcome, batches: space.rules.processes.batchesOf(this.#move.sent) };
  }

  after({ stimulus }: { readonly stimulus: Stimulus }): number {
    this.hasResets ||= stimulus.kind === "reset";
    return this.#routed;
  }

  #send(to: number, messages: readonly Message[]): void {
    const { sent } = this.#move;
    sent[to] = [...(sent[to] ?? []), ...messages];
  }

  #idOf(open: bigint): number {
    return this.#sets.get(open.toString(32), (id) => ({ id, open })).id;
  }
}
