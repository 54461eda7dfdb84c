id: N81
title: A pod is ready while the postStart hook of its container still runs
suite: control-plane
source: kubernetes pkg/kubelet/kuberuntime/kuberuntime_container.go, startContainer; a bug made up for this property
violates: [node/hooks-are-awaited, node/containers-start-in-order]
faults: none
properties: [node/hooks-are-awaited]
edits:
  - file: models/kubelet/cri.ts
    find: 'return runPostStart(turn, worker, about) ?? withoutWait(worker, about);'
    replace: 'return withoutWait(worker, about);'
focus:
  system:
    masters: 1
    nodes: 2
    nodeOverrides: []
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web, namespace: default }
        spec:
          replicas: 2
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec:
              containers:
                - name: main
                  image: "app:v1"
                  lifecycle: { postStart: { sleep: { seconds: 3 } }, preStop: { sleep: { seconds: 3 } } }
  workload: [{ kind: setImage, atMs: 20000, resource: deployments, name: web, image: "app:v2" }]
  faults: []
  phases: { chaosMs: 30000, stayDown: [] }
