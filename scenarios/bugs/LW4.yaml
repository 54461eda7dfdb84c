id: LW4
title: The allocator of pod CIDRs does not queue a new node
suite: network
source: kubernetes pkg/controller/nodeipam/ipam/range_allocator.go, NewCIDRRangeAllocator
violates: [network/idle-allocators-are-done]
# The next change of the node queues it.
faults: a node that registers after the manager has started
edits:
  - file: models/controllers/node-ipam/index.ts
    find: "  else turn.enqueue(node.metadata.name);"
    replace: '  else if (type !== "added") turn.enqueue(node.metadata.name);'
