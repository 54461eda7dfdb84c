/**
 * Opens watches without a start revision on a key that is written constantly, and counts those whose first event does
 * not follow the revision that confirms them:
 * npx tsx upstream/findings/etcd-new-watch-reports-a-late-start.ts BINARIES [SECONDS]
 */
import { call, key, WATCHES_PER_STREAM, watchBusyKey } from "./etcd-busy-key.ts";

let at = 0;
let below = 0;
const watches = await watchBusyKey(async (session) => {
  const confirmedAt = new Map<number, number>();
  const served = new Set<number>();
  const answers = call(session, "Watch/Watch", { create: { key } }, WATCHES_PER_STREAM);
  for await (const { header, watchId, created, events } of answers) {
    if (created) confirmedAt.set(watchId, header.revision);
    if (events.length === 0 || served.has(watchId)) continue;
    served.add(watchId);
    const confirmed = confirmedAt.get(watchId)!;
    const first = events[0]!.kv.modRevision;
    if (first === confirmed) at++;
    if (first < confirmed) below++;
    if (first <= confirmed)
      console.log(`a watch is confirmed at revision ${confirmed}, but its first event has revision ${first}`);
    if (served.size === WATCHES_PER_STREAM) break;
  }
});
console.log(`${watches} watches; first events at the confirmed revision: ${at}, below it: ${below}`);
