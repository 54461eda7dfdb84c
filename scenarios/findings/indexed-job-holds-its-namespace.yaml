id: indexed-job-holds-its-namespace
title: A namespace is never deleted if a pod of a Job with backoffLimitPerIndex fails during the deletion
reference: unreported; the pod keeps its finalizer by KEP-3850, and the Job outlasts its pods by KEP-5080
affects: Kubernetes 1.36.3
evidence: source
suites: [control-plane, scheduler, network]
properties: [workloads/jobs-end]
scenario: scenarios/control-plane/indexed-job-holds-its-namespace.yaml
# canRemoveFinalizer waits for a new pod, which the namespace refuses. deleteAllContent deletes Jobs only after all
# pods are gone. With these edits, a Job that is refused such a pod deletes itself.
edits:
  - file: models/controllers/job/manage.ts
    find: "import { getRequest,"
    replace: "import { deleteRequest, getRequest,"
  - file: models/controllers/job/manage.ts
    find: "  let { sight } = task;"
    replace: |2-
        let { sight } = task;
        if (isNamespaceTerminating(response) && sight.awaiting.length > 0) {
          const { namespace = "", name } = sight.job.metadata;
          const request = deleteRequest("jobs", namespace, name, { propagationPolicy: "Background" });
          return { kind: "call", request, task: { step: "fold", sight } };
        }
