/** Why an object need not converge. Results count exempt objects by these texts. */
export const REASONS = {
  program: "a program never gets ready",
  endless: "a program never ends",
  schedule: "a CronJob keeps creating Jobs",
  preempted: "each Job of a CronJob preempts a pod",
  preemptedOnItsNode: "pods keep returning to a node on which they are preempted",
  flapping: "an autoscaler keeps removing pods that warm up or have unequal requests",
  evicted: "pods keep returning to a taint that evicts them",
  noNode: "a pod fits on no node",
  noScheduler: "a pod is gated or has another scheduler",
  noVolume: "a claim has no volume",
  claimInUse: "a user has deleted a claim that a pod still uses",
  disowned: "a user has removed the owner of an operator's pod",
  noSecret: "a pod needs a Secret or ConfigMap that is missing",
  quota: "a quota refuses a new object",
  "limit range": "a limit range refuses a new object",
  "priority class": "a priority class does not exist",
  invalid: "a template has both a node and scheduling gates",
  name: "a pod that a StatefulSet does not select has the name of one of its own",
  backoff: "a controller backs off after admission refused it",
  clock: "the controllers' clock is behind a node's",
} as const;

export type Reason = keyof typeof REASONS;

/** The reasons for an exemption that are inherent in the workload, regardless of what happens in the cluster. */
export const INHERENT: readonly Reason[] = ["program", "endless", "schedule"];
