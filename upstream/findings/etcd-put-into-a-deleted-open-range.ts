/**
 * Deletes a range and puts a key of it in one transaction, compacts, and reads the key:
 * npx tsx upstream/findings/etcd-put-into-a-deleted-open-range.ts BINARIES
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ControlPlane } from "../control-plane.ts";

interface Answer {
  readonly header?: { readonly revision: string };
  readonly kvs?: readonly { readonly value: string }[];
  readonly message?: string;
}

const FLAGS = { "unsafe-no-fsync": "false" };
const key = btoa("k");

async function rewrite(rangeEnd: string, compactsLater: boolean): Promise<void> {
  const plane = new ControlPlane(process.argv[2]!);
  try {
    let url = await plane.startEtcd(FLAGS);
    const call = async (method: string, body: object) =>
      (await (await fetch(`${url}/v3/kv/${method}`, { method: "POST", body: JSON.stringify(body) })).json()) as Answer;
    const read = async () => {
      const { kvs, message } = await call("range", { key });
      return message ?? (kvs === undefined ? "NO KEY" : atob(kvs[0]!.value));
    };
    await call("put", { key, value: btoa("old") });
    const deletion = { requestDeleteRange: { key: btoa("a"), rangeEnd: btoa(rangeEnd) } };
    const txn = await call("txn", { success: [deletion, { requestPut: { key, value: btoa("new") } }] });
    console.log(
      `range end ${JSON.stringify(rangeEnd)}: ${txn.message ?? `ACCEPTED at revision ${txn.header!.revision}`}`,
    );
    if (txn.header === undefined) return;
    const { revision } = (compactsLater ? await call("put", { key: btoa("other") }) : txn).header!;
    console.log(`  read: ${await read()}`);
    await call("compaction", { revision, physical: true });
    console.log(`  read after a compaction at ${revision}: ${await read().catch(() => "NO ANSWER")}`);
    const fatal = /"level":"fatal".*?"msg":"(.*?)"/.exec(readFileSync(join(plane.folder, "etcd.log"), "utf8"));
    if (fatal !== null) console.log(`  fatal: ${fatal[1]}`);
    plane.signal("etcd", "SIGKILL");
    url = await plane.startEtcd(FLAGS);
    console.log(`  read after a restart: ${await read()}`);
  } finally {
    await plane.stop();
  }
}

await rewrite("\0", false);
await rewrite("\0", true);
await rewrite("z", false);
