id: log-after-a-failed-fsync
title: A member of etcd that restarts after a failed fsync appends to records that its disk lacks
reference: unreported; Rebello et al., "Can Applications Recover from fsync Failures?", describe the kernel's part
affects: etcd 3.7.5, and a native 3.7.4 with an emulated disk failure
evidence: reproduced
# No real kernel has lost a page in the native reproduction.
reproducedOn: simulator
severity: unsafe
consequence: The member's log loses all later entries. A follower then panics, and a lone member loses the acknowledged writes that its backend lacks.
preconditions: An fsync of the log fails for records that cross the end of a page, the member restarts with the same page cache, and its host later loses power.
suites: [store]
properties:
  - store/acknowledged-writes-survive
  - real/members-do-not-crash
  - real/same-entries-applied
scenario: scenarios/real/power-failure-after-a-failed-fsync.yaml
# WAL.ReadAll takes each record that it can read for durable.
edits: only-real
