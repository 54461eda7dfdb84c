/**
 * Pauses a follower that has watches after a compaction, first briefly and then until it needs a snapshot:
 * npx tsx upstream/findings/etcd-idle-watch-ends-after-a-snapshot.ts BINARIES
 */
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { ControlPlane, freePort, until } from "../control-plane.ts";

/** A leader sends up to 512 messages ahead, and trims its log every 100 entries. */
const [FEW_PUTS, MANY_PUTS] = [10, 800];

interface Member {
  readonly name: string;
  readonly client: string;
  readonly peer: string;
}

interface Answer {
  readonly header: { readonly member_id: string; readonly revision: string };
  readonly leader?: string;
}

const plane = new ControlPlane(process.argv[2]!);

async function call({ client }: Member, path: string, body: object = {}): Promise<Answer> {
  const response = await fetch(`${client}/v3/${path}`, { method: "POST", body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  return (await response.json()) as Answer;
}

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

function logOf({ name }: Member): string {
  return readFileSync(join(plane.folder, `${name}.log`), "utf8");
}

async function startCluster(): Promise<{ leader: Member; follower: Member }> {
  const freeUrl = async () => `http://127.0.0.1:${await freePort()}`;
  const members: Member[] = [];
  for (const name of ["m1", "m2", "m3"]) members.push({ name, client: await freeUrl(), peer: await freeUrl() });
  for (const { name, client, peer } of members) {
    const options = {
      name,
      "data-dir": join(plane.folder, name),
      "listen-client-urls": client,
      "advertise-client-urls": client,
      "listen-peer-urls": peer,
      "initial-advertise-peer-urls": peer,
      "initial-cluster": members.map((one) => `${one.name}=${one.peer}`).join(),
      "snapshot-catchup-entries": "10",
      "watch-progress-notify-interval": "500ms",
    };
    plane.run("etcd", options, name);
  }
  await until("the members to serve", () => members.every((one) => logOf(one).includes("serving client traffic")));
  const statuses = await Promise.all(members.map((one) => call(one, "maintenance/status")));
  const leader = members[statuses.findIndex((status) => status.leader === status.header.member_id)]!;
  return { leader, follower: members.find((one) => one !== leader)! };
}

try {
  const { leader, follower } = await startCluster();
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
