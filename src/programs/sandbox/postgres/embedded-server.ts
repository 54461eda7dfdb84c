// PGlite for any client. Many connections share its one session: while one of them is in a transaction, the others
// wait.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, writeSync } from "node:fs";
import { createServer } from "node:net";
import { setClientLimits } from "../service-socket.ts";
import { Connection } from "./embedded-connection.ts";
import type { engine as Engine, EngineHost } from "./engine.ts";
import { commitGapsIn, gapBehind, gapName, type Observers } from "./gaps.ts";
import { type InnerCommits, innerCommitsOf, missedCommitQuery, SNAPSHOT_QUERY } from "./inner-commits.ts";
import {
  buildMessage,
  errorIn,
  errorMessage,
  errorWith,
  fieldsOf,
  joinMessages,
  type Message,
  PORT,
  parseMessages,
  prefixStatementNames,
  REQUEST_CODE,
  type Rows,
  rowsOf,
  SYNC,
  statusOf,
  stringsOf,
  withSql,
} from "./protocol.ts";
import { rewriteSql } from "./rewrite.ts";
import { quoteName, quoteString } from "./sql.ts";
import {
  clientLimitsOf,
  mayNameTimeout,
  parseTimeout,
  SHOW_TIMEOUTS,
  TIMEOUT_ERRORS,
  TIMEOUT_NAMES,
  TIMEOUT_PREFIX,
  type Timeouts,
  timeoutsIn,
  withoutTimeoutPrefix,
} from "./timeouts.ts";

/**
 * The object that the simulated Postgres process receives from outside its sandbox, as the global `$resident`, when it
 * uses PGlite. It holds the PGlite engine, which stays alive between runs.
 */
export interface EmbeddedResident {
  readonly engine: NonNullable<typeof Engine>;
  /**
   * Whether a transaction may queue behind another one. False if PGlite is only the fallback for a missing Postgres: a
   * run in which a transaction has to wait is then undecided.
   */
  readonly mayQueue: boolean;
}

const LOG = "/data/postgres.log";
/**
 * Matches the statements that cannot be simulated with PGlite: those that need their own session, or that wait for more
 * client input in the middle of a query.
 */
const CANNOT = /\bpg_(try_)?advisory_(un)?lock(_shared|_all)?\b|\bcopy\b[^;]*\bfrom\s+stdin\b/i;
const MAY_SET = /(^|;)\s*(set|reset|discard)\s|\bset_config\b/i;
const IDLE_TIMEOUT = "idle_in_transaction_session_timeout";
const NO_SETTINGS: ReadonlyMap<string, string> = new Map();

export function serveEmbedded(resident: EmbeddedResident, probe: string | null, observers: Observers): void {
  const server = new EmbeddedServer(resident, probe, observers);
  let serial = 0;
  createServer({ keepAlive: true }, (socket) => {
    const connection = new Connection(socket, `${(++serial).toString(36)}:`, resident.engine.greeting);
    server.connections.add(connection);
    socket.on("data", (bytes: Buffer) => {
      for (const gap of commitGapsIn(bytes.toString("latin1"))) observers.onGap(gap);
      server.receive(connection, bytes);
    });
    socket.on("error", () => {});
    socket.on("close", () => server.leave(connection));
  }).listen(PORT);
}

class EmbeddedServer {
  readonly connections = new Set<Connection>();
  readonly #resident: EmbeddedResident;
  readonly #probe: string | null;
  readonly #observers: Observers;
  readonly #owner: EngineHost;
  /**
   * Whether something was written since the last execution of the probe query, whose rows the properties see. If not,
   * that query need not run again.
   */
  #hasChanged = true;
  /** The transactions that the last probe could see. */
  #snapshot: Rows = [];
  /** The first words of the command tags since the session was last idle, and the SQL that it has received since. */
  readonly #verbs: string[] = [];
  readonly #texts: string[] = [];
  /**
   * The connection that currently holds PGlite's only session, because it is in a transaction or in the middle of a
   * request. Null if the session is free.
   */
  #holder: Connection | null = null;
  /** Whether the connection that holds the session has an open transaction, or is in `pg_sleep`. */
  #isInTransaction = false;
  /**
   * The timer for the connection that holds the session. It fires at the end of that connection's `pg_sleep` or
   * idle-in-transaction timeout.
   */
  #timer: NodeJS.Timeout | undefined;
  #isAsleep = false;
  /** The connections that have unanswered requests, in order of arrival. */
  readonly #waiting: Connection[] = [];
  /** The session's current settings as JSON, or null if they are unknown. */
  #applied: string | null = null;
  /** Whether the connection that holds the session may have changed the session's settings. */
  #mayHaveSet = false;

