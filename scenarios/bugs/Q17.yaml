id: Q17
title: A dry run of a patch is stored
suite: control-plane
source: kubernetes apiserver registry/generic/registry/dryrun.go; a bug made up for this property
violates: [apiserver/writes-do-what-was-asked]
faults: none
edits:
  - file: models/apiserver/rest/write.ts
    find: 'return "dryRun" in request && request.dryRun === true;'
    replace: 'return "dryRun" in request && request.dryRun === true && request.verb !== "patch";'
