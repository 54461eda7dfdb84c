# The subresource resize changes the resources of a container, which no other update may do. The smaller pod then gets a node.
title: A pod is resized while it waits for a node
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: ResourceQuota, metadata: { name: cpu, namespace: default }, spec: { hard: { requests.cpu: "200" } } }

workload:
  - kind: create
    atMs: 5000
    session: 0
    objects:
      - apiVersion: v1
        kind: Pod
        metadata: { name: large, namespace: default }
        spec: { containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "100" } } }] }
  - kind: patch
    atMs: 10000
    session: 0
    resource: pods
    subresource: resize
    namespace: default
    name: large
    type: strategic
    patch: { spec: { containers: [{ name: main, resources: { requests: { cpu: 100m } } }] } }

phases: { chaosMs: 15000 }

expect: { regressionOf: apiserver/invalid-changes-are-refused, variations: 0 }
