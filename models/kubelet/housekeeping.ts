import { mapEach, mapHas } from "../kernel/index.ts";
import type { PodSnapshot } from "../runtime/types.ts";
import { scheduleHousekeeping } from "./cri.ts";
import { note } from "./notes.ts";
import type { KubeletTurn } from "./turn.ts";
import { addOrphan } from "./workers.ts";

/**
 * Stops pods that run in the runtime but have no pod worker (kubernetes pkg/kubelet/kubelet_pods.go,
 * HandlePodCleanups). The cleanup waits for the first list of pods from the API server, because until then a pod may
 * exist although the kubelet has not heard of it (kubelet.go, sourcesReady).
 */
export function cleanUpPods(turn: KubeletTurn): void {
  const orphans: PodSnapshot[] = [];
  mapEach(turn.state.runtime.pods, "", null, (snapshot, uid) => {
    if (!mapHas(turn.state.workers, uid)) orphans.push(snapshot);
  });
  if (orphans.length === 0) return;
  if (!turn.api.view("pods").synced || !turn.state.runtime.isSynced) {
    turn.note(note.orphanUnsure);
    scheduleHousekeeping(turn);
    return;
  }
  for (const orphan of orphans) addOrphan(turn, orphan);
}
