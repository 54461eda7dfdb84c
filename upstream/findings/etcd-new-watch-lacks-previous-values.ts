/**
 * Opens watches with `prev_kv` on a key that is written constantly, and counts the events that lack it:
 * npx tsx upstream/findings/etcd-new-watch-lacks-previous-values.ts BINARIES [SECONDS]
 */
import { call, key, WATCHES_PER_STREAM, watchBusyKey } from "./etcd-busy-key.ts";

let incomplete = 0;
const watches = await watchBusyKey(async (session) => {
  const counts = new Map<number, number>();
  const answers = call(session, "Watch/Watch", { create: { key, prevKv: true } }, WATCHES_PER_STREAM);
  for await (const { watchId, events } of answers) {
    for (const { kv, prevKv } of events) {
      counts.set(watchId, (counts.get(watchId) ?? 0) + 1);
      if (prevKv !== null) continue;
      incomplete++;
      const revision = kv.modRevision - 1;
      for await (const { kvs } of call(session, "KV/Range", { key, revision }))
        console.log(
          `event ${counts.get(watchId)} of a watch has NO prev_kv; a read at its previous revision ${revision} finds ${kvs.length} key`,
        );
    }
    if (counts.size === WATCHES_PER_STREAM) break;
  }
});
console.log(`${watches} watches; events without prev_kv: ${incomplete}`);
