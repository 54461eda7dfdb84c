id: kubelet-forgets-a-rejection
title: A restarted kubelet starts a pod that it had rejected, although a newer pod now runs in its place
reference: "unreported; related: kubernetes#123980, open; pkg/kubelet/kubelet.go, HandlePodAdditions admits by age and ignores what runs"
affects: Kubernetes 1.36.3
evidence: source
severity: unsafe
consequence: The running pod fails with OutOfcpu or OutOfmemory. Until it has stopped, the node's pods request more than it has.
preconditions: More pods are bound to a node than fit, as with nodeName. The kubelet restarts before it has reported the rejection.
suites: [control-plane, scheduler, network]
properties: [node/running-pods-fit]
scenario: scenarios/control-plane/kubelet-forgets-a-rejection.yaml
# Pods that already run are admitted first. If the runtime has not told yet which ones do, a pod waits for those
# that were admitted with it and now have to stop.
edits:
  - file: models/kubelet/workers.ts
    find: |2
        for (const pod of added.toSorted(byCreation)) updatePod(turn, pod);
    replace: |2
        const runs = ({ metadata }: Pod) => {
          const { sandboxes, containers } = turn.snapshot(metadata.uid ?? "");
          return sandboxes.some(({ state }) => state === "ready") || containers.some(({ state }) => state === "running");
        };
        for (const pod of added.toSorted((a, b) => Number(runs(b)) - Number(runs(a)) || byCreation(a, b))) updatePod(turn, pod);
  - file: models/kubelet/sync.ts
    find: |2
        if (given.calls.length > 0 || given.waitsFor.some((uid) => !hasTerminated(turn, uid))) return;
    replace: |2
        if (given.calls.length > 0 || given.waitsFor.some((uid) => !hasTerminated(turn, uid))) return;
        const runs = (uid: string) => turn.snapshot(uid).containers.some(({ state }) => state === "running");
        const waitsFor: string[] = [];
        if (turn.now > given.addedNow && turn.snapshot(given.uid).sandboxes.length === 0)
          mapEach(turn.state.workers, "", null, ({ uid, addedNow, phase }) => {
            if (addedNow === given.addedNow && phase === "terminating" && runs(uid)) waitsFor.push(uid);
          });
        if (waitsFor.length > 0) return void turn.keep({ ...given, waitsFor });
  - file: models/kubelet/sync.ts
    find: "import { copyWith }"
    replace: "import { copyWith, mapEach }"
  - file: models/kubelet/termination.ts
    find: |2
        if (worker.cause === "preempted")
    replace: |2
        if (worker.cause !== null)
