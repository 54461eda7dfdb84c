import { writeSync } from "node:fs";
import { connect, type Socket } from "node:net";
import process from "node:process";
import { DATABASE } from "../database-name.ts";
import { buildMessage, errorIn, joinMessages, type Message, parseMessages, type Rows, rowsOf } from "../protocol.ts";
import { formatSessionFile, type SessionFacts } from "./catalog.ts";
import { type Cluster, REAL_LIMIT_MS } from "./cluster.ts";

const PROTOCOL_VERSION = 3 << 16;

/** A connection to the real Postgres server that seatrial runs, together with the backend process that serves it. */
export class Backend {
  /** The real process ID of the backend. 0 until the connection has logged in. */
  pid = 0;
  isClosed = false;
  /** The messages that have arrived from the backend and have not been consumed yet. */
  readonly received: Message[] = [];
  readonly #cluster: Cluster;
  readonly #socket: Socket;
  #file: number | null = null;
  #onChange: () => void = () => {};

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    let rest: Buffer = Buffer.alloc(0);
    this.#socket = connect(cluster.socket)
      .on("data", (bytes: Buffer) => {
        const parsed = parseMessages(Buffer.concat([rest, bytes]), false);
        rest = parsed.rest;
        for (const message of parsed.messages) this.received.push(message);
        this.#onChange();
      })
      .on("error", () => {})
      // Postgres leaves its socket open until the process has ended, and so has released its locks.
      .on("close", () => {
        this.isClosed = true;
        this.#onChange();
      });
  }

  /** Opens a session for seatrial's own queries. Throws if Postgres refuses the connection. */
  static async open(cluster: Cluster, user: string, settings: Readonly<Record<string, string>> = {}): Promise<Backend> {
    const backend = new Backend(cluster);
    const error = errorIn(await backend.logIn(user, Object.entries(settings)));
    if (backend.isClosed) throw new Error(`Postgres refuses a connection: ${error?.M}`);
    return backend;
  }

  async logIn(user: string, settings: Iterable<readonly [string, string]>): Promise<readonly Message[]> {
    const parameters = ["user", user, "database", DATABASE, ...[...settings].flat()];
    const answer = await this.ask([buildMessage("", PROTOCOL_VERSION, ...parameters, "")]);
    this.pid = answer.find(({ kind }) => kind === "K")?.bytes.readInt32BE(5) ?? 0;
    if (this.pid !== 0) this.#file = this.#cluster.openSessionFile(this.pid);
    return answer;
  }

  /**
   * Writes the virtual time, the virtual process ID and a random number to this session's file. seatrial's replacements
   * for SQL functions such as `now()` read their values from that file.
   */
  tell(facts: SessionFacts): void {
    if (this.#file !== null) writeSync(this.#file, formatSessionFile(facts), 0);
  }

  send(messages: readonly Message[]): void {
    this.#socket.write(joinMessages(messages));
  }

  /** Waits until a message arrives or the connection closes. Resolves to false if `realMs` of real time pass first. */
  change(realMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, realMs, false);
      this.#onChange = () => {
        clearTimeout(timer);
        resolve(true);
      };
    });
  }

  /**
   * Sends a request, and returns the answer up to ReadyForQuery. Use it only for requests that cannot block on another
   * session.
   */
  async ask(messages: readonly Message[]): Promise<readonly Message[]> {
    this.send(messages);
    for (let seen = 0; ;) {
      for (; seen < this.received.length; seen++) {
        const { kind } = this.received[seen]!;
        if (kind === "Z") return this.received.splice(0, seen + 1);
        if (kind === "G") this.send([buildMessage("f", "no data is read here: use INSERT")]);
      }
      if (this.isClosed) return this.received.splice(0);
      if (!(await this.change(REAL_LIMIT_MS))) throw new Error(`a statement takes more than ${REAL_LIMIT_MS / 1000} s`);
    }
  }

  /** Runs one of seatrial's own queries, and returns its rows. Throws if the query fails. */
  async query(sql: string): Promise<Rows> {
    const answer = await this.ask([buildMessage("Q", sql)]);
    const error = errorIn(answer);
    if (error !== null || this.isClosed) throw new Error(error?.M ?? "Postgres has ended");
    return rowsOf(answer);
  }

  signal(signal: "SIGSTOP" | "SIGCONT" | "SIGINT" | "SIGTERM"): void {
    if (this.pid <= 0 || this.isClosed) return;
    try {
      process.kill(this.pid, signal);
    } catch (error) {
      // ESRCH means that the backend process has just exited. The socket will report that.
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }

  dispose(): void {
    this.isClosed = true;
    this.#socket.destroy();
    if (this.#file !== null) this.#cluster.closeSessionFile(this.pid, this.#file);
    this.#file = null;
  }
}
