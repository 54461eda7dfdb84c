import {
  type CommandCall,
  type Commands,
  matchesGlob,
  parseInteger,
  parseOptions,
  replyingOk,
  SYNTAX_ERROR,
} from "../call.ts";
import { ErrorReply, OK, type Reply, Status } from "../reply.ts";
import { scan } from "../scan.ts";
import type { Keyspace } from "../store.ts";
import { Stream } from "../stream.ts";

/** Implements EXPIRE, PEXPIRE, EXPIREAT and PEXPIREAT. */
function expire({ args, store, now }: CommandCall, command: string, factor: number, isAbsolute: boolean): number {
  const [key, time, ...rest] = args as [string, string, ...string[]];
  const at = parseInteger(time) * factor + (isAbsolute ? 0 : now);
  const given = parseOptions(rest, { NX: 0, XX: 0, GT: 0, LT: 0 });
  if (given.has("NX") && given.size > 1)
    throw new ErrorReply("ERR NX and XX, GT or LT options at the same time are not compatible");
  if (given.has("GT") && given.has("LT"))
    throw new ErrorReply("ERR GT and LT options at the same time are not compatible");
  if (Math.abs(at) >= 2 ** 63) throw new ErrorReply(`ERR invalid expire time in '${command}' command`);
  const entry = store.find(key);
  if (entry === undefined) return 0;
  const before = entry.expiresAt ?? Number.POSITIVE_INFINITY;
  if (given.has("NX") && entry.expiresAt !== null) return 0;
  if (given.has("XX") && entry.expiresAt === null) return 0;
  if ((given.has("GT") && at <= before) || (given.has("LT") && at >= before)) return 0;
  if (at <= now) store.remove(key);
  else store.put(key, entry.type, entry.data, at);
  return 1;
}

/** Implements TTL and related commands. Returns -2 if the key does not exist, and -1 if it has no expiry. */
function timeOf({ args, store, now }: CommandCall, factor: number, isAbsolute: boolean): number {
  const entry = store.find(args[0]!);
  if (entry === undefined) return -2;
  if (entry.expiresAt === null) return -1;
  return Math.round((entry.expiresAt - (isAbsolute ? 0 : now)) / factor);
}

function rename({ args, store }: CommandCall, onlyNew: boolean): boolean {
  const [from, to] = args as [string, string];
  const entry = store.find(from);
  if (entry === undefined) throw new ErrorReply("ERR no such key");
  if (onlyNew && store.find(to) !== undefined) return false;
  if (from !== to) {
    store.remove(from);
    store.put(to, entry.type, entry.data, entry.expiresAt);
  }
  return true;
}

function copy({ args, store }: CommandCall): Reply {
  const [from, to, ...rest] = args as [string, string, ...string[]];
  const given = parseOptions(rest, { REPLACE: 0 });
  const entry = store.find(from);
  if (from === to) throw new ErrorReply("ERR source and destination objects are the same");
  if (entry === undefined || (store.find(to) !== undefined && !given.has("REPLACE"))) return 0;
  const data = structuredClone(entry.data);
  store.put(to, entry.type, entry.type === "stream" ? Object.assign(new Stream(), data) : data, entry.expiresAt);
  return 1;
}

/** Implements FLUSHDB and FLUSHALL. */
export function flush(args: readonly string[], stores: readonly Keyspace[]): Reply {
  if (args.length > 1 || !/^(|A?SYNC)$/i.test(args[0] ?? "")) throw new ErrorReply(SYNTAX_ERROR);
  for (const store of stores) store.clear();
  return OK;
}

const count = ({ args }: CommandCall, isCounted: (key: string) => boolean) => args.filter(isCounted).length;

export const KEY_COMMANDS: Commands = {
  DEL: [-1, (call) => count(call, (key) => call.store.remove(key))],
  UNLINK: [-1, (call) => count(call, (key) => call.store.remove(key))],
  EXISTS: [-1, (call) => count(call, (key) => call.store.find(key) !== undefined)],
  TOUCH: [-1, (call) => count(call, (key) => call.store.find(key) !== undefined)],
  TYPE: [1, ({ args, store }) => new Status(store.find(args[0]!)?.type ?? "none")],
  KEYS: [1, ({ args, store }) => store.keys().filter(matchesGlob(args[0]!))],
  SCAN: [
    -1,
    (call) => {
      const { args, store } = call;
      const [cursor, keys] = scan(call, store.keys(), args, { TYPE: 1 });
      const type = parseOptions(args.slice(1), { MATCH: 1, COUNT: 1, TYPE: 1 }).get("TYPE")?.[0]?.toLowerCase();
      return [cursor, type === undefined ? keys : keys.filter((key) => store.find(key)?.type === type)];
    },
  ],
  RANDOMKEY: [
    0,
    ({ store, random }) => {
      const keys = store.keys();
      return keys[Math.floor(random() * keys.length)] ?? null;
    },
  ],
  RENAME: [2, replyingOk((call) => rename(call, false))],
  RENAMENX: [2, (call) => Number(rename(call, true))],
  COPY: [-2, copy],
  EXPIRE: [-2, (call) => expire(call, "expire", 1000, false)],
  PEXPIRE: [-2, (call) => expire(call, "pexpire", 1, false)],
  EXPIREAT: [-2, (call) => expire(call, "expireat", 1000, true)],
  PEXPIREAT: [-2, (call) => expire(call, "pexpireat", 1, true)],
  TTL: [1, (call) => timeOf(call, 1000, false)],
  PTTL: [1, (call) => timeOf(call, 1, false)],
  EXPIRETIME: [1, (call) => timeOf(call, 1000, true)],
  PEXPIRETIME: [1, (call) => timeOf(call, 1, true)],
  PERSIST: [
    1,
    ({ args, store }) => {
      const entry = store.find(args[0]!);
      if (entry === undefined || entry.expiresAt === null) return 0;
      entry.expiresAt = null;
      store.changed(args[0]!);
      return 1;
    },
  ],
  DBSIZE: [0, ({ store }) => store.keys().length],
  FLUSHDB: [-0, ({ args, store }) => flush(args, [store])],
};
