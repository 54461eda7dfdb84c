/**
 * The validation and defaulting rules for Deployments, ReplicaSets, DaemonSets and StatefulSets (kubernetes
 * pkg/apis/apps/validation, pkg/apis/apps/v1/defaults.go).
 */
import { same, selects } from "../../cluster/objects.ts";
import { hasVolumes, podSpec, podTemplate } from "./pod-spec.ts";
import {
  briefly,
  type KindRules,
  list,
  object,
  prepared,
  type Rule,
  required,
  rule,
  type Shape,
  type Value,
  withDefault,
} from "./shape.ts";
import { claimSpec } from "./storage.ts";
import {
  anything,
  count,
  dnsLabel,
  flag,
  immutable,
  isZero,
  main,
  manifest,
  oneOf,
  partsOfCount,
  share,
  sizeOf,
  someSelector,
  subdomain,
  text,
  withSpec,
} from "./values.ts";

function workloadSpec(fields: Readonly<Record<string, Shape>>, rules: readonly Rule[] = [], spec = podSpec()): Shape {
  const template = podTemplate(spec);
  return object(
    { selector: someSelector.sample, template: template.sample },
    { selector: required(someSelector), template: required(template), minReadySeconds: count, ...fields },
    rule(
      "must have a selector that is not empty",
      ({ selector }) => sizeOf(selector.matchLabels) + sizeOf(selector.matchExpressions) > 0,
      {
        selector: { matchLabels: null },
      },
    ),
    rule("must select its template", ({ selector, template }) => selects(selector, template.metadata?.labels)),
    rule(
      "must have pods that run for ever",
      ({ template: { spec } }) => spec.restartPolicy === "Always" && !("activeDeadlineSeconds" in spec),
    ),
    ...rules,
  );
}

const replicas = withDefault(count, 1);
const revisionHistoryLimit = withDefault(count, 10);
const selectorStays = immutable("spec.selector", { matchExpressions: [{ key: "other", operator: "DoesNotExist" }] });

/**
 * Returns the expected fields, defaults and validation rules (the shape) of a workload's update strategy, whose type
 * defaults to `RollingUpdate`.
 *
 * @param other the name of the other strategy type, which has no parameters
 */
function strategy(other: string, rollingUpdate: Shape, ...rules: readonly Rule[]): Shape {
  const fields = {
    type: withDefault(oneOf(other, "RollingUpdate"), "RollingUpdate"),
    rollingUpdate: withDefault(rollingUpdate, ({ type }) => (type === "RollingUpdate" ? {} : undefined)),
  };
  return withDefault(object({}, fields, ...rules), {});
}

function parametersOnlyForRolling(other: string): Rule {
  return rule("must have no parameters", ({ type, rollingUpdate }) => type !== other || rollingUpdate === undefined, {
    type: other,
    rollingUpdate: {},
  });
}

/**
 * Adapts the shape of an update strategy to StatefulSets, where `rollingUpdate` is defaulted only if `type` is
 * defaulted too.
 */
function ofStatefulSet(shape: Shape): Shape {
  const { type, rollingUpdate } = shape.fields!;
  const parameters = withDefault(rollingUpdate!, (one) => (one.type === undefined ? {} : undefined));
  return { ...shape, fields: { rollingUpdate: parameters, type: type! } };
}

const LIMITS = [0, 1].flatMap((maxSurge) => ["0%", 1].map((maxUnavailable) => ({ maxSurge, maxUnavailable })));

export const DEPLOYMENT: KindRules = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  shape: withSpec(
    subdomain,
    workloadSpec(
      {
        replicas,
        revisionHistoryLimit,
        paused: flag,
        progressDeadlineSeconds: withDefault(count, 600),
        strategy: strategy(
          "Recreate",
          object(
            {},
            { maxSurge: withDefault(share(Infinity), "25%"), maxUnavailable: withDefault(share(), "25%") },
            rule("must allow some change", (one) => !(isZero(one.maxSurge) && isZero(one.maxUnavailable)), ...LIMITS),
          ),
          parametersOnlyForRolling("Recreate"),
        ),
      },
      [
        rule(
          "must have a deadline beyond minReadySeconds",
          ({ progressDeadlineSeconds, minReadySeconds = 0 }) => progressDeadlineSeconds > minReadySeconds,
          { minReadySeconds: 599 },
          { minReadySeconds: 600 },
        ),
      ],
    ),
  ),
  changes: [selectorStays],
};

export const REPLICA_SET: KindRules = {
  apiVersion: "apps/v1",
  kind: "ReplicaSet",
  shape: withSpec(subdomain, workloadSpec({ replicas })),
  changes: [selectorStays],
  statusChanges: [
    partsOfCount("replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas"),
    partsOfCount("readyReplicas", "availableReplicas"),
  ].map(withRoom),
};

