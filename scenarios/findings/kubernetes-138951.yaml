id: kubernetes-138951
title: The image of a volume raises a node's score more than the same image of a container
reference: kubernetes PR 138951, merged for 1.37
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: A node that has the image gets too high a score, and may get the pod in place of a better node.
preconditions: The pod has an image volume, and a node has one of its images. No fault is needed.
suites: [scheduler, network, control-plane]
properties: [scheduler/scores-are-exact, scheduler/decisions-are-the-naive-ones]
scenario: scenarios/scheduler/image-of-a-volume.yaml
# image_locality.go, Score: the upper bound of the score grows only with the number of containers.
edits:
  - file: models/scheduler/plugins/image-locality.ts
    find: "containers: containers.length"
    replace: "containers: names.length"
