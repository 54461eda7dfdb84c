/**
 * Aspects that keep most waiting pods off every node, each by one filter. The usual aspects vary more, but seldom leave
 * a pod waiting for exactly one change.
 */
import * as keys from "../../../../models/machinery/well-known.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { barePod } from "../shared/features/lifecycle/actions.ts";
import { csiNode } from "../shared/features/scheduling/volumes.ts";
import { few, oneOf, withProbability } from "./component.ts";
import { type Aspect, inContainer, inSpec, NODE, topologyKey } from "./scheduler.ts";
import { CSI_DRIVERS, mounting } from "./scheduler-volumes.ts";

const mostly = (part: Arbitrary<object>) => withProbability(0.85, part);

/** Selects every pod whose labels have not changed. */
const ALL_PODS = { matchExpressions: [{ key: "app", operator: "In", values: ["a", "b"] }] };

/** The labels that no pod has at the start of a run. */
export const NEW_LABELS = { app: "c" };

const TAINTED = { spec: { taints: [{ key: "t", value: "2", effect: "NoSchedule" }] } };

function requiring(side: string, labelSelector: object): Arbitrary<object> {
  const term = (chosen: object) => topologyKey.map((key) => ({ topologyKey: key, labelSelector: chosen }));
  const further = fc.oneof(term({ matchLabels: { tier: "x" } }), term({}));
  const usual = term(labelSelector);
  const terms = mixture([4, few(usual)], [1, fc.tuple(usual, further)], [1, fc.tuple(further, usual)]);
  return inSpec(
    terms.map((list) => ({ affinity: { [side]: { requiredDuringSchedulingIgnoredDuringExecution: list } } })),
  );
}

const EVENLY = { maxSkew: 1, whenUnsatisfiable: "DoNotSchedule", labelSelector: ALL_PODS };
const OVER_TWO_ZONES = { ...EVENLY, topologyKey: keys.ZONE_LABEL, minDomains: 2, nodeTaintsPolicy: "Honor" };

function spreading(part: Arbitrary<object>): Arbitrary<object> {
  return inSpec(
    few(fc.tuple(topologyKey, part), ([key]) => key).map((all) => ({
      topologySpreadConstraints: all.map(([key, own]) => ({ ...EVENLY, topologyKey: key, ...own })),
    })),
  );
}

/** Lets a node have room for a waiting pod or for its running ones, but not for both. */
function lacking(resource: string, running: string, waiting: string, allocatable: string): Aspect {
  const requesting = (amount: string) => inContainer(oneOf({ resources: { requests: { [resource]: amount } } }));
  return {
    pod: requesting(running),
    waitingPod: requesting(waiting),
    node: oneOf({ status: { allocatable: { [resource]: allocatable } } }),
  };
}

/**
 * Generates a tainted node in a zone of its own, and the node's pods. The node is also cordoned, so that
 * NodeUnschedulable rejects it before TaintToleration does. The hint of TaintToleration would otherwise requeue a pod
 * for every new toleration, and hide a missing hint of PodTopologySpread.
 */
const cordonedZone = fc.integer({ min: 1, max: 4 }).map((podCount) => {
  const name = "cordoned";
  const labels = { [keys.HOSTNAME_LABEL]: name, [keys.ZONE_LABEL]: name };
  const pods = Array.from({ length: podCount }, (_, i) =>
    barePod({ name: `${name}-${i + 1}`, labels: { app: "a" } }, { nodeName: name }),
  );
  return [{ ...NODE, metadata: { name, labels }, spec: { ...TAINTED.spec, unschedulable: true } }, ...pods];
});

/**
 * Tolerations for the taints that admission lets every pod tolerate. A pod that lacks them gets them with its first
 * update. A change of its labels is then also one of its tolerations, whose hint would hide a missing hint for labels.
 */
const ADMITTED_TOLERATIONS = [keys.NOT_READY_TAINT, keys.UNREACHABLE_TAINT].map((key) => ({ key, operator: "Exists" }));

const port = fc.constantFrom(80, 80, 81).map((hostPort) => ({ containerPort: hostPort, hostPort }));

const gated = (...names: string[]) => ({ spec: { schedulingGates: names.map((name) => ({ name })) }, status: null });

export const OBSTACLES = {
  cordons: { node: mostly(oneOf({ spec: { unschedulable: true } })) },
  gates: { waitingPod: mostly(oneOf(gated("a"), gated("a", "b"))) },
  taints: { node: mostly(oneOf(TAINTED)) },
  nodeSelector: { waitingPod: mostly(inSpec(oneOf({ nodeSelector: { size: "2" } }))) },
  ports: { pod: mostly(inContainer(fc.record({ ports: few(port) }))) },
  cpu: lacking("cpu", "300m", "750m", "1"),
  memory: lacking("memory", "300Mi", "750Mi", "1Gi"),
  affinity: { waitingPod: mostly(requiring("podAffinity", { matchLabels: NEW_LABELS })) },
  ownAntiAffinity: { waitingPod: mostly(requiring("podAntiAffinity", ALL_PODS)) },
  othersAntiAffinity: { runningPod: mostly(requiring("podAntiAffinity", ALL_PODS)) },
  missingDomains: { waitingPod: mostly(spreading(oneOf({ minDomains: 3 }))) },
  unusableDomains: {
    waitingPod: mostly(spreading(oneOf({}, { nodeTaintsPolicy: "Honor", minDomains: 2 }))),
    node: withProbability(0.4, oneOf(TAINTED)),
  },
  /** All usable nodes are in one zone. The second zone that a pod needs counts once the pod tolerates its taint. */
  untoleratedZone: {
    waitingPod: inSpec(oneOf({ topologySpreadConstraints: [OVER_TWO_ZONES], tolerations: ADMITTED_TOLERATIONS })),
    node: oneOf({ metadata: { labels: { [keys.ZONE_LABEL]: "zone-1" } } }),
    objects: cordonedZone,
  },
  boundClaims: { waitingPod: mounting("bound", 1) },
  delayedClaims: { waitingPod: mounting("delayed", 1) },
  volumeLimits: {
    objects: listOf(fc.nat(1), 3).map((counts) =>
      counts.map((count, i) => csiNode(`node-${i + 1}`, count, CSI_DRIVERS)),
    ),
  },
} satisfies Record<string, Aspect>;
