id: CRD5
title: An apply replaces the lists of a custom resource, whatever their type
suite: control-plane
source: kubernetes reference, Server-Side Apply, Custom resources and Server-Side Apply
violates: [apiserver/fields-have-their-managers]
faults: none
edits:
  - file: models/apiserver/kinds/custom/schema.ts
    find: "if (schema.type !== \"object\")\n"
    replace: "if (schema.type !== \"array\")\n"
