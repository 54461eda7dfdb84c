import type { Socket } from "node:net";
import { encryptionAnswer, errorIn, type Message, parametersOf, parseMessages, stringsOf } from "./protocol.ts";
import { keywordOf, splitStatements } from "./sql.ts";
import { settingsIn } from "./timeouts.ts";

/**
 * A client's connection to PGlite. PGlite has only one session, so this keeps the session state that has to be separate
 * for each client.
 */
export class Connection {
  readonly socket: Socket;
  /**
   * The prefix for the names of this connection's prepared statements. It is needed because the shared session holds
   * the statements of all connections.
   */
  readonly name: string;
  readonly channels = new Set<string>();
  readonly asked: Message[] = [];
  settings: ReadonlyMap<string, string> = new Map();
  /** Whether the client has ever sent a statement that changes settings. */
  hasSet = false;
  /** Whether the server has closed the connection. */
  hasEnded = false;
  readonly #greeting: Uint8Array;
  /** The settings from the client's startup message. Null until that message arrives. */
  #defaults: ReadonlyMap<string, string> | null = null;
  /**
   * The `LISTEN` and `UNLISTEN` commands of the current transaction, which take effect when it commits. A null channel
   * means all channels.
   */
  #changes: { readonly listens: boolean; readonly channel: string | null }[] = [];
  #rest: Buffer = Buffer.alloc(0);

  constructor(socket: Socket, name: string, greeting: Uint8Array) {
    this.socket = socket;
    this.name = name;
    this.#greeting = greeting;
  }

  take(bytes: Buffer): void {
    if (this.hasEnded) return;
    const { messages, rest } = parseMessages(Buffer.concat([this.#rest, bytes]), this.#defaults === null);
    this.#rest = rest;
    for (const message of messages) {
      if (message.kind === "startup") {
        this.#defaults = settingsIn(parametersOf(message));
        this.keepSettings([]);
        this.socket.write(this.#greeting);
        // The same bytes may go on with messages of the other form.
        this.take(Buffer.alloc(0));
      } else if (message.kind === "encryption") this.socket.write(encryptionAnswer(message));
      else if (message.kind === "cancel" || message.kind === "X") this.socket.end();
      else this.asked.push(message);
    }
  }

  /**
   * Saves the session's current settings as this connection's own.
   *
   * @param set all settings that differ from Postgres's defaults
   */
  keepSettings(set: readonly (readonly [string, string])[]): void {
    const settings = new Map([...(this.#defaults ?? []), ...set]);
    // Every client names it, and PGlite has no other.
    settings.delete("client_encoding");
    this.settings = settings;
  }

  noteListening(sql: string): void {
    if (!/listen|discard/i.test(sql)) return;
    for (const { tokens } of splitStatements(sql)) {
      const verb = keywordOf(tokens[0]);
      const object = keywordOf(tokens[1]);
      if (verb === "discard" ? object === "all" : verb === "unlisten" && object === "*")
        this.#changes.push({ listens: false, channel: null });
      else if (verb === "listen" || verb === "unlisten")
        this.#changes.push({ listens: verb === "listen", channel: tokens[1]?.value ?? "" });
    }
  }

  /**
   * Applies the `LISTEN` and `UNLISTEN` commands of a transaction that has just ended, or discards them if it did not
   * commit. Returns whether the session may have stopped listening to a channel.
   *
   * @param answer the server's answer that ended the transaction
   */
  settleListening(answer: readonly Message[]): boolean {
    const changes = this.#changes;
    this.#changes = [];
    const last = answer.findLast(({ kind }) => kind === "C");
    const isUndone = errorIn(answer) !== null || (last !== undefined && stringsOf(last, 1)[0] === "ROLLBACK");
    for (const { listens, channel } of isUndone ? [] : changes) {
      if (channel === null) this.channels.clear();
      else if (listens) this.channels.add(channel);
      else this.channels.delete(channel);
    }
    return changes.some(({ listens }) => !listens);
  }
}
