id: nominated-pod-changes
title: A pod is not tried again when the nominated pod in its way gets other labels or smaller requests
reference: unreported; next to kubernetes#126700, whose fix covers nominations that change in the status
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: delay
consequence: A pod that fits waits until the victim is gone, or for about 5 minutes.
preconditions: A preemptor is relabeled or scaled down while its victim terminates.
suites: [scheduler, network, control-plane]
properties: [scheduler/waiting-pods-fit-nowhere]
scenario: scenarios/scheduler/nominated-pod-changes.yaml
# The update of a pod without a node requeues only that pod (scheduling_queue.go, Update). The Go fix also covers a
# terminating nominated pod that the queue has dropped, which only the real scheduler counts as an empty pod.
edits:
  - file: models/scheduler/events.ts
    find: |2
        renominate(turn, old, pod);
    replace: |2
        renominate(turn, old, pod);
        const nominatedNodeName = mapGet(turn.state.queue.nominator.byPod, pod.metadata.uid ?? "")?.node;
        const mayFreeRoom = ({ action }: ClusterEvent) => action === "updateLabel" || action === "updateScaleDown";
        if (nominatedNodeName !== undefined && podEvents(old, pod).some(mayFreeRoom))
          nominatedRoomFreed(turn, { ...old, status: { ...old.status, nominatedNodeName } });
