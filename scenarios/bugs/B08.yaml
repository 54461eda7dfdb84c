id: B08
title: Several voters change in one step
suite: raft
source: thesis 4.1
violates: [raft/quorums-intersect, raft/changes-as-requested]
faults: none
properties: [raft/quorums-intersect]
edits:
  - file: models/raft/membership.ts
    find: |2
        const joint = request.joint || changes.length > 1;
    replace: |2
        const joint = request.joint;
  - file: models/raft/membership.ts
    find: |2
        const next = joint ? enterJoint(configuration, changes) : changeSimple(configuration, changes[0]!);
    replace: |2
        const next = joint ? enterJoint(configuration, changes) : leaveJoint(enterJoint(configuration, changes));
