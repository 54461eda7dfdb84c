id: AD31
title: A pod keeps its own zone label on a node of another zone
suite: control-plane
source: kubernetes plugin/pkg/admission/podtopologylabels, mergeLabels
violates: [apiserver/admission/pods-get-their-topology]
faults: none
edits:
  - file: models/apiserver/admission/placed-pods.ts
    find: "{ ...object.metadata.labels, ...Object.fromEntries(copied) }"
    replace: "{ ...Object.fromEntries(copied), ...object.metadata.labels }"
