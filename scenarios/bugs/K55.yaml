id: K55
title: A Job ends before its cache shows all its pods, and these keep their finalizers
suite: control-plane
source: kubernetes#109485
violates: [workloads/jobs-end]
faults: an informer that lags
edits:
  # Since 1.36 a controller waits until it sees its own writes, which hides the bug.
  - file: models/controllers/job/sync.ts
    find: "const stale = awaitOwnWrites(turn, key);"
    replace: "const stale = null as ReturnType<typeof awaitOwnWrites>;"
  - file: models/controllers/job/manage.ts
    find: "const finished = sight.active > 0 || !sight.satisfied ? null : sight.finished;"
    replace: "const finished = sight.active > 0 ? null : sight.finished;"
  # The second line of defence did not exist then: pods that show up after the end were ignored.
  - file: models/controllers/job/observe.ts
    find: |2
        if (isFinished(job) && isTracked(pod)) enqueueOrphan(turn, pod);
    replace: ""
  - file: models/controllers/job/observe.ts
    find: |2
        const job = owningJobOf(turn, pod, controller);
        if (job === null || isFinished(job)) {
          if (isTracked(pod) && controller.kind === "Job") enqueueOrphan(turn, pod);
    replace: |2
        const job = owningJobOf(turn, pod, controller);
        if (job === null || isFinished(job)) {
  - file: models/controllers/job/observe.ts
    find: "if (tracked && controller.kind === \"Job\") enqueueOrphan(turn, pod);"
    replace: ""
# The informer of pods begins to lag when the first pod is created, and catches up only after the deadline of the Job.
focus:
  system:
    masters: 1
    nodes: 1
    etcd: stacked
    etcdMembers: 0
    nodeOverrides: []
    objects:
      - apiVersion: batch/v1
        kind: Job
        metadata: { name: batch, namespace: default }
        spec:
          completions: 3
          parallelism: 2
          activeDeadlineSeconds: 2
          template:
            metadata: { labels: { app: batch } }
            spec: { restartPolicy: Never, terminationGracePeriodSeconds: 1, containers: [{ name: main, image: "app:v1" }] }
  network: { loss: 0, duplicate: 0, reorder: 0 }
  workload: []
  faults:
    - kind: clog
      atMs: 1000
      durationMs: 3500
      on: { process: controller-manager-1, effect: send, detail: apiCall create pods, nth: 1, edge: before }
      from: api-1
      to: controller-manager-1
      messages: [apiWatchEvents pods]
  phases: { chaosMs: 30000, stayDown: [] }
