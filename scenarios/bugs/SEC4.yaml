id: SEC4
title: Pod Security ignores seccomp annotations before version 1.19
suite: control-plane
source: pod-security-admission policy/check_seccompProfile_baseline.go
violates: [apiserver/pod-security-is-enforced]
faults: none
edits:
  - file: models/apiserver/admission/pod-security/baseline.ts
    find: "if (minor >= 19) return"
    replace: "if (minor >= 0) return"
