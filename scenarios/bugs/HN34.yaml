# Published: kubernetes#52436, PR 46542: deleted pods of a lost node kept their quota, so that they were never replaced.
id: HN34
title: A deleted pod on a lost node counts in its quota for ever
suite: control-plane
source: "kubernetes#52436, PR 46542"
violates: [apiserver/overdue-pods-release-quota, apiserver/quota-usage-is-counted]
faults: a node that stays lost, and a full quota
properties: [apiserver/overdue-pods-release-quota]
edits:
  - file: models/machinery/quota.ts
    find: "return wall <= wallOf(deletionTimestamp) + deletionGracePeriodSeconds * 1_000_000;"
    replace: "return true;"
