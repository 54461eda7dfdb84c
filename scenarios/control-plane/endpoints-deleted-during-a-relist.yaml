# After a restart of the API server, the informer of Endpoints gets its new list later than that of Services. The
# Endpoints are created and deleted between the two, so the list does not have them.
title: The Endpoints of a new Service are deleted while their controller's watch is broken
suite: control-plane

system: { masters: 1, nodes: 1, config: { controllers: { endpoints: {} } } }

workload:
  - kind: create
    atMs: 32000
    objects:
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  - { kind: delete, atMs: 32500, resource: endpoints, name: web }

faults:
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }
  - kind: clog
    atMs: 12000
    from: controller-manager-1
    to: api-1
    messages: [apiCall list endpoints]
    durationMs: 21000

phases: { chaosMs: 34000, settleMs: 60000 }

expect:
  verdict: violated
  finding: endpoints-gone-before-they-were-seen
  property: network/endpoints-match-the-view
