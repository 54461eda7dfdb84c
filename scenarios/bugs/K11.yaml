id: K11
title: A block of addresses is free again after a patch without a known outcome, and goes to another node
suite: network
source: cloud-provider-azure#4556; pkg/controller/nodeipam/ipam/range_allocator.go, updateCIDRsAllocation, "releasing" after each failure
violates: [network/node-blocks-are-disjoint, network/given-blocks-stay-taken]
faults: Am
properties: [network/node-blocks-are-disjoint]
edits:
  - file: models/controllers/node-ipam/index.ts
    find: |
      if (mapGet(turn.state.reserved, name) !== task.block) return DONE;
    replace: ""
  - file: models/controllers/node-ipam/index.ts
    find: |
      turn.note(response === null ? note.outcomeUnknown : note.patchRetried);
      return read(name, task);
    replace: |
      turn.note(note.patchRetried);
      const blocks = release(turn.state.blocks!, task.block);
      turn.state = { ...turn.state, blocks, reserved: mapDelete(turn.state.reserved, name) };
      return retry("the patch failed");
# What the store says to the patch of the first node is lost. Of two blocks that node has one; the second node, with the other
# one, is made anew.
focus:
  system:
    masters: 1
    nodes: 2
    etcd: external
    etcdMembers: 1
    config: { controllers: { node-ipam: { clusterCIDR: 10.244.0.0/23 } } }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  faults:
    - { kind: crash, atMs: 1, target: node-2, downMs: 9000, torn: false }
    - kind: link
      atMs: 0
      on: { process: controller-manager-1, effect: send, detail: apiCall patch nodes, nth: 1, edge: after }
      durationMs: 60
      from: m1
      to: api-1
      loss: 1
    - { kind: kill, atMs: 16500, target: kubelet-2, downMs: 200 }
  workload:
    - { kind: delete, atMs: 16000, resource: nodes, namespace: "", name: node-2, wait: false }
  phases: { chaosMs: 24000, stayDown: [] }
