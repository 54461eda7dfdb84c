import {
  type CommandCall,
  type Commands,
  checkAtMost,
  parseAtLeast,
  parseInteger,
  parseOptions,
  SYNTAX_ERROR,
} from "../call.ts";
import { unknownSubcommand } from "../gaps.ts";
import { ErrorReply, MapReply, NULL_ARRAY, OK, type Reply } from "../reply.ts";
import {
  type ConsumerGroup,
  compareIds,
  LAST_SEQUENCE,
  type PendingEntry,
  parseStreamId,
  Stream,
  type StreamEntry,
  type StreamId,
  textOfId,
} from "../stream.ts";

/** Formats a stream entry as a reply: its ID and its fields. */
export const entryReply = ({ id, fields }: StreamEntry): Reply => [textOfId(id), fields];
export const readStreams = ({ store }: CommandCall, key: string) => store.read(key, "stream");

/** Parses a bound of a range of stream IDs. A leading `(` makes the bound exclusive. */
export function parseRangeBound(text: string, isStart: boolean): StreamId {
  const [ms, sequence] = parseStreamId(text.replace(/^\(/, ""), isStart ? 0 : LAST_SEQUENCE);
  if (!text.startsWith("(")) return [ms, sequence];
  if (isStart) return [ms, sequence + 1];
  return sequence === 0 ? [ms - 1, LAST_SEQUENCE] : [ms, sequence - 1];
}

export function groupOf(call: CommandCall, key: string, name: string, command = ""): ConsumerGroup {
  const group = readStreams(call, key)?.groups.get(name);
  if (group === undefined) throw new ErrorReply(`NOGROUP No such key '${key}' or consumer group '${name}'${command}`);
  return group;
}

interface GroupRead {
  readonly key: string;
  readonly groupName: string;
  readonly consumer: string;
  /**
   * The ID after which to read the consumer's pending entries, or null to read entries that no consumer has received
   * yet.
   */
  readonly start: StreamId | null;
  readonly count: number | undefined;
  readonly isConfirmed: boolean;
}

export function readAsGroup(
  call: CommandCall,
  { key, groupName, consumer, start, count, isConfirmed }: GroupRead,
): readonly Reply[] {
  const stream = readStreams(call, key)!;
  const group = groupOf(call, key, groupName);
  if (!group.consumers.has(consumer)) call.store.changed(key);
  group.consumers.set(consumer, call.now);
  if (start !== null)
    return ofConsumer(group, consumer)
      .filter(({ id }) => compareIds(id, start) > 0)
      .slice(0, count)
      .map((entry) => {
        const item = stream.find(entry.id);
        if (item === undefined) return [textOfId(entry.id), NULL_ARRAY];
        Object.assign(entry, { deliveredAt: call.now, deliveries: entry.deliveries + 1 });
        call.store.changed(key);
        return entryReply(item);
      });
  const items = stream.after(group.last).slice(0, count);
  for (const { id } of items) {
    group.last = id;
    group.read++;
    if (!isConfirmed) group.pending.set(textOfId(id), { id, consumer, deliveredAt: call.now, deliveries: 1 });
  }
  if (items.length > 0) call.store.changed(key);
  return items.map(entryReply);
}

const inOrder = ({ pending }: ConsumerGroup): readonly PendingEntry[] =>
  [...pending.values()].sort((a, b) => compareIds(a.id, b.id));
const byName = <T>(all: ReadonlyMap<string, T>) => [...all].sort(([a], [b]) => (a < b ? -1 : 1));
const ofConsumer = (group: ConsumerGroup, name: string) => inOrder(group).filter(({ consumer }) => consumer === name);

function groups(call: CommandCall): Reply {
  const [action, key, name, ...rest] = call.args as [string, string, string, ...string[]];
  const verb = action.toUpperCase();
  if (!/^(CREATE|DESTROY|SETID|(CREATE|DEL)CONSUMER)$/.test(verb)) throw unknownSubcommand("XGROUP", action);
  const given = parseOptions(rest.slice(1), verb === "CREATE" ? { MKSTREAM: 0 } : {});
  if (readStreams(call, key) === undefined) {
    if (!given.has("MKSTREAM"))
      throw new ErrorReply(
        "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.",
      );
    call.store.put(key, "stream", new Stream());
  }
  const stream = readStreams(call, key)!;
  const idAt = (text: string | undefined) => (text === "$" ? stream.last : parseStreamId(text ?? "", 0));
  call.store.changed(key);
  if (verb === "CREATE") {
    if (stream.groups.has(name)) throw new ErrorReply("BUSYGROUP Consumer Group name already exists");
    stream.groups.set(name, { last: idAt(rest[0]), read: 0, pending: new Map(), consumers: new Map() });
    return OK;
  }
  if (verb === "DESTROY") return Number(stream.groups.delete(name));
  const group = stream.groups.get(name);
  if (group === undefined) throw new ErrorReply(`NOGROUP No such consumer group '${name}' for key name '${key}'`);
  if (verb === "SETID") {
    group.last = idAt(rest[0]);
    return OK;
  }
  const [consumer = ""] = rest;
  if (verb === "CREATECONSUMER") {
    if (group.consumers.has(consumer)) return 0;
    group.consumers.set(consumer, call.now);
    return 1;
  }
  const lost = ofConsumer(group, consumer);
  for (const { id } of lost) group.pending.delete(textOfId(id));
  group.consumers.delete(consumer);
  return lost.length;
}

function pending(call: CommandCall): Reply {
  const [key, name, ...rest] = call.args as [string, string, ...string[]];
  const group = groupOf(call, key, name);
  const all = inOrder(group);
  if (rest.length === 0) {
    if (all.length === 0) return [0, null, null, NULL_ARRAY];
    const byConsumer = Map.groupBy(all, ({ consumer }) => consumer);
    const consumers = byName(byConsumer).map(([consumer, own]) => [consumer, String(own.length)]);
    return [all.length, textOfId(all[0]!.id), textOfId(all.at(-1)!.id), consumers];
  }
  const idle = rest[0]!.toUpperCase() === "IDLE" ? parseInteger(rest.splice(0, 2)[1]) : 0;
  const [from, to, count, consumer] = rest as [string, string, string, string?];
  if (count === undefined) throw new ErrorReply(SYNTAX_ERROR);
  return all
    .filter(
      (one) =>
        compareIds(one.id, parseRangeBound(from, true)) >= 0 && compareIds(one.id, parseRangeBound(to, false)) <= 0,
    )
    .filter((one) => (consumer === undefined || one.consumer === consumer) && call.now - one.deliveredAt >= idle)
    .slice(0, Math.max(0, parseInteger(count)))
    .map((one) => [textOfId(one.id), one.consumer, call.now - one.deliveredAt, one.deliveries]);
}

/**
 * Transfers pending entries, which another consumer has held for too long, to `consumer`. Returns the replies for the
 * claimed entries.
 */
function claim(
  call: CommandCall,
  claimed: readonly PendingEntry[],
  consumer: string,
  justIds: boolean,
): readonly Reply[] {
  const stream = readStreams(call, call.args[0]!)!;
  const group = groupOf(call, call.args[0]!, call.args[1]!);
  const items = claimed.flatMap((one) => {
    const item = stream.find(one.id);
    if (item === undefined) {
      group.pending.delete(textOfId(one.id));
      return [];
    }
    group.consumers.set(consumer, call.now);
    Object.assign(one, { consumer, deliveredAt: call.now, deliveries: one.deliveries + Number(!justIds) });
    return [item];
  });
  call.store.changed(call.args[0]!);
  return items.map((item) => (justIds ? textOfId(item.id) : entryReply(item)));
}

/**
 * Returns a function that tests whether a pending entry can be claimed: it has been idle for at least `minimum`
 * milliseconds, or is no longer in the stream.
 */
function isDue(call: CommandCall, minimum: string): (one: PendingEntry) => boolean {
  const idleMs = parseInteger(minimum);
  call.onIdleTime(idleMs);
  const stream = readStreams(call, call.args[0]!)!;
  return (one) => call.now - one.deliveredAt >= idleMs || stream.find(one.id) === undefined;
}

type ClaimArguments = [key: string, group: string, consumer: string, minimum: string, first: string, ...string[]];

export const GROUP_COMMANDS: Commands = {
  XGROUP: [-3, groups],
  XPENDING: [-2, pending],
  XACK: [
    -3,
    (call) => {
      const [key, name, ...ids] = call.args as [string, string, ...string[]];
      const group = readStreams(call, key)?.groups.get(name);
      const count = ids.filter((id) => group?.pending.delete(textOfId(parseStreamId(id, 0)))).length;
      if (count > 0) call.store.changed(key);
      return count;
    },
  ],
  XCLAIM: [
    -5,
    (call) => {
      const [key, name, consumer, minimum, ...rest] = call.args as ClaimArguments;
      const group = groupOf(call, key, name);
      const ids = rest.filter((one) => /^\d+(-\d+)?$/.test(one));
      const justIds = parseOptions(
        rest.filter((one) => !ids.includes(one)),
        { JUSTID: 0 },
      ).has("JUSTID");
      const known = ids.flatMap((id) => group.pending.get(textOfId(parseStreamId(id, 0))) ?? []);
      return claim(call, known.filter(isDue(call, minimum)), consumer, justIds);
    },
  ],
  XAUTOCLAIM: [
    -5,
    (call) => {
      const [key, name, consumer, minimum, start, ...rest] = call.args as ClaimArguments;
      const given = parseOptions(rest, { COUNT: 1, JUSTID: 0 });
      const from = parseRangeBound(start, true);
      const count = parseAtLeast(1, given.get("COUNT")?.[0] ?? "100", "ERR COUNT must be > 0");
      const all = inOrder(groupOf(call, key, name)).filter((one) => compareIds(one.id, from) >= 0);
      const stream = readStreams(call, key)!;
      // Redis looks at ten entries for each one that it may claim, and the cursor is the entry after those.
      const some = all
        .slice(0, count * 10)
        .filter(isDue(call, minimum))
        .slice(0, count);
      const next = all[some.length === count ? all.indexOf(some.at(-1)!) + 1 : count * 10];
      const gone = some.filter((one) => stream.find(one.id) === undefined);
      const items = claim(call, some, consumer, given.has("JUSTID"));
      return [next === undefined ? "0-0" : textOfId(next.id), items, gone.map(({ id }) => textOfId(id))];
    },
  ],
  XINFO: [
    -2,
    (call) => {
      const [what, key, name] = call.args as [string, string, string?];
      if (!/^(groups|consumers|stream)$/i.test(what)) throw unknownSubcommand("XINFO", what);
      checkAtMost(/^consumers$/i.test(what) ? 3 : 2, call.args);
      const stream = readStreams(call, key);
      if (stream === undefined) throw new ErrorReply("ERR no such key");
      if (/^groups$/i.test(what))
        return byName(stream.groups).map(
          ([group, { consumers, pending, last, read }]) =>
            new MapReply([
              ["name", group],
              ["consumers", consumers.size],
              ["pending", pending.size],
              ["last-delivered-id", textOfId(last)],
              ["entries-read", read === 0 ? null : read],
              ["lag", stream.after(last).length],
            ]),
        );
      if (/^consumers$/i.test(what)) {
        const group = groupOf(call, key, name ?? "");
        return byName(group.consumers).map(
          ([consumer, seenAt]) =>
            new MapReply([
              ["name", consumer],
              ["pending", ofConsumer(group, consumer).length],
              ["idle", call.now - seenAt],
              ["inactive", call.now - seenAt],
            ]),
        );
      }
      const first = stream.items[0];
      const last = stream.items.at(-1);
      return new MapReply([
        ["length", stream.items.length],
        ["last-generated-id", textOfId(stream.last)],
        ["entries-added", stream.added],
        ["groups", stream.groups.size],
        ["first-entry", first === undefined ? null : entryReply(first)],
        ["last-entry", last === undefined ? null : entryReply(last)],
      ]);
    },
  ],
};
