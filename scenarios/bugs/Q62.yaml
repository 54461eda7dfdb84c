id: Q62
title: An apply does not create a missing object
suite: control-plane
source: kubernetes apiserver endpoints/handlers/patch.go, createNewObject
violates: [apiserver/fields-have-their-managers]
faults: none
edits:
  - file: models/apiserver/rest/update.ts
    find: "if (uid && isSent(request) && request.subresource"
    replace: "if (isSent(request) && request.subresource"
