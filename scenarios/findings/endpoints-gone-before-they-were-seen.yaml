id: endpoints-gone-before-they-were-seen
title: A Service lacks its Endpoints if they are deleted before their controller has seen them
reference: unreported; left over from kubernetes#47711, whose fix (PR 93030) needs the event of the deletion
affects: Kubernetes 1.36.3
evidence: reproduced
suites: [control-plane]
properties: [network/endpoints-match-the-view, workloads/endpoints-objects-follow-pods]
scenario: scenarios/control-plane/endpoints-deleted-during-a-relist.yaml
# A relist reports nothing of an object that came and went, so onEndpointsDelete is not called. syncService never checks
# that its cache shows what it has created. The fix looks at the Service again until the cache has passed the creation.
edits:
  - file: models/controllers/endpoints/index.ts
    find: |2
          if (written !== null) wrote(turn, written, response);
    replace: |2
          if (written !== null) wrote(turn, written, response);
          if (written !== null && turn.view("endpoints").byKey(keyOf(written)) === null) return { kind: "after", us: 500_000 };
