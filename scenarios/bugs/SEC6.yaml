id: SEC6
title: Pod Security does not check a pod that gets another image
suite: control-plane
source: pod-security-admission admission/admission.go, isSignificantPodUpdate
violates: [apiserver/pod-security-is-enforced]
faults: none
edits:
  - file: models/apiserver/admission/pod-security/index.ts
    find: "deepEqual(images(pod), images(old))"
    replace: "images(pod).length === images(old).length"
