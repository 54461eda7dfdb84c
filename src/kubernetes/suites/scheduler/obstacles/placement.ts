/**
 * Test setups (obstacles) in which a scheduler plugin rejects a pod because of a node or of other pods, each with the
 * operations that unblock the pod.
 */
import { UNSCHEDULABLE_TAINT } from "../../../../../models/machinery/well-known.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import { kubectl, nodeRef, podRef } from "../../shared/episode.ts";
import { DEDICATED } from "../../shared/features/scheduling/nodes.ts";
import { hostPorts, requestingGpus } from "../../shared/features/scheduling/resources.ts";
import { appSelector, requiredPods, spreadPods } from "../../shared/features/scheduling/topology.ts";
import { bareNode, POOL, POOL_TOLERATIONS, taintsReplaced } from "../bare-nodes.ts";
import {
  contender,
  createObject,
  deleteOccupant,
  type ObstacleTable,
  occupant,
  occupantOf,
  occupied,
  onOwnNode,
  ownKey,
  type Remedy,
  relabel,
  relabelContested,
  relabelPod,
} from "./obstacle.ts";

/**
 * Generates the equivalent ways in which a pod affinity term can cover the pod's own namespace: no field, a
 * `namespaces` list, or an empty `namespaceSelector`.
 */
const ownNamespace = fc.constantFrom<object[]>({}, {}, { namespaces: ["default"] }, { namespaceSelector: {} });

/** A topology key that no node has, so that anti-affinity with this key excludes no node. */
const UNUSED_KEY = "example.com/unused";

/**
 * Generates the affinity or anti-affinity terms of a test pod that is to be rejected. The first term selects `app` and
 * causes the rejection. In half of the cases, a second term is added that is unaffected by the operations that unblock
 * the pod.
 */
function termsAbout(name: string, app: string, secondKey = UNUSED_KEY) {
  return fc
    .tuple(ownNamespace, fc.constantFrom([ownKey(name)], [ownKey(name), secondKey]))
    .map(([more, keys]) => keys.map((topologyKey) => ({ topologyKey, labelSelector: appSelector(app), ...more })));
}

/**
 * Returns a patch with two spread constraints: the one that causes the obstacle, and a second one that selects no pods.
 */
function spreadOver(name: string, more: object = {}) {
  const strict = { maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" };
  return spreadPods([
    { ...strict, topologyKey: ownKey(name), labelSelector: appSelector(name), ...more },
    { ...strict, topologyKey: POOL, labelSelector: appSelector("nobody") },
  ]);
}

const policy = fc.constantFrom("Honor", "Ignore");
const inclusionPolicies = fc.record({ nodeAffinityPolicy: policy, nodeTaintsPolicy: policy });

function tolerate(key: string): Remedy {
  const tolerations = [...POOL_TOLERATIONS, { key, operator: "Exists" }];
  return (name) => kubectl.patch(0, 3, podRef(name), { spec: { tolerations } });
}

const TAINT = { key: DEDICATED, effect: "NoSchedule" } as const;
const inDomain = (name: string) => ({ [ownKey(name)]: "a" });
const friendOf = (name: string) => `${name}-friend`;

export const PLACEMENT_OBSTACLES: ObstacleTable = {
  cordoned: {
    draw: (name) => fc.constant({ wish: onOwnNode(name), objects: [bareNode(name, name, { unschedulable: true })] }),
    remedies: [
      (name) => kubectl.patch(0, 3, nodeRef(name), { spec: { unschedulable: null } }),
      tolerate(UNSCHEDULABLE_TAINT),
    ],
  },
  tainted: {
    draw: (name) => fc.constant({ wish: onOwnNode(name), objects: [bareNode(name, name, { taints: [TAINT] })] }),
    remedies: [(name) => taintsReplaced(name, []), tolerate(DEDICATED)],
  },
  unlabelled: {
    draw: (name) => fc.constant({ wish: { pod: { nodeSelector: inDomain(name) } } }),
    remedies: [relabelContested("a")],
  },
  "same-port": occupied(hostPorts),
  /** A test in which a pod is unschedulable because another pod uses the node's only GPU. */
  "same-device": occupied(fc.constant(requestingGpus(1))),
  avoiding: {
    draw: (name) =>
      termsAbout(name, occupantOf(name)).map((terms) => ({
        wish: requiredPods("podAntiAffinity", terms),
        objects: [occupant(name, occupantOf(name))],
        labels: inDomain(name),
      })),
    remedies: [deleteOccupant, (name) => relabelPod(occupantOf(name), "other"), relabelContested(null)],
  },
  avoided: {
    draw: (name) =>
      termsAbout(name, name).map((terms) => ({
        wish: {},
        objects: [occupant(name, "other", requiredPods("podAntiAffinity", terms))],
        labels: inDomain(name),
      })),
    remedies: [deleteOccupant, (name) => relabelPod(name, "other")],
  },
  /** No pod has the label that the pod's affinity requires. */
  lonely: {
    draw: (name) =>
      termsAbout(name, friendOf(name), POOL).map((terms) => ({
        wish: requiredPods("podAffinity", terms),
        objects: [occupant(name, "other")],
        labels: inDomain(name),
      })),
    remedies: [
      (name) => createObject(contender(friendOf(name), friendOf(name))),
      (name) => relabelPod(occupantOf(name), friendOf(name)),
    ],
  },
  /** The pod's affinity selects its own label and it is the first such pod, but the node lacks the topology key. */
  "keyless-affinity": {
    draw: (name) => termsAbout(name, name, POOL).map((terms) => ({ wish: requiredPods("podAffinity", terms) })),
    remedies: [relabelContested("a")],
  },
  "keyless-spread": {
    draw: (name) => fc.constant({ wish: spreadOver(name) }),
    remedies: [relabelContested("a")],
  },
  /**
   * A spread constraint is violated by an occupant on another node of the only domain. The node inclusion policies
   * decide whether that node counts.
   */
  "skewed-by-neighbour": {
    draw: (name) =>
      fc.tuple(inclusionPolicies, fc.subarray([TAINT])).map(([policies, taints]) => ({
        wish: spreadOver(name, { minDomains: 2, ...policies }),
        objects: [
          bareNode(name, name, { labels: inDomain(name), taints }),
          occupant(name, name, onOwnNode(name), name),
        ],
        labels: inDomain(name),
      })),
    remedies: [deleteOccupant, (name) => relabel("nodes", name, ownKey(name), "b")],
  },
  /**
   * A spread constraint is violated because the second domain consists of an empty node that the pod does not select.
   */
  skewed: {
    draw: (name) =>
      fc.constant({
        wish: spreadOver(name, { nodeAffinityPolicy: "Ignore", nodeTaintsPolicy: "Honor" }),
        objects: [bareNode(name, name, { labels: { [ownKey(name)]: "b" } }), occupant(name, name)],
        labels: inDomain(name),
      }),
    remedies: [
      deleteOccupant,
      (name) => relabelPod(occupantOf(name), "other"),
      (name) => relabelPod(name, "other"),
      (name) => createObject(contender(friendOf(name), name, onOwnNode(name))),
      (name) => relabel("nodes", name, ownKey(name), "a"),
      (name) => taintsReplaced(name, [TAINT]),
      (name) => kubectl.delete(0, 3, nodeRef(name)),
    ],
  },
};
