# Published: kubernetes#124436, PR 130060: admission ignored updates of pods, so that a pod that got a deadline entered a full quota of the scope Terminating.
id: X403
title: A pod that gets a deadline is not charged to the quota of the scope Terminating
suite: control-plane
source: "kubernetes#124436, PR 130060"
violates: [apiserver/quotas-limit-updates]
faults: an update that gives a pod activeDeadlineSeconds
edits:
  - file: models/apiserver/admission/resource-quota.ts
    find: "return request.subresource === \"resize\" || (request.subresource === \"\" && hasDeadline(object) !== hasDeadline(old));"
    replace: "return request.subresource === \"resize\";"
