id: Q71
title: A rule of a FlowSchema needs neither namespaces nor the scope of the cluster
suite: control-plane
source: kubernetes pkg/apis/flowcontrol/validation, ValidateFlowSchemaResourcePolicyRule; a bug made up for this property
violates: [apiserver/dry-runs-follow-the-rules]
faults: none
properties: [apiserver/dry-runs-follow-the-rules]
edits:
  - file: models/apiserver/kinds/flow-control.ts
    find: "one.at(\"clusterScope\").value === true"
    replace: "one.at(\"clusterScope\").value !== true"
