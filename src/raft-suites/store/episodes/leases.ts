import { onSend, outage } from "../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import { PLACEHOLDER_VALUE } from "../operation-maker.ts";
import type { StoreOperation } from "../scenario.ts";
import { anySession, earlyEpisodeStart, episodeStart, type StoreEpisode, type StoreEpisodeContext } from "./context.ts";

/**
 * A lease lives through changes of the leader. The old leader does not learn of some of them. The lease is renewed at
 * the new leader, at the old one, or not at all (etcd#12528, #15247, PR 14253, #20813).
 */
export function leaseFailover(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, members, keys, electionTimeoutMs: timeout } = context;
  const change = fc.record({
    mode: fc.constantFrom("pause", "pause", "partition", "crash", "move"),
    gapMs: fc.integer({ min: 50, max: timeout * 3 }),
    durationMs: fc.integer({ min: timeout, max: timeout * 5 }),
    target: fc.constantFrom(...members),
  });
  return fc
    .record({
      atMs: episodeStart(context, 6000),
      lease: fc.constantFrom(1, 2, 3),
      ttlMs: fc.constantFrom(1000, 2000, 4000),
      key: fc.constantFrom(...keys),
      holder: fc.option(anySession(context), { freq: 1 }),
      changes: fc.array(change, { minLength: 1, maxLength: 4 }),
      renewals: fc.array(
        fc.record({
          afterMs: fc.integer({ min: 10, max: 4000 }),
          to: fc.constantFrom(undefined, "leader", "staleLeader", "staleLeader"),
        }),
        { maxLength: 6 },
      ),
      revokeMs: fc.option(fc.integer({ min: 100, max: 4000 }), { freq: 2 }),
    })
    .map(({ atMs, lease, ttlMs, key, holder, changes, renewals, revokeMs }) => {
      const owner = doing.as(holder ?? doing.place(atMs));
      const place = owner.place(0);
      const workload: StoreOperation[] =
        holder === null
          ? [{ kind: "grant", atMs, ...place, lease, ttlMs }, owner.put(atMs + 1, undefined, 1, lease)]
          : [{ kind: "leaseHold", atMs, ...place, ttlMs, keys: [key], keepMs: ttlMs * 2 }];
      // `leaseHold` renews its lease by itself.
      for (const { afterMs, to } of holder === null ? renewals : []) {
        workload.push(doing.keepAlive(atMs + afterMs, lease, to));
        workload.push({ kind: "timeToLive", atMs: atMs + afterMs + 20, ...doing.place(afterMs), lease });
      }
      if (revokeMs !== null && holder === null)
        workload.push({ kind: "revoke", atMs: atMs + revokeMs, ...doing.place(revokeMs), lease });
      const faults: Fault[] = [];
      let at = atMs;
      for (const { mode, gapMs, durationMs, target } of changes) {
        at += gapMs;
        if (mode === "move") workload.push({ kind: "moveLeader", atMs: at, to: "leader", target });
        else faults.push(outage(mode, { atMs: at }, "leader", durationMs));
        // Most changes begin after the previous one has ended, so they hit a new leader.
        at += Math.min(durationMs, timeout * 3);
      }
      workload.push(doing.get(at, { all: true }));
      return { faults, workload };
    });
}

/**
 * A leader is paused, cut off, or waits for its disk, and does not know that another leads. A client revokes the lease
 * at the new leader, and another then renews it at the old one (etcd#15247, #20813).
 */
export function renewedAtOldLeader(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, electionTimeoutMs: timeout } = context;
  return fc
    .record({
      atMs: episodeStart(context, 4000),
      lease: fc.constantFrom(1, 2, 3),
      // Long enough for the lease to live, by the old leader's clock, when the renewal comes.
      ttlMs: fc.constantFrom(5000, 10_000),
      near: anySession(context),
      far: anySession(context),
      mode: fc.constantFrom("pause", "partition", "hungDisk"),
      lasts: fc.integer({ min: 4, max: 8 }),
      revokes: fc.integer({ min: 25, max: 50 }),
      renewals: fc.array(fc.integer({ min: 5, max: timeout * 3 }), { minLength: 1, maxLength: 3 }),
    })
    .map(({ atMs, lease, ttlMs, near, far, mode, lasts, revokes, renewals }) => {
      const cutMs = atMs + 50;
      const durationMs = timeout * lasts;
      const revokeMs = cutMs + Math.round((timeout * revokes) / 10);
      const fault: Fault =
        mode === "partition"
          ? { kind: mode, atMs: cutMs, side: ["leader", near.client], direction: "both", durationMs }
          : { kind: mode, atMs: cutMs, target: "leader", durationMs };
      return {
        faults: [fault],
        workload: [
          { kind: "grant", atMs, ...far, to: "leader", lease, ttlMs },
          // The old leader cannot write this to its disk.
          ...(mode === "hungDisk" ? [doing.put(cutMs, "leader")] : []),
          { kind: "revoke", atMs: revokeMs, ...far, to: "leader", lease },
          ...renewals.map((afterMs) => doing.as(near).keepAlive(revokeMs + afterMs, lease, "staleLeader")),
        ],
      };
    });
}

