id: K12
title: After a restart, the block of each node is counted twice, and none is left soon
suite: network
source: kubernetes#96416; pkg/controller/nodeipam/ipam/cidrset/cidr_set.go, Occupy, which counts used blocks again
violates: [network/nothing-is-leaked, network/given-blocks-stay-taken]
faults: the controller manager dies, a node joins late
properties: [network/nothing-is-leaked]
edits:
  - file: models/controllers/node-ipam/index.ts
    find: |
      if (blocksOf(node).length > 0) occupyBlocks(turn, node);
      turn.enqueue(node.metadata.name);
    replace: |
      if (blocksOf(node).length > 0) {
        occupyBlocks(turn, node);
        // The informer tells of it as well.
        const { used } = turn.state.blocks!;
        turn.state = { ...turn.state, blocks: { ...turn.state.blocks!, used: { ...used, count: used.count + 1 } } };
      }
      turn.enqueue(node.metadata.name);
  - file: models/machinery/net/cidr-set.ts
    find: if (set.used.count === count) return null;
    replace: if (set.used.count >= count) return null;
# Two of four blocks are in use when the manager restarts.
focus:
  system:
    masters: 1
    nodes: 3
    etcd: external
    etcdMembers: 1
    config: { controllers: { node-ipam: { clusterCIDR: 10.244.0.0/22 } } }
  workload: []
  faults:
    - { kind: crash, atMs: 1, target: node-3, downMs: 14000, torn: false }
    - { kind: kill, atMs: 8000, target: controller-manager-1, downMs: 1000 }
  phases: { chaosMs: 16000, stayDown: [] }
