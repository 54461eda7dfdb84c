# The controller manager sends the patch that gives node-b a block, and is killed. That patch is delayed until the next
# leader has chosen the same block for node-a, which has registered meanwhile.
title: Two nodes get the same block of pod addresses after a late patch of the former leader
suite: network

system:
  masters: 1
  nodes: 1

workload:
  - { kind: create, atMs: 10000, objects: [{ apiVersion: v1, kind: Node, metadata: { name: node-b } }] }
  - { kind: create, atMs: 12000, objects: [{ apiVersion: v1, kind: Node, metadata: { name: node-a } }] }

faults:
  - { kind: clog, atMs: 9900, durationMs: 24000, from: controller-manager-1, to: api-1, messages: [apiCall patch nodes] }
  - { kind: kill, atMs: 11000, target: controller-manager-1, downMs: 2000 }

phases: { chaosMs: 36000 }

expect:
  verdict: violated
  finding: block-of-a-former-leader
  property: network/node-blocks-are-disjoint
  reached: [network/sometimes/block-chosen-by-a-later-leader]

# Source: kubernetes pkg/controller/nodeipam/ipam/range_allocator.go, updateCIDRsAllocation
