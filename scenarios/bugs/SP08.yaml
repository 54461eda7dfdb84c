id: SP08
title: A leader revokes only one expired lease at each check, and leaves the others for later
suite: store
source: etcd, lessor.revokeExpiredLeases
violates: [store/leases-are-checked]
faults: none
edits:
  - file: models/store/lessor.ts
    find: "due.filter(({ expiresAt }) => expiresAt <= now);"
    replace: "due.filter(({ expiresAt }) => expiresAt <= now).slice(0, 1);"
