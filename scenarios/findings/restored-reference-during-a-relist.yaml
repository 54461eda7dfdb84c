id: restored-reference-during-a-relist
title: An object keeps a reference to an absent owner if the reference is removed and restored while the collector's watch is broken
reference: unreported
affects: Kubernetes 1.36.3
evidence: reproduced
reproducedOn: simulator
severity: minor
consequence: An object without an owner remains until the controller manager restarts.
preconditions: A client writes a dangling reference again that the collector has just removed, and a list hides both changes.
suites: [control-plane, scheduler, network]
properties: [workloads/lifecycle/garbage-goes-at-once, workloads/dangling-dependents-go]
scenario: scenarios/control-plane/restored-reference-during-a-relist.yaml
# processGraphChanges checks only the references that an update adds to those in its graph.
# The fix takes a dangling reference out of the graph when the collector removes it, so that a restored one is new.
edits:
  - file: models/controllers/garbage-collector/collect.ts
    find: 'import { note } from "./notes.ts";'
    replace: |-
      import { withoutEdge } from "./graph.ts";
      import { note } from "./notes.ts";
  - file: models/controllers/garbage-collector/collect.ts
    find: |2
          turn.note(note.danglingPatched);
    replace: |2
          turn.note(note.danglingPatched);
          turn.state = withNode(turn.state, { ...node, owners: node.owners.filter((one) => !dangling.some(({ uid }) => uid === one.uid)) });
          for (const { uid } of dangling) turn.state = withoutEdge(turn.state, uid, node.identity.uid);
