# After a restart of the API server, the informer of ConfigMaps gets its new list later than that of namespaces. The
# ConfigMap is created and changed between the two, so the informer reports it as added.
title: The root certificate of a new namespace is changed while its publisher's watch is broken
suite: control-plane

system:
  masters: 1
  nodes: 1
  config:
    controllers:
      root-ca-certificate-publisher: { authority: certificate }

workload:
  - { kind: create, atMs: 32000, objects: [{ apiVersion: v1, kind: Namespace, metadata: { name: team } }] }
  - { kind: patch, atMs: 32500, resource: configmaps, namespace: team, name: kube-root-ca.crt, type: merge, patch: { data: { ca.crt: other } } }

faults:
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }
  - kind: clog
    atMs: 12000
    from: controller-manager-1
    to: api-1
    messages: [apiCall list configmaps]
    durationMs: 21000

phases: { chaosMs: 34000, settleMs: 60000 }

expect:
  verdict: violated
  finding: root-certificate-changed-before-it-was-seen
  property: workloads/lifecycle/namespaces-have-their-contents
