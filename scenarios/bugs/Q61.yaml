id: Q61
title: A server-side apply keeps the fields that its manager no longer applies
suite: control-plane
source: structured-merge-diff merge/update.go, Apply, without prune
violates: [apiserver/fields-have-their-managers]
faults: none
edits:
  - file: models/machinery/apply/index.ts
    find: "if (last === undefined) return value;"
    replace: "if (last === undefined || managers.length > 0) return value;"
