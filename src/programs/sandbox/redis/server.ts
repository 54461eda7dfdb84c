// A Redis that talks with any client.
import { existsSync, fsyncSync, openSync, readFileSync, writeSync } from "node:fs";
import { createServer } from "node:net";
import process from "node:process";
import { setClientLimits } from "../service-socket.ts";
import { Client } from "./client.ts";
import { type CommandBatch, Redis } from "./redis.ts";
import { parseCommands } from "./reply.ts";
import type { Lua } from "./scripts.ts";

const LOG = "/data/appendonly.log";
/**
 * The `appendfsync` setting: `always` or `everysec`, as in Redis's configuration. If it is not set, nothing is
 * persisted.
 */
const appendfsync = process.env["APPENDFSYNC"];
const hadLog = appendfsync !== undefined && existsSync(LOG);
const before = hadLog ? readFileSync(LOG, "latin1") : "";
const log = appendfsync === undefined ? null : openSync(LOG, "a");
let isSyncDue = false;

function keep(entry: CommandBatch): void {
  if (log === null) return;
  writeSync(log, `${JSON.stringify(entry)}\n`, null, "latin1");
  if (appendfsync === "always") fsyncSync(log);
  else if (!isSyncDue) {
    isSyncDue = true;
    setTimeout(() => {
      isSyncDue = false;
      fsyncSync(log);
    }, 1000);
  }
}

/**
 * The global object, typed with the members that the simulator adds to a process: `$resident` provides the Lua engine,
 * `$unsupported` reports an unsupported call, and `$duration` reports a duration such as an expiry.
 */
const simulator = globalThis as {
  readonly $resident?: { readonly engine: Lua };
  $unsupported?(name: string): never;
  $duration?(ms: number, what: string): void;
};

function reportGap(name: string): void {
  try {
    simulator.$unsupported?.(name);
  } catch {
    // `$unsupported` reports the unsupported call and throws. Only the client's command should fail, so this process
    // keeps running.
  }
}

let isReplaying = true;
const redis = new Redis({
  now: () => Date.now(),
  random: () => Math.random(),
  later: (ms, fn) => setTimeout(fn, ms),
  keep,
  lua: simulator.$resident?.engine ?? null,
  appendfsync,
  hasPartialScans: process.env["WHOLE_SCANS"] === undefined,
  reportGap,
  reportDuration(ms, what) {
    if (!isReplaying && ms > 0) simulator.$duration?.(ms, what);
  },
});
// The last line may be cut off.
for (const line of before.split("\n").slice(0, -1)) redis.replay(JSON.parse(line));
isReplaying = false;

/** The default `tcp-keepalive 300`, with the interval and the count that `anetKeepAlive` derives from it. */
const KEEP_ALIVE = { idleSeconds: 300, intervalSeconds: 100, probesMax: 3 };

let ids = 0;
createServer({ keepAlive: true }, (socket) => {
  setClientLimits(socket, { options: KEEP_ALIVE, locks: null });
  const waiting: (readonly string[])[] = [];
  const client = new Client(++ids, (bytes) => void socket.write(bytes, "latin1"));
  let rest = "";
  client.proceed = () => {
    while (!client.isBlocked && waiting.length > 0) {
      const command = waiting.shift()!;
      redis.take(client, command);
      if (/^quit$/i.test(command[0] ?? "")) socket.end();
    }
  };
  redis.clients.add(client);
  socket.on("data", (bytes) => {
    const { commands, rest: left } = parseCommands(rest + bytes.toString("latin1"));
    rest = left;
    waiting.push(...commands);
    client.proceed();
  });
  socket.on("error", () => {});
  socket.on("close", () => redis.leave(client));
}).listen(6379);
