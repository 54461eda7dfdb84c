id: K59
title: A Deployment does not make its new ReplicaSet if another one has the name
suite: control-plane
source: kubernetes#29735
violates: [workloads/deployments-converge, workloads/apps/collisions-are-counted]
# Hashes of 32 bits collide too rarely, so all templates get the same one.
faults: weak hash
properties: [workloads/apps/collisions-are-counted]
edits:
  - file: models/machinery/hash.ts
    find: |2
        const hash = contentHash(template);
    replace: |2
        const hash = contentHash(template) % 1;
  - file: models/controllers/deployment/steps.ts
    find: |2
        return statusWrite(work, { collisionCount: (work.deployment.status?.collisionCount ?? 0) + 1 });
    replace: |2
        return { kind: "go", work: { ...work, steps: [{ kind: "fail", error: step.error }] } };
focus:
  system:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: w1, namespace: default, labels: { app: w1 } }
        spec:
          replicas: 4
          selector: { matchLabels: { app: w1 } }
          template:
            metadata: { labels: { app: w1 } }
            spec: { terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }
  workload:
    - { kind: setImage, atMs: 12000, resource: deployments, name: w1, image: "app:v2" }
  faults: []
  phases: { chaosMs: 20000, stayDown: [] }
