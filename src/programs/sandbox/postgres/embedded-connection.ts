import type { Socket } from "node:net";
import { encryptionAnswer, errorIn, type Message, parametersOf, parseMessages, stringsOf } from "./protocol.ts";
import { keywordOf, splitStatements } from "./sql.ts";
import { settingsIn } from "./timeouts.ts";

/** A client of PGlite, with the parts of a session that we keep for each client. */
export class Connection {
  readonly socket: Socket;
  /** A prefix for the names of its prepared statements: the session has those of all connections. */
  readonly name: string;
  readonly channels = new Set<string>();
  readonly asked: Message[] = [];
  settings: ReadonlyMap<string, string> = new Map();
  /** Whether it has ever sent a statement that changes settings. */
  hasSet = false;
  /** The server has ended it. */
  hasEnded = false;
  readonly #greeting: Uint8Array;
  /** Those of the startup message; null before it. */
  #defaults: ReadonlyMap<string, string> | null = null;
  /** `LISTEN` and `UNLISTEN` take effect at the commit. The channel null stands for all. */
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

  /** @param set all that differ from Postgres's defaults */
  keepSettings(set: readonly (readonly [string, string])[]): void {
    const settings = new Map([...(this.#defaults ?? []), ...set]);
    // Every client names it, and PGlite has no other.
    settings.delete("client_encoding");
    this.settings = settings;
  }

  noteListening(sql: string): void {
    if (!/listen|discard/i.test(sql)) return;
    for (const { tokens } of splitStatements(sql)) {
      const [verb, object] = [keywordOf(tokens[0]), keywordOf(tokens[1])];
      if (verb === "discard" ? object === "all" : verb === "unlisten" && object === "*")
        this.#changes.push({ listens: false, channel: null });
      else if (verb === "listen" || verb === "unlisten")
        this.#changes.push({ listens: verb === "listen", channel: tokens[1]?.value ?? "" });
    }
  }

  /**
   * Call it when a transaction has ended. Returns whether the session may have stopped to listen to a channel.
   *
   * @param answer the one that has ended it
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
