id: replacement-of-a-victim-is-deleted
title: A preemption deletes the pod that has replaced its victim under the same name
reference: unreported
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: unsafe
consequence: The scheduler deletes a pod that it has not chosen as a victim, even on another node.
preconditions: The victim is deleted and created again, as by a StatefulSet, while a request of the preemption is delayed.
suites: [scheduler]
properties: [scheduler/requests-follow-decisions]
scenario: scenarios/real/victim-replaced-during-its-preemption.yaml
# PreemptPod patches and deletes the victim by its name, without its UID.
edits: only-real
