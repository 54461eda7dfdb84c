import { unreachable } from "../../../../models/kernel/index.ts";
import { type Arbitrary, fc } from "../../../harness/fast-check.ts";
import type { Fault } from "../../../simulator/faults.ts";
import { ON_ELECTED } from "../../shared/episodes.ts";
import { ACCOUNTS, type ClientSession, PLACEHOLDER_VALUE } from "../operation-maker.ts";
import type { StoreOperation } from "../scenario.ts";
import { anySession, episodeStart, type StoreEpisode, type StoreEpisodeContext, writeCount } from "./setting.ts";

/** The leader disappears just after writes, and clients ask the next leader at once (etcd#12680). */
export function newLeaderReads(setting: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, electionTimeoutMs: timeout } = setting;
  return fc
    .record({
      atMs: episodeStart(setting),
      writes: writeCount,
      how: fc.constantFrom("pause" as const, "kill" as const, "partition" as const),
      goneMs: fc.integer({ min: timeout * 2, max: timeout * 5 }),
      reads: fc.integer({ min: 1, max: 3 }),
      leaderMs: fc.integer({ min: 0, max: 20 }),
      // As soon as a client knows of a write. The others have the entry, and do not know yet that it is committed.
      answered: fc.option(fc.integer({ min: 1, max: 4 }), { freq: 2 }),
    })
    .map(({ atMs, writes, how, goneMs, reads, leaderMs, answered }) => {
      const begins =
        answered === null
          ? { atMs: atMs + leaderMs }
          : {
              atMs,
              on: { process: "leader", effect: "send", detail: "answer", nth: answered, edge: "after" } as const,
            };
      const fault: Fault =
        how === "kill"
          ? { kind: how, ...begins, target: "leader", downMs: goneMs }
          : how === "pause"
            ? { kind: how, ...begins, target: "leader", durationMs: goneMs }
            : { kind: how, ...begins, side: ["leader"], direction: "both", durationMs: goneMs };
      return {
        faults: [fault],
        workload: [
          ...doing.burst(atMs, writes, "leader"),
          ...Array.from({ length: reads }, (_, i): StoreOperation => {
            return { ...doing.get(begins.atMs + i, { to: "self", all: true }), on: ON_ELECTED };
          }),
        ],
      };
    });
}

/**
 * A member that does not hear the leader wins an election, and the leader does not hear of it. For a while there are
 * two leaders, and clients ask both (raft 926a44a). The second must not be elected while the first reads by its lease.
 */
export function unnoticedElection(setting: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, members, electionTimeoutMs: timeout } = setting;
  return fc
    .record({
      atMs: episodeStart(setting, timeout * 4),
      member: fc.constantFrom(...members),
      heldMs: fc.integer({ min: Math.ceil(timeout / 2), max: timeout * 2 }),
      asks: fc.integer({ min: 4, max: 12 }),
    })
    .map(({ atMs, member, heldMs, asks }) => {
      const campaigns = { process: member, effect: "send", detail: "requestVote", nth: 1, edge: "after" } as const;
      const cut = { atMs, durationMs: timeout * 4, loss: 1 };
      const everyMs = (timeout * 2) / asks;
      return {
        faults: [
          { kind: "link", ...cut, from: "leader", to: member },
          { kind: "link", ...cut, from: member, to: "leader" },
          ...members.map((from): Fault => {
            return { kind: "clog", atMs: atMs + 1, on: campaigns, from, to: "leader", durationMs: heldMs };
          }),
        ],
        workload: Array.from({ length: asks }, (_, i) => atMs + timeout + Math.round(i * everyMs)).flatMap((askMs) => [
          doing.put(askMs, "leader"),
          doing.get(askMs + Math.round(everyMs / 2), { to: "staleLeader", all: true }),
        ]),
      };
    });
}

/**
 * A member asks the leader whether its content is recent enough for a read, and the answer is delayed. Meanwhile others
 * write, and more reads come to the member (etcd#20418).
 */
