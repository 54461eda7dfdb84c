/** The rules for updates of Jobs (kubernetes pkg/apis/batch/validation, ValidateJobSpecUpdate). */
import { isTrue, same } from "../../cluster/objects.ts";
import { JOB_STATUS_CHANGES } from "./job-status.ts";
import { type KindRules, rule, type Value } from "./shape.ts";
import { immutable, onlyMetadata } from "./values.ts";

/** The number of completions that the example patches set. */
const COMPLETIONS = 40;

/**
 * Returns the spec of a pod template without its resource requirements and its scheduling directives, such as the node
 * selector and tolerations.
 */
function undirected({ spec }: Value): object {
  const bare = (containers: readonly Value[] = []) => containers.map((one) => ({ ...one, resources: undefined }));
  const directives = { nodeSelector: undefined, tolerations: undefined, schedulingGates: undefined };
  const affinity = { ...spec.affinity, nodeAffinity: undefined };
  return {
    ...spec,
    ...directives,
    affinity,
    containers: bare(spec.containers),
    initContainers: bare(spec.initContainers),
  };
}

function keepsTemplate({ spec }: Value, { spec: old, status = {} }: Value): boolean {
  const isIdle =
    old.suspend && !status.active && (status.startTime === undefined || isTrue(status.conditions, "Suspended"));
  return isIdle ? same(undirected(spec.template), undirected(old.template)) : same(spec.template, old.template);
}

export const JOB: KindRules = {
  apiVersion: "batch/v1",
  kind: "Job",
  shape: onlyMetadata,
  // Fewer completions may contradict the Job's policies, and more may make the host names of its pods too long.
  decidesFor: ({ metadata, spec }) => (spec.completions ?? 0) <= COMPLETIONS && metadata.name.length <= 60,
  changes: [
    immutable("spec.selector", { matchExpressions: [{ key: "other", operator: "DoesNotExist" }] }),
    immutable("spec.completionMode", "Indexed", "NonIndexed"),
    immutable("spec.podFailurePolicy", { rules: [] }),
    immutable("spec.backoffLimitPerIndex", 9),
    immutable("spec.managedBy", "example.com/other"),
    immutable("spec.successPolicy", { rules: [{ succeededCount: 0 }] }),
    rule(
      "must keep its completions, unless it is indexed and they equal its parallelism",
      ({ spec }, old) =>
        spec.completions === old.spec.completions ||
        (spec.completionMode === "Indexed" && spec.completions === spec.parallelism),
      ...[COMPLETIONS, COMPLETIONS + 1].map((parallelism) => ({ spec: { completions: COMPLETIONS, parallelism } })),
    ),
    rule(
      "must keep its template, apart from resources and scheduling while it is suspended",
      keepsTemplate,
      ...[
        { nodeSelector: { other: "a" } },
        { tolerations: [{ key: "other" }] },
        { schedulingGates: [{ name: "other" }] },
        { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{}] } } } },
        { hostname: "other" },
      ].map((spec) => ({ spec: { template: { spec } } })),
    ),
  ],
  statusChanges: JOB_STATUS_CHANGES,
};
