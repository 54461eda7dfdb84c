id: B19
title: A call that times out is refused as if it had certainly not happened
suite: store
source: ours; etcd, ErrTimeout leaves open what came of a request
violates: [store/refused-calls-never-happen]
faults: pause
properties: [store/refused-calls-never-happen]
edits:
  - file: models/store/calls.ts
    find: |
        turn.refuse(asker, id, "timeout");
    replace: |
        turn.refuse(asker, id, "tooManyRequests");
