# Thesis 9.6: a member that was cut off comes back in a higher term and deposes a leader with whom all was well. The
# only difference to rejoin-with-prevote.yaml is `preVote`. CheckQuorum is off in both, so that nothing else makes a
# difference.
title: A member rejoins, and without PreVote deposes the leader
suite: raft

system:
  voters: 3
  config: { preVote: false, checkQuorum: false }

workload:
  - { kind: propose, atMs: 3000, command: before }
  - { kind: propose, atMs: 6000, command: during }
  # By now the leader, m3, has met the higher term and has stepped down. It refuses this.
  - { kind: propose, atMs: 9200, to: m3, command: at once }
  - { kind: propose, atMs: 12000, command: after }

faults:
  # A follower hears nothing for several election timeouts. It campaigns again and again, each time in a higher term;
  # the leader goes on with the other follower. At 9 s the member is back, and answers a heartbeat with its term.
  - { kind: partition, atMs: 4000, side: [follower], durationMs: 5000 }

phases: { chaosMs: 13000 }

expect:
  verdict: holds
  reached: [raft/sometimes/leader-deposed-by-rejoining-member]

# Source: Raft thesis 9.6
