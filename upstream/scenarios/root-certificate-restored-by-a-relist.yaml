# The events of the new ConfigMap are held back, and lost when the API server restarts. The next list does not have it.
# But the informer of namespaces lists again too, and reports the unchanged namespace.
title: The root certificate of a new namespace is restored when its publisher lists namespaces again
suite: control-plane

system:
  masters: 1
  nodes: 1
  config:
    controllers:
      root-ca-certificate-publisher: { authority: certificate }

workload:
  - { kind: create, atMs: 9500, objects: [{ apiVersion: v1, kind: Namespace, metadata: { name: team } }] }
  - { kind: delete, atMs: 10000, resource: configmaps, namespace: team, name: kube-root-ca.crt }

faults:
  - kind: clog
    atMs: 9000
    from: api-1
    to: controller-manager-1
    messages: [apiWatchEvents configmaps]
    durationMs: 3000
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }

phases: { chaosMs: 20000, settleMs: 60000 }
