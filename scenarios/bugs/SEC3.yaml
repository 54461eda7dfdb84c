id: SEC3
title: Pod Security does not look at init containers
suite: control-plane
source: pod-security-admission policy/visitor.go, visitContainers
violates: [apiserver/pod-security-is-enforced]
faults: none
edits:
  - file: models/apiserver/admission/pod-security/pod.ts
    find: "...(spec.initContainers ?? []), "
    replace: ""
