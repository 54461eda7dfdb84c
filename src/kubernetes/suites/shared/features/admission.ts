import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend } from "../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import { sumBy } from "../../../../engine/simulator/collections.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { WorkloadKind } from "../../../cluster/scenario/workload-plan.ts";
import { listOf, oneIn } from "../draws.ts";
import { anyOf, episodeStart, kubectl, podRef, session, workloadRef } from "../episode.ts";
import { heldToServers } from "../episodes/watch-delays.ts";
import { IMAGES, manifest, manifestsOf } from "../workloads.ts";
import { boundaryValues } from "./admission/bounds.ts";
import { dryRuns } from "./admission/dry-runs.ts";
import { listsDuringWrites } from "./admission/lists.ts";
import {
  changingPolicy,
  changingQuota,
  DEFAULT_PRIORITY_CLASS,
  defaultPriorityClass,
  quotaScope,
  someAmounts,
} from "./admission/policies.ts";
import { tenant } from "./admission/tenant.ts";
import { WATCH_FEATURES } from "./admission/watches.ts";
import { rivalWriters } from "./admission/writers.ts";
import type { ClusterPart, Feature, FeatureContext, FeatureTable } from "./feature.ts";
import { SECURITY_FEATURES } from "./security.ts";

/**
 * Returns pod limits for a quota: several close to the initial number of pods of all workloads, and one far above it.
 */
function nearAllPods({ plans, cast }: FeatureContext): readonly number[] {
  const pods = sumBy(plans, ({ kind, replicas }) => (kind === "DaemonSet" ? cast.nodes.length : replicas));
  return [pods - 1, pods, pods + 1, pods + 2, pods + 20];
}

/** Returns a feature that gives the workloads a changing quota, with some of the amounts that `choicesIn` lists. */
function teamQuota(weight: number, choicesIn: (context: FeatureContext) => Parameters<typeof someAmounts>[0]): Feature {
  const forCluster = (context: FeatureContext) =>
    changingQuota(context, ["default", "team"], someAmounts(choicesIn(context)));
  return { weight, groups: ["quota"], forCluster };
}

function settings(apiServer: Arbitrary<object>): Arbitrary<ClusterPart> {
  return apiServer.map((drawn) => ({ system: { config: { apiServer: drawn } } }));
}

/** A pod that ignores SIGTERM is deleted several times, with any grace periods. */
function repeatedDeletions(context: FeatureContext): Arbitrary<ClusterPart> {
  const deletion = fc.record({
    afterMs: fc.oneof(fc.nat(500), fc.nat(2500)),
    by: session,
    seconds: fc.constantFrom(undefined, -1, 0, 1, 2, 2, 4, 4, 6, 8),
  });
  const containers = [
    { name: "main", image: IMAGES.stubborn, resources: { requests: { cpu: "10m", memory: "16Mi" } } },
  ];
  const pod = manifest("v1", "Pod", "default", "lingering", { spec: { containers, terminationGracePeriodSeconds: 3 } });
  return fc.tuple(episodeStart(context), listOf(deletion, 4, 6)).map(([atMs, deletions]) => ({
    workload: [
      kubectl.apply(Math.max(0, atMs - 2000), 0, [pod]),
      ...deletions.map(({ afterMs, by, seconds }) =>
        kubectl.delete(
          atMs + afterMs,
          by,
          podRef("lingering"),
          seconds === undefined ? {} : { gracePeriodSeconds: seconds },
        ),
      ),
    ],
  }));
}

/** Two ReplicaSets have the same selector, and both try to adopt each pod that appears without an owner. */
function rivalOwners(context: FeatureContext): Arbitrary<ClusterPart> {
  const labels = { app: "contested" };
  const spec = { terminationGracePeriodSeconds: 1, containers: [{ name: "main", image: IMAGES.v1 }] };
  const idle = { replicas: 0, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } };
  const rival = (name: string) => manifest("apps/v1", "ReplicaSet", "default", name, { spec: idle });
  const orphan = (i: number) => manifest("v1", "Pod", "default", `contested-${i}`, { metadata: { labels }, spec });
  return listOf(fc.tuple(episodeStart(context, 0), session), 1, 4).map((times) => ({
    objects: [rival("rival-1"), rival("rival-2")],
    workload: times.map(([atMs, by], i) => kubectl.apply(atMs, by, [orphan(i)])),
  }));
}

/** Returns faults that delay a leader's requests of one kind, starting with the first such request after `atMs`. */
function late(context: FeatureContext, process: string, request: string, atMs: number, durationMs: number) {
  const name = `apiCall ${request}`;
  return {
    faults: heldToServers(context.cast, "self", name, { atMs, on: onSend(process, name, 1, "before") }, durationMs),
  };
}

/** Bindings take longer than the scheduler waits, so that it binds the same pods again. */
function lateBindings(context: FeatureContext): Arbitrary<ClusterPart> {
  const durationMs = context.system.config.client.requestTimeoutMs + 2000;
  return oneIn(3, episodeStart(context), 0).map((atMs) =>
    late(context, "schedulerLeader", "create pods/binding", atMs, durationMs),
  );
}

