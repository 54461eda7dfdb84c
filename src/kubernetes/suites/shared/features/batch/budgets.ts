import { timeOf } from "../../../../../../models/machinery/time.ts";
import { onSend } from "../../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { WORKLOAD_KINDS, type WorkloadKind, type WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { listOf, mixture } from "../../draws.ts";
import {
  anyNode,
  anyOf,
  type ClusterEpisode,
  episodeStart,
  firstPodOf,
  kubectl,
  objectRef,
  session,
} from "../../episode.ts";
import { delayedWatchEvents } from "../../episodes/watch-delays.ts";
import { withoutNulls } from "../../overlay.ts";
import { disruptionBudget, IMAGES } from "../../workloads.ts";
import { controllerSettings, type FeatureContext, type FeatureTable } from "../feature.ts";
import { heldRequests } from "./disturbances.ts";

const amount = fc.constantFrom<(number | string)[]>(0, 1, 1, 2, 3, "0%", "25%", "34%", "50%", "67%", "75%", "100%");

/**
 * Generates the limit of a disruption budget. The other of `minAvailable` and `maxUnavailable` is null, so that a patch
 * with this value removes it.
 */
export const limit: Arbitrary<ManifestSpec> = mixture(
  [6, amount.map((minAvailable) => ({ minAvailable, maxUnavailable: null }))],
  [6, amount.map((maxUnavailable) => ({ minAvailable: null, maxUnavailable }))],
  [1, fc.constant({ minAvailable: null, maxUnavailable: null })],
);

const unhealthyPolicy = fc.constantFrom(null, "IfHealthyBudget", "AlwaysAllow");

/** The limits of a disruption budget that allows an eviction however few pods are healthy. */
const NO_LIMIT = { minAvailable: 0, maxUnavailable: null };

/**
 * Generates a `minAvailable` or `maxUnavailable` for a PodDisruptionBudget that is lenient enough to allow evictions
 * from all or most workloads.
 */
const lenientLimit = fc.constantFrom<ManifestSpec[]>(
  NO_LIMIT,
  { minAvailable: null, maxUnavailable: 2 },
  { minAvailable: null, maxUnavailable: "34%" },
);

/** The workload kinds whose expected replica count the disruption controller can look up. */
const SCALED_KINDS: readonly WorkloadKind[] = ["Deployment", "ReplicaSet", "StatefulSet"];

/**
 * Shortened timeouts for the disruption controller. They are still longer than a restart of the controller manager, so
 * that its timers have to handle their expiry.
 */
const SHORT_TIMEOUTS = controllerSettings({ disruption: { deletionTimeoutUs: 10_000_000, staleTargetUs: 10_000_000 } });

const READINESS_PROBE = { httpGet: { path: "/", port: 80 }, periodSeconds: 2 };

/** Features of disruption budgets, with the evictions that they decide. */
export const BUDGET_FEATURES: FeatureTable = {
  budgetLimits: {
    kinds: WORKLOAD_KINDS,
    weight: 1.5,
    groups: ["budget"],
    forWorkload(plan, context) {
      if (plan.budget !== null) return null;
      return fc.tuple(limit, unhealthyPolicy, contestedDrains([plan], context)).map(([limit, policy, episode]) => ({
        objects: [budgetOf(plan, { ...limit, unhealthyPodEvictionPolicy: policy, selector: selectorOf([plan]) })],
        ...episode,
      }));
    },
  },
  // Half of all workloads have a plain budget, and a change of it costs few events. So many runs have this feature.
  budgetEdits: {
    weight: 16,
    forCluster(context) {
      const plans = context.plans.filter(({ budget, kind }) => budget !== null && SCALED_KINDS.includes(kind));
      return plans.length === 0 ? null : contestedDrains(plans, context);
    },
  },
  // A pod is replaced shortly before the drains, so that they meet one that runs but is not ready.
  unhealthyPods: {
    kinds: SCALED_KINDS,
    weight: 2,
    groups: ["budget", "image"],
    forWorkload(plan, context) {
      return fc.tuple(limit, unhealthyPolicy, drains(context)).map(([limit, policy, drains]) => {
        const spec = { ...limit, unhealthyPodEvictionPolicy: policy };
        const { atMs, session } = drains[0]!;
        const beforeMs = Math.max(0, atMs - 3000);
        const change = plan.budget === null ? [] : [kubectl.patch(beforeMs, session, budgetRef(plan), { spec })];
        return {
          container: { image: IMAGES.slow, ...(!plan.readinessProbe && { readinessProbe: READINESS_PROBE }) },
          objects: plan.budget === null ? [budgetOf(plan, { ...spec, selector: selectorOf([plan]) })] : [],
          workload: [...change, kubectl.delete(beforeMs, session, firstPodOf(plan)), ...drains],
        };
      });
    },
  },
  // A budget whose pods may belong to several workloads, and may also be covered by a budget of their own.
  sharedBudget: {
    weight: 0.5,
    forCluster(context) {
      const [first] = context.plans;
      if (first === undefined) return null;
      const selector = fc.oneof(fc.constant({}), fc.subarray([...context.plans], { minLength: 1 }).map(selectorOf));
      return fc.tuple(limit, selector, drains(context)).map(([limit, selector, workload]) => ({
        objects: [budgetOf({ ...first, name: "shared" }, { ...limit, selector })],
        workload,
      }));
    },
  },
  // Another program announces a disruption that never comes. This needs no restart, so many runs have it.
  announcedDisruptions: {
    weight: 6,
    forCluster(context) {
      const plan = anyOf(context.plans.filter(({ kind }) => kind !== "CronJob"));
      if (plan === null) return null;
      // Two come with the end of the faults, when no other event makes up for a missing timer.
      const { chaosMs } = context;
      const at = (atMs: Arbitrary<number>) => fc.tuple(atMs, session, plan).map((drawn) => announcement(...drawn));
      return fc
        .tuple(at(episodeStart(context)), at(fc.constant(chaosMs)), at(fc.constant(chaosMs)))
        .map((workload) => ({ workload, system: SHORT_TIMEOUTS }));
    },
  },
  // A client that evicts pods dies before it has deleted them.
  abandonedEvictions: {
    forCluster: (context) =>
      fc
        .oneof(abandonedByApiServer(context), abandonedByManager(context))
        .map((episode) => ({ ...episode, system: SHORT_TIMEOUTS })),
  },
};

