id: N80
title: A container gets SIGTERM at once, and not after its preStop hook
suite: control-plane
source: kubernetes pkg/kubelet/kuberuntime/kuberuntime_container.go, killContainer; a bug made up for this property
violates: [node/hooks-are-awaited, node/stops-keep-to-the-grace-period]
faults: none
edits:
  - file: models/kubelet/termination.ts
    find: 'if (!turn.isBusyWith(stopping, id)) stopping'
    replace: 'if (!turn.isBusyWith(worker, id)) stopping'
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
