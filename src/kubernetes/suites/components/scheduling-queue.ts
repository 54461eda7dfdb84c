/**
 * Small clusters that change while pods wait, for the scheduler's queue and cache. Most changes concern the reason
 * why a pod waits.
 */
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { fc } from "../../../engine/harness/suite/fast-check.ts";
import { listOf, mixture } from "../shared/draws.ts";
import { overlay } from "../shared/overlay.ts";
import { LAST_CHANGE_MS } from "./changes.ts";
import { type Component, oneOf } from "./component.ts";
import { TERMINATING_NAMESPACE } from "./refusals.ts";
import { withResources } from "./resizes.ts";
import { ASPECTS, type Aspect, clusterWith } from "./scheduler.ts";
import { anyEdit, EDITS, inputsOf, isWaiting, NO_GRACE } from "./scheduler-edits.ts";
import { OBSTACLES } from "./scheduler-obstacles.ts";
import { LEFTOVER_ATTACHMENT, PROVISIONED_CLAIMS } from "./scheduler-volumes.ts";

type EditName = keyof typeof EDITS;

/** Some aspects of scheduling, and the changes that may help a pod which waits because of them. */
type Situation = readonly [aspects: readonly Aspect[], ...remedies: EditName[]];

const usual = (...names: string[]) => names.map((name) => ASPECTS[name]!);

const AMONG_PODS = ["podGone", "podLabels", "ownLabels", "zone", "emptyNode"] as const;
const FOR_ROOM = ["podGone", "podRequests", "ownRequests", "allocatable", "emptyNode"] as const;
const FOR_CLAIMS = ["newClaim", "newVolume", "volume", "zone", "emptyNode"] as const;

const DELAYED_CLAIMS = [...usual("delayedClaims"), OBSTACLES.delayedClaims];
const PROVISIONED = [PROVISIONED_CLAIMS, OBSTACLES.delayedClaims];

/** Pods of equal priority and without nominations preempt nobody, and so wait for an event. */
const NO_PREEMPTION: Aspect = { pod: oneOf({ spec: { priority: 0 } }), waitingPod: oneOf({ status: null }) };

// Spread constraints do not meet preemption, because its victims terminate (preemption-counts-terminating-pods).
const situation = weighted<Situation>(
  [2, [[OBSTACLES.cordons], "cordon", "cordonToleration", "cordonToleration", "emptyNode"]],
  [1, [[OBSTACLES.gates], "gates"]],
  [2, [[OBSTACLES.taints], "taints", "toleration", "emptyNode"]],
  [1, [[OBSTACLES.nodeSelector], "size", "emptyNode", "nodeReplaced"]],
  [1, [[OBSTACLES.ports], "podGone", "waitingPodGone", "emptyNode"]],
  [2, [[OBSTACLES.cpu], ...FOR_ROOM]],
  [2, [[OBSTACLES.memory], ...FOR_ROOM]],
  [2, [[OBSTACLES.cpu, { report: withResources }], "resizeEnds", "resizeEnds", "podRequests", "podGone"]],
  [2, [[OBSTACLES.affinity], "podLabels", "ownLabels", "wantedPod", "zone"]],
  [2, [[OBSTACLES.ownAntiAffinity], ...AMONG_PODS]],
  [2, [[OBSTACLES.othersAntiAffinity], "podGone", "ownLabels"]],
  [2, [[OBSTACLES.missingDomains, NO_PREEMPTION], ...AMONG_PODS]],
  [2, [[OBSTACLES.unusableDomains, NO_PREEMPTION], "taints", "toleration", "nodeGone", "newPod", "podGone"]],
  [4, [[OBSTACLES.untoleratedZone, NO_PREEMPTION], "toleration", "ownLabels"]],
  [3, [[...usual("boundClaims"), OBSTACLES.boundClaims], ...FOR_CLAIMS, "podGone"]],
  [3, [DELAYED_CLAIMS, ...FOR_CLAIMS, "newClass", "claim", "claimBound", "claimBound"]],
  [2, [[...usual("boundClaims"), OBSTACLES.boundClaims, OBSTACLES.volumeLimits], "podGone", "volumeLimit"]],
  [1, [PROVISIONED, "capacity", "capacity", "newCapacity", "capacityIgnored"]],
  [1, [[...PROVISIONED, OBSTACLES.volumeLimits, LEFTOVER_ATTACHMENT], "detachment", "volumeLimit"]],
  [1, [usual("disks", "ports", "images"), "podGone", "emptyNode"]],
  [1, [usual("taints", "nodeAffinity"), "taints", "toleration", "zone", "size", "newNode", "condition"]],
  [1, [usual("resizes", "devices", "podResources"), ...FOR_ROOM, "resizeEnds", "waitingPodGone"]],
  [1, [usual("podAffinity", "podAntiAffinity", "namespaces"), ...AMONG_PODS, "newPod", "newWaitingPod"]],
  [1, [[...usual("spread", "taints"), NO_PREEMPTION], ...AMONG_PODS, "taints", "newPod", "nodeGone"]],
);

/** Generates the time of a change: during the first attempts, during a backoff, or when only an event can help. */
const changeTime = weighted([1, 5], [1, 9], [1, 300], [3, 1200], [2, 1201], [4, LAST_CHANGE_MS]);

/** The scheduler on the storing API, so that it sees its own writes and later changes. */
export const SCHEDULING_QUEUE: Component = {
  weight: 1,
  subject: { name: "a Pod that waits for a node", is: isWaiting },
  judgedAs: "scheduler",
  durationMs: 8100,
  inputs: fc
    .tuple(situation, weighted([4, [NO_PREEMPTION]], [1, []], [1, [NO_GRACE]]), weighted([3, 1], [3, 2], [1, 3]))
    .chain(([[own, ...remedies], priorities, nodes]) => {
      const remedy = fc.oneof(...remedies.map((name) => EDITS[name]));
      const change = mixture([5, remedy], [1, anyEdit]);
      return fc.tuple(
        clusterWith([...own, ...priorities], nodes, { crowdedOneIn: 8, waitingMax: 3 }),
        listOf(fc.tuple(changeTime, change, fc.nat(5)), 1, 3),
        weighted([15, false], [1, true]),
      );
    })
    // The first object is the namespace `default`.
    .map(([objects, edits, refusesBindings]) =>
      inputsOf(
        objects.map((one, i) => (refusesBindings && i === 0 ? overlay(one, TERMINATING_NAMESPACE) : one)),
        edits,
      ),
    ),
};
