/**
 * The validation and defaulting rules for Jobs and CronJobs (kubernetes pkg/apis/batch/validation,
 * pkg/apis/batch/v1/defaults.go).
 */
import {
  JOB_NAME_LABEL,
  JOB_UID_LABEL,
  LEGACY_JOB_NAME_LABEL,
  LEGACY_JOB_UID_LABEL,
} from "../../../models/machinery/well-known.ts";
import { containersOf } from "../../cluster/containers.ts";
import { isTrue, same, selects } from "../../cluster/objects.ts";
import { JOB_STATUS_CHANGES } from "./job-status.ts";
import { podSpec, podTemplate } from "./pod-spec.ts";
import {
  briefly,
  extended,
  type KindRules,
  list,
  object,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
  withRules,
} from "./shape.ts";
import {
  anything,
  atMost,
  count,
  flag,
  immutable,
  isDnsLabel,
  labelSelector,
  long,
  notEmpty,
  oneOf,
  qualifiedName,
  sizeOf,
  subdomain,
  text,
  withSpec,
} from "./values.ts";

const onExitCodes = object(
  { operator: "In", values: [1] },
  {
    operator: required(oneOf("In", "NotIn")),
    containerName: text(
      "a",
      rule("may be any name", () => true, "other"),
    ),
    values: required(
      list(
        { ...count, sample: 1, rules: [] },
        notEmpty,
        atMost(255, (i) => i + 1),
        rule(
          "must increase",
          (codes) => codes.every((code: number, i: number) => i === 0 || codes[i - 1] < code),
          [1, 1],
          [2, 1],
        ),
      ),
    ),
  },
  rule(
    "must not match success",
    ({ operator, values }) => operator !== "In" || !values.includes(0),
    ...["In", "NotIn"].map((operator) => ({ operator, values: [0] })),
  ),
);
const pattern = object(
  { type: "a", status: "True" },
  { type: required(qualifiedName), status: required(oneOf("True", "False", "Unknown")) },
);

const failureRule = object(
  { action: "Count", onExitCodes: onExitCodes.sample },
  {
    action: required(oneOf("Count", "FailIndex", "FailJob", "Ignore")),
    onExitCodes,
    onPodConditions: briefly(list(pattern, atMost(20))),
  },
  rule(
    "must have either exit codes or conditions",
    (one) => (one.onExitCodes === undefined) === sizeOf(one.onPodConditions) > 0,
    ...[
      [{ type: "a b", status: "True" }],
      [{ type: "a", status: "Other" }],
      ...[20, 21].map((length) => Array(length).fill(pattern.sample)),
    ].map((onPodConditions) => ({ onExitCodes: null, onPodConditions })),
  ),
);

/**
 * Returns the number of indexes in a text such as `0,2-4`, or NaN if they are not increasing or not all below
 * `completions`.
 */
function indexesIn(indexes: string, completions: number): number {
  const ranges = (indexes === "" ? [] : indexes.split(",")).map((part) =>
    /^\d+(-\d+)?$/.test(part) ? part.split("-").map(Number) : [Number.NaN],
  );
  const isValid = ranges.flat().every((index, i, all) => index < completions && (i === 0 || all[i - 1]! < index));
  return isValid ? ranges.reduce((sum, range) => sum + range.at(-1)! - range[0]! + 1, 0) : Number.NaN;
}

const indexed = { completionMode: "Indexed", completions: 4 };
const succeeding = (...rules: readonly object[]) => ({ ...indexed, successPolicy: { rules } });
const failing = (action: string) => ({ podFailurePolicy: { rules: [{ ...failureRule.sample, action }] } });
const template = podTemplate(podSpec(), { restartPolicy: "Never" });

/**
 * The fields and validation rules of a Job's spec, without the defaults that a Job gets, as the spec appears in a
 * CronJob's template.
 */
