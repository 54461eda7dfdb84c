import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { WORKLOAD_KINDS, type WorkloadPlan } from "../../../../cluster/scenario/workload-plan.ts";
import { type Arbitrary, fc } from "../../../../harness/fast-check.ts";
import { onSend } from "../../../shared/episode.ts";
import { anyNode, episodeStart, kubectl, objectRef, session } from "../../episode.ts";
import { perturbationOf } from "../../episodes/perturbed-changes.ts";
import { IMAGES } from "../../workloads.ts";
import { controllerSettings, type FeatureContext, type FeatureTable } from "../feature.ts";
import { upTo } from "./changes.ts";

const amount = fc.constantFrom<(number | string)[]>(0, 1, 1, 2, 3, "0%", "25%", "34%", "50%", "75%", "100%");

/** As a patch, each limit removes the other one. */
const limit: Arbitrary<ManifestSpec> = fc.oneof(
  { weight: 6, arbitrary: amount.map((minAvailable) => ({ minAvailable, maxUnavailable: null })) },
  { weight: 6, arbitrary: amount.map((maxUnavailable) => ({ minAvailable: null, maxUnavailable })) },
  { weight: 1, arbitrary: fc.constant({ minAvailable: null, maxUnavailable: null }) },
);

const unhealthyPolicy = fc.constantFrom(null, "IfHealthyBudget", "AlwaysAllow");

const DISRUPTION_CONTROLLER = {
  process: "managerLeader",
  writes: ["update poddisruptionbudgets/status"],
  watches: ["pods", "poddisruptionbudgets"],
};

/** Features of disruption budgets, with the evictions that they decide. */
export const BUDGET_FEATURES: FeatureTable = {
  budgetLimits: {
    kinds: WORKLOAD_KINDS,
    weight: 1.5,
    groups: ["budget"],
    forWorkload(plan, context) {
      if (plan.budget !== null) return null;
      return fc.tuple(limit, unhealthyPolicy, contestedDrains(plan, context)).map(([limit, policy, episode]) => ({
        objects: [budgetOf(plan, { ...limit, unhealthyPodEvictionPolicy: policy, selector: selectorOf([plan]) })],
        ...episode,
      }));
    },
  },
  // A pod is replaced shortly before the drains, so that they meet one that runs but is not ready.
  unhealthyPods: {
    kinds: ["Deployment", "ReplicaSet", "StatefulSet"],
    weight: 1.5,
    groups: ["budget", "image"],
    forWorkload(plan, context) {
      if (plan.budget !== null || !plan.readinessProbe) return null;
      const pod = objectRef("pods", plan.namespace, `${plan.name}-*`);
      return fc.tuple(limit, unhealthyPolicy, drains(context)).map(([limit, policy, drains]) => ({
        container: { image: IMAGES.slow },
        objects: [budgetOf(plan, { ...limit, unhealthyPodEvictionPolicy: policy, selector: selectorOf([plan]) })],
        workload: [kubectl.delete(Math.max(0, drains[0]!.atMs - 3000), drains[0]!.session, pod), ...drains],
      }));
    },
  },
  // Its pods may belong to several workloads, and have a budget of their own.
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
  // Whoever evicts pods dies before it has deleted them.
  abandonedEvictions: {
    forCluster: (context) =>
      fc.oneof(abandonedByApiServer(context), abandonedByManager(context)).map((episode) => ({
        ...episode,
        system: controllerSettings({ disruption: { deletionTimeoutUs: 10_000_000, staleTargetUs: 4_000_000 } }),
      })),
  },
};

function selectorOf(plans: readonly WorkloadPlan[]): ManifestSpec {
  return { matchExpressions: [{ key: "app", operator: "In", values: plans.map(({ name }) => name) }] };
}

function budgetOf({ name, namespace }: WorkloadPlan, fields: ManifestSpec): ManifestSpec {
  const spec = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));
  return { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name, namespace }, spec };
}

/** A drain that gives up soon, because a budget may never allow it. */
function drain(atMs: number, session: number, node: string): readonly ClusterOperation[] {
  return [
    { kind: "drain", atMs, session, node, gracePeriodSeconds: -1, timeoutMs: 3000 },
    { kind: "uncordon", atMs, session, node },
  ];
}

/** Drains, some of them at the same time, so that their evictions compete for a budget. */
function drains(context: FeatureContext): Arbitrary<readonly ClusterOperation[]> {
  const one = fc.tuple(fc.constantFrom(0, 0, 1500), session, anyNode(context));
  return fc
    .tuple(episodeStart(context), upTo(2, one, 1))
    .map(([atMs, drawn]) => drawn.flatMap(([afterMs, session, node]) => drain(atMs + afterMs, session, node)));
}

/** Drains that may follow a change of the budget at once, while its controller may be perturbed. */
function contestedDrains({ name, namespace }: WorkloadPlan, context: FeatureContext) {
  const budget = objectRef("poddisruptionbudgets", namespace, name);
  return drains(context).chain((workload) => {
    const { atMs, session } = workload[0]!;
    const fault = perturbationOf(DISRUPTION_CONTROLLER, atMs - 1, context, ["staleInformer", "lateWrites", "restart"]);
    return fc.tuple(upTo(1, limit), upTo(1, fault)).map(([specs, faults]) => ({
      workload: [...specs.map((spec) => kubectl.patch(atMs, session, budget, { spec })), ...workload],
      faults: faults.flat(),
    }));
  });
}

function abandonedByApiServer(context: FeatureContext) {
  const on = { effect: "note", detail: "apiserver/rest/evicted-within-budget", nth: 1, edge: "after" } as const;
  return fc.tuple(episodeStart(context), session, anyNode(context)).map(([atMs, session, node]) => ({
    workload: drain(atMs, session, node),
    faults: [{ kind: "kill", atMs, on, target: "self", downMs: 500 } as const],
  }));
}

function abandonedByManager(context: FeatureContext) {
  const on = onSend("managerLeader", "apiCall delete pods", 1, "before");
  return fc.tuple(episodeStart(context), session, anyNode(context)).map(([atMs, session, node]) => {
    const taint = {
      kind: "taint",
      session,
      node,
      key: "example.com/maintenance",
      value: "",
      effect: "NoExecute",
    } as const;
    return {
      workload: [
        { ...taint, atMs, remove: false },
        { ...taint, atMs: atMs + 500, remove: true },
      ],
      faults: [{ kind: "kill", atMs, on, target: "self", downMs: 500 } as const],
    };
  });
}
