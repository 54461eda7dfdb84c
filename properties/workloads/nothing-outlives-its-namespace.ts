import type { Micros } from "../../models/kernel/index.ts";
import type { Namespace } from "../../models/machinery/kinds/index.ts";
import { resourceNamed } from "../../models/machinery/resources.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, microsOf, namespaceOf } from "../cluster/objects.ts";

/**
 * How long an object may exist without its namespace. An object that is created just as its namespace is removed is
 * garbage-collected if it has an owner.
 */
const GRACE_US: Micros = 10_000_000;

/**
 * The age from which the namespace controller must know of an object. It must not remove a namespace while an object
 * older than this is still being deleted in it.
 */
const KNOWN_US: Micros = 2_000_000;

/**
 * Checks that a deleted namespace is eventually removed, and that none of its objects is left. Nobody could delete an
 * object whose namespace is gone.
 */
export const nothingOutlivesItsNamespace: ClusterProperty = {
  id: "workloads/nothing-outlives-its-namespace",
  kind: "eventually",
  components: "cluster",
  summary: "A deleted namespace goes, and nothing in it is left.",
  source:
    'kubernetes concepts, Namespaces; pkg/controller/namespace/deletion: "deletes all objects in the given namespace"; kubernetes#36891',
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /**
     * Describes an object that was old enough to be known to the namespace controller, and was still being deleted when
     * its namespace was removed. Null if there is none.
     */
    let left: string | null = null;
    ledger.on<Namespace>("namespaces", ({ key, after }) => {
      if (after !== null) return;
      for (const resource of ledger.resources())
        for (const { key: of, object } of ledger.all(resource).values())
          if (namespaceOf(of) === key && isDeleting(object) && resource !== "events") {
            const ageUs = context.now() - microsOf(object.metadata.creationTimestamp ?? "");
            if (ageUs > KNOWN_US) left ??= `${resource} ${of} was being deleted when its namespace went`;
          }
    });
    return ledger.with({
      pending() {
        if (left !== null) return left;
        for (const resource of ledger.resources()) {
          if (!resourceNamed(resource).namespaced || resource === "events") continue;
          for (const { key, atUs } of ledger.all(resource).values())
            if (ledger.get("namespaces", namespaceOf(key)) === undefined && context.now() - atUs > GRACE_US)
              return `${resource} ${key} still exists, but its namespace does not`;
        }
        return null;
      },
    });
  },
};
