id: restored-reference-during-a-relist
title: An object keeps a reference to an absent owner if the reference is removed and restored while the collector's watch is broken
reference: unreported
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: An object without an owner remains until the controller manager restarts.
preconditions: A client writes a reference to an absent owner again that has just been removed, and a list hides both changes.
suites: [control-plane, scheduler, network]
properties: [workloads/lifecycle/garbage-goes-at-once, workloads/dangling-dependents-go]
scenario: scenarios/control-plane/restored-reference-during-a-relist.yaml
# processGraphChanges checks only the references that an update adds to those in its graph.
# The fix takes a reference to an absent owner out of the graph when the collector removes it, or reads an object that
# lacks it. A restored reference is then a new one.
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: 'import { note } from "./notes.ts";'
    replace: |-
      import { withoutEdge } from "./graph.ts";
      import { note } from "./notes.ts";
  - file: models/controllers/garbage-collector/collect.ts
    find: "type Result = Outcome<GcTask>;"
    replace: |-
      type Result = Outcome<GcTask>;
      function forgetOwners(turn: GraphTurn, node: GraphNode, gone: readonly OwnerReference[]): void {
        if (gone.length === 0) return;
        turn.state = withNode(turn.state, { ...node, owners: node.owners.filter((one) => !gone.some(({ uid }) => uid === one.uid)) });
        for (const { uid } of gone) turn.state = withoutEdge(turn.state, uid, node.identity.uid);
      }
  - file: models/controllers/garbage-collector/collect.ts
    find: "const latest = latestOf(item);"
    replace: |-
      const latest = latestOf(item);
        const isGone = ({ uid }: OwnerReference) => nodeOf(turn.state, uid) === null && !latest.ownerReferences.some((one) => one.uid === uid);
        forgetOwners(turn, node, node.owners.filter(isGone));
  - file: models/controllers/garbage-collector/collect.ts
    find: "turn.note(note.danglingPatched);"
    replace: "turn.note(note.danglingPatched); forgetOwners(turn, nodeOf(turn.state, node.identity.uid)!, dangling);"
