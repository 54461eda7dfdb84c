id: K02
title: An informer accepts any version when it lists again, and goes back in time
suite: control-plane
source: kubernetes#67998
violates: [apiserver/informers-go-forward, apiserver/relists-ask-for-their-version]
faults: stale API server, broken watch
properties: [apiserver/informers-go-forward]
edits:
  - file: models/machinery/client/informer.ts
    find: |2
        if (informer.resourceVersion === "") return informer.spec.firstList ?? "0";
        return informer.resourceVersion;
    replace: |2
        return "0";
  # A broken watch is followed by a list.
  - file: models/machinery/client/watch.ts
    find: |2
        failOver(client, server);
        retryWatch(client, at);
    replace: |2
        failOver(client, server);
        backOff(client, at, "waitingToList");
# The store's messages to api-2 are delayed, and a kubelet that has seen more from api-1 must use api-2.
focus:
  system:
    masters: 2
    nodes: 1
    etcd: external
    etcdMembers: 1
    objects:
      - apiVersion: apps/v1
        kind: ReplicaSet
        metadata: { name: web, namespace: default }
        spec:
          replicas: 2
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { terminationGracePeriodSeconds: 1, containers: [{ name: app, image: "app:v1" }] }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload:
    - { kind: scale, atMs: 8200, resource: replicasets, name: web, replicas: 4 }
  faults:
    - { kind: clog, atMs: 8000, from: m1, to: api-2, durationMs: 13000 }
    - { kind: link, atMs: 10500, from: api-1, to: kubelet-1, loss: 1, durationMs: 10000 }
  phases: { chaosMs: 25000, stayDown: [] }
