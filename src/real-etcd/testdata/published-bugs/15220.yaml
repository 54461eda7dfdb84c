# When it was saved: stream c1@520000/4 of c1 at m1 is promised that all events up to revision 2 were told, but was not
# told of revision 2
suite: store
module: seatrial:real?suite=store&release=v3.5.2
title: Regression of store/watch-bookmarks
seed: 3643987511
system: { members: 1, clients: 1, client: { watchSilenceMs: 40 } }
disk: { syncMinUs: 2000, syncJitterUs: 1000, tailDoublingsMax: 0 }
workload:
  - { kind: put, key: k1, value: v32 }
  - { kind: compactTo }
  - { kind: watch, atMs: 1000, key: "", prefix: true, startRevision: 1 }
phases: { chaosMs: 1100 }
expect: { verdict: holds, regressionOf: store/watch-bookmarks }
