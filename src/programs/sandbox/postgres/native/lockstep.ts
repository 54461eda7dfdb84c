// A real Postgres in lock step with a simulation. Only one session runs at a time, until it is idle, waits for a lock
// or sleeps. So transactions overlap as the simulation decides, and the same run gives the same answers.
import { hash } from "node:crypto";
import { gapName, type ProbeMiss } from "../gaps.ts";
import { type InnerCommits, missedCommitQuery, SNAPSHOT_QUERY } from "../inner-commits.ts";
import {
  buildMessage,
  CANCEL_REQUEST,
  errorIn,
  type Fields,
  joinMessages,
  rowsOf,
  SYNC,
  statusOf,
} from "../protocol.ts";
import { presentGap, rewriteSql } from "../rewrite.ts";
import { quoteString } from "../sql.ts";
import { Backend } from "./backend.ts";
import type { Clock, Event, Outcome } from "./calls.ts";
import { OWNER } from "./catalog.ts";
import { type Cluster, SUPERUSER } from "./cluster.ts";
import { blockersOf, cycleThrough, lockWaits } from "./locks.ts";
import type { Doubt } from "./requests.ts";
import { CANCELED, Session, type Surroundings } from "./session.ts";

const LOCK_NOT_AVAILABLE = "55P03";
/** The OIDs of the types date, time, timestamp, timestamptz and timetz. */
const TIME_TYPES = [1082, 1083, 1114, 1184, 1266];
/**
 * Matches PL/pgSQL exception handlers that would catch a deadlock or a lock timeout in a real Postgres. They do not
 * fire here, because seatrial ends a wait by canceling the statement.
 */
const HANDLER =
  /\b(when|or)\s+(others|deadlock_detected|lock_not_available|transaction_rollback|sqlstate\s*'(40P01|55P03)')/i;
/**
 * The base for the deterministic backend process IDs that programs see instead of the real ones. The first connection
 * gets `PID_BASE + 1`.
 */
const PID_BASE = 1000;

/** Drives a real Postgres server for one start of the simulated process, letting only one session run at a time. */
export class LockStep implements Surroundings {
  nowMs = 0;
  readonly #cluster: Cluster;
  /**
   * A superuser session that queries the lock manager. It never runs SQL that comes from a program or from the probe.
   */
  readonly #monitor: Backend;
  /**
   * The session in which seatrial looks up types and runs the probe, the user's query whose rows the properties see. It
   * runs as the database owner, and fails instead of waiting for a lock.
   */
  #reader: Backend | null = null;
  /** The sessions of clients, by connection number. */
  readonly #sessions = new Map<number, Session>();
  readonly #virtualPids = new Map<number, number>();
  readonly #seed: number;
  readonly #probe: string | null;
  #isProbeDue = true;
  readonly #probed: Outcome["probed"][number][] = [];
  readonly #misses: ProbeMiss[] = [];
  /** The query that tells whether the running session has committed several times. Null if it cannot have. */
  #missedCommitQuery: string | null = null;
  #draws = 0;
  #calendar = { ms: Number.NaN, reads: 0 };
  #gaps: string[] = [];

  private constructor(cluster: Cluster, monitor: Backend, seed: number, probe: string | null) {
    this.#cluster = cluster;
    this.#monitor = monitor;
    this.#seed = seed;
    const rewritten = probe === null ? null : rewriteSql(probe);
    this.#probe = rewritten?.sql ?? null;
    this.#gaps.push(...(rewritten?.gaps ?? []));
  }

  static async start(cluster: Cluster, seed: number, probe: string | null): Promise<LockStep> {
    await cluster.start();
    // A program may have changed the defaults of the database.
    const settings = { search_path: "pg_catalog", default_transaction_isolation: "read committed" };
    const monitor = await Backend.open(cluster, SUPERUSER, { ...settings, default_transaction_read_only: "off" });
    return new LockStep(cluster, monitor, seed, probe);
  }

