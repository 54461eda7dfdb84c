# After a restart of the API server, the informer of ServiceAccounts gets its new list later than that of namespaces.
# The account is created and deleted between the two, so the list does not have it.
title: The default ServiceAccount of a new namespace is deleted while its controller's watch is broken
suite: control-plane

system: { masters: 1, nodes: 1, config: { controllers: { serviceaccount: {} } } }

workload:
  - { kind: create, atMs: 32000, objects: [{ apiVersion: v1, kind: Namespace, metadata: { name: team } }] }
  - { kind: delete, atMs: 32500, resource: serviceaccounts, namespace: team, name: default }

faults:
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }
  - kind: clog
    atMs: 12000
    from: controller-manager-1
    to: api-1
    messages: [apiCall list serviceaccounts]
    durationMs: 21000

phases: { chaosMs: 34000, settleMs: 60000 }

expect:
  verdict: violated
  finding: root-certificate-changed-before-it-was-seen
  property: workloads/lifecycle/namespaces-have-their-contents
