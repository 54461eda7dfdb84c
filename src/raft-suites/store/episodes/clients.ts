import { unreachable } from "../../../../models/kernel/index.ts";
import { onSend, outage } from "../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { ON_ELECTED } from "../../shared/episodes.ts";
import { ACCOUNTS, type ClientSession, PLACEHOLDER_VALUE } from "../operation-maker.ts";
import type { StoreOperation } from "../scenario.ts";
import { anySession, episodeStart, type StoreEpisode, type StoreEpisodeContext, writeCount } from "./context.ts";

/** The leader disappears just after writes, and clients ask the next leader at once (etcd#12680). */
export function newLeaderReads(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, electionTimeoutMs: timeout } = context;
  return fc
    .record({
      atMs: episodeStart(context),
      writes: writeCount,
      mode: fc.constantFrom("pause", "kill", "partition"),
      downMs: fc.integer({ min: timeout * 2, max: timeout * 5 }),
      reads: fc.integer({ min: 1, max: 3 }),
      leaderMs: fc.integer({ min: 0, max: 20 }),
      // As soon as a client knows of a write. The others have the entry, and do not know yet that it is committed.
      answered: fc.option(fc.integer({ min: 1, max: 4 }), { freq: 2 }),
    })
    .map(({ atMs, writes, mode, downMs, reads, leaderMs, answered }) => {
      const trigger =
        answered === null ? { atMs: atMs + leaderMs } : { atMs, on: onSend("leader", "answer", answered) };
      return {
        faults: [outage(mode, trigger, "leader", downMs)],
        workload: [
          ...doing.burst(atMs, writes, "leader"),
          ...Array.from({ length: reads }, (_, i): StoreOperation => {
            return { ...doing.get(trigger.atMs + i, { to: "self", all: true }), on: ON_ELECTED };
          }),
        ],
      };
    });
}

/**
 * A member that does not hear the leader wins an election, and the leader does not hear of it. For a while there are
 * two leaders, and clients ask both (raft 926a44a). The second must not be elected while the first reads by its lease.
 */
export function unnoticedElection(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, members, electionTimeoutMs: timeout } = context;
  return fc
    .record({
      atMs: episodeStart(context, timeout * 4),
      member: fc.constantFrom(...members),
      heldMs: fc.integer({ min: Math.ceil(timeout / 2), max: timeout * 2 }),
      requests: fc.integer({ min: 4, max: 12 }),
    })
    .map(({ atMs, member, heldMs, requests }) => {
      const campaigns = onSend(member, "requestVote");
      const cut = { atMs, durationMs: timeout * 4, loss: 1 };
      const everyMs = (timeout * 2) / requests;
      return {
        faults: [
          { kind: "link", ...cut, from: "leader", to: member },
          { kind: "link", ...cut, from: member, to: "leader" },
          ...members.map((from): Fault => {
            return { kind: "clog", atMs: atMs + 1, on: campaigns, from, to: "leader", durationMs: heldMs };
          }),
        ],
        workload: Array.from({ length: requests }, (_, i) => atMs + timeout + Math.round(i * everyMs)).flatMap(
          (requestMs) => [
            doing.put(requestMs, "leader"),
            doing.get(requestMs + Math.round(everyMs / 2), { to: "staleLeader", all: true }),
          ],
        ),
      };
    });
}

/**
 * A member asks the leader whether its content is recent enough for a read, and the answer is delayed. Meanwhile others
 * write, and more reads come to the member (etcd#20418).
 */
