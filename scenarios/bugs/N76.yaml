id: N76
title: A container that ends while its runtime is down seems to run for ever
suite: control-plane
source: containerd#10390, containerd#12600
violates: [workloads/jobs-end, node/runtimes-report-every-end]
faults: a restart of the runtime
edits:
  - file: models/runtime/boot.ts
    find: 'turn.keepContainer(exited(container, container.endsWith, turn.wall - (turn.now - container.endsNow)));'
    replace: 'turn.keepContainer({ ...container, endsNow: 0 });'
focus:
  system:
    masters: 1
    nodes: 1
    runtime: containerd
    nodeOverrides: []
    images: [{ image: "job:*", exitsAfterMs: 3000 }]
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: once, namespace: default }
        spec:
          template:
            spec: { restartPolicy: Never, containers: [{ name: main, image: "job:v1" }] }
  workload: []
  faults: [{ kind: kill, atMs: 7000, target: runtime-1, downMs: 4000 }]
  phases: { chaosMs: 15000, stayDown: [] }
