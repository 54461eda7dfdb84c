id: N72
title: Topology hints of unready endpoints decide which endpoints are near
suite: network
source: kubernetes#106507
violates: [network/rules-follow-slices, network/rules-match-the-view, network/rules-have-real-endpoints]
faults: rolling update
edits:
  - file: models/proxy/endpoints.ts
    find: 'const ready = endpoints.filter((info) => info.ready);'
    replace: 'const ready = endpoints;'
focus:
  system:
    masters: 1
    nodes: 2
    nodeOverrides: []
    images: [{ image: "broken:*", readyAfterMs: 3600000 }]
    objects:
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: web, namespace: default }
        spec:
          replicas: 4
          selector: { matchLabels: { app: web, is: good } }
          template:
            metadata: { labels: { app: web, is: good } }
            spec: { containers: [{ name: main, image: "app:v1" }] }
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: bad, namespace: default }
        spec:
          replicas: 1
          selector: { matchLabels: { app: web, is: bad } }
          template:
            metadata: { labels: { app: web, is: bad } }
            spec: { containers: [{ name: main, image: "broken:v1", readinessProbe: { httpGet: { port: 80 } } }] }
      - apiVersion: v1
        kind: Service
        metadata: { name: web, namespace: default }
        spec: { selector: { app: web }, trafficDistribution: PreferSameNode, ports: [{ port: 80 }] }
    traffic: { onNodes: [], outside: [] }
  workload: []
  faults: []
  phases: { chaosMs: 15000, stayDown: [] }
