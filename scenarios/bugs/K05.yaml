id: K05
title: A repair loop frees the address of a new service before the service is written
suite: network
source: kubernetes#37488; pkg/registry/core/service/ipallocator/controller/repair.go before "pretend it is still in use"
violates: [network/held-is-taken, network/repairs-wait-for-services]
faults: none, only an interleaving
edits:
  - file: models/apiserver/allocation/repair.ts
    find: |
      const left = mapGet(leaks, item) ?? SIGHTINGS_MAX - 1;
    replace: |
      const left = (mapGet(leaks, item) ?? SIGHTINGS_MAX - 1) * 0;
# The repair loops of three servers run often, writes are slow, and three people create one service after the other.
focus:
  system:
    masters: 3
    etcd: external
    etcdMembers: 1
    config: { apiServer: { repairIntervalMs: 1500, requestTimeoutMs: 2500, storeTimeoutMs: 2000 } }
  disk: { syncMinUs: 30000, syncJitterUs: 20000 }
  faults: []
  phases: { chaosMs: 12000, stayDown: [] }
  workload:
    - kind: create
      atMs: 5000
      session: 0
      objects:
        - { apiVersion: v1, kind: Service, metadata: { name: x1 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x2 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x3 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x4 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x5 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x6 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x7 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x8 }, spec: { ports: [{ port: 80 }] } }
    - kind: create
      atMs: 5010
      session: 1
      objects:
        - { apiVersion: v1, kind: Service, metadata: { name: x9 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x10 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x11 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x12 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x13 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x14 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x15 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x16 }, spec: { ports: [{ port: 80 }] } }
    - kind: create
      atMs: 5020
      session: 2
      objects:
        - { apiVersion: v1, kind: Service, metadata: { name: x17 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x18 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x19 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x20 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x21 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x22 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x23 }, spec: { ports: [{ port: 80 }] } }
        - { apiVersion: v1, kind: Service, metadata: { name: x24 }, spec: { ports: [{ port: 80 }] } }
