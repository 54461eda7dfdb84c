id: AD33
title: A pod may be resized beyond the memory of its node
suite: control-plane
source: kubernetes plugin/pkg/admission/podresize
violates: [apiserver/admission/resizes-fit-their-nodes]
faults: none
edits:
  - file: models/apiserver/admission/placed-pods.ts
    find: "const lacking = [\"cpu\", \"memory\"]"
    replace: "const lacking = [\"cpu\"]"
