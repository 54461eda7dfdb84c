/**
 * The rules of `connected: "tcp"`, which the simulator and the explorer share.
 *
 * Two processes have at most one connection, which the first message between them opens. When it breaks, each end that
 * is up gets a reset from the other, after all that still arrives of the old connection. An end cannot send to the other
 * until it has received its reset, so no message follows a lost one without a reset between them.
 */
import type { ConnectionMessage } from "../../../models/kernel/connection.ts";

/** The network to which the rules apply. Processes are given by their indexes. */
export interface TcpNetwork {
  /** Whether a process is up, or has yet to start for the first time. */
  isListening(process: number): boolean;
  /** Whether a reset is on its way from one process to another. */
  hasReset(from: number, to: number): boolean;
  /** Appends a reset to a link. The last messages before it may be lost. */
  sendReset(from: number, to: number): void;
}

export function resetMessage(): ConnectionMessage {
  return { kind: "connectionReset" };
}

export class TcpConnections {
  /** A bit for each pair of processes that has a connection. */
  open = 0n;
  readonly #count: number;
  readonly #network: TcpNetwork;

  constructor(count: number, network: TcpNetwork) {
    this.#count = count;
    this.#network = network;
  }

  /** Opens the connection for a message, if needed. Returns false if the message is lost. */
  admit(from: number, to: number): boolean {
    if (this.#network.hasReset(to, from)) return false;
    this.open |= this.#bitOf(from, to);
    if (this.#network.isListening(to)) return true;
    this.reset(from, to);
    return false;
  }

  /** Breaks the connection of two processes, if they have one. */
  reset(one: number, other: number): void {
    if (!this.isOpen(one, other)) return;
    this.open &= ~this.#bitOf(one, other);
    if (this.#network.isListening(other)) this.#network.sendReset(one, other);
    if (this.#network.isListening(one)) this.#network.sendReset(other, one);
  }

  /** Breaks the connections of a process that has stopped. */
  hangUp(process: number): void {
    for (const peer of this.peersOf(process)) this.reset(process, peer);
  }

  isOpen(one: number, other: number): boolean {
    return (this.open & this.#bitOf(one, other)) !== 0n;
  }

  peersOf(process: number): readonly number[] {
    return Array.from({ length: this.#count }, (_, peer) => peer).filter((peer) => this.isOpen(process, peer));
  }

  #bitOf(one: number, other: number): bigint {
    return 1n << BigInt(Math.min(one, other) * this.#count + Math.max(one, other));
  }
}
