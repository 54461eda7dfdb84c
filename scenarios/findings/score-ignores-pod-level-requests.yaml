id: score-ignores-pod-level-requests
title: A pod with pod-level requests gets the fuller node, because the score of NodeResourcesFit ignores them
reference: kubernetes PR 143765, merged for 1.38; pkg/scheduler/framework/plugins/noderesources/fit.go, NewFit
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: servers
severity: minor
consequence: The pod goes to a small node that it nearly fills. It still fits there.
preconditions: The pod has its requests in spec.resources. No fault is needed.
suites: [scheduler, network, control-plane]
properties: [scheduler/decisions-are-the-naive-ones]
scenario: scenarios/scheduler/score-ignores-pod-level-requests.yaml
edits:
  - file: models/scheduler/plugins/node-resources-fit.ts
    find: wantedResources(withoutPodLevel(pod), resources
    replace: wantedResources(pod, resources
