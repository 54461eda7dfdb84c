// A Postgres that talks with any client. Many connections share the one session that Postgres has here: while one of
// them is in a transaction, the others wait.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, writeSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import process from "node:process";
import type { engine as Engine, EngineHost } from "./engine.ts";
import { errorMessage, type Message, parseMessages, prefixStatementNames, queryMessage, rowsOf } from "./protocol.ts";

const { engine } = (globalThis as unknown as { readonly $resident: { readonly engine: NonNullable<typeof Engine> } })
  .$resident;

const LOG = "/data/postgres.log";
const hadLog = existsSync(LOG);
const log = openSync(LOG, "a");
/** Whether something was written since the last look at the tables. */
let hasChanged = true;
const owner: EngineHost = {
  clock: { date: () => Date.now(), monotonic: () => performance.now() },
  random: (bytes) => void crypto.getRandomValues(bytes),
  log: hadLog ? readFileSync(LOG) : new Uint8Array(0),
  journal: {
    append(entry) {
      hasChanged = true;
      writeSync(log, entry);
    },
    sync: () => fsyncSync(log),
  },
};
if (!hadLog) {
  // The file itself has to survive a power failure, too.
  fsyncSync(log);
  closeSync(openSync("/data", "r"));
}
engine.open(owner);

const LOOK = process.env["LOOK"];
/** The rows that the probe query finds. Properties see them. */
export let rows: readonly Readonly<Record<string, unknown>>[] = [];
function look(): void {
  if (LOOK === undefined || !hasChanged) return;
  hasChanged = false;
  rows = rowsOf(engine.query(owner, queryMessage(LOOK)));
}
look();

class Connection {
  readonly socket: Socket;
  /** A prefix for the names of its prepared statements: the session has those of all connections. */
  readonly name: string;
  readonly channels = new Set<string>();
  readonly asked: Message[] = [];
  hasStarted = false;
  #rest: Buffer = Buffer.alloc(0);

  constructor(socket: Socket, name: string) {
    this.socket = socket;
    this.name = name;
  }

  take(bytes: Buffer): void {
    const { messages, rest } = parseMessages(Buffer.concat([this.#rest, bytes]), !this.hasStarted);
    this.#rest = rest;
    for (const message of messages) {
      if (message.kind === "startup") {
        this.hasStarted = true;
        this.socket.write(engine.greeting);
        // The same bytes may go on with messages of the other form.
        const more = this.#rest;
        this.#rest = Buffer.alloc(0);
        this.take(more);
      } else if (message.kind === "encryption") this.socket.write("N");
      else if (message.kind === "cancel" || message.kind === "X") this.socket.end();
      else this.asked.push(message);
    }
  }
}

const connections = new Set<Connection>();
/** The connection that is in a transaction, or in the middle of a request. */
let holder: Connection | null = null;
/** Those that have asked something, in the order in which they did. */
const waiting: Connection[] = [];

function work(): void {
  for (;;) {
    const next: Connection | undefined = holder ?? waiting.shift();
    if (next === undefined || next.asked.length === 0) return;
    answer(next);
    if (holder === null && next.asked.length > 0) waiting.push(next);
  }
}

/** Answers what a connection has asked up to the end of a request. */
function answer(connection: Connection): void {
  const { asked, socket, channels } = connection;
  const end = asked.findIndex(({ kind }) => kind === "Q" || kind === "S");
  const batch = asked.splice(0, end === -1 ? asked.length : end + 1);
  for (const { sql } of batch) {
    const [, verb, channel] = /^\s*(un)?listen\s+"?([\w*]+)/i.exec(sql ?? "") ?? [];
    if (channel === undefined) continue;
    if (verb === undefined) channels.add(channel);
    else if (channel === "*") channels.clear();
    else channels.delete(channel);
  }
  const refused = batch.find(({ sql }) => sql !== undefined && CANNOT.test(sql));
  const answers = refused === undefined ? answersTo(batch, connection.name) : refusal(refused.sql!, end !== -1);
  const own = answers.filter(({ kind }) => kind !== "A");
  socket.write(Buffer.concat(own.map((message) => message.bytes)));
  for (const { kind, bytes } of answers) if (kind === "A") notify(bytes);
  const status = own.findLast(({ kind }) => kind === "Z")?.bytes.at(-1);
  holder = end !== -1 && status === IDLE ? null : connection;
  if (holder === null) look();
}

function answersTo(batch: readonly Message[], name: string): readonly Message[] {
  const bytes = Buffer.concat(batch.map((message) => prefixStatementNames(message, name)));
  return parseMessages(Buffer.from(engine.query(owner, new Uint8Array(bytes))), false).messages;
}

/** Statements that need a session of their own, or wait for more from the client in the middle of a query. */
const CANNOT = /\bpg_(try_)?advisory_(un)?lock(_shared|_all)?\b|\bcopy\b[^;]*\bfrom\s+stdin\b/i;

/** An error ends the transaction, too. */
function refusal(sql: string, isWhole: boolean): readonly Message[] {
  const [, status] = parseMessages(Buffer.from(engine.query(owner, queryMessage("SELECT 1 / 0"))), false).messages;
  const what = CANNOT.exec(sql)![0].replace(/\s+/g, " ");
  const error = errorMessage(`${what} cannot be simulated: all connections share one session of Postgres`);
  return isWhole ? [error, status!] : [error];
}

const IDLE = "I".charCodeAt(0);

/** A notification goes to whoever listens, whichever connection has caused it. */
function notify(bytes: Buffer): void {
  const channel = bytes.toString("utf8", 9, bytes.indexOf(0, 9));
  for (const { channels, socket } of connections) if (channels.has(channel)) socket.write(bytes);
}

function leave(connection: Connection): void {
  connections.delete(connection);
  connection.asked.length = 0;
  if (waiting.includes(connection)) waiting.splice(waiting.indexOf(connection), 1);
  if (holder !== connection) return;
  holder = null;
  engine.query(owner, SYNC);
  engine.query(owner, queryMessage("ROLLBACK"));
  work();
}

const SYNC = new Uint8Array([..."S"].map((letter) => letter.charCodeAt(0)).concat(0, 0, 0, 4));
let serial = 0;

createServer((socket) => {
  const connection = new Connection(socket, `${(++serial).toString(36)}:`);
  connections.add(connection);
  socket.on("data", (bytes) => {
    const isNew = connection.asked.length === 0;
    connection.take(bytes);
    if (isNew && connection.asked.length > 0 && holder !== connection) waiting.push(connection);
    work();
  });
  socket.on("error", () => {});
  socket.on("close", () => leave(connection));
}).listen(5432);
