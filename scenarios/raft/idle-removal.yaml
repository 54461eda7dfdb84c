# The leader is a quorum of the new configuration by itself. No acknowledgement will come, so it must look for committed
# entries after its own write. A later proposal would commit the removal too, and hide that the leader has not looked.
title: The leader of two voters removes the other one, and no write follows
suite: raft

system:
  voters: 2

workload:
  # m1 leads, whoever was elected first.
  - { kind: transferLeadership, atMs: 4000, target: m1 }
  - { kind: changeMembership, atMs: 6000, to: m1, changes: [{ kind: removeMember, member: m2 }] }

phases: { chaosMs: 6100, quiet: true }

expect:
  verdict: holds

# Source: etcd-io/raft 2902537
