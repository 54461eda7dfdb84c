id: unobserved-owner-in-a-wrong-namespace
title: A cluster-scoped object with an invalid owner reference is collected if the collector sees its dependent first
reference: unreported
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: unsafe
consequence: An object that is documented as never being collected is deleted, even if the owner that it names exists.
preconditions: A cluster-scoped object names a namespaced owner, and the collector sees a dependent of it in another namespace before the object itself.
suites: [control-plane, scheduler, network]
properties: [workloads/lifecycle/collection-follows-policy]
scenario: scenarios/control-plane/unobserved-owner-in-a-wrong-namespace.yaml
# A virtual node has the namespace of its dependent, and isDangling looks for the node's own owners in that namespace.
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: |2
        const latest = latestOf(item);
    replace: |2
        const namesNamespaced = item.metadata.ownerReferences?.some((one) => mappingOf(turn, one)?.namespaced);
        if (namesNamespaced && node.virtual && identity.namespace !== (item.metadata.namespace ?? "")) return finished(turn, uid);
        const latest = latestOf(item);
