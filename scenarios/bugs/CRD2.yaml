id: CRD2
title: A definition whose names were refused once never gets them
suite: control-plane
source: apiextensions-apiserver pkg/controller/status, requeueAllOtherGroupCRDs
violates: [apiserver/definitions-settle]
faults: none
edits:
  - file: models/apiserver/kinds/custom/names.ts
    find: "if (!deepEqual(spec.names, acceptedNames)) {"
    replace: "if (!deepEqual(spec.names, acceptedNames) && findCondition(conditions, \"NamesAccepted\")?.status !== \"False\") {"
