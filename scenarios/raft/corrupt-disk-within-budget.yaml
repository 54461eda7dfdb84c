# A record on a member's disk rots. Its checksum tells at the next start, and the member does not start again: it may
# have forgotten a vote or an entry. One of three members may be lost so, and is replaced.
#
# Raft survives the loss of a minority and no more. So a fault that would take a second member, before the first is
# replaced, is not injected: a scenario asks for no more than a correct system can do.
title: A disk rots for good, and its member is replaced
suite: raft

system:
  voters: 3
  spares: 1

workload:
  - { kind: propose, atMs: 3000, command: x, count: 5 }
  - { kind: propose, atMs: 5950, command: without it }
  # m3 goes and m4 comes, at once.
  - kind: changeMembership
    atMs: 6000
    changes: [{ kind: addVoter, member: m4 }, { kind: removeMember, member: m3 }]
  # m1, m2 and m4 are the cluster now, and can do without one of them.
  - { kind: propose, atMs: 9000, command: without another }

faults:
  - { kind: corrupt, atMs: 4000, target: m3 }
  - { kind: crash, atMs: 7000, target: leader, downMs: 5000 }

phases: { chaosMs: 11000 }

expect:
  verdict: holds
  reached: [raft/sometimes/joint-configuration-entered-and-left]

# Source: Raft 6
