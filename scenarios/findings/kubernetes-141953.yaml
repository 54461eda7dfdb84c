id: kubernetes-141953
title: A pod whose affinity selects namespaces by label is not tried again when a matching pod is created
reference: kubernetes#141953; fixed for 1.38 by PR 143261
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: delay
consequence: A pod that fits waits for the scheduler's periodic retry, after about 5 minutes.
preconditions: The pod's required affinity has a namespaceSelector, and the matching pod comes later.
suites: [scheduler, network, control-plane]
properties: [scheduler/waiting-pods-fit-nowhere]
scenario: scenarios/scheduler/friend-in-a-selected-namespace.yaml
edits:
  - file: models/scheduler/hints/pods.ts
    find: |
      const neighboursChanged: Hint = (pod, old, object) => {
    replace: |
      const neighboursChanged: Hint = (pod, old, object, { namespaces }) => {
        const termsOf = (one: Pod) => {
          const { requiredAffinity, requiredAntiAffinity } = affinityTermsOf(one).terms;
          const found = (term: AffinityTerm) => withNamespacesFound(term, namespaces);
          return { requiredAffinity: requiredAffinity.map(found), requiredAntiAffinity: requiredAntiAffinity.map(found) };
        };
  - file: models/scheduler/hints/pods.ts
    find: "isAvoided(affinityTermsOf(before).terms.requiredAntiAffinity, pod)"
    replace: "isAvoided(termsOf(before).requiredAntiAffinity, pod)"
  - file: models/scheduler/hints/pods.ts
    find: |2
        if ((now !== null && !hadPlace(now)) || (before !== null && !hadPlace(before))) return false;
        const { requiredAffinity, requiredAntiAffinity } = affinityTermsOf(pod).terms;
    replace: |2
        if ((now !== null && !hadPlace(now)) || (before !== null && !hadPlace(before))) return false;
        const { requiredAffinity, requiredAntiAffinity } = termsOf(pod);
  - file: models/scheduler/hints/pods.ts
    find: "affinityTermsOf, matchesTerm }"
    replace: "affinityTermsOf, matchesTerm, withNamespacesFound }"
