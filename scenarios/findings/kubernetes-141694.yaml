id: kubernetes-141694
title: A preemptor is not tried again if its victims are gone before its preemption has ended
reference: kubernetes#141694; PR 142623, merged for 1.38, covers a last victim that is gone before its deletion
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: stuck
consequence: The preemptor is not bound to the empty node. The reproduction waited for 15 minutes.
preconditions: The answers to the scheduler's requests come after the victims are gone, and no other pod ends.
suites: [scheduler, network, control-plane]
properties: [scheduler/nominations-end, scheduler/feasible-pods-are-bound, scheduler/waiting-pods-fit-nowhere]
scenario: scenarios/scheduler/victims-go-before-their-preemption-ends.yaml
edits:
  - file: models/scheduler/preempting.ts
    find: if (failed) activatePod(turn, key, uid);
    replace: activatePod(turn, key, uid);
