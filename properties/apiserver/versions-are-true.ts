import type { ProcessId } from "../../models/kernel/index.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { DEFINITIONS, resourceOfKind } from "../../models/machinery/resources.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import type { ClusterMessage, ClusterProperty } from "../cluster/cluster-property.ts";
import { type Change, type ClusterLedger, clusterLedgerOf } from "../cluster/ledger.ts";
import { type Fields, keyOf, same, sameExcept } from "../cluster/objects.ts";

/**
 * Checks that each object that an API server returns is what was stored at its resourceVersion: the server's cache may
 * be stale, but never wrong. A deleted object is reported in its last state, with the version of the deletion.
 */
export const versionsAreTrue: ClusterProperty = {
  id: "apiserver/versions-are-true",
  kind: "always",
  components: ["apiserver"],
  summary: "An object that an API server returns with a resourceVersion is what was stored at that version.",
  source:
    "kubernetes api-concepts, Resource versions: a resourceVersion identifies the server's internal version of an object; Anvil, each (key, resourceVersion) is one object",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    /** Objects that were compared already. Servers return the same one many times. */
    const compared = new WeakSet<KubeObject>();
    const check = (server: ProcessId, object: KubeObject, isLast: boolean) => {
      if (compared.has(object)) return;
      compared.add(object);
      const revision = Number(object.metadata.resourceVersion ?? "0");
      if (!(revision > 0) || object.metadata.uid === undefined) return;
      const { name: resource } = resourceOfKind(object.apiVersion, object.kind);
      const key = keyOf(object);
      const changes = ledger.changesAt(revision);
      if (changes === undefined && revision <= ledger.revision) return;
      // The plural of a custom kind cannot be derived from its name.
      const change = changes?.find((one) => one.key === key && (one.after ?? one.before)?.kind === object.kind);
      const stored = change?.after ?? change?.before;
      if (stored === null || stored === undefined)
        return context.violate(
          `${server} returns ${resource} ${key} at version ${revision}, but nothing was written to it at that version`,
          {
            resource,
            key,
            revision,
            latest: ledger.revision,
          },
        );
      // A deletion may have changed the metadata of the last state.
      const mayDiffer = isLast || change!.after === null || mayBeConverted(ledger, change!, object);
      if (mayDiffer ? stored.metadata.uid === object.metadata.uid : sameButVersion(stored, object)) return;
      context.violate(
        `${server} returns ${resource} ${key} at version ${revision}, which is not what was stored at that version${resource === "secrets" ? "" : `, in ${describeMismatch("", withoutVersion(stored), withoutVersion(object))}`}`,
        {
          resource,
          key,
          revision,
          fields: differing(stored, object),
        },
      );
    };
    /** The ids of the unanswered requests that get a whole object. */
    const gets = new Set<string>();
    return ledger.with({
      concerns: { changes: [], messages: ["apiCall", "apiAnswer", "apiWatchEvents"], notes: [] },
      onSend({ id }, _to, message: ClusterMessage) {
        if (message.kind === "apiCall") {
          if (message.request.verb === "get" && message.request.subresource === "") gets.add(message.id);
        } else if (message.kind === "apiAnswer") {
          const { response } = message;
          if (response.kind === "list") for (const object of response.items) check(id, object, false);
          else if (gets.delete(message.id) && response.kind === "object") check(id, response.object, false);
        } else if (message.kind === "apiWatchEvents")
          for (const { type, object } of message.events) if (type !== "BOOKMARK") check(id, object, type === "DELETED");
      },
    });
  },
};

/**
 * Whether a server may rightly change an object when it reads it: to another API version, or by the defaults and the
 * pruning of a CustomResourceDefinition that has changed.
 */
function mayBeConverted(ledger: ClusterLedger, { resource, after }: Change, object: KubeObject): boolean {
  const generation = ledger.get(DEFINITIONS, resource)?.object.metadata.generation ?? 1;
  return after!.apiVersion !== object.apiVersion || generation > 1;
}

function withoutVersion(object: KubeObject): unknown {
  return { ...object, metadata: { ...object.metadata, resourceVersion: undefined } };
}

function sameButVersion(stored: KubeObject, object: KubeObject): boolean {
  const one = stored as unknown as Fields;
  const two = object as unknown as Fields;
  return (
    sameExcept(one, two, "metadata") &&
    sameExcept(stored.metadata as unknown as Fields, object.metadata as unknown as Fields, "resourceVersion")
  );
}

/**
 * Returns the names of the top-level fields in which two objects differ. Values are omitted, because reports must not
 * show the contents of a Secret.
 */
function differing(stored: KubeObject, object: KubeObject): readonly string[] {
  const one = stored as unknown as Fields;
  const two = object as unknown as Fields;
  const fields = Object.keys({ ...one, ...two }).sort();
  return fields.filter((field) => !same(one[field], two[field]));
}
