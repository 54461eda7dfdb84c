id: deployment-counts-pods-on-their-way-out
title: A rolling update counts available pods that it has just deleted, and deletes the rest as well
reference: unreported; next to kubernetes#22719
affects: Kubernetes 1.36.3
evidence: reproduced
suites: [control-plane, scheduler, network]
properties: [workloads/rolling-update-within-bounds]
scenario: scenarios/control-plane/rolled-over-behind-a-lagging-cache.yaml
# rolling.go, scaleDownOldReplicaSetsForRollingUpdate: no set has more available replicas than it asks for.
edits:
  - file: models/controllers/deployment/rolling.ts
    find: |2
        const spare = availableCount([...old, newSet]) - minAvailable;
    replace: |2
        const available = (set: ReplicaSet): number => Math.min(sizeOf(set), availableCount([set]));
        const spare = [...old, newSet].reduce((sum, set) => sum + available(set), 0) - minAvailable;
