# The rule says that the container restarts, so the pod does not fail. The pod's policy says that it gets no new sandbox, so the
# container does not restart either.
title: A node restarts while it runs a Job whose container has a restart rule
suite: control-plane

system:
  masters: 1
  nodes: 1
  images: [{ image: "job:*", exitsAfterMs: 20000 }]
  objects:
    - apiVersion: batch/v1
      kind: Job
      metadata: { name: once }
      spec:
        template:
          spec:
            restartPolicy: Never
            containers:
              - name: main
                image: "job:v1"
                restartPolicy: Never
                restartPolicyRules: [{ action: Restart, exitCodes: { operator: NotIn, values: [0] } }]

faults:
  - { kind: crash, atMs: 15000, target: node-1, downMs: 2000 }

phases: { chaosMs: 20000, settleMs: 120000 }

expect:
  verdict: violated
  finding: restart-rule-after-a-lost-sandbox
  property: node/starts-are-not-late
