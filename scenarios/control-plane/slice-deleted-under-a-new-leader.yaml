# The controller manager restarts and finds the slice of a Service right. Then somebody deletes that slice.
title: A deleted EndpointSlice is not created again after a restart of the controller manager
suite: control-plane

system:
  masters: 1
  nodes: 1
  objects:
    - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    - { apiVersion: v1, kind: Pod, metadata: { name: web, labels: { app: web } }, spec: { containers: [{ name: main, image: "app:v1" }] } }

workload:
  - { kind: delete, atMs: 40000, resource: endpointslices, name: web-*, wait: false }

faults:
  - { kind: kill, atMs: 10000, target: controller-manager-1, downMs: 100 }

phases: { chaosMs: 42000, settleMs: 60000 }

expect:
  verdict: violated
  finding: slice-deleted-under-a-new-leader
  property: network/idle-slices-are-done
