import type { InformerEvent } from "../../machinery/client/types.ts";
import type { Pod, StatefulSet } from "../../machinery/kinds/index.ts";
import { keyOf } from "../../machinery/meta.ts";
import { isPodReady } from "../../machinery/pods.ts";
import { dependentChanged, type OwnerKind } from "../shared/owners.ts";
import type { StatefulSetTurn } from "./types.ts";

const STATEFUL_SETS: OwnerKind = { kind: "StatefulSet", resource: "statefulsets" };

/**
 * Enqueues the StatefulSets that a change concerns (kubernetes pkg/controller/statefulset/stateful_set.go, the handlers
 * of NewStatefulSetController).
 */
export function observe(turn: StatefulSetTurn, event: InformerEvent): void {
  if (event.resource === "statefulsets") turn.enqueue(event.key);
  else if (event.resource === "pods") podChanged(turn, event);
}

function podChanged(turn: StatefulSetTurn, event: InformerEvent): void {
  const pod = event.object as Pod;
  const old = event.old as Pod | null;
  const set = dependentChanged<StatefulSet>(turn, STATEFUL_SETS, event);
  const minReadySeconds = set?.spec.minReadySeconds ?? 0;
  if (set !== null && minReadySeconds > 0 && old !== null && !isPodReady(old) && isPodReady(pod))
    turn.enqueueAfter(keyOf(set), minReadySeconds * 1_000_000);
}
