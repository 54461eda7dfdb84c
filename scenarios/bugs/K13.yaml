id: K13
title: A deletion ignores the UID that its client has seen
suite: control-plane
source: kubernetes#25224, kubernetes#29522
violates: [apiserver/delete-decided-on-that-uid]
faults: delay
properties: [apiserver/delete-decided-on-that-uid]
edits:
  - file: models/apiserver/rest/deletion.ts
    find: "if (uid !== undefined && uid !== metadata.uid) {"
    replace: 'if (uid !== undefined && uid === "") {'
# A kubelet deletes a pod of a StatefulSet, gets no answer, and asks again when another pod has the name.
focus:
  system:
    masters: 2
    nodes: 2
    etcd: external
    etcdMembers: 1
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db, namespace: default }
        spec:
          replicas: 2
          serviceName: db
          podManagementPolicy: Parallel
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { terminationGracePeriodSeconds: 1, containers: [{ name: app, image: "app:v1" }] }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload:
    - { kind: delete, atMs: 8200, resource: pods, name: db-0, wait: false }
  faults:
    - kind: partition
      atMs: 8000
      on: { process: kubeletOf/default/db-0, effect: send, detail: "apiCall delete pods", nth: 1, edge: after }
      side: [kubeletOf/default/db-0]
      direction: in
      durationMs: 6000
  phases: { chaosMs: 25000, stayDown: [] }
