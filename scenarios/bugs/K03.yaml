id: K03
title: An informer asks for ever for a version that its server never reaches
suite: control-plane
source: kubernetes#91073
violates: [apiserver/informers-catch-up, apiserver/relists-ask-for-their-version]
faults: stale API server, idle resource
edits:
  # "Too large resource version" is an error like any other.
  - file: models/machinery/client/informer.ts
    find: |2
        const unavailable = isExpired(status) || isTooLargeResourceVersion(status);
    replace: |2
        const unavailable = isExpired(status);
  # A broken watch is followed by a list.
  - file: models/machinery/client/watch.ts
    find: |2
        failOver(client, server);
        retryWatch(client, at);
    replace: |2
        failOver(client, server);
        backOff(client, at, "waitingToList");
  # A cache has the version of the last event of its own resource, and the store is not asked for its progress.
  - file: models/apiserver/cacher/fresh.ts
    find: |2
        if (reflector.revision >= revision) return answer(answerFromCache(turn, flight));
    replace: |2
        const { ring } = turn.cacheOf(flight.request.resource)!;
        const own = ring.length === 0 ? reflector.listRevision : Math.max(reflector.listRevision, at(ring, ring.length - 1)!.revision);
        if (own >= revision) return answer(answerFromCache(turn, flight));
  - file: models/apiserver/cacher/fresh.ts
    find: |2
        if (flight.stage.revision <= revision) served.push(flight);
    replace: |2
        const { ring } = turn.cacheOf(flight.request.resource)!;
        if (ring.length > 0 && flight.stage.revision <= at(ring, ring.length - 1)!.revision) served.push(flight);
  - file: models/apiserver/cacher/fresh.ts
    find: 'import { note } from "../notes.ts";'
    replace: 'import { at } from "../../kernel/index.ts"; import { note } from "../notes.ts";'
# The store's messages to api-2 are delayed, and a kubelet that has seen more from api-1 must use api-2. A watch breaks
# when nothing has changed for a while, and bookmarks have taken the client beyond the last change.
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
  workload: []
  faults:
    - { kind: link, atMs: 19000, from: api-1, to: kubelet-1, loss: 1, durationMs: 10000 }
  phases: { chaosMs: 30000, settleMs: 200000, stayDown: [] }