/** Delays a leader's lease renewals for about as long as its renew deadline, while all its other requests succeed. */
function lateRenewals(context: FeatureContext): Arbitrary<ClusterPart> {
  const { renewDeadlineMs } = context.system.config.election;
  return fc
    .tuple(weighted([3, "managerLeader"], [1, "schedulerLeader"]), episodeStart(context), weighted([1, -500], [4, 500]))
    .map(([leader, atMs, moreMs]) => late(context, leader, "update leases", atMs, renewDeadlineMs + moreMs));
}

const OTHER_SELECTOR = { selector: { matchExpressions: [{ key: "other", operator: "DoesNotExist" }] } };

/** Changes of a spec that the server must refuse. */
const FORBIDDEN_CHANGES: Readonly<Record<WorkloadKind, readonly object[]>> = {
  Deployment: [OTHER_SELECTOR, { replicas: -1 }],
  ReplicaSet: [OTHER_SELECTOR, { replicas: -1 }],
  DaemonSet: [OTHER_SELECTOR],
  StatefulSet: [OTHER_SELECTOR, { replicas: -1 }, { serviceName: "other" }],
  Job: [OTHER_SELECTOR, { completions: 40 }, { managedBy: "example.com/another" }],
  CronJob: [],
};

function immutableFields(context: FeatureContext): Arbitrary<ClusterPart> {
  return fc.tuple(episodeStart(context, 0), session).map(([atMs, by]) => ({
    workload: context.plans.flatMap((plan) =>
      FORBIDDEN_CHANGES[plan.kind].map((spec) => kubectl.patch(atMs, by, workloadRef(plan), { spec })),
    ),
  }));
}

/** Features of the API server and its admission plugins. */
export const ADMISSION_FEATURES: FeatureTable = {
  podQuota: teamQuota(0.5, (context) => ({ pods: nearAllPods(context) })),
  computeQuota: teamQuota(0.3, (context) => {
    const times = (amount: number, unit: string) => nearAllPods(context).map((pods) => `${pods * amount}${unit}`);
    return { "requests.cpu": times(100, "m"), memory: times(64, "Mi") };
  }),
  objectQuota: teamQuota(0.3, () => ({
    "count/replicasets.apps": [2, 4, 8],
    persistentvolumeclaims: [2, 5],
    "requests.storage": ["3Gi", "8Gi"],
  })),
  scopedQuota: {
    weight: 0.3,
    forCluster: (context) =>
      quotaScope([DEFAULT_PRIORITY_CLASS]).chain((scope) =>
        changingQuota(context, ["default", "scoped"], someAmounts({ pods: nearAllPods(context) }), scope),
      ),
  },
  limitRange: {
    forCluster(context) {
      const ranges = fc
        .constantFrom<object[]>(
          { default: { cpu: "1" }, defaultRequest: { cpu: "10m" }, max: { cpu: "2" } },
          { defaultRequest: { cpu: "10m", memory: "16Mi" } },
          { min: { cpu: "100m" } },
        )
        .map((item) =>
          manifest("v1", "LimitRange", "default", "team", { spec: { limits: [{ type: "Container", ...item }] } }),
        );
      return changingPolicy(context, ranges);
    },
  },
  defaultPriority: {
    groups: ["defaultPriority"],
    forCluster: (context) => changingPolicy(context, defaultPriorityClass),
  },
  tenant: { weight: 1.5, forCluster: tenant },
  ...WATCH_FEATURES,
  ...SECURITY_FEATURES,
  rivalWriters: { weight: 1.5, forCluster: rivalWriters },
  // The next three features cost few events and disturb no workload, so many runs have them.
  boundaryValues: { weight: 6, forCluster: boundaryValues },
  listsDuringWrites: { weight: 4, forCluster: listsDuringWrites },
  dryRuns: { weight: 10, forCluster: dryRuns },
  lateBindings: { weight: 0.7, forCluster: lateBindings },
  lateRenewals: { forCluster: lateRenewals },
  immutableFields: { forCluster: immutableFields },
  frequentCompaction: {
    forCluster: () => settings(fc.record({ compactionIntervalMs: fc.constantFrom(1000, 2000, 5000) })),
  },
  fewRequestsInFlight: {
    weight: 0.7,
    forCluster: () =>
      settings(
        fc.record({ readsInFlightMax: fc.constantFrom(2, 3, 4, 400), writesInFlightMax: fc.constantFrom(6, 12) }),
      ),
  },
  repeatedDeletions: { weight: 1.5, forCluster: repeatedDeletions },
  rivalOwners: { weight: 0.5, forCluster: rivalOwners },
  replacedWorkload: {
    forCluster(context) {
      const plan = anyOf(context.plans.filter(({ kind }) => kind !== "Job"));
      if (plan === null) return null;
      return fc.tuple(plan, episodeStart(context, 0), session).map(([replaced, atMs, by]) => {
        const replace: ClusterOperation = { kind: "replace", atMs, session: by, object: manifestsOf(replaced)[0]! };
        return { workload: [replace] };
      });
    },
  },
};