const jobSpec = object(
  { template: template.sample },
  {
    template: required(template),
    selector: extended(briefly(labelSelector)),
    manualSelector: flag,
    suspend: flag,
    managedBy: anything,
    completions: count,
    parallelism: count,
    activeDeadlineSeconds: count,
    ttlSecondsAfterFinished: count,
    backoffLimitPerIndex: briefly(count),
    maxFailedIndexes: briefly(count),
    backoffLimit: count,
    completionMode: oneOf("Indexed", "NonIndexed"),
    podFailurePolicy: object(
      {},
      {
        rules: list(
          failureRule,
          atMost(20, () => failureRule.sample),
        ),
      },
    ),
    podReplacementPolicy: oneOf("Failed", "TerminatingOrFailed"),
    successPolicy: briefly(
      object(
        { rules: [{ succeededCount: 1 }] },
        {
          rules: required(
            list(object({}, { succeededIndexes: text("0"), succeededCount: count }), notEmpty, atMost(20)),
          ),
        },
      ),
    ),
  },
  rule("must have pods that end", ({ template }) => template.spec.restartPolicy !== "Always"),
  rule(
    "must have completions and a limited parallelism if it is indexed",
    ({ completionMode, completions, parallelism = 0 }) =>
      completionMode !== "Indexed" || (completions !== undefined && parallelism <= 100_000),
    { completionMode: "Indexed", parallelism: 1 },
    ...[100_000, 100_001].map((parallelism) => ({ ...indexed, parallelism })),
  ),
  rule(
    "must be indexed to have rules for indexes",
    (spec) =>
      spec.completionMode === "Indexed" ||
      (spec.backoffLimitPerIndex ?? spec.maxFailedIndexes ?? spec.successPolicy) === undefined,
    ...[-1, 0].map((backoffLimitPerIndex) => ({ ...indexed, backoffLimitPerIndex })),
  ),
  rule(
    "must have a limit for each index, and enough completions, to limit failed indexes",
    ({ maxFailedIndexes: most, backoffLimitPerIndex, completions }) =>
      most === undefined || (backoffLimitPerIndex !== undefined && most <= completions),
    { ...indexed, maxFailedIndexes: 1 },
    ...[-1, 4, 5].map((maxFailedIndexes) => ({ ...indexed, backoffLimitPerIndex: 1, maxFailedIndexes })),
  ),
  rule(
    "must neither restart nor replace running pods if it has a failure policy",
    ({ podFailurePolicy, podReplacementPolicy = "Failed", template }) =>
      podFailurePolicy === undefined || (podReplacementPolicy === "Failed" && template.spec.restartPolicy === "Never"),
    { ...failing("Count"), podReplacementPolicy: "TerminatingOrFailed" },
    { ...failing("Count"), template: { spec: { restartPolicy: "OnFailure" } } },
  ),
  rule(
    "must have the containers and the limit that its failure policy needs",
    ({ podFailurePolicy, backoffLimitPerIndex, template }) =>
      (podFailurePolicy?.rules ?? []).every(
        ({ action, onExitCodes: { containerName } = {} }: Value) =>
          (action !== "FailIndex" || backoffLimitPerIndex !== undefined) &&
          (containerName === undefined || containersOf(template.spec).some(({ name }) => name === containerName)),
      ),
    { ...indexed, ...failing("FailIndex"), backoffLimitPerIndex: 1 },
  ),
  rule(
    "must be able to meet each rule for success",
    ({ successPolicy, completions }) =>
      (successPolicy?.rules ?? []).every(({ succeededIndexes: indexes, succeededCount: wanted }: Value) =>
        indexes === undefined ? wanted <= completions : (wanted ?? 0) <= indexesIn(indexes, completions),
      ),
    succeeding(),
    succeeding({}),
    ...[20, 21].map((length) => succeeding(...Array(length).fill({ succeededCount: 1 }))),
    ...[-1, 4, 5].map((succeededCount) => succeeding({ succeededCount })),
    ...["4", "a", "1-1", "1,1", "0-2,2", "0-1-2"].map((succeededIndexes) => succeeding({ succeededIndexes })),
    ...[3, 4].map((succeededCount) => succeeding({ succeededIndexes: "0,2-3", succeededCount })),
  ),
);

const DEFAULTS: Readonly<Record<string, Parameters<typeof withDefault>[1]>> = {
  completions: ({ parallelism }) => (parallelism === undefined ? 1 : undefined),
  parallelism: 1,
  backoffLimit: ({ backoffLimitPerIndex }) => (backoffLimitPerIndex === undefined ? 6 : 2 ** 31 - 1),
  completionMode: "NonIndexed",
  suspend: false,
  manualSelector: false,
  podReplacementPolicy: ({ podFailurePolicy }) => (podFailurePolicy === undefined ? "TerminatingOrFailed" : "Failed"),
};

const specOfJob: Shape = {
  ...jobSpec,
  fields: Object.fromEntries(
    Object.entries(jobSpec.fields!).map(([name, field]) => [
      name,
      name in DEFAULTS ? withDefault(field, DEFAULTS[name]!) : field,
    ]),
  ),
};

/**
 * Whether a Job's selector is valid for its template. Unless the selector is manual, the server adds labels to the
 * template, and the selector must select those labels.
 */
