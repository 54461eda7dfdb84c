import type { PodWorker } from "./types.ts";

/**
 * Returns a copy of a worker with some fields changed. Every probe creates two copies, and an object literal is much
 * faster than a spread.
 */
export function workerWith(worker: PodWorker, changes: Partial<PodWorker>): PodWorker {
  const copy: PodWorker = {
    uid: worker.uid,
    namespace: worker.namespace,
    name: worker.name,
    pod: worker.pod,
    source: worker.source,
    phase: worker.phase,
    isRemoved: worker.isRemoved,
    cause: worker.cause,
    verdict: worker.verdict,
    startTime: worker.startTime,
    addedNow: worker.addedNow,
    requests: worker.requests,
    waitsFor: worker.waitsFor,
    graceUs: worker.graceUs,
    killNow: worker.killNow,
    preStops: worker.preStops,
    attached: worker.attached,
    isMounted: worker.isMounted,
    calls: worker.calls,
    isMidway: worker.isMidway,
    replaced: worker.replaced,
    failedStarts: worker.failedStarts,
    probes: worker.probes,
    backoffs: worker.backoffs,
    waiting: worker.waiting,
    dueNow: worker.dueNow,
  };
  return Object.assign(copy, changes);
}
