/**
 * Fails an fdatasync of a lone member's log with strace, restarts the member, writes, and emulates a reboot:
 * npx tsx upstream/findings/etcd-log-after-a-failed-fsync.ts BINARIES
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ControlPlane } from "../control-plane.ts";

interface Answer {
  readonly header?: { readonly revision: string };
  readonly kvs?: readonly { readonly key: string }[];
  readonly message?: string;
}

const PAGE_BYTES = 4096;
const FLAGS = { "unsafe-no-fsync": "false" };

/** Makes each fdatasync of a file fail during `work`, and waits until the process has exited. */
async function failingSyncs(pid: number, file: string, work: () => Promise<void>): Promise<void> {
  const strace = spawn("strace", ["-f", `-p${pid}`, `-P${file}`, "-etrace=fdatasync", "-einject=fdatasync:error=EIO"]);
  const ended = once(strace, "exit");
  const output = String(await once(strace.stderr, "data"));
  if (!output.includes("attached")) throw new Error(output);
  await work();
  await ended;
}

/** Restores the pages that the failed fdatasync had to store, unless a later write has made them dirty again. */
function dropCleanPages(file: string, synced: Buffer, failed: Buffer): number {
  const content = readFileSync(file);
  let dropped = 0;
  for (let at = 0; at < content.length; at += PAGE_BYTES) {
    const pageOf = (version: Buffer) => version.subarray(at, at + PAGE_BYTES);
    if (pageOf(failed).equals(pageOf(synced)) || !pageOf(failed).equals(pageOf(content))) continue;
    pageOf(synced).copy(content, at);
    dropped++;
  }
  writeFileSync(file, content);
  return dropped;
}

async function reboot(valueBytes: number, batchInterval: string): Promise<void> {
  console.log(`a value of ${valueBytes} bytes, and a commit of the backend every ${batchInterval}`);
  const plane = new ControlPlane(process.argv[2]!);
  const log = join(plane.folder, "etcd/member/wal/0000000000000000-0000000000000000.wal");
  try {
    let url = await plane.startEtcd(FLAGS);
    const call = (method: string, body: object) =>
      fetch(`${url}/v3/kv/${method}`, { method: "POST", body: JSON.stringify(body) }).then(
        (response) => response.json() as Promise<Answer>,
        (): Answer => ({ message: "no answer" }),
      );
    const put = async (key: string, value = "") => {
      const { header, message } = await call("put", { key: btoa(key), value: btoa(value) });
      console.log(`  put ${key}: ${message ?? `revision ${header!.revision}`}`);
    };
    await put("a");
    await sleep(500);
    const synced = readFileSync(log);
    await failingSyncs(plane.pidOf("etcd"), log, () => put("b", "x".repeat(valueBytes)));
    const failed = readFileSync(log);
    url = await plane.startEtcd({ ...FLAGS, "backend-batch-interval": batchInterval });
    for (const key of ["c", "d"]) await put(key);
    await sleep(500);
    plane.signal("etcd", "SIGKILL");
    await sleep(200);
    console.log(`  pages that the reboot takes back: ${dropCleanPages(log, synced, failed)}`);
    const startMs = performance.now();
    url = await plane.startEtcd(FLAGS);
    console.log(`  ready after ${Math.round((performance.now() - startMs) / 1000)} s`);
    await put("e");
    const { kvs = [], message } = await call("range", { key: btoa("a"), rangeEnd: btoa("z") });
    console.log(`  keys: ${message ?? kvs.map(({ key }) => atob(key)).join(", ")}`);
  } finally {
    await plane.stop();
  }
}

await reboot(PAGE_BYTES, "1m");
await reboot(PAGE_BYTES, "100ms");
await reboot(10, "1m");
