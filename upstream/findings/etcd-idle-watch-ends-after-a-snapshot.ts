/**
 * Pauses a follower that has watches after a compaction, first briefly and then until it needs a snapshot:
 * npx tsx upstream/findings/etcd-idle-watch-ends-after-a-snapshot.ts BINARIES
 */
import { request } from "node:http";
import { createInterface } from "node:readline";
import { until } from "../control-plane.ts";
import { call, findRoles, logOf, type Member, plane, startCluster } from "./etcd-cluster.ts";

/** A leader sends up to 512 messages ahead, and trims its log every 100 entries. */
const FEW_PUTS = 10;
const MANY_PUTS = 800;

async function put(member: Member, key: string, times = 1): Promise<number> {
  let revision = 0;
  for (let i = 0; i < times; i++) revision = Number((await call(member, "kv/put", { key: btoa(key) })).header.revision);
  return revision;
}

/** Opens a watch, and keeps the returned state up to date. */
async function watch({ client }: Member, title: string, key: string, startRevision = 0) {
  const state = { title, isCreated: false, revision: 0, compactRevision: 0 };
  request(`${client}/v3/watch`, { method: "POST" }, (input) => {
    const lines = createInterface({ input });
    // The stream breaks when the members are killed. After an earlier break, the wait for its progress fails.
    lines.on("error", () => lines.close());
    lines.on("line", (line) => {
      const { header, created, canceled, compact_revision } = JSON.parse(line).result;
      if (canceled) state.compactRevision = Number(compact_revision);
      else if (created) state.isCreated = true;
      else state.revision = Number(header.revision);
    });
  }).end(JSON.stringify({ create_request: { key: btoa(key), start_revision: startRevision, progress_notify: true } }));
  await until(`the watch of ${key}`, () => state.isCreated);
  return state;
}

try {
  const members = await startCluster({ "snapshot-catchup-entries": "10", "watch-progress-notify-interval": "500ms" });
  const { leader, follower } = await findRoles(members);
  const idle = await watch(follower, "idle key at the follower", "idle");
  const watches = [
    idle,
    await watch(follower, "changed key at the follower", "changed"),
    await watch(leader, "idle key at the leader", "idle"),
  ];
  const report = async (step: string, revision: number) => {
    await until("the watches", () => watches.every((one) => one.revision >= revision || one.compactRevision > 0));
    console.log(`${step}; snapshots installed: ${logOf(follower).split("restored mvcc store").length - 1}`);
    for (const one of watches) {
      const end = one.compactRevision > 0 ? `, then CANCELED with compact_revision ${one.compactRevision}` : "";
      console.log(`  ${one.title}: told of revision ${one.revision}${end}`);
    }
  };
  let revision = await put(leader, "other", 3);
  await call(leader, "kv/compaction", { revision });
  await report(`compacted at revision ${revision}`, await put(leader, "changed"));
  for (const puts of [FEW_PUTS, MANY_PUTS]) {
    plane.signal(follower.name, "SIGSTOP");
    revision = await put(leader, "other", puts);
    plane.signal(follower.name, "SIGCONT");
    await report(`paused for ${puts} puts`, revision);
  }
  watches.splice(0, watches.length, await watch(follower, idle.title, "idle", idle.revision + 1));
  await report(`watched again from revision ${idle.revision + 1}`, await put(leader, "idle"));
} finally {
  await plane.stop();
}
