id: kubernetes-141354
title: A pod with affinity to its own kind is not tried again when the last such pod, or its node, is deleted
reference: kubernetes#141354, open; the draft fix in PR 142103 does not cover the deletion of a Node
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: transcript
severity: delay
consequence: A pod that fits waits for the scheduler's periodic retry, for 314 s in the reproduction.
preconditions: The pod requires affinity to its own labels, and cannot join the last such pod before that one leaves, or its node loses the topology label.
suites: [scheduler, network, control-plane]
properties: [scheduler/waiting-pods-fit-nowhere]
scenario: scenarios/scheduler/last-pod-of-its-kind-goes.yaml
edits:
  - file: models/scheduler/hints/pods.ts
    find: |2
        if (before === null) return false;
    replace: |2
        if (before === null) return false;
        // Without any pod that it wants, the first of its kind may be anywhere.
        if (isWanted(requiredAffinity, before) && !isWantedNow && isWanted(requiredAffinity, pod)) return true;
  - file: models/scheduler/hints/pods.ts
    find: |2
        { plugin: "InterPodAffinity", resource: "node", actions: ["add", "updateLabel"], hint: domainChanged },
    replace: |2
        { plugin: "InterPodAffinity", resource: "node", actions: ["add", "updateLabel"], hint: domainChanged },
        {
          plugin: "InterPodAffinity",
          resource: "node",
          actions: ["delete", "updateLabel"],
          hint: (pod, old, node) => {
            const { requiredAffinity } = affinityTermsOf(pod).terms;
            // The pods of a node count only while the node exists and has the topology key.
            const losesKey = ({ topologyKey }: AffinityTerm) =>
              labelIn(old?.metadata.labels, topologyKey) !== undefined && labelIn(node?.metadata.labels, topologyKey) === undefined;
            return isWanted(requiredAffinity, pod) && requiredAffinity.some(losesKey);
          },
        },
