id: new-backend-is-torn
title: A new member of etcd panics at every start if a power failure has torn the first write of its backend
reference: etcd#16596; bbolt's README lists it as a limitation
affects: etcd 3.7.4 and 3.7.5
evidence: reproduced
reproducedOn: simulator
severity: intended
consequence: The member does not start until a user deletes its data directory. No data is lost.
preconditions: The power fails in a member's first start, and the disk keeps only a part of the four pages with which bbolt begins a file.
suites: [store]
properties: [real/members-do-not-crash]
scenario: scenarios/real/power-failure-in-the-first-write.yaml
# bbolt writes those pages under the file's final name.
edits: only-real
