import { type Call, type Commands, options, SYNTAX, whole } from "../call.ts";
import { Failure, MapOf, NO_LIST, OK, type Reply } from "../reply.ts";
import {
  compare,
  type Group,
  type Id,
  type Item,
  idOf,
  LAST_SEQUENCE,
  type Pending,
  Stream,
  textOfId,
} from "../stream.ts";

/** An entry, as Redis sends it. */
export const shown = ({ id, fields }: Item): Reply => [textOfId(id), fields];
export const read = ({ store }: Call, key: string) => store.read(key, "stream");

/** A bound of a range: `(` leaves the id itself out. */
export function bound(text: string, isStart: boolean): Id {
  const [ms, sequence] = idOf(text.replace(/^\(/, ""), isStart ? 0 : LAST_SEQUENCE);
  if (!text.startsWith("(")) return [ms, sequence];
  if (isStart) return [ms, sequence + 1];
  return sequence === 0 ? [ms - 1, LAST_SEQUENCE] : [ms, sequence - 1];
}

const NO_GROUP = (key: string, group: string, command = "") =>
  new Failure(`NOGROUP No such key '${key}' or consumer group '${group}'${command}`);

export function groupOf(call: Call, key: string, name: string, command = ""): Group {
  const group = read(call, key)?.groups.get(name);
  if (group === undefined) throw NO_GROUP(key, name, command);
  return group;
}

interface GroupRead {
  readonly key: string;
  readonly groupName: string;
  readonly consumer: string;
  /** Null: entries that no consumer has got. */
  readonly start: Id | null;
  readonly count: number | undefined;
  readonly isConfirmed: boolean;
}

export function readAsGroup(
  call: Call,
  { key, groupName, consumer, start, count, isConfirmed }: GroupRead,
): readonly Reply[] {
  const stream = read(call, key)!;
  const group = groupOf(call, key, groupName);
  if (!group.consumers.has(consumer)) call.store.changed(key);
  group.consumers.set(consumer, call.now);
  if (start !== null)
    return ofConsumer(group, consumer)
      .filter(({ id }) => compare(id, start) > 0)
      .slice(0, count)
      .map(({ id }) => [textOfId(id), stream.items.find((item) => compare(item.id, id) === 0)?.fields ?? NO_LIST]);
  const items = stream.after(group.last).slice(0, count);
  for (const { id } of items) {
    group.last = id;
    group.read++;
    if (!isConfirmed) group.pending.set(textOfId(id), { id, consumer, deliveredAt: call.now, deliveries: 1 });
  }
  if (items.length > 0) call.store.changed(key);
  return items.map(shown);
}

const inOrder = ({ pending }: Group): readonly Pending[] => [...pending.values()].sort((a, b) => compare(a.id, b.id));
const ofConsumer = (group: Group, name: string) => inOrder(group).filter(({ consumer }) => consumer === name);

function groups(call: Call): Reply {
  const [action, key, name, ...rest] = call.args as [string, string, string, ...string[]];
  const verb = action.toUpperCase();
  const given = verb === "CREATE" ? options(rest.slice(1), { MKSTREAM: 0, ENTRIESREAD: 1 }) : new Map();
  if (read(call, key) === undefined) {
    if (!given.has("MKSTREAM"))
      throw new Failure(
        "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.",
      );
    call.store.put(key, "stream", new Stream());
  }
  const stream = read(call, key)!;
  const idAt = (text: string | undefined) => (text === "$" ? stream.last : idOf(text ?? "", 0));
  call.store.changed(key);
  if (verb === "CREATE") {
    if (stream.groups.has(name)) throw new Failure("BUSYGROUP Consumer Group name already exists");
    stream.groups.set(name, { last: idAt(rest[0]), read: 0, pending: new Map(), consumers: new Map() });
    return OK;
  }
  if (verb === "DESTROY") return Number(stream.groups.delete(name));
  const group = stream.groups.get(name);
  if (group === undefined) throw new Failure(`NOGROUP No such consumer group '${name}' for key name '${key}'`);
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
  if (verb !== "DELCONSUMER") throw new Failure(`ERR unknown subcommand '${action}'. Try XGROUP HELP.`);
  const lost = ofConsumer(group, consumer);
  for (const { id } of lost) group.pending.delete(textOfId(id));
  group.consumers.delete(consumer);
  return lost.length;
}

function pending(call: Call): Reply {
  const [key, name, ...rest] = call.args as [string, string, ...string[]];
  const group = groupOf(call, key, name);
  const all = inOrder(group);
  if (rest.length === 0) {
    if (all.length === 0) return [0, null, null, NO_LIST];
    const counts = new Map<string, number>();
    for (const { consumer } of all) counts.set(consumer, (counts.get(consumer) ?? 0) + 1);
    const consumers = [...counts]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([consumer, count]) => [consumer, String(count)]);
    return [all.length, textOfId(all[0]!.id), textOfId(all.at(-1)!.id), consumers];
  }
  const idle = rest[0]!.toUpperCase() === "IDLE" ? whole(rest.splice(0, 2)[1]) : 0;
  const [from, to, count, consumer] = rest as [string, string, string, string?];
  if (count === undefined) throw new Failure(SYNTAX);
  return all
    .filter((one) => compare(one.id, bound(from, true)) >= 0 && compare(one.id, bound(to, false)) <= 0)
    .filter((one) => (consumer === undefined || one.consumer === consumer) && call.now - one.deliveredAt >= idle)
    .slice(0, whole(count))
    .map((one) => [textOfId(one.id), one.consumer, call.now - one.deliveredAt, one.deliveries]);
}