export function delayedReadIndex(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, members, electionTimeoutMs: timeout } = context;
  return fc
    .record({
      atMs: episodeStart(context),
      member: fc.constantFrom(...members),
      detail: fc.constantFrom("readIndex", "readIndex", "appendEntries"),
      // The delay is often so long that the member asks again, and then gets the answer to its first question.
      heldMs: fc.oneof(
        fc.integer({ min: 20, max: Math.max(30, timeout) }),
        fc.integer({ min: Math.ceil(timeout / 2), max: timeout }),
      ),
      pausedMs: fc.option(fc.integer({ min: 10, max: timeout * 3 }), { freq: 2 }),
      writes: writeCount,
      reads: fc.integer({ min: 1, max: 4 }),
    })
    .map(({ atMs, member, detail, heldMs, pausedMs, writes, reads }) => {
      const on = onSend(member, detail);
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

type Recipe = "increment" | "transfer" | "set" | "queue";

/**
 * Returns one operation of a client recipe, such as a set or a queue.
 *
 * @param adds true to add an element, false to read or remove one
 */
function recipeOperation(
  recipe: Recipe,
  adds: boolean,
  caller: ClientSession & { readonly atMs: number },
): StoreOperation {
  switch (recipe) {
    case "increment":
      return { kind: "increment", ...caller, key: "counter/1", count: 3 };
    case "transfer":
      // Two pairs of accounts share one account, so transfers often conflict in one account only.
      return { kind: "transfer", ...caller, fromKey: ACCOUNTS[adds ? 0 : 1], toKey: ACCOUNTS[adds ? 1 : 2], amount: 1 };
    case "set":
      if (!adds) return { kind: "setRead", ...caller, set: "set" };
      return { kind: "setAdd", ...caller, set: "set", element: PLACEHOLDER_VALUE, count: 2 };
    case "queue":
      if (!adds) return { kind: "dequeue", ...caller, queue: "queue", count: 2 };
      return { kind: "enqueue", ...caller, queue: "queue", value: PLACEHOLDER_VALUE, count: 2 };
    default:
      return unreachable(recipe);
  }
}

/**
 * Generates an episode in which many clients change the same few keys at once. They use a client procedure (recipe)
 * that must not lose a change: an increment, a transfer, or an operation on a set or a queue.
 */
export function contention(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const recipe = fc.noBias(fc.constantFrom<Recipe[]>("increment", "transfer", "set", "queue"));
  return fc
    .record({
      atMs: episodeStart(context),
      recipe,
      by: fc.array(
        fc.record({
          place: fc.noBias(anySession(context)),
          afterMs: fc.nat({ max: 15 }),
          adds: fc.noBias(fc.boolean()),
        }),
        {
          minLength: 4,
          maxLength: 10,
        },
      ),
      victim: fc.option(fc.constantFrom("leader", ...context.clients), { freq: 2 }),
    })
    .map(({ atMs, recipe, by, victim }) => ({
      workload: [
        // So that there is something to compete for.
        recipeOperation(recipe, true, { atMs: Math.max(0, atMs - 100), ...by[0]!.place }),
        ...by.map(({ place, afterMs, adds }) => recipeOperation(recipe, adds, { atMs: atMs + afterMs, ...place })),
      ],
      faults: victim === null ? [] : [{ kind: "kill", atMs: atMs + 20, target: victim, downMs: 200 }],
    }));
}

/**
 * A client dies or is partitioned while it has calls in flight. When it comes back, it knows nothing of those calls.
 */
export function lostClient(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, electionTimeoutMs: timeout } = context;
  return fc
    .record({
      atMs: episodeStart(context),
      caller: anySession(context),
      writes: writeCount,
      mode: fc.constantFrom("kill", "pause", "in", "out"),
      nth: fc.integer({ min: 1, max: 4 }),
      durationMs: fc.integer({ min: 1, max: timeout * 4 }),
    })
    .map(({ atMs, caller, writes, mode, nth, durationMs }) => {
      const on = onSend(caller.client, "call", nth);
      const fault: Fault =
        mode === "kill" || mode === "pause"
          ? outage(mode, { atMs, on }, "self", durationMs)
          : { kind: "partition", atMs, on, side: ["self"], direction: mode, durationMs };
      const session = doing.as(caller);
      return {
        faults: [fault],
        workload: [
          ...session.burst(atMs, writes),
          ...doing.burst(atMs + 10, 2),
          session.get(atMs + durationMs + 100, { all: true }),
          ...session.burst(atMs + durationMs + 120, 2),
        ],
      };
    });
}
