id: room-of-a-pod-bound-elsewhere
title: A pod is not tried again when a nominated pod in its way gets another node
reference: unreported; next to kubernetes#126700, whose fix covers nominations that change in the status
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: delay
consequence: A pod that fits waits until the victim is gone, or for about 5 minutes.
preconditions: A preemptor is bound to another node than its nominated one while its victim terminates.
suites: [scheduler, network, control-plane]
properties: [scheduler/waiting-pods-fit-nowhere]
scenario: scenarios/scheduler/room-of-a-pod-bound-elsewhere.yaml
edits:
  - file: models/scheduler/scheduler.ts
    find: |2-
        if (turn.election.change === "elected") lead(turn);
    replace: |2-
        for (const [uid, { node, pod }] of mapEntries(state.queue.nominator.byPod)) {
          if (mapGet(turn.state.queue.nominator.byPod, uid)?.node === node) continue;
          const gone = { ...pod.pod, status: { ...pod.pod.status, nominatedNodeName: node } };
          const isConcerned = (other: { priority: number; uid: string }) => other.priority <= pod.priority && other.uid !== uid;
          retryPods(turn, { resource: "assignedPod", action: "delete" }, gone, null, isConcerned);
        }
        if (turn.election.change === "elected") lead(turn);
  - file: models/scheduler/scheduler.ts
    find: |2-
      flushUnschedulable, queueDue }
    replace: |2-
      flushUnschedulable, queueDue, retryPods }