function announcement(atMs: number, session: number, plan: WorkloadPlan): ClusterOperation {
  const lastTransitionTime = timeOf(atMs * 1000);
  const condition = { type: "DisruptionTarget", status: "True", reason: "Rebalancing", lastTransitionTime };
  return kubectl.patchStatus(atMs, session, firstPodOf(plan), { conditions: [condition] });
}

function selectorOf(plans: readonly WorkloadPlan[]): ManifestSpec {
  return { matchExpressions: [{ key: "app", operator: "In", values: plans.map(({ name }) => name) }] };
}

function budgetOf({ name, namespace }: WorkloadPlan, fields: ManifestSpec): ManifestSpec {
  return disruptionBudget(namespace, name, withoutNulls(fields));
}

/**
 * Returns the operations that drain a node and uncordon it. The drain times out soon, because a budget may never allow
 * it.
 */
function drain(atMs: number, session: number, node: string): readonly ClusterOperation[] {
  return [
    { kind: "drain", atMs, session, node, gracePeriodSeconds: -1, timeoutMs: 3000 },
    { kind: "uncordon", atMs, session, node },
  ];
}

/** Generates up to two node drains, often at the same time, so that their evictions compete for a disruption budget. */
function drains(context: FeatureContext, fromMs?: number, countMin = 1): Arbitrary<readonly ClusterOperation[]> {
  const one = fc.tuple(fc.constantFrom(0, 0, 1500), session, anyNode(context));
  return fc
    .tuple(episodeStart(context, 5000, fromMs), listOf(one, countMin, 2))
    .map(([atMs, drawn]) => drawn.flatMap(([afterMs, session, node]) => drain(atMs + afterMs, session, node)));
}

function budgetRef({ name, namespace }: WorkloadPlan) {
  return objectRef("poddisruptionbudgets", namespace, name);
}

/**
 * Generates an episode in which node drains race with changes to the workloads' disruption budgets. The budgets' limit
 * changes several times. Then the disruption controller falls behind, and the limit changes twice more, right before
 * the drains. The last limit is lenient, so that later drains can end.
 */
function contestedDrains(plans: readonly WorkloadPlan[], context: FeatureContext): Arbitrary<ClusterEpisode> {
  return fc
    .record({
      drains: drains(context, 7000, 2),
      before: fc.tuple(limit, limit, limit, fc.oneof(fc.constant(NO_LIMIT), lenientLimit)),
      during: fc.tuple(limit, limit),
      after: lenientLimit,
      lag: fc.constantFrom("writes", "writes", "writes", "pods", "poddisruptionbudgets"),
      durationMs: fc.constantFrom(300, 2000),
    })
    .map(({ drains, before, during, after, lag, durationMs }) => {
      const { atMs, session } = drains.toSorted((one, two) => one.atMs - two.atMs)[0]!;
      const change = (byMs: number, spec: ManifestSpec) =>
        plans.map((plan) =>
          kubectl.patch(Math.min(Math.max(0, atMs + byMs), context.chaosMs), session, budgetRef(plan), { spec }),
        );
      const start = { atMs: Math.max(0, atMs - 100) };
      return {
        workload: [
          ...before.flatMap((spec, i) => change(300 * i - 1300, spec)),
          ...during.flatMap((spec, i) => change(40 * i - 80, spec)),
          ...drains,
          ...change(1600, after),
        ],
        faults:
          lag === "writes"
            ? heldRequests(context, "update poddisruptionbudgets/status", start, durationMs)
            : delayedWatchEvents(context.cast, lag, start, durationMs),
      };
    });
}

function abandonedByApiServer(context: FeatureContext) {
  const on = { effect: "note", detail: "apiserver/rest/evicted-within-budget", nth: 1, edge: "after" } as const;
  return drains(context, 7000).map((workload) => ({
    workload,
    faults: [{ kind: "kill", atMs: 0, on, target: "self", downMs: 500 } as const],
  }));
}

const MAINTENANCE = { key: "example.com/maintenance", value: "", effect: "NoExecute" } as const;

function abandonedByManager(context: FeatureContext) {
  const on = onSend("managerLeader", "apiCall delete pods", 1, "before");
  return fc.tuple(episodeStart(context), session, anyNode(context)).map(([atMs, session, node]) => {
    const taint = { kind: "taint", session, node, ...MAINTENANCE } as const;
    return {
      workload: [
        { ...taint, atMs, remove: false },
        { ...taint, atMs: atMs + 500, remove: true },
      ],
      faults: [{ kind: "kill", atMs, on, target: "self", downMs: 500 } as const],
    };
  });
}
