# The member m1 of etcd misses a change of a Deployment, which the API server acknowledges. Then etcd's leader dies, and m1
# is the first to ask for votes. Raft refuses them, because the log of m1 is behind, so the change survives.
#
# With the edit of the seeded bug ST1, m1 wins and the change is lost. The story then shows both layers.
title: An acknowledged change of a Deployment survives the election of a new etcd leader
suite: control-plane

system:
  etcd: external
  etcdMembers: 3
  nodes: 2
  manifests: [manifests/web.yaml]

workload:
  - { kind: setImage, atMs: 10010, resource: deployments, name: web, image: web:v2 }

faults:
  - { kind: partition, atMs: 10000, side: [m1], durationMs: 300 }
  - { kind: crash, atMs: 10300, target: leader, downMs: 10000 }
  - { kind: clog, atMs: 10300, from: m3, to: m1, messages: [requestPreVote], durationMs: 4000 }
  - { kind: clog, atMs: 10300, from: m2, to: m1, messages: [requestPreVote], durationMs: 4000 }

phases: { chaosMs: 25000, settleMs: 600000 }

expect:
  reached: [apiserver/sometimes/store-failover-during-a-rollout]

# Source: Raft 5.4.1
