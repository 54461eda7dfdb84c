/** The rules for updates of Deployments, ReplicaSets, DaemonSets and StatefulSets (kubernetes pkg/apis/apps/validation). */
import { same } from "../../cluster/objects.ts";
import { type KindRules, type Rule, rule, type Value } from "./shape.ts";
import { immutable, onlyMetadata, partsOfCount } from "./values.ts";

const selectorStays = immutable("spec.selector", { matchExpressions: [{ key: "other", operator: "DoesNotExist" }] });

export const DEPLOYMENT: KindRules = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  shape: onlyMetadata,
  changes: [selectorStays],
};

export const REPLICA_SET: KindRules = {
  apiVersion: "apps/v1",
  kind: "ReplicaSet",
  shape: onlyMetadata,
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

export const DAEMON_SET: KindRules = {
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  shape: onlyMetadata,
  changes: [selectorStays],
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
  shape: onlyMetadata,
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
