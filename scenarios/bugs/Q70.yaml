id: Q70
title: A refusal names a field without the fields above it
suite: control-plane
source: kubernetes api-conventions, Response Status Kind; a bug made up for this property
violates: [apiserver/dry-runs-follow-the-rules]
faults: none
properties: [apiserver/dry-runs-follow-the-rules]
edits:
  - file: models/apiserver/kinds/place.ts
    find: "this.path === \"\" ? shown : `${this.path}.${shown}`"
    replace: "shown"
