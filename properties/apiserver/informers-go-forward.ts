import { mapDifference, mapEach, mapGet, mapHas, type ProcessId } from "../../models/kernel/index.ts";
import { ORPHAN_PREFIX } from "../../models/machinery/client/indexers.ts";
import type { Informer } from "../../models/machinery/client/types.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import { apiOf, eachChangedInformer, selectionOf } from "../cluster/informers.ts";
import { type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { controllerOf } from "../cluster/objects.ts";

/**
 * Checks that an informer's cache only moves forward and matches the store. After watch events, only the keys that
 * changed since the previous version are compared; after a list, all objects are.
 */
export const informersGoForward: ClusterProperty = {
  id: "apiserver/informers-go-forward",
  kind: "always",
  components: "cluster",
  summary:
    "An informer never goes back to an older version, and its cache is what the store had at its version, indexed by controller.",
  source:
    'kubernetes client-go tools/cache/reflector.go, relistResourceVersion: "Ensure that we don\'t go back in time"; kubernetes#67998',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    return ledger.with({
      concerns: { changes: ["informers"], messages: [], notes: [] },
      onStep({ id }, before, after) {
        const old = apiOf(before);
        const now = apiOf(after);
        if (old === null || now === null || old.informers === now.informers || old.bootedAt !== now.bootedAt) return;
        eachChangedInformer(old.informers, now.informers, (informer, earlier) => {
          if (earlier !== undefined) compare(context, ledger, id, earlier, informer);
        });
      },
    });
  },
};

function compare(context: ClusterContext, ledger: ClusterLedger, id: ProcessId, old: Informer, now: Informer): void {
  if (now.resourceVersion === "" || (old.objects === now.objects && old.resourceVersion === now.resourceVersion))
    return;
  const { resource } = now.spec;
  const from = Number(old.resourceVersion);
  const to = Number(now.resourceVersion);
  if (to < from) {
    context.violate(`the informer of ${id} for ${resource} goes back from version ${from} to ${to}`, {
      from,
      to,
    });
    return;
  }
  if (to > ledger.revision) {
    context.violate(`the informer of ${id} for ${resource} is at version ${to}, which the store has not reached`, {
      version: to,
      latest: ledger.revision,
    });
    return;
  }
  if (!now.synced) return;
  const misfiled = misfiledKey(old, now);
  if (misfiled !== null)
    context.violate(`the informer of ${id} for ${resource} indexes ${misfiled} under a wrong controller`);
  const keys = old.synced && old.phase === "watching" ? changedKeys(ledger, old, now, from, to) : allKeys(ledger, now);
  if (keys !== null && keys.size > 0) compareKeys(context, ledger, id, now, to, keys);
}

/**
 * Returns the keys that have changed in the store or in the informer's cache between two revisions. Returns null if the
 * recorded history of the store (the ledger) has discarded some of the changes.
 */
function changedKeys(
  ledger: ClusterLedger,
  old: Informer,
  now: Informer,
  from: number,
  to: number,
): Set<string> | null {
  const keys = new Set<string>();
  if (from < ledger.knownFrom - 1) return null;
  for (const { key } of ledger.changesBetween(now.spec.resource, from, to)) keys.add(key);
  mapDifference(old.objects, now.objects, (key) => {
    keys.add(key);
  });
  return keys;
}

function allKeys(ledger: ClusterLedger, now: Informer): Set<string> {
  const keys = new Set(ledger.lastChanges(now.spec.resource).keys());
  mapEach(now.objects, "", null, (_object, key) => {
    keys.add(key);
  });
  return keys;
}

function compareKeys(
  context: ClusterContext,
  ledger: ClusterLedger,
  id: ProcessId,
  now: Informer,
  version: number,
  keys: ReadonlySet<string>,
): void {
  const { resource } = now.spec;
  const selected = selectionOf(now);
  if (selected === null) return;
  for (const key of keys) {
    const change = ledger.changeUpTo(resource, key, version);
    if (change === undefined) continue;
    const stored = change !== null && change.after !== null && selected(change.after) ? change.revision : 0;
    const cached = Number(mapGet(now.objects, key)?.metadata.resourceVersion ?? "0");
    if (cached === stored) continue;
    context.violate(
      `the informer of ${id} for ${resource}, at version ${version}, ${cached === 0 ? `has no ${key}` : `has ${key} of version ${cached}`}, where the store ${stored === 0 ? "had none" : `had version ${stored}`}`,
      { process: id, resource, key, version, cached, stored },
    );
    return;
  }
}

/**
 * Returns the key of a changed object that the index by controller has under another than its present controller, or
 * null. The properties of workloads read this index as their controllers do, and so would share its errors.
 */
function misfiledKey(old: Informer, now: Informer): string | null {
  const index = now.indexes.byController;
  if (index === undefined) return null;
  const entryOf = (object: KubeObject | undefined) =>
    object && (controllerOf(object)?.uid ?? `${ORPHAN_PREFIX}${object.metadata.namespace ?? ""}`);
  const isUnder = (entry: string, key: string) => {
    const keys = mapGet(index, entry);
    return keys !== undefined && mapHas(keys, key);
  };
  let misfiled: string | null = null;
  mapDifference(old.objects, now.objects, (key, before, after) => {
    const was = entryOf(before);
    const is = entryOf(after);
    if ((is !== undefined && !isUnder(is, key)) || (was !== undefined && was !== is && isUnder(was, key)))
      misfiled = key;
  });
  return misfiled;
}
