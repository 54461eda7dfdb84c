id: FT10
title: "A pod is not tried again when the pod whose anti-affinity kept it away is deleted"
suite: scheduler
source: "kubernetes#134393, PR 135325"
violates: [scheduler/helpful-events-requeue]
faults: "no fault; a running pod is deleted whose required anti-affinity alone keeps a pending pod away"
edits:
  - file: models/scheduler/hints/pods.ts
    find: |2
        // The anti-affinity of running pods also keeps pods away.
        return now === null && isAvoided(affinityTermsOf(before).terms.requiredAntiAffinity, pod);
    replace: |2
        return false;
