id: AD35
title: An Ingress gets a class that is not the default one
suite: control-plane
source: kubernetes plugin/pkg/admission/network/defaultingressclass, getDefaultClass
violates: [apiserver/admission/ingresses-get-the-default-class]
faults: none
edits:
  - file: models/apiserver/admission/ingress-class.ts
    find: "newestDefault(classes, DEFAULT_INGRESS_CLASS_ANNOTATION);"
    replace: "classes[0] ?? null;"
