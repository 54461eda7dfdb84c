import {
  BlockedCommand,
  type CommandCall,
  type Commands,
  parseAtLeast,
  parseInteger,
  parseOptions,
  SYNTAX_ERROR,
} from "../call.ts";
import { ErrorReply, ListedMap, NULL_ARRAY, type Reply } from "../reply.ts";
import { compareIds, parseStreamId, Stream, type StreamEntry, type StreamId, textOfId, ZERO_ID } from "../stream.ts";
import { entryReply, groupOf, parseRangeBound, readAsGroup, readStreams } from "./groups.ts";

/**
 * Parses the MAXLEN or MINID option of XADD and XTRIM. Returns the number of arguments consumed and a function that
 * trims a stream, or null if neither option is present.
 */
function trimming(args: readonly string[]): { readonly taken: number; trim(stream: Stream): number } | null {
  const kind = args[0]?.toUpperCase();
  if (kind !== "MAXLEN" && kind !== "MINID") return null;
  const signs = /^[=~]$/.test(args[1] ?? "") ? 1 : 0;
  const limit = args[1 + signs];
  const hasLimit = args[2 + signs]?.toUpperCase() === "LIMIT";
  if (limit === undefined) throw new ErrorReply(SYNTAX_ERROR);
  const isApproximate = args[1] === "~";
  const length = kind === "MAXLEN" ? parseAtLeast(0, limit, "ERR The MAXLEN argument must be >= 0.") : null;
  const first = kind === "MINID" ? parseStreamId(limit, 0) : null;
  const most = hasLimit ? parseAtLeast(0, args[3 + signs], "ERR The LIMIT argument must be >= 0.") : 0;
  if (hasLimit && !isApproximate)
    throw new ErrorReply("ERR syntax error, LIMIT cannot be used without the special ~ option");
  return {
    taken: 2 + signs + (hasLimit ? 2 : 0),
    trim(stream) {
      const { items } = stream;
      const isOld = ({ id, block }: StreamEntry) => compareIds(isApproximate ? block.last : id, first!) < 0;
      let over = length !== null ? items.length - length : items.filter(isOld).length;
      if (most > 0) over = Math.min(over, most);
      while (isApproximate && over > 0 && items[over]?.block === items[over - 1]!.block) over--;
      return stream.keep((_, i) => i >= over);
    },
  };
}

function add(call: CommandCall): Reply {
  const [key, ...rest] = call.args as [string, ...string[]];
  let mayMake = true;
  let trim: ReturnType<typeof trimming> = null;
  for (;;) {
    const next = trimming(rest);
    if (next !== null) {
      trim = next;
      rest.splice(0, next.taken);
    } else if (rest[0]?.toUpperCase() === "NOMKSTREAM") {
      mayMake = false;
      rest.shift();
    } else break;
  }
  const [id, ...fields] = rest;
  if (id === undefined || fields.length === 0 || fields.length % 2 === 1)
    throw new ErrorReply("ERR wrong number of arguments for 'xadd' command");
  if (/^0(-0)?$/.test(id)) throw new ErrorReply(ZERO_ID);
  if (!mayMake && readStreams(call, key) === undefined) return null;
  const stream = readStreams(call, key) ?? new Stream();
  const added = stream.add(id, fields, call.now);
  trim?.trim(stream);
  if (readStreams(call, key) === undefined) call.store.put(key, "stream", stream);
  else call.store.changed(key);
  return textOfId(added);
}

function range(call: CommandCall, isReversed: boolean): Reply {
  const [key, a, b, ...rest] = call.args as [string, string, string, ...string[]];
  const count = parseOptions(rest, { COUNT: 1 }).get("COUNT")?.[0];
  const [from, to] = isReversed ? [b, a] : [a, b];
  const bounds = [parseRangeBound(from, true), parseRangeBound(to, false)] as const;
  const most = count === undefined ? undefined : parseInteger(count);
  const stream = readStreams(call, key);
  if (stream !== undefined && most !== undefined && most <= 0) return NULL_ARRAY;
  const items = [...(stream?.between(...bounds) ?? [])];
  if (isReversed) items.reverse();
  return items.slice(0, most).map(entryReply);
}

