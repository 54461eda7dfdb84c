import { type Micros, mapEach, mapGet } from "../../models/kernel/index.ts";
import type { Informer } from "../../models/machinery/client/types.ts";
import type { ClusterProcess, ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf, selectionOf } from "../cluster/informers.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";

/** How long a change may take to reach an informer. */
const GRACE_US: Micros = 3_000_000;
/**
 * The number of consecutive failed lists or watches that an informer may have and still count as caught up with the
 * store.
 */
const FAILURES_MAX = 4;

/**
 * Checks that every informer catches up with the store. An informer that is up to date only because nothing changes
 * must still watch successfully, so repeated failures count as not caught up.
 */
export const informersCatchUp: ClusterProperty = {
  id: "apiserver/informers-catch-up",
  kind: "eventually",
  components: "cluster",
  summary: "Every informer catches up with the store and keeps watching.",
  source:
    "kubernetes client-go tools/cache/reflector.go, ListAndWatch: a relist after every failure, and after 410 from the store itself; kubernetes#91073",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const complete: Complete = new WeakMap();
    return ledger.with({
      pending() {
        const until = context.now() - GRACE_US;
        for (const process of context.processes) {
          if (process.status !== "up") continue;
          const behind = firstBehind(ledger, complete, process, until);
          if (behind !== null) return behind;
        }
        return null;
      },
    });
  },
};

/**
 * For each informer, the last cache that was found to be up to date, and the latest revision of its resource at that
 * time.
 */
type Complete = WeakMap<Informer["spec"], { readonly objects: Informer["objects"]; readonly revision: number }>;

/** Whether an informer is up to date. It is not compared again until its cache or the resource changes. */
function isComplete(ledger: ClusterLedger, complete: Complete, informer: Informer): boolean {
  const { spec, objects } = informer;
  const revision = ledger.lastRevision(spec.resource);
  const known = complete.get(spec);
  if (known?.objects === objects && known.revision === revision) return true;
  if (behindIn(ledger, informer, Number.POSITIVE_INFINITY) !== null) return false;
  complete.set(spec, { objects, revision });
  return true;
}

function firstBehind(
  ledger: ClusterLedger,
  complete: Complete,
  { id, state }: ClusterProcess,
  until: Micros,
): string | null {
  for (const informer of apiOf(state)?.informers ?? []) {
    if (informer.phase === "idle") continue;
    const { resource } = informer.spec;
    if (!informer.synced) return `the informer of ${id} for ${resource} has not completed its first list`;
    if (informer.failures > FAILURES_MAX)
      return `the informer of ${id} for ${resource} has failed to list and watch ${informer.failures} times since it watched last`;
    const key = isComplete(ledger, complete, informer) ? null : behindIn(ledger, informer, until);
    if (key !== null)
      return `the informer of ${id} for ${resource}, ${informer.phase} at version ${informer.resourceVersion}, has not seen the last change of ${key}`;
  }
  return null;
}

function behindIn(ledger: ClusterLedger, informer: Informer, until: Micros): string | null {
  const { resource } = informer.spec;
  const selected = selectionOf(informer);
  if (selected === null) return null;
  for (const [key, { object, revision, atUs }] of ledger.all(resource)) {
    if (atUs > until || !selected(object)) continue;
    if (Number(mapGet(informer.objects, key)?.metadata.resourceVersion ?? "0") < revision) return key;
  }
  let gone: string | null = null;
  mapEach(informer.objects, "", null, (_object, key) => {
    const last = ledger.get(resource, key) === undefined ? ledger.lastChanges(resource).get(key) : undefined;
    if (last === undefined || last.atUs > until) return true;
    gone = key;
    return false;
  });
  return gone;
}
