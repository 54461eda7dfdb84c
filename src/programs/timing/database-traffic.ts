import type { Duration } from "../sandbox/node/realm/durations.ts";
import { type Message, parseMessages, stringsOf, valuesOf } from "../sandbox/postgres/protocol.ts";
import { tokenize } from "../sandbox/postgres/sql.ts";
import { parseCommands } from "../sandbox/redis/reply.ts";
import { Deadlines } from "./deadlines.ts";
import { durationsInSql } from "./sql-durations.ts";

/** Finds durations, such as timeouts and leases, in the traffic that programs send to Postgres and Redis. */
export class DatabaseTraffic {
  readonly #deadlines = new Deadlines();
  /** The SQL of prepared statements, by connection and statement name. */
  readonly #prepared = new Map<string, string>();

  get deadlines(): readonly Duration[] {
    return this.#deadlines.durations;
  }

  /**
   * Reads one write to a connection, and returns the durations that it contains. Assumes that clients write whole
   * messages.
   *
   * @param text the written bytes as Latin-1
   * @param nowMs the writer's wall-clock time
   */
  read(connection: string, text: string, nowMs: number): readonly Duration[] {
    if (/^\*\d+\r\n\$/.test(text)) {
      for (const command of parseCommands(text).commands)
        for (const [i, value] of command.entries()) this.#deadlines.note(`${placeOf(command)} ${i}`, value, nowMs);
      return [];
    }
    // A Postgres message starts with a type letter and the zero high byte of its length. Any other write may be the
    // startup message of a connection, which has its settings.
    if (!/^[A-Z]\0/.test(text)) return durationsInSql(text);
    const { messages } = parseMessages(Buffer.from(text, "latin1"), false);
    return messages.flatMap((message) => this.#readMessage(connection, message, nowMs));
  }

  #readMessage(connection: string, message: Message, nowMs: number): readonly Duration[] {
    const { kind, sql = "" } = message;
    if (kind === "P") this.#prepared.set(`${connection} ${stringsOf(message, 1)[0]}`, sql);
    const statement = kind === "B" ? this.#prepared.get(`${connection} ${stringsOf(message, 2)[1]}`) : sql;
    if (kind === "P" || !statement) return [];
    const values = kind === "B" ? valuesOf(message) : [];
    const filled = statement.replace(/\$(\d+)/g, (_, n) => `'${values[Number(n) - 1]?.replaceAll("'", "") ?? ""}'`);
    const tokens = tokenize(filled);
    const place = tokens.flatMap(({ kind, value }) => (kind !== "string" && /^[a-z]/i.test(value) ? value : [])).join();
    for (const [i, { value }] of tokens.filter(({ kind }) => kind === "string").entries())
      this.#deadlines.note(`${place} ${i}`, value, nowMs);
    this.#deadlines.note(place, filled.replace(/'[^']*'/g, ""), nowMs);
    return durationsInSql(filled);
  }
}

/**
 * Returns a key for Redis commands of the same purpose: the script of an EVAL, or else the command name and the prefix
 * of its key.
 */
function placeOf([name = "", second = ""]: readonly string[]): string {
  return /^eval/i.test(name) ? second.slice(0, 200) : `${name} ${second.replace(/:.*|\d.*/s, "")}`;
}