  constructor(resident: EmbeddedResident, probe: string | null, observers: Observers) {
    this.#resident = resident;
    this.#probe = probe;
    this.#observers = observers;
    const hadLog = existsSync(LOG);
    const log = openSync(LOG, "a");
    const append = (entry: Uint8Array) => {
      this.#hasChanged = true;
      writeSync(log, entry);
    };
    this.#owner = {
      clock: { date: () => Date.now(), monotonic: () => performance.now() },
      random: (bytes) => void crypto.getRandomValues(bytes as Uint8Array<ArrayBuffer>),
      log: hadLog ? readFileSync(LOG) : new Uint8Array(0),
      journal: { append, sync: () => fsyncSync(log) },
    };
    if (!hadLog) {
      // The file itself has to survive a power failure, too.
      fsyncSync(log);
      closeSync(openSync("/data", "r"));
    }
    resident.engine.open(this.#owner);
    this.#runProbe();
  }

  receive(connection: Connection, bytes: Buffer): void {
    const isNew = connection.asked.length === 0;
    connection.take(bytes);
    if (isNew && connection.asked.length > 0 && this.#holder !== connection) this.#waiting.push(connection);
    this.#work();
  }

  leave(connection: Connection): void {
    this.connections.delete(connection);
    connection.asked.length = 0;
    if (this.#waiting.includes(connection)) this.#waiting.splice(this.#waiting.indexOf(connection), 1);
    if (this.#holder !== connection) return;
    clearTimeout(this.#timer);
    this.#holder = null;
    this.#isInTransaction = this.#isAsleep = false;
    this.#applied = null;
    this.#send([SYNC]);
    this.#query("ROLLBACK");
    // The request that began this transaction may have committed an earlier one.
    this.#probeIdleSession();
    this.#work();
  }

  #work(): void {
    for (;;) {
      const next: Connection | undefined = this.#holder ?? this.#waiting.shift();
      if (next === undefined || next.asked.length === 0 || this.#isAsleep) break;
      this.#answer(next);
    }
    if (this.#isInTransaction && this.#waiting.length > 0 && !this.#resident.mayQueue)
      this.#observers.onGap(gapName("concurrentTransactions"));
  }

  /** Answers a connection's pending messages, up to the end of its next request. */
  #answer(connection: Connection): void {
    const { asked } = connection;
    const end = asked.findIndex(({ kind }) => kind === "Q" || kind === "S");
    const batch = asked.splice(0, end === -1 ? asked.length : end + 1);
    clearTimeout(this.#timer);
    if (this.#holder === null) this.#apply(connection.settings);
    this.#holder = connection;
    const texts = batch.flatMap(({ sql }) => sql ?? []);
    for (const sql of texts) connection.noteListening(sql);
    const refused = texts.find((sql) => CANNOT.test(sql));
    const answers =
      refused === undefined
        ? this.#send(batch.map((one) => this.#prepare(one, connection)))
        : this.#refuse(refused, end !== -1);
    if (this.#probe !== null) this.#noteStatements(texts, answers);
    // A prepared statement may be run without its text.
    connection.hasSet ||= texts.some((sql) => MAY_SET.test(sql));
    this.#mayHaveSet ||= connection.hasSet && (texts.length === 0 || texts.some((sql) => MAY_SET.test(sql)));
    const isSleep = (message: Message) => message.kind === "N" && fieldsOf(message).C === REQUEST_CODE;
    const sleepMs = answers
      .filter(isSleep)
      .reduce((sum, one) => sum + 1000 * Number(fieldsOf(one).M!.split(" ")[1]), 0);
    const finish = () =>
      this.#finish(
        connection,
        answers.filter((message) => !isSleep(message)),
      );
    if (sleepMs === 0) finish();
    else this.#sleep(sleepMs, finish);
  }

  #sleep(sleepMs: number, finish: () => void): void {
    this.#isAsleep = this.#isInTransaction = true;
    const wake = () => {
      this.#isAsleep = false;
      finish();
      this.#work();
    };
    this.#timer = setTimeout(wake, Math.min(sleepMs, 2 ** 31 - 1));
  }

  #prepare(message: Message, { name }: Connection): Message {
    const text = message.sql ?? "";
    const mayChange = mayNameTimeout(text) || /database|information_schema/i.test(text);
    const { sql, gaps } = mayChange ? rewriteSql(text, false) : { sql: null, gaps: [] };
    for (const gap of gaps) this.#observers.onGap(gap);
    const rewritten = sql === null ? message : withSql(message, Buffer.from(sql));
    return { kind: message.kind, bytes: prefixStatementNames(rewritten, name) };
  }

  #finish(connection: Connection, answers: readonly Message[]): void {
    const own = answers
      .filter(({ kind }) => kind !== "A")
      .map((one) => (one.kind === "T" ? withoutTimeoutPrefix(one) : one));
    const error = errorIn(own);
    const gap = error && gapBehind(error);
    if (gap !== null) this.#observers.onGap(gap);
    const status = statusOf(own);
    if (status !== null) this.#isInTransaction = status !== "I";
    if (status === "I") {
      this.#release(connection, own);
      this.#probeIdleSession();
    }
    this.#write(connection, joinMessages(own));
    // A notification goes to whoever listens, whichever connection has caused it.
    for (const { bytes } of answers.filter(({ kind }) => kind === "A")) {
      const channel = bytes.toString("utf8", 9, bytes.indexOf(0, 9));
      for (const one of this.connections) if (one.channels.has(channel)) this.#write(one, bytes);
    }
    this.#limitSilence(connection, status);
  }

  #write({ socket }: Connection, bytes: Buffer): void {
    this.#observers.afterProbes(() => socket.write(bytes));
  }

  /**
   * Frees the shared session after a connection's transaction has ended, and saves that connection's settings and
   * `LISTEN` channels.
   */
  #release(connection: Connection, answer: readonly Message[]): void {
    if (connection.settleListening(answer)) {
      const channels = new Set([...this.connections].flatMap((one) => [...one.channels]));
      this.#query([...channels].map((channel) => `LISTEN ${quoteName(channel)};`).join(""));
    }
    if (this.#mayHaveSet) {
      const set = this.#query("SELECT name, current_setting(name) AS value FROM pg_settings WHERE source = 'session'");
      const timeouts = Object.entries(timeoutsIn(this.#send(SHOW_TIMEOUTS))).filter(([, value]) => value !== "0");
      connection.keepSettings([
        ...rowsOf(set).map(({ name, value }) => [String(name), String(value)] as const),
        ...timeouts.map(([name, value]) => [TIMEOUT_PREFIX + name, value] as const),
      ]);
      this.#applied = null;
    }
    this.#mayHaveSet = false;
    this.#holder = null;
    if (connection.asked.length > 0) this.#waiting.push(connection);
  }

  /**
   * Applies a connection's settings for a client that stays silent.
   *
   * @param status the transaction status after the last answer, or null in the middle of a request
   */
  #limitSilence(connection: Connection, status: string | null): void {
    const timeouts: Timeouts =
      this.#mayHaveSet && status === "T"
        ? timeoutsIn(this.#send(SHOW_TIMEOUTS))
        : Object.fromEntries(TIMEOUT_NAMES.map((name) => [name, connection.settings.get(TIMEOUT_PREFIX + name)]));
    const lockedIn = status === "I" ? null : status === null ? "request" : "transaction";
    setClientLimits(connection.socket, clientLimitsOf(timeouts, lockedIn, true));
    const limitMs = parseTimeout(timeouts[IDLE_TIMEOUT]);
    if (lockedIn !== "transaction" || !Number.isFinite(limitMs)) return;
    this.#timer = setTimeout(() => {
      this.#observers.afterProbes(() => connection.socket.end(errorWith(TIMEOUT_ERRORS[IDLE_TIMEOUT]).bytes));
      connection.hasEnded = true;
      this.leave(connection);
    }, limitMs);
  }

  /** Gives the session the settings of one connection. */
  #apply(settings: ReadonlyMap<string, string>): void {
    const wanted = JSON.stringify([...settings]);
    if (wanted === this.#applied) return;
    this.#applied = wanted;
    this.#query(`RESET ALL; ${TIMEOUT_NAMES.map((name) => `SET ${TIMEOUT_PREFIX}${name} = 0;`).join("")}`);
    for (const [name, value] of settings)
      this.#query(`SELECT set_config(${quoteString(name)}, ${quoteString(value)}, false)`);
  }

  /**
   * Reports a statement as unsupported, and returns the error messages for the client. Like any error, this also aborts
   * the transaction.
   */
  #refuse(sql: string, isWhole: boolean): readonly Message[] {
    const status = this.#query("SELECT 1 / 0").at(-1)!;
    const what = CANNOT.exec(sql)![0].replace(/\s+/g, " ");
    this.#observers.onGap(gapName("session", what));
    const error = errorMessage(`${what} cannot be simulated: all connections share one session of Postgres`);
    return isWhole ? [error, status] : [error];
  }

