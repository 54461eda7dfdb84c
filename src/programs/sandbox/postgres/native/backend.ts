import { writeSync } from "node:fs";
import { connect, type Socket } from "node:net";
import process from "node:process";
import { DATABASE } from "../database-name.ts";
import { buildMessage, errorIn, joinMessages, type Message, parseMessages, type Rows, rowsOf } from "../protocol.ts";
import { formatSessionFile, type SessionFacts } from "./catalog.ts";
import { type Cluster, REAL_LIMIT_MS } from "./cluster.ts";

const PROTOCOL_VERSION = 3 << 16;

/** One connection to our server, and the process that serves it. */
export class Backend {
  /** 0 until it has logged in. */
  pid = 0;
  isClosed = false;
  /** What has arrived and was not yet taken. */
  readonly received: Message[] = [];
  readonly #cluster: Cluster;
  readonly #socket: Socket;
  #file: number | null = null;
  #onChange: () => void = () => {};

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    let rest: Buffer = Buffer.alloc(0);
    this.#socket = connect(cluster.socket)
      .on("data", (bytes) => {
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

  /** A session of our own. Throws if Postgres refuses it. */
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

  /** Sets what the session's functions give as the time. */
  tell(facts: SessionFacts): void {
    if (this.#file !== null) writeSync(this.#file, formatSessionFile(facts), 0);
  }

  send(messages: readonly Message[]): void {
    this.#socket.write(joinMessages(messages));
  }

  /** Waits until something arrives, or the connection ends. False if the time is over first. */
  change(realMs: number): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, realMs, false);
      this.#onChange = () => {
        clearTimeout(timer);
        resolve(true);
      };
    });
  }

  /** The answer, up to ReadyForQuery, to a request that cannot wait for another session. */
  async ask(messages: readonly Message[]): Promise<readonly Message[]> {
    this.send(messages);
    for (let seen = 0; ; ) {
      for (; seen < this.received.length; seen++) {
        const { kind } = this.received[seen]!;
        if (kind === "Z") return this.received.splice(0, seen + 1);
        if (kind === "G") this.send([buildMessage("f", "no data is read here: use INSERT")]);
      }
      if (this.isClosed) return this.received.splice(0);
      if (!(await this.change(REAL_LIMIT_MS))) throw new Error(`a statement takes more than ${REAL_LIMIT_MS / 1000} s`);
    }
  }

  /** The rows of a query of our own. Throws if it fails. */
  async query(sql: string): Promise<Rows> {
    const answer = await this.ask([buildMessage("Q", sql)]);
    const error = errorIn(answer);
    if (error !== null || this.isClosed) throw new Error(error?.M ?? "Postgres has ended");
    return rowsOf(joinMessages(answer));
  }

  signal(signal: "SIGSTOP" | "SIGCONT" | "SIGINT" | "SIGTERM"): void {
    if (this.pid <= 0 || this.isClosed) return;
    try {
      process.kill(this.pid, signal);
    } catch (error) {
      // It has just ended, and the socket will say so.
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