export function delayedReadIndex(setting: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, members, electionTimeoutMs: timeout } = setting;
  return fc
    .record({
      atMs: episodeStart(setting),
      member: fc.constantFrom(...members),
      asks: fc.constantFrom("readIndex", "readIndex", "appendEntries"),
      // The delay is often so long that the member asks again, and then gets the answer to its first question.
      heldMs: fc.oneof(
        fc.integer({ min: 20, max: Math.max(30, timeout) }),
        fc.integer({ min: Math.ceil(timeout / 2), max: timeout }),
      ),
      pausedMs: fc.option(fc.integer({ min: 10, max: timeout * 3 }), { freq: 2 }),
      writes: writeCount,
      reads: fc.integer({ min: 1, max: 4 }),
    })
    .map(({ atMs, member, asks, heldMs, pausedMs, writes, reads }) => {
      const on = { process: member, effect: "send", detail: asks, nth: 1, edge: "after" } as const;
      const faults: Fault[] = members
        .filter((other) => other !== member)
        .map((from) => ({ kind: "clog", atMs, on, from, to: member, durationMs: heldMs }));
      if (pausedMs !== null) faults.push({ kind: "pause", atMs: atMs + 5, on, target: member, durationMs: pausedMs });
      const between = (i: number, n: number) => atMs + 10 + Math.floor(((heldMs - 10) * (i + 1)) / (n + 1));
      return {
        faults,
        workload: [
          doing.get(atMs, { to: member, all: true }),
          doing.get(atMs + 1, { to: member, all: true }),
          ...Array.from({ length: writes }, (_, i) => doing.put(between(i, writes * 2), "leader")),
          ...Array.from({ length: reads }, (_, i) =>
            doing.get(between(reads + i, reads * 2), { to: member, all: true }),
          ),
        ],
      };
    });
}

type Contended = "increment" | "transfer" | "set" | "queue";

/** @param adds true to add an element, false to read or remove one */
function contend(what: Contended, adds: boolean, asked: ClientSession & { readonly atMs: number }): StoreOperation {
  switch (what) {
    case "increment":
      return { kind: "increment", ...asked, key: "counter/1", count: 3 };
    case "transfer":
      // Two pairs of accounts share one account, so transfers often conflict in one account only.
      return { kind: "transfer", ...asked, fromKey: ACCOUNTS[adds ? 0 : 1], toKey: ACCOUNTS[adds ? 1 : 2], amount: 1 };
    case "set":
      if (!adds) return { kind: "setRead", ...asked, set: "set" };
      return { kind: "setAdd", ...asked, set: "set", element: PLACEHOLDER_VALUE, count: 2 };
    case "queue":
      if (!adds) return { kind: "dequeue", ...asked, queue: "queue", count: 2 };
      return { kind: "enqueue", ...asked, queue: "queue", value: PLACEHOLDER_VALUE, count: 2 };
    default:
      return unreachable(what);
  }
}

/** Many clients change the same few keys at once, by a recipe that must not lose a change. */
export function contention(setting: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const what = fc.constantFrom<Contended[]>("increment", "transfer", "set", "queue");
  return fc
    .record({
      atMs: episodeStart(setting),
      what,
      by: fc.array(fc.record({ place: anySession(setting), afterMs: fc.nat({ max: 15 }), adds: fc.boolean() }), {
        minLength: 3,
        maxLength: 10,
      }),
      gone: fc.option(fc.constantFrom("leader", ...setting.clients), { freq: 2 }),
    })
    .map(({ atMs, what, by, gone }) => ({
      workload: by.map(({ place, afterMs, adds }) => contend(what, adds, { atMs: atMs + afterMs, ...place })),
      faults: gone === null ? [] : [{ kind: "kill", atMs: atMs + 20, target: gone, downMs: 200 }],
    }));
}

/** A client dies, or is cut off, with calls under way. When it comes back, it knows nothing of them. */
export function lostClient(setting: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, electionTimeoutMs: timeout } = setting;
  return fc
    .record({
      atMs: episodeStart(setting),
      who: anySession(setting),
      writes: writeCount,
      how: fc.constantFrom("kill" as const, "pause" as const, "in" as const, "out" as const),
      nth: fc.integer({ min: 1, max: 4 }),
      lastsMs: fc.integer({ min: 1, max: timeout * 4 }),
    })
    .map(({ atMs, who, writes, how, nth, lastsMs }) => {
      const on = { process: who.client, effect: "send", detail: "call", nth, edge: "after" } as const;
      const fault: Fault =
        how === "kill"
          ? { kind: how, atMs, on, target: "self", downMs: lastsMs }
          : how === "pause"
            ? { kind: how, atMs, on, target: "self", durationMs: lastsMs }
            : { kind: "partition", atMs, on, side: ["self"], direction: how, durationMs: lastsMs };
      const mine = doing.as(who);
      return {
        faults: [fault],
        workload: [
          ...mine.burst(atMs, writes),
          ...doing.burst(atMs + 10, 2),
          mine.get(atMs + lastsMs + 100, { all: true }),
          ...mine.burst(atMs + lastsMs + 120, 2),
        ],
      };
    });
}