  /**
   * Stops the server as a crash would, and closes all sessions.
   *
   * @param isRecovered whether the server will restart and recover from its write-ahead log
   */
  async crash(isRecovered: boolean): Promise<void> {
    try {
      // A commit writes out the whole log. Otherwise real time would decide how far sequences and ids have got.
      if (isRecovered) await this.#monitor.query("SELECT pg_logical_emit_message(true, 'seatrial', '')");
      await this.#cluster.stop("crash");
    } finally {
      for (const { backend } of this.#sessions.values()) backend.dispose();
      this.#monitor.dispose();
      this.#reader?.dispose();
    }
  }

  async handle(event: Event, { nowMs, calendarMs }: Clock): Promise<Outcome> {
    this.nowMs = nowMs;
    if (calendarMs !== this.#calendar.ms) this.#calendar = { ms: calendarMs, reads: 0 };
    if (event.kind === "open") this.#open(event.connection, Buffer.from(event.bytes, "latin1"));
    else if (event.kind === "data") this.#sessions.get(event.connection)?.inbox.add(Buffer.from(event.bytes, "latin1"));
    else if (event.kind === "close") this.#sessions.get(event.connection)?.inbox.close();
    await this.#runSessions();
    await this.#runProbe();
    const probed = this.#probed.splice(0);
    const output: Outcome["output"][number][] = [];
    let dueMs = Number.POSITIVE_INFINITY;
    for (const [connection, session] of this.#sessions) {
      const { output: messages, wait, backend } = session;
      const ends = wait === null;
      if (ends || messages.length > 0) {
        const bytes = joinMessages(messages.splice(0)).toString("latin1");
        output.push({ connection, bytes, ends, limits: session.clientLimits });
      }
      dueMs = Math.min(dueMs, wait?.dueMs ?? dueMs);
      if (!ends) continue;
      backend.dispose();
      this.#sessions.delete(connection);
    }
    const misses = this.#misses.splice(0);
    const gaps = this.#gaps.splice(0);
    return { output, dueMs: Number.isFinite(dueMs) ? dueMs : null, probed, misses, gaps };
  }

  #open(connection: number, bytes: Buffer): void {
    if (bytes.readInt32BE(4) === CANCEL_REQUEST) {
      const session = bytes.length < 16 ? undefined : this.#sessions.get(bytes.readInt32BE(8) - PID_BASE);
      if (session !== undefined && session.key === bytes.readInt32BE(12)) session.interrupt(CANCELED);
      return;
    }
    const backend = new Backend(this.#cluster);
    this.#sessions.set(connection, new Session(this, backend, PID_BASE + connection, { kind: "startup", bytes }));
  }

  /** Runs the sessions that can go on, in a random order, until all of them wait. */
  async #runSessions(): Promise<void> {
    const sessions = [...this.#sessions.values()];
    for (let granted: readonly Session[] = []; ; granted = await this.#granted(sessions)) {
      const ready = sessions.filter((session) => session.isReady || granted.includes(session));
      if (ready.length === 0) return;
      const next = ready[ready.length === 1 ? 0 : Math.floor(this.random() * ready.length)]!;
      // The next session may overwrite what the last one has committed.
      await this.#runProbe();
      await next.resume();
      await this.#checkCommits();
      this.#virtualPids.set(next.backend.pid, next.pid);
      // A session that is now waiting for a lock or sleeping may have committed earlier statements of its request.
      if (!next.mayHaveCommitted && next.wait?.kind !== "lock" && next.wait?.kind !== "sleep") continue;
      next.mayHaveCommitted = false;
      this.#isProbeDue = true;
      for (const session of sessions) await session.collectNotifications();
    }
  }

  async watchCommits(inner: InnerCommits): Promise<void> {
    if (this.#probe !== null)
      this.#missedCommitQuery = missedCommitQuery(await this.#monitor.query(SNAPSHOT_QUERY), inner);
  }

  async #checkCommits(): Promise<void> {
    if (this.#missedCommitQuery === null) return;
    if ((await this.#monitor.query(this.#missedCommitQuery)).length > 0) this.#misses.push("commit");
    this.#missedCommitQuery = null;
    // Procedural code may have committed, although its request goes on.
    this.#isProbeDue = true;
  }

  /** Returns the suspended sessions whose locks have now been granted. */
  async #granted(sessions: readonly Session[]): Promise<readonly Session[]> {
    const waiting = sessions.filter(({ wait }) => wait?.kind === "lock");
    const blocked = await this.#blockedAmong(waiting);
    return waiting.filter((session) => !blocked.includes(session));
  }

  async #blockedAmong(sessions: readonly Session[]): Promise<readonly Session[]> {
    if (sessions.length === 0) return [];
    const blockers = await blockersOf(this.#monitor, sessions);
    // `CREATE INDEX CONCURRENTLY` may wait for the very query that asks.
    const isLasting = (pid: number) => pid !== this.#monitor.pid;
    return sessions.filter(({ backend }) => blockers.get(backend.pid)!.some(isLasting));
  }

  async isBlocked(session: Session): Promise<boolean> {
    return this.#sessions.size > 1 && (await this.#blockedAmong([session])).length > 0;
  }

  async findDeadlock(session: Session): Promise<Fields | null> {
    const pidOf = (pid: number) => this.virtualPid(pid);
    const waits = (await lockWaits(this.#monitor))
      .map(({ pid, holder, lock }) => ({ pid: pidOf(pid), holder: pidOf(holder), lock }))
      .sort((a, b) => a.holder - b.holder);
    const cycle = cycleThrough(session.pid, waits);
    if (cycle !== null) {
      const lines = cycle.map((w) => `Process ${w.pid} waits for ${w.lock}; blocked by process ${w.holder}.`);
      return { C: "40P01", M: "deadlock detected", D: lines.join("\n"), H: "See server log for query details." };
    }
    // The session that has closed another cycle will find that one.
    if (waits.some(({ pid }) => cycleThrough(pid, waits) !== null)) return null;
    const graph = await blockersOf(this.#monitor, [...this.#sessions.values()]);
    const edges = [...graph].flatMap(([pid, holders]) => holders.map((holder) => ({ pid, holder })));
    if (cycleThrough(session.backend.pid, edges) !== null) this.reportGap(gapName("lockQueue"));
    return null;
  }

  /**
   * Runs the probe query if it is due, and records its result. All sessions are paused meanwhile, so the probe
   * blocks none of them. If it would have to wait for a lock, it is retried later.
   */
  async #runProbe(): Promise<void> {
    if (this.#probe === null || !this.#isProbeDue) return;
    const reader = await this.#openReader();
    const nowUs = this.#calendar.ms * 1000 + this.#calendar.reads;
    reader.tell({ transactionUs: nowUs, statementUs: nowUs, clockUs: nowUs, pid: PID_BASE, nonce: 0 });
    const answer = await reader.ask([buildMessage("Q", this.#probe)]);
    if (statusOf(answer) !== "I") await reader.query("ROLLBACK");
    const error = errorIn(answer);
    if (error?.C === LOCK_NOT_AVAILABLE) {
      this.#misses.push("lock");
      return;
    }
    this.#isProbeDue = false;
    this.#probed.push(error === null ? { rows: rowsOf(answer) } : { rows: [], error: error.M ?? "" });
  }

  async #openReader(): Promise<Backend> {
    if (this.#reader !== null) return this.#reader;
    const settings = { default_transaction_isolation: "read committed", default_transaction_read_only: "on" };
    this.#reader = await Backend.open(this.#cluster, OWNER, { ...settings, client_encoding: "UTF8" });
    // The timer runs only during a wait, and no wait can end before it.
    await this.#reader.query("SET seed = 0; SET lock_timeout = 1");
    return this.#reader;
  }

  /**
   * Asks Postgres for the type of a value such as 'now', and reports an unsupported call if it is a date or time type,
   * which would read the real clock. If Postgres cannot tell, the value counts as a time.
   */
  async resolveDoubt({ sql, parameter, value }: Doubt): Promise<void> {
    const parse = buildMessage("P", "", Buffer.from(`${sql}\0\0\0`, "latin1"));
    const answer = await (await this.#openReader()).ask([parse, buildMessage("D", "S"), SYNC]);
    const types = answer.find(({ kind }) => kind === "t")?.bytes;
    const at = 7 + 4 * parameter;
    const error = errorIn(answer);
    // "Could not determine data type of parameter": a literal is text there.
    if (error?.C === "42P18") return;
    if (types === undefined || at >= types.length || TIME_TYPES.includes(types.readInt32BE(at)))
      this.reportGap(presentGap(value));
  }

  async checkHandlers(context: string, request: string): Promise<void> {
    for (const [, name = ""] of context.matchAll(/^PL\/pgSQL function (?:[^\s(]+\.)?"?([^\s("]+)/gm)) {
      const bodies = await this.#monitor.query(`SELECT prosrc FROM pg_proc WHERE proname = ${quoteString(name)}`);
      const texts = name === "inline_code_block" ? [request] : bodies.map(({ prosrc }) => String(prosrc));
      if (texts.some((text) => HANDLER.test(text))) this.reportGap(gapName("handler", name));
    }
  }

  async roleOf(user: string): Promise<string> {
    const roles = await this.#monitor.query("SELECT rolname FROM pg_roles WHERE rolcanlogin AND NOT rolsuper");
    return roles.some(({ rolname }) => rolname === user) ? user : OWNER;
  }

  interrupt(pid: number, error: Fields): void {
    this.#sessions.get(pid - PID_BASE)?.interrupt(error);
  }

  virtualPid(realPid: number): number {
    return this.#virtualPids.get(realPid) ?? 0;
  }

  readCalendarUs(): number {
    return this.#calendar.ms * 1000 + Math.min(this.#calendar.reads++, 999);
  }

  random(): number {
    return hash("sha1", `${this.#seed} ${this.#draws++}`, "buffer").readUIntBE(0, 6) / 2 ** 48;
  }

  reportGap(name: string): void {
    this.#gaps.push(name);
  }
}
