# The write of the node's status succeeds, but its answer comes after the controller has stopped waiting for it.
title: The answer to the write that makes a node Unknown is lost
suite: control-plane

system:
  masters: 1
  nodes: 2
  config:
    client: { requestTimeoutMs: 1000 }
    controllers: { node-lifecycle: { nodeMonitorPeriodUs: 1000000, nodeMonitorGraceUs: 15000000 } }
  objects:
    - apiVersion: v1
      kind: Pod
      metadata: { name: web }
      spec: { nodeName: node-1, containers: [{ name: main, image: "app:v1" }] }

faults:
  - { kind: crash, atMs: 10000, target: node-1, downMs: 40000 }
  - kind: clog
    atMs: 10000
    on: { process: controller-manager-1, effect: send, detail: apiCall update nodes/status }
    from: api-1
    to: controller-manager-1
    messages: [apiAnswer]
    durationMs: 1500

phases: { chaosMs: 50000 }

expect:
  verdict: violated
  finding: pods-stay-ready-after-a-lost-answer
  property: workloads/lost-nodes-have-no-ready-pods