/**
 * Implements XREAD and XREADGROUP, which read the new entries of several streams, or the entries that a consumer has
 * not acknowledged.
 */
function readMany(call: CommandCall, isGrouped: boolean): Reply | BlockedCommand {
  const args = [...call.args];
  const [, groupName = "", consumer = ""] = isGrouped ? args.splice(0, 3) : [];
  const at = args.findIndex((one) => one.toUpperCase() === "STREAMS");
  const given = parseOptions(args.slice(0, Math.max(0, at)), { COUNT: 1, BLOCK: 1, ...(isGrouped && { NOACK: 0 }) });
  const named = args.slice(at + 1);
  if (at === -1 || named.length === 0) throw new ErrorReply(SYNTAX_ERROR);
  if (named.length % 2 === 1)
    throw new ErrorReply(
      `ERR Unbalanced '${isGrouped ? "xreadgroup" : "xread"}' list of streams: for each stream key an ID${isGrouped ? "" : ", '+',"} or '${isGrouped ? ">" : "$"}' must be specified.`,
    );
  const keys = named.slice(0, named.length / 2);
  const count = Math.max(0, parseInteger(given.get("COUNT")?.[0] ?? "0")) || undefined;
  // `$` is what is the last entry at this moment.
  const starts = keys.map((key, i): StreamId | null => {
    const id = named[keys.length + i]!;
    if (isGrouped) groupOf(call, key, groupName, " in XREADGROUP with GROUP option");
    const stream = readStreams(call, key);
    if (id === "$" && !isGrouped) return stream?.last ?? ([0, 0] as const);
    if (id === "+" && !isGrouped)
      return stream?.items.length ? (stream.items.at(-2)?.id ?? [0, 0]) : (stream?.last ?? [0, 0]);
    return id === ">" && isGrouped ? null : parseStreamId(id, 0);
  });
  const attempt = () => {
    const found = keys.flatMap((key, i): (readonly [string, Reply])[] => {
      const start = starts[i] ?? null;
      if (isGrouped) {
        const items = readAsGroup(call, { key, groupName, consumer, start, count, isConfirmed: given.has("NOACK") });
        return start === null && items.length === 0 ? [] : [[key, items]];
      }
      const items = readStreams(call, key)?.after(start!).slice(0, count) ?? [];
      return items.length === 0 ? [] : [[key, items.map(entryReply)]];
    });
    return found.length === 0 ? null : new ListedMap(found);
  };
  if (!given.has("BLOCK")) return attempt() ?? NULL_ARRAY;
  const timeoutMs = parseAtLeast(0, given.get("BLOCK")![0], "ERR timeout is not an integer or out of range");
  return new BlockedCommand(keys, timeoutMs, attempt, NULL_ARRAY);
}

export const STREAM_COMMANDS: Commands = {
  XADD: [-4, add],
  XLEN: [1, (call) => readStreams(call, call.args[0]!)?.items.length ?? 0],
  XRANGE: [-3, (call) => range(call, false)],
  XREVRANGE: [-3, (call) => range(call, true)],
  XREAD: [-3, (call) => readMany(call, false)],
  XREADGROUP: [-6, (call) => readMany(call, true)],
  XDEL: [
    -2,
    (call) => {
      const [key, ...given] = call.args as [string, ...string[]];
      const ids = new Set(given.map((text) => textOfId(parseStreamId(text, 0))));
      const count = readStreams(call, key)?.keep(({ id }) => !ids.has(textOfId(id))) ?? 0;
      if (count > 0) call.store.changed(key);
      return count;
    },
  ],
  XTRIM: [
    -3,
    (call) => {
      const trim = trimming(call.args.slice(1));
      const stream = readStreams(call, call.args[0]!);
      if (trim?.taken !== call.args.length - 1) throw new ErrorReply(SYNTAX_ERROR);
      const count = stream === undefined ? 0 : trim.trim(stream);
      if (count > 0) call.store.changed(call.args[0]!);
      return count;
    },
  ],
};
