id: Q60
title: A move in a JSON patch leaves the value at its source
suite: control-plane
source: RFC 6902, section 4.4
violates: [apiserver/patches-are-exact]
faults: none
edits:
  - file: models/machinery/json-patch.ts
    find: 'const left = op === "copy" ? document : withValue(document, source, undefined, "remove");'
    replace: "const left = document;"