function hasOwnSelector({
  metadata: { name, uid = "new" },
  spec: { manualSelector, selector, template },
}: Value): boolean {
  if (manualSelector) return selects(selector, template.metadata?.labels);
  const generated = {
    [JOB_NAME_LABEL]: name,
    [LEGACY_JOB_NAME_LABEL]: name,
    [JOB_UID_LABEL]: uid,
    [LEGACY_JOB_UID_LABEL]: uid,
  };
  const labels = { ...generated, ...template.metadata?.labels };
  return (
    labels[JOB_NAME_LABEL] === name &&
    labels[JOB_UID_LABEL] === uid &&
    [generated, labels].every((all) => selects(selector ?? {}, all))
  );
}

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
  shape: withSpec(
    subdomain,
    specOfJob,
    rule(
      "must have a name that is a label value, unless its selector is manual",
      ({ metadata, spec }) => metadata.name.length <= 63 || spec.manualSelector,
      ...[63, 64].map((length) => ({ metadata: { name: long(length) } })),
      { metadata: { name: long(64) }, spec: { manualSelector: true, selector: { matchLabels: { app: "a" } } } },
    ),
    rule(
      "must select its own pods",
      hasOwnSelector,
      ...["a", "b"].map((app) => ({ spec: { manualSelector: true, selector: { matchLabels: { app } } } })),
      {
        spec: {
          manualSelector: true,
          selector: { matchExpressions: [{ key: "app", operator: "Exists", values: ["a"] }] },
        },
      },
      ...[JOB_NAME_LABEL, JOB_UID_LABEL].map((label) => ({
        spec: { template: { metadata: { labels: { [label]: "other" } } } },
      })),
    ),
    rule(
      "must have a name that is a host name with each index",
      ({ metadata, spec }) =>
        spec.completionMode !== "Indexed" ||
        !spec.completions ||
        isDnsLabel(`${metadata.name}-${spec.completions - 1}`),
      ...[10, 11].map((completions) => ({ metadata: { name: long(61) }, spec: { ...indexed, completions } })),
      ...[0, 1].map((completions) => ({ metadata: { name: "a.b" }, spec: { ...indexed, completions } })),
    ),
  ),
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
      ...[40, 41].map((parallelism) => ({ spec: { completions: 40, parallelism } })),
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

const CRON_LIMITS = [59, 23, 31, 12, 6];

/** Whether a text is a valid cron schedule. Within the five fields, only plain numbers are checked. */
function isSchedule(schedule: string): boolean {
  const fields = schedule.trim().split(/\s+/);
  if (schedule.startsWith("@"))
    return /^@(yearly|annually|monthly|weekly|daily|midnight|hourly|every .*)$/.test(schedule);
  return (
    !schedule.includes("TZ") && fields.length === 5 && fields.every((field, i) => !(Number(field) > CRON_LIMITS[i]!))
  );
}

const jobTemplate = object(
  { spec: jobSpec.sample },
  {
    metadata: extended(object({}, {})),
    spec: required(
      briefly(
        withRules(
          jobSpec,
          rule("must leave its selector to the server", ({ selector, manualSelector }) => !selector && !manualSelector),
        ),
        ...[{ parallelism: -1 }, { selector: {} }, { manualSelector: true }, { manualSelector: false }],
      ),
    ),
  },
);

export const CRON_JOB: KindRules = {
  apiVersion: "batch/v1",
  kind: "CronJob",
  shape: withSpec(
    withRules(
      subdomain,
      rule("must have at most 52 characters", ({ length }) => length <= 52, long(52), long(53)),
    ),
    object(
      { schedule: "59 23 * * 6", jobTemplate: jobTemplate.sample },
      {
        schedule: required(
          text(
            "@daily",
            rule("must be a cron schedule", isSchedule, "60 * * * *", "* * * *", "@often", "TZ=UTC 0 * * * *"),
          ),
        ),
        timeZone: text(
          "Etc/UTC",
          rule("must be explicit", (zone) => zone.toLowerCase() !== "local", "Local"),
        ),
        startingDeadlineSeconds: count,
        concurrencyPolicy: withDefault(oneOf("Forbid", "Allow", "Replace"), "Allow"),
        suspend: withDefault(flag, false),
        successfulJobsHistoryLimit: withDefault(count, 3),
        failedJobsHistoryLimit: withDefault(count, 1),
        jobTemplate: required(jobTemplate),
      },
      rule("must not have an empty time zone", ({ timeZone }) => timeZone !== "", { timeZone: "" }),
    ),
  ),
};
