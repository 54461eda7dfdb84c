# m1 is paused with entries of term 2, which m4 commits in term 4 without it. When m1 goes on, an append of term 3 from
# the deposed m3 replaces them. That is no loss: m1 was in no quorum of the commit, and gets the entries back.
suite: raft
title: A deposed leader overwrites a late copy of a committed entry
seed: 1830197663
system:
  voters: 5
  config:
    heartbeatIntervalMs: 20
    electionTimeoutMs: 200
    electionTimeoutMaxMs: 400
    checkQuorum: false
    inflightAppendsMax: 1
    entriesPerAppendMax: 1
    pendingProposalsMax: 4
network: { latencyMinUs: 100, tailDoublingsMax: 0, duplicate: 0.02 }
disk: { syncMinUs: 2000 }
workload:
  - { kind: propose, atMs: 500, command: c0, count: 5 }
  - { kind: transferLeadership, atMs: 820, target: m1 }
  - kind: changeMembership
    atMs: 830
    changes: [ { kind: removeMember, member: m3 }, { kind: removeMember, member: m4 } ]
    joint: true
  - { kind: propose, atMs: 900, command: c5 }
  - { kind: propose, atMs: 920, command: c7, count: 2 }
faults:
  - kind: clog
    atMs: 820
    on: { effect: send, detail: appendEntriesReply }
    durationMs: 400
    from: leader
    to: m3
  - { kind: partition, atMs: 830, durationMs: 400, side: [ m2, m5 ] }
  - { kind: pause, atMs: 1130, target: leader, durationMs: 500 }
phases: { chaosMs: 1700 }
expect: { verdict: holds, regressionOf: raft/committed-entries-stay }