/**
 * Returns a validation rule for a workload's status counts with a high `status.replicas` added to each of its test
 * examples that sets none. The examples then do not fail merely because another count exceeds `replicas`.
 */
function withRoom(counts: Rule): Rule {
  return { ...counts, examples: counts.examples.map(({ status }) => ({ status: { replicas: 60, ...status } })) };
}

const daemonLimit = (fallback: number) => withDefault(briefly(share(), -1, "101%"), fallback);

export const DAEMON_SET: KindRules = {
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  shape: withSpec(
    subdomain,
    workloadSpec({
      revisionHistoryLimit,
      updateStrategy: strategy(
        "OnDelete",
        object(
          {},
          { maxSurge: daemonLimit(0), maxUnavailable: daemonLimit(1) },
          rule(
            "must have exactly one limit of zero",
            (one) => isZero(one.maxSurge) !== isZero(one.maxUnavailable),
            ...LIMITS,
            ...[-1, "100%", "101%"].map((maxSurge) => ({ maxSurge, maxUnavailable: 0 })),
          ),
        ),
      ),
    }),
  ),
  changes: [selectorStays],
};

const retention = withDefault(oneOf("Delete", "Retain"), "Retain");
const claimTemplate = { metadata: { name: "data" }, spec: claimSpec.sample };
const mounting = {
  template: { spec: { containers: [{ ...main, volumeMounts: [{ name: "data", mountPath: "/a" }] }] } },
};

const MUTABLE = [
  "replicas",
  "ordinals",
  "template",
  "updateStrategy",
  "revisionHistoryLimit",
  "minReadySeconds",
  "persistentVolumeClaimRetentionPolicy",
];
const fixedPartOf = ({ spec }: Value) =>
  Object.fromEntries(Object.entries(spec).filter(([name]) => !MUTABLE.includes(name)));

export const STATEFUL_SET: KindRules = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  shape: withSpec(
    dnsLabel,
    workloadSpec(
      {
        replicas,
        revisionHistoryLimit: withDefault(anything, 10),
        serviceName: dnsLabel,
        podManagementPolicy: withDefault(oneOf("Parallel", "OrderedReady"), "OrderedReady"),
        ordinals: object({}, { start: count }),
        persistentVolumeClaimRetentionPolicy: withDefault(
          object({}, { whenDeleted: retention, whenScaled: retention }),
          {},
        ),
        updateStrategy: ofStatefulSet(
          strategy(
            "OnDelete",
            // The feature MaxUnavailableStatefulSet is off.
            prepared(
              object({}, { partition: withDefault(count, 0), maxUnavailable: briefly(share()) }),
              ({ partition }) => ({ partition }),
            ),
            parametersOnlyForRolling("OnDelete"),
          ),
        ),
        volumeClaimTemplates: list(
          object(claimTemplate, {
            apiVersion: withDefault(anything, "v1"),
            kind: withDefault(anything, "PersistentVolumeClaim"),
            metadata: required(object(claimTemplate.metadata, { name: required(text("data")) })),
            spec: required(briefly(claimSpec, { accessModes: null })),
            status: withDefault(anything, { phase: "Pending" }),
          }),
        ),
      },
      [
        rule(
          "must have a volume or a claim for each mount",
          ({ template, volumeClaimTemplates = [] }) =>
            hasVolumes(
              template.spec,
              volumeClaimTemplates.map(({ metadata }: Value) => metadata.name),
            ),
          mounting,
          { ...mounting, volumeClaimTemplates: [claimTemplate] },
        ),
      ],
      podSpec(false),
    ),
  ),
  changes: [
    rule(
      `must change nothing in its spec but ${MUTABLE.join(", ")}`,
      (set, old) => same(fixedPartOf(set), fixedPartOf(old)),
      ...[{ serviceName: "other" }, { ordinals: { start: 7 } }, { revisionHistoryLimit: 7 }].map((spec) => ({ spec })),
    ),
  ],
  statusChanges: [
    ...[
      partsOfCount("replicas", "readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"),
      partsOfCount("readyReplicas", "availableReplicas"),
    ].map(withRoom),
    rule(
      "must not count fewer collisions",
      ({ status }, old) => (status?.collisionCount ?? 0) >= (old.status?.collisionCount ?? 0),
      ...[-1, 9].map((collisionCount) => ({ status: { collisionCount } })),
    ),
  ],
};

export const CONTROLLER_REVISION: KindRules = {
  apiVersion: "apps/v1",
  kind: "ControllerRevision",
  shape: manifest(
    subdomain,
    { data: {}, revision: 1 },
    { data: required({ ...anything, sample: {} }), revision: count },
  ),
  subject: {},
  changes: [immutable("data", { a: "b" }), rule("may get another number", () => true, { revision: 2 })],
};
