id: K09
title: A new leader assigns blocks of addresses before it knows those of existing nodes
suite: network
source: "kubernetes#21458, #29058; pkg/controller/nodeipam/ipam/range_allocator.go, NewCIDRRangeAllocator, without the blocks of its node list"
violates: [network/node-blocks-are-disjoint, network/given-blocks-stay-taken]
faults: the controller manager dies, a node is there late
edits:
  - file: models/controllers/node-ipam/index.ts
    find: |
      if (blocksOf(node).length > 0) occupyBlocks(turn, node);
      turn.enqueue(node.metadata.name);
    replace: |
      turn.enqueue(node.metadata.name);
# The third node registers while no manager leads.
focus:
  system: { masters: 1, nodes: 3, etcd: external, etcdMembers: 1 }
  workload: []
  faults:
    - { kind: crash, atMs: 1, target: node-3, downMs: 9000, torn: false }
    - { kind: kill, atMs: 8000, target: controller-manager-1, downMs: 4000 }
  phases: { chaosMs: 16000, stayDown: [] }
