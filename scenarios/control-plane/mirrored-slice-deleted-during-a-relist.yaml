# After a restart of the API server, the informer of EndpointSlices gets its new list late. The slice is created and
# deleted before that, so the list does not have it.
title: The mirror of new Endpoints is deleted while its controller's watch is broken
suite: control-plane

system: { masters: 1, nodes: 1, config: { controllers: { endpointslice-mirroring: {} } } }

workload:
  - kind: create
    atMs: 32000
    objects:
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { ports: [{ port: 80 }] } }
      - apiVersion: v1
        kind: Endpoints
        metadata: { name: web }
        subsets: [{ addresses: [{ ip: 10.0.0.1 }], ports: [{ port: 80 }] }]
  - { kind: delete, atMs: 32500, resource: endpointslices, name: web-* }

faults:
  - { kind: kill, atMs: 11900, target: api-1, downMs: 200 }
  - kind: clog
    atMs: 12000
    from: controller-manager-1
    to: api-1
    messages: [apiCall list endpointslices]
    durationMs: 21000

phases: { chaosMs: 34000, settleMs: 60000 }

expect:
  verdict: violated
  finding: kubernetes-141592
  property: network/mirrored-slices-match-the-view
