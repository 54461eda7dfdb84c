id: Q02
title: A list from the cache ignores its selectors
suite: control-plane
source: kubernetes concepts, Labels and Selectors, LIST and WATCH filtering; a bug made up for this property
violates: [apiserver/reads-are-fresh-and-complete]
faults: a drain or a rollback
edits:
  - file: models/apiserver/rest/read.ts
    find: 'items: rangeInCache(turn, info, cache, filterOf(request as ListRequest)),'
    replace: 'items: rangeInCache(turn, info, cache, { ...filterOf(request as ListRequest), ...(request.resourceVersion === "" && { fields: [] }) }),'
