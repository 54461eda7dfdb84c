# Published: kubernetes PR 112507: when a nominated pod or a victim changed the counts of a spread constraint, its own tolerations decided whether the node counts, and not those of the pod that is being scheduled.
id: X406
title: Topology spread judges a tainted node by the tolerations of a victim or a nominated pod
suite: scheduler
source: "kubernetes PR 112507"
violates: [scheduler/preempts-when-allowed, scheduler/filters-are-exact, scheduler/victims-are-needed]
faults: nodeTaintsPolicy Honor, and preemption or a nomination on a tainted node
edits:
  - file: models/scheduler/plugins/pod-topology-spread.ts
    find: "if (!isIncluded(constraint, pod, info) ||"
    replace: "if (!isIncluded(constraint, { ...pod, pod: { ...pod.pod, spec: { ...pod.pod.spec, tolerations: other.pod.spec.tolerations } } }, info) ||"
