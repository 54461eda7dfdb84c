/**
 * Delays a leader's fdatasync calls with strace, and renews a lease at another member just before the delay ends:
 * npx tsx upstream/findings/etcd-former-leader-revokes-a-lease.ts BINARIES
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { call, findRoles, type Member, plane, startCluster } from "./etcd-cluster.ts";

const TTL_SECONDS = 5;
const TRIES = 5;
const STEP_MS = 150;
const key = btoa("leased");
const OTHER_PUT = { key: btoa("other") };

/** Makes each fdatasync of a member wait until `work` is done. */
async function hangingSyncs({ name }: Member, work: () => Promise<void>): Promise<void> {
  const delay = "-einject=fdatasync:delay_enter=60s";
  const strace = spawn("strace", ["-f", `-p${plane.pidOf(name)}`, "-etrace=fdatasync", delay]);
  const ended = once(strace, "exit");
  try {
    const output = String(await once(strace.stderr, "data"));
    if (!output.includes("attached")) throw new Error(output);
    await work();
  } finally {
    strace.kill();
    await ended;
  }
}

/** Prints whether the key of a renewed lease survives a hang that begins just before the leader applies a call. */
async function hangLeader(members: readonly Member[], path: string, body: object): Promise<void> {
  const { leader, follower } = await findRoles(members);
  const others = members.filter((one) => one !== leader);
  const { ID } = await call(leader, "lease/grant", { TTL: TTL_SECONDS });
  await call(leader, "kv/put", { key, lease: ID });
  await sleep(STEP_MS);
  // The calls that meet the hang may time out.
  const calls: Promise<unknown>[] = [];
  let renewedMs = 0;
  // A short pause of the followers keeps the call uncommitted until strace is attached.
  for (const { name } of others) plane.signal(name, "SIGSTOP");
  calls.push(Promise.allSettled([call(leader, path, body)]));
  await sleep(STEP_MS);
  await hangingSyncs(leader, async () => {
    for (const { name } of others) plane.signal(name, "SIGCONT");
    await sleep(STEP_MS);
    calls.push(Promise.allSettled([call(leader, "kv/put", OTHER_PUT)]));
    await sleep(1000 * TTL_SECONDS);
    renewedMs = performance.now();
    const { result } = await call(follower, "lease/keepalive", { ID });
    if (Number(result?.TTL) !== TTL_SECONDS) throw new Error("the new leader did not renew the lease");
  });
  await sleep(500);
  const stays = (await call(follower, "kv/range", { key })).count === "1";
  const ageMs = Math.round(performance.now() - renewedMs);
  console.log(`  ${ageMs} ms after a renewal for ${TTL_SECONDS} s, the key ${stays ? "exists" : "is GONE"}`);
  await Promise.all(calls);
}

try {
  const members = await startCluster();
  console.log("the disk hangs during the revocation of another lease");
  for (let i = 0; i < TRIES; i++) {
    const { ID } = await call(members[0]!, "lease/grant", { TTL: 600 });
    await hangLeader(members, "lease/revoke", { ID });
  }
  console.log("the disk hangs during a put");
  for (let i = 0; i < TRIES; i++) await hangLeader(members, "kv/put", OTHER_PUT);
} finally {
  await plane.stop();
}