/** Gives entries that their consumer has had for long to another one. */
function claim(call: Call, claimed: readonly Pending[], consumer: string, justIds: boolean): readonly Reply[] {
  const stream = read(call, call.args[0]!)!;
  const group = groupOf(call, call.args[0]!, call.args[1]!);
  group.consumers.set(consumer, call.now);
  const items = claimed.flatMap((one) => {
    const item = stream.items.find(({ id }) => compare(id, one.id) === 0);
    if (item === undefined) {
      group.pending.delete(textOfId(one.id));
      return [];
    }
    Object.assign(one, { consumer, deliveredAt: call.now, deliveries: one.deliveries + Number(!justIds) });
    return [item];
  });
  call.store.changed(call.args[0]!);
  return items.map((item) => (justIds ? textOfId(item.id) : shown(item)));
}

const isIdle = (call: Call, minimum: string) => (one: Pending) => call.now - one.deliveredAt >= whole(minimum);

export const GROUPS: Commands = {
  XGROUP: [-3, groups],
  XPENDING: [-2, pending],
  XACK: [
    -3,
    (call) => {
      const [key, name, ...ids] = call.args as [string, string, ...string[]];
      const group = read(call, key)?.groups.get(name);
      const count = ids.filter((id) => group?.pending.delete(textOfId(idOf(id, 0)))).length;
      if (count > 0) call.store.changed(key);
      return count;
    },
  ],
  XCLAIM: [
    -5,
    (call) => {
      const [key, name, consumer, minimum, ...rest] = call.args as [string, string, string, string, ...string[]];
      const group = groupOf(call, key, name);
      const ids = rest.filter((one) => /^\d+(-\d+)?$/.test(one));
      const known = ids.flatMap((id) => group.pending.get(textOfId(idOf(id, 0))) ?? []);
      const justIds = rest.some((one) => one.toUpperCase() === "JUSTID");
      return claim(call, known.filter(isIdle(call, minimum)), consumer, justIds);
    },
  ],
  XAUTOCLAIM: [
    -5,
    (call) => {
      const [key, name, consumer, minimum, start, ...rest] = call.args as [
        string,
        string,
        string,
        string,
        string,
        ...string[],
      ];
      const given = options(rest, { COUNT: 1, JUSTID: 0 });
      const from = bound(start, true);
      const due = inOrder(groupOf(call, key, name))
        .filter((one) => compare(one.id, from) >= 0)
        .filter(isIdle(call, minimum));
      const count = whole(given.get("COUNT")?.[0] ?? "100");
      const stream = read(call, key)!;
      const some = due.slice(0, count);
      const gone = some.filter((one) => !stream.items.some(({ id }) => compare(id, one.id) === 0));
      const items = claim(call, some, consumer, given.has("JUSTID"));
      return [due[count] === undefined ? "0-0" : textOfId(due[count].id), items, gone.map(({ id }) => textOfId(id))];
    },
  ],
  XINFO: [
    -2,
    (call) => {
      const [what, key, name] = call.args as [string, string, string?];
      const stream = read(call, key);
      if (stream === undefined) throw new Failure("ERR no such key");
      if (/^groups$/i.test(what))
        return [...stream.groups].map(
          ([group, { consumers, pending, last, read }]) =>
            new MapOf([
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
        return [...group.consumers].map(
          ([consumer, seenAt]) =>
            new MapOf([
              ["name", consumer],
              ["pending", ofConsumer(group, consumer).length],
              ["idle", call.now - seenAt],
              ["inactive", call.now - seenAt],
            ]),
        );
      }
      const [first, last] = [stream.items[0], stream.items.at(-1)];
      return new MapOf([
        ["length", stream.items.length],
        ["last-generated-id", textOfId(stream.last)],
        ["entries-added", stream.added],
        ["groups", stream.groups.size],
        ["first-entry", first === undefined ? null : shown(first)],
        ["last-entry", last === undefined ? null : shown(last)],
      ]);
    },
  ],
};
