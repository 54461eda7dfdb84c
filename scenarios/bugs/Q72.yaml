id: Q72
title: A webhook may have a timeout of 31 seconds
suite: control-plane
source: kubernetes pkg/apis/admissionregistration/validation, validateValidatingWebhook; a bug made up for this property
violates: [apiserver/dry-runs-follow-the-rules]
faults: none
properties: [apiserver/dry-runs-follow-the-rules]
edits:
  - file: models/apiserver/admission/dynamic/webhook-validation.ts
    find: ".between(1, 30,"
    replace: ".between(1, 31,"
