id: FT05
title: "A CronJob never lists a Job as active if the status write after its creation has failed"
suite: control-plane
source: "kubernetes PR 120649"
violates: [workloads/batch/cron-status-is-true]
faults: "a conflict, a lost request or a crash of the controller between the creation of the Job and the status write"
edits:
  - file: models/controllers/cronjob/index.ts
    find: |2
        if (!isAlreadyExists(response)) return retry(errorOf(response));
        const name = jobName(cron, at);
        const request = getRequest("jobs", cron.metadata.namespace ?? "", name);
        return { kind: "call", request, task: { step: "existing", cronJob: cron, at, name } };
    replace: |2
        return retry(errorOf(response));
  - file: models/controllers/cronjob/index.ts
    find: |2
      import { isAlreadyExists, isNamespaceTerminating, isNotFound, isSuccess, objectOf } from "../../machinery/status.ts";
    replace: |2
      import { isNamespaceTerminating, isNotFound, isSuccess, objectOf } from "../../machinery/status.ts";
