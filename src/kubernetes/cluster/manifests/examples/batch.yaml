apiVersion: batch/v1
kind: Job
metadata:
  name: import
spec:
  parallelism: 3
  completions: 9
  completionMode: Indexed
  backoffLimit: 4
  activeDeadlineSeconds: 3600
  ttlSecondsAfterFinished: 600
  template:
    metadata:
      labels:
        app: import
    spec:
      restartPolicy: Never
      containers:
        - name: import
          image: example/import:3
          args: ["--shard", "$(JOB_COMPLETION_INDEX)"]
          resources:
            requests:
              cpu: 250m
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
spec:
  schedule: "*/15 2-4 * * MON-FRI"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 200
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        spec:
          restartPolicy: OnFailure
          containers:
            - name: report
              image: example/report
