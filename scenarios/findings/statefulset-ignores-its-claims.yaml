id: statefulset-ignores-its-claims
title: A StatefulSet does not become the owner of a claim that its controller's cache still showed with an earlier set
reference: unreported
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: minor
consequence: The claim has no owner until the set's next sync, and remains if the set is deleted before that.
preconditions: A set whose policy whenDeleted is Delete is deleted without its dependents and created again, while the cache of claims lags.
suites: [control-plane, scheduler, network]
properties: [workloads/claims-have-their-owner]
scenario: scenarios/control-plane/claim-orphaned-behind-a-stale-cache.yaml
# NewStatefulSetController has no handler for claims, so the owner is set only at the next event of the set or its pods. If
# the set is deleted before that, the claim stays despite whenDeleted: Delete. The fix queues the sets when a claim loses its owner.
edits:
  - file: models/controllers/statefulset/observe.ts
    find: 'import type { StatefulSetTurn } from "./types.ts";'
    replace: |-
      import type { StatefulSetTurn } from "./types.ts";
      import { controllerOf } from "../../machinery/meta.ts";
      import { enqueueMatching } from "../shared/owners.ts";
  - file: models/controllers/statefulset/observe.ts
    find: |2
        else if (event.resource === "pods") podChanged(turn, event);
    replace: |2
        else if (event.resource === "pods") podChanged(turn, event);
        else if (event.object.kind === "PersistentVolumeClaim" && event.old && controllerOf(event.old) && !controllerOf(event.object))
          enqueueMatching(turn, "statefulsets", event.object);
