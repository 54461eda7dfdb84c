# The write of the status waits on its way from api-2 to the store. Meanwhile the policy is deleted and created again through
# api-1, with a mistyped expression. Both have generation 1, so the late write removes the warning and nothing restores it.
title: A validating policy is created again while its predecessor's status is being written
suite: control-plane

system:
  masters: 2
  nodes: 1
  etcd: external
  etcdMembers: 1
  config: { apiServer: { disableAdmissionPlugins: [] } }
network: { latencyMinUs: 200, latencyJitterUs: 50, tailDoublingsMax: 0, loss: 0, duplicate: 0, reorder: 0 }

workload:
  - kind: create
    atMs: 9000
    objects:
      - apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: { name: limits }
        spec:
          matchConstraints: &configMaps
            resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps] }]
          validations: [{ expression: "'team' in object.data" }]
  - { kind: delete, atMs: 9200, resource: validatingadmissionpolicies.admissionregistration.k8s.io, name: limits, wait: false }
  - kind: create
    atMs: 9300
    objects:
      - apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: { name: limits }
        spec: { matchConstraints: *configMaps, validations: [{ expression: object.replicas > 1 }] }

faults:
  - { kind: link, atMs: 8990, from: api-2, to: m1, delayMs: 1500, durationMs: 50 }

phases: { chaosMs: 12000, settleMs: 60000 }

expect:
  verdict: violated
  finding: policy-status-on-a-successor
  property: apiserver/policies-are-type-checked
  reached: [apiserver/sometimes/name-came-back]
