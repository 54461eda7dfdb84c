# Thesis 9.6: "a candidate only increments its term if it first learns from a majority of the cluster that they would be
# willing to grant the candidate their votes". The only difference to rejoin-without-prevote.yaml is `preVote`.
title: A member rejoins, and with PreVote disturbs nobody
suite: raft

system:
  voters: 3
  config: { preVote: true, checkQuorum: false }

workload:
  - { kind: propose, atMs: 3000, command: before }
  - { kind: propose, atMs: 6000, command: during }
  - { kind: propose, atMs: 9200, to: m3, command: at once }
  - { kind: propose, atMs: 12000, command: after }

faults:
  # A follower hears nothing for several election timeouts. It asks for pre-votes again and again, gets none, and stays
  # in its term. At 9 s it is back, and follows the leader as before.
  - { kind: partition, atMs: 4000, side: [follower], durationMs: 5000 }

phases: { chaosMs: 13000 }

expect:
  verdict: holds
  notReached: [raft/sometimes/leader-deposed-by-rejoining-member]

# Source: Raft thesis 9.6
