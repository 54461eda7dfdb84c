id: adopted-object-gone-before-it-was-seen
title: A Deployment or ReplicationController does not replace an object that is deleted before its controller saw the adoption
reference: unreported; a comment in deployment_controller.go, deleteReplicaSet, expects this only after a change of labels
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: stuck
consequence: The owner has no pods, and its status counts them as available, until it changes or until the next resync.
preconditions: An object is adopted and deleted while the controller's watch of such objects is broken, and the owners are not listed again afterwards.
suites: [control-plane]
properties:
  - workloads/apps/idle-deployments-are-done
  - workloads/deployments-converge
  - workloads/replication-controllers-converge
  - workloads/end-state-is-desired
scenario: scenarios/control-plane/adopted-set-gone-before-it-was-seen.yaml
# After a broken watch, the deletion is reported with the last version that the cache had, which is an orphan, and the
# handlers ignore the deletion of an orphan. The controllers that wait for their own writes retry, and so recover.
# The fix queues the owners that select an orphan if a new list lacks that orphan, or has another version of it.
# Reproduced for a deletion. An object that is released or replaced meanwhile was only read.
edits:
  - file: models/machinery/client/informer.ts
    find: 'import type { Informer, InformerEvent } from "./types.ts";'
    replace: |-
      import type { Informer, InformerEvent } from "./types.ts";
      declare module "./types.ts" { interface InformerEvent { readonly isFromList?: boolean } }
  - file: models/machinery/client/informer.ts
    find: "old: old!, object: old! });"
    replace: "old: old!, object: old!, isFromList: true });"
  - file: models/machinery/client/informer.ts
    find: 'type: "updated", key, old, object });'
    replace: 'type: "updated", key, old, object, isFromList: old.metadata.resourceVersion !== object.metadata.resourceVersion });'
  - file: models/controllers/deployment/observe.ts
    find: 'import type { DeploymentTurn } from "./types.ts";'
    replace: |-
      import type { DeploymentTurn } from "./types.ts";
      import { controllerOf } from "../../machinery/meta.ts";
      import { enqueueMatching } from "../shared/owners.ts";
  - file: models/controllers/deployment/observe.ts
    find: "dependentChanged(turn, DEPLOYMENTS, event);"
    replace: |-
      dependentChanged(turn, DEPLOYMENTS, event);
            if (event.isFromList && controllerOf(event.old!) === null) enqueueMatching(turn, DEPLOYMENTS.resource, event.old!);
  - file: models/controllers/replicaset/observe.ts
    find: 'import type { ReplicaSetTurn } from "./types.ts";'
    replace: |-
      import type { ReplicaSetTurn } from "./types.ts";
      import { controllerOf } from "../../machinery/meta.ts";
      import { enqueueMatching } from "../shared/owners.ts";
  - file: models/controllers/replicaset/observe.ts
    find: "else podChanged(turn, of, event);"
    replace: |-
      else podChanged(turn, of, event);
        if (of === REPLICATION_CONTROLLERS && event.resource === "pods" && event.isFromList && controllerOf(event.old!) === null)
          enqueueMatching(turn, of.resource, event.old!);