  #noteStatements(texts: readonly string[], answers: readonly Message[]): void {
    this.#texts.push(...texts);
    for (const message of answers)
      if (message.kind === "C") this.#verbs.push(stringsOf(message, 1)[0]!.split(" ")[0]!.toLowerCase());
    // A statement that fails has no tag, but it may be procedural code that has committed before its error.
    if (/\bPL\/pgSQL function\b/.test(errorIn(answers)?.W ?? "")) this.#verbs.push("do", "call");
  }

  /** Runs the probe after the session has become idle. It could not run earlier, even if there were several commits. */
  #probeIdleSession(): void {
    const verbs = this.#verbs.splice(0);
    const texts = this.#texts.splice(0);
    // A commit does not write the log at once if its tables are unlogged, or if `synchronous_commit` is off.
    this.#hasChanged ||= verbs.some((verb) => /^(insert|update|delete|merge|truncate|call|do)$/.test(verb));
    this.#runProbe(innerCommitsOf(verbs, texts.length === 0 ? null : texts.join(";")));
  }

  #runProbe(inner: InnerCommits | null = null): void {
    if (this.#probe === null || !this.#hasChanged) return;
    this.#hasChanged = false;
    this.#apply(NO_SETTINGS);
    if (inner !== null && this.#rowsOf(missedCommitQuery(this.#snapshot, inner)).length > 0)
      this.#observers.onProbeMiss("commit");
    this.#snapshot = this.#rowsOf(SNAPSHOT_QUERY);
    const answer = this.#query(this.#probe);
    const error = errorIn(answer);
    if (error === null) this.#observers.onProbe(rowsOf(answer));
    else this.#observers.onProbe([], error.M ?? "");
  }

  #rowsOf(sql: string): Rows {
    return rowsOf(this.#query(sql));
  }

  #query(sql: string): readonly Message[] {
    return this.#send([buildMessage("Q", sql)]);
  }

  #send(messages: readonly Message[]): readonly Message[] {
    const answer = this.#resident.engine.query(this.#owner, new Uint8Array(joinMessages(messages)));
    return parseMessages(Buffer.from(answer), false).messages;
  }
}