/** Several clients want one lock. The holder, or the leader, is paused, cut off or killed. */
export function lockHandover(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { electionTimeoutMs: timeout } = context;
  const anyOutage = fc.record({
    afterMs: fc.integer({ min: 0, max: 4000 }),
    target: fc.constantFrom("holder", "holder", "leader"),
    mode: fc.constantFrom("pause", "partition", "kill"),
    durationMs: fc.integer({ min: timeout, max: timeout * 5 }),
  });
  return fc
    .record({
      atMs: episodeStart(context, 6000),
      name: fc.constantFrom("lock/a", "lock/b"),
      ttlMs: fc.constantFrom(500, 1500, 3000),
      contenders: fc.array(
        fc.record({
          by: anySession(context),
          afterMs: fc.integer({ min: 0, max: 2000 }),
          holdMs: fc.constantFrom(100, 500, 2000),
          campaigns: fc.boolean(),
        }),
        { minLength: 2, maxLength: 5 },
      ),
      outages: fc.array(anyOutage, { minLength: 1, maxLength: 3 }),
    })
    .map(({ atMs, name, ttlMs, contenders, outages }) => ({
      workload: contenders.map(({ by, afterMs, holdMs, campaigns }): StoreOperation => {
        const lock = { atMs: atMs + afterMs, ...by, name, ttlMs, holdMs };
        return campaigns ? { kind: "campaign", ...lock, value: PLACEHOLDER_VALUE } : { kind: "lock", ...lock };
      }),
      faults: outages.map(({ afterMs, target, mode, durationMs }) =>
        outage(mode, { atMs: atMs + afterMs }, target, durationMs),
      ),
    }));
}

/**
 * The answer to a renewal comes late, and then the holder of a lock is cut off. So its lease ends sooner than one TTL
 * after that answer, and others want the lock (Jepsen, etcd 3.4.3).
 */
export function lateRenewal(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { members } = context;
  return fc
    .record({
      ttlMs: fc.constantFrom(3000, 3000, 5000),
      atMs: earlyEpisodeStart(context, 5000),
      name: fc.constantFrom("lock/a", "lock/b"),
      holder: anySession(context),
      contenders: fc.array(anySession(context), { minLength: 2, maxLength: 4 }),
      // The delay, in percent of the time after which the client asks again (a third of the TTL).
      late: fc.integer({ min: 85, max: 96 }),
      cutMs: fc.integer({ min: 5, max: 60 }),
    })
    .map(({ atMs, ttlMs, name, holder, contenders, late, cutMs }) => {
      // The client sends the first renewal a third of the TTL after the grant was answered.
      const clogMs = atMs + Math.floor(ttlMs / 3) - 20;
      const lateMs = Math.floor((ttlMs * late) / 300);
      const side = [holder.client];
      const faults: Fault[] = members.map((from) => {
        return { kind: "clog", atMs: clogMs, from, to: holder.client, durationMs: lateMs };
      });
      faults.push({ kind: "partition", atMs: clogMs + lateMs + cutMs, side, direction: "both", durationMs: ttlMs * 2 });
      const workload: StoreOperation[] = [{ kind: "lock", atMs, ...holder, name, ttlMs, holdMs: ttlMs * 3 }];
      for (const [i, contender] of contenders.entries())
        workload.push({ kind: "lock", atMs: clogMs + ttlMs + 100 * (i + 1), ...contender, name, ttlMs, holdMs: 100 });
      return { faults, workload };
    });
}

/**
 * A leader dies just after it has answered a renewal. The others have the entry that it made for the renewal, and do
 * not know yet that it is committed (etcd, applyEntryNormal).
 */
export function renewedByDyingLeader(context: StoreEpisodeContext): Arbitrary<StoreEpisode> {
  const { doing, members } = context;
  return fc
    .record({
      atMs: earlyEpisodeStart(context, 6000),
      lease: fc.constantFrom(1, 2, 3),
      ttlMs: fc.constantFrom(3000, 5000),
      owner: anySession(context),
      renewal: fc.integer({ min: 50, max: 95 }),
      downMs: fc.integer({ min: 2000, max: 6000 }),
    })
    .map(({ atMs, lease, ttlMs, owner, renewal, downMs }) => {
      const renewMs = atMs + Math.floor((ttlMs * renewal) / 100);
      const answered = onSend("leader", "answer");
      const faults: Fault[] = members.map((member) => {
        const on = onSend(member, "appendEntriesReply");
        return { kind: "clog", atMs: renewMs, on, from: "leader", to: member, durationMs: downMs };
      });
      faults.push({ kind: "kill", atMs: renewMs, on: answered, target: "self", downMs });
      return {
        faults,
        workload: [
          { kind: "grant", atMs, ...owner, to: "leader", lease, ttlMs },
          doing.as(owner).keepAlive(renewMs, lease, "leader"),
        ],
      };
    });
}
