id: B86
title: A Job controller updates a condition that has not changed, and each write causes the next one
suite: control-plane
source: kubernetes pkg/controller/job/job_controller.go, ensureJobConditionStatus
violates: [workloads/writes-cease]
faults: none
properties: [workloads/writes-cease]
edits:
  - file: models/controllers/job/status.ts
    find: |2
        if (old !== null && old.status === status && old.reason === reason && old.message === message) return job;
    replace: ""
# Generated runs suspend no Jobs.
focus:
  system:
    masters: 1
    nodes: 1
    etcd: stacked
    etcdMembers: 0
    nodeOverrides: []
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: batch, namespace: default }
        spec:
          suspend: true
          template: { spec: { restartPolicy: Never, containers: [{ name: main, image: "job:v1" }] } }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload: []
  faults: []
  phases: { chaosMs: 10000, settleMs: 60000, stayDown: [] }
