import type { KubeObject, Uid } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isDeleting, keyOf, uidOf, versionOf } from "../../cluster/objects.ts";
import type { View } from "../../cluster/view.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { eachSession } from "../../controllers/leaders.ts";
import { type ExpectedAction, expectInTime } from "./expected-actions.ts";
import {
  awaits,
  blocks,
  collectedIn,
  dependentsIn,
  FOREGROUND,
  GARBAGE_COLLECTOR,
  hasInvalidOwner,
  nameOf,
  ORPHAN,
  ownersOf,
  placeOfOwner,
} from "./owners.ts";

/**
 * Checks that the garbage collector is never idle while it has work to do. A dependent that appears after its owner's
 * foreground deletion has begun may stay until that owner is gone.
 */
export const garbageGoesAtOnce: ClusterProperty = {
  id: "workloads/lifecycle/garbage-goes-at-once",
  kind: "always",
  components: ["garbage-collector"],
  summary:
    "The garbage collector does not rest while an object names an owner that is gone or waits for it, or while a deletion waits only for the collector.",
  source:
    "kubernetes concepts, Garbage Collection, Cascading deletion; pkg/controller/garbagecollector/graph_builder.go, processGraphChanges",
  monitor: eachSession((session) => {
    /**
     * For each owner in foreground deletion, by UID, the contents of the informers just before they showed that this
     * deletion had begun. The garbage collector must delete the dependents in there at once; later ones may stay until
     * the owner is gone.
     */
    const waiting = new Map<Uid, View>();
    session.onSeen("*", (_key, before, after) => {
      const isWaiting = after !== undefined && awaits(after, FOREGROUND);
      if (isWaiting && !waiting.has(uidOf(after))) waiting.set(uidOf(after), session.earlierView);
      else if (!isWaiting && before !== undefined) waiting.delete(uidOf(before));
    });
    const collected = () => collectedIn(session.view);
    expectInTime(session, GARBAGE_COLLECTOR, collected, function* () {
      for (const resource of collected())
        for (const object of session.view.all(resource)) {
          const what = isDeleting(object)
            ? deletionDue(session, object)
            : collectionDue(session, resource, object, waiting);
          if (what !== null) yield { what, version: versionOf(object) } satisfies ExpectedAction;
        }
    });
  }),
};

function deletionDue({ view }: LeaderSession, object: KubeObject): string | null {
  if (awaits(object, ORPHAN)) return `orphaned the dependents of ${nameOf(object)}`;
  const uid = uidOf(object);
  if (!awaits(object, FOREGROUND) || dependentsIn(view, uid).some((one) => blocks(one, uid))) return null;
  return `ended the foreground deletion of ${nameOf(object)}, which no dependent blocks`;
}

function collectionDue(
  { ledger, view }: LeaderSession,
  resource: string,
  object: KubeObject,
  waiting: ReadonlyMap<Uid, View>,
): string | null {
  const owners = ownersOf(object);
  const lost = owners.find(
    ({ uid }) => ledger.byUid(uid) === undefined || waiting.get(uid)?.get(resource, keyOf(object)) === object,
  );
  if (lost === undefined || hasInvalidOwner(object)) return null;
  // The collector has no informers for other kinds of owners.
  if (!collectedIn(view).includes(placeOfOwner(object, lost)!.resource)) return null;
  return `collected ${nameOf(object)}, or removed its reference to ${lost.kind} ${lost.name}`;
}
