id: kubernetes-139161
title: A pod with several anti-affinity terms is not tried again when the only pod in its way is deleted
reference: kubernetes PR 139161, merged after 1.36
affects: Kubernetes 1.36.3
evidence: reproduced
suites: [scheduler, network, control-plane]
properties: [scheduler/waiting-pods-fit-nowhere]
scenario: scenarios/scheduler/one-of-two-kinds-to-avoid-goes.yaml
edits:
  - file: models/scheduler/hints/pods.ts
    find: |
      function isAvoided(terms: readonly AffinityTerm[], pod: Pod): boolean {
        return terms.length > 0 && terms.every((term) => isMet(term, pod));
    replace: |
      function isAvoided(terms: readonly AffinityTerm[], pod: Pod): boolean {
        return terms.some((term) => isMet(term, pod));
