id: SEC5
title: Pod Security allows any sysctl
suite: control-plane
source: pod-security-admission policy/check_sysctls.go
violates: [apiserver/pod-security-is-enforced]
faults: none
edits:
  - file: models/apiserver/admission/pod-security/baseline.ts
    find: ".filter((name) => !isSafe(name))"
    replace: ".filter((name) => !isSafe(name) && SAFE_SYSCTLS.has(name))"
