/**
 * Says for each rule which incidents its findings concern, whether the figures include them, and what makes them
 * harmless.
 */

import { DRAINS, PLANNED } from "./expectations.ts";
import type { Finding } from "./result.ts";

type Effect = Pick<Finding, "concerns" | "inFigures">;

const OF_ROLLOUTS = ["rollout", "rollout-broken"];
const OF_NODES = ["node-lost", "node-cut-off", "node-restarted", ...DRAINS, "zone-lost", "master-lost"];

/** The default: the finding may make any incident worse than its figures say. */
const LEFT_OUT: Effect = {};
const INCLUDED: Effect = { inFigures: "yes" };
/** The finding makes no request fail and takes no pod down in any incident. */
const NO_EFFECT: Effect = { concerns: [] };

/** For a rule that gives a note only if the manifests show that no request is affected. */
function unlessNote(effect: Effect): (finding: Finding) => Effect {
  return ({ severity }) => (severity === "note" ? NO_EFFECT : effect);
}

/** The rules whose effect is not the default. */
const EFFECTS: Readonly<Record<string, Effect | ((finding: Finding) => Effect)>> = {
  // A Service, a port or a backend that answers nothing has no figures, so a limit on it cannot hold.
  "no-pods-behind": INCLUDED,
  "not-measured": INCLUDED,
  "unknown-port": INCLUDED,
  "no-backend": ({ kind }) => (kind.endsWith("WebhookConfiguration") || kind === "APIService" ? LEFT_OUT : INCLUDED),
  "selects-other-pods": unlessNote(LEFT_OUT),
  "version-in-selector": { concerns: OF_ROLLOUTS },
  "undeclared-port": unlessNote(LEFT_OUT),

  // Without its namespace, nothing is installed. The volumes of an unknown class may be bound to their nodes.
  "taken-to-exist": ({ kind }) => ({ Namespace: NO_EFFECT, StorageClass: { concerns: OF_NODES } })[kind] ?? LEFT_OUT,
  "nodes-taken-to-exist": { concerns: OF_NODES },
  // The label of a namespace matters only if `pod-security` finds a pod that violates it.
  "field-not-simulated": ({ kind }) => (kind === "Namespace" ? NO_EFFECT : LEFT_OUT),

  "hook-before-its-objects": NO_EFFECT,
  "recreated-by-upgrade": { concerns: OF_ROLLOUTS },
  "random-secret": { concerns: OF_ROLLOUTS },
  // A blocked rollout takes no pod down. Only the warning says that the spare node is unlikely to exist.
  "rollout-needs-spare-node": unlessNote({ concerns: ["rollout"] }),
  "short-deadline": NO_EFFECT,
  "refused-change": { concerns: OF_ROLLOUTS },

  "no-drain": ({ kind }) => ({ concerns: DRAINS, inFigures: kind === "PodDisruptionBudget" ? "yes" : "no" }),
  "two-budgets": { concerns: DRAINS, inFigures: "yes" },
  "budget-without-pods": { concerns: DRAINS, inFigures: "yes" },
  "budget-without-scale": { concerns: DRAINS },
  // A real upgrade may drain several nodes at once. The drain of one node is tried with the worst placement.
  "no-budget": { concerns: ["nodes-upgraded"] },
  "budget-below-quorum": { concerns: ["nodes-upgraded"] },

  "no-scale-target": INCLUDED,
  "autoscaler-without-requests": NO_EFFECT,
  "replicas-beside-autoscaler": { concerns: OF_ROLLOUTS },

  "pause-beyond-grace": { concerns: PLANNED, inFigures: "yes" },
  "shutdown-beyond-grace": { concerns: PLANNED },

  "slow-start": { inFigures: "separately" },

  "webhook-guards-evictions": { concerns: DRAINS },

  "may-share-a-node": { concerns: OF_NODES, inFigures: "separately" },
  "may-share-a-zone": { concerns: ["zone-lost"], inFigures: "separately" },
  "placed-anew": { concerns: OF_NODES, inFigures: "separately" },
  "placement-cut-short": { concerns: OF_NODES, inFigures: "separately" },
};

/** The rules which warn that requests never reach a program. The simulation delivers those requests all the same. */
export const OF_UNREACHABLE_PROGRAMS: readonly string[] = [
  "undeclared-port",
  "wrong-address",
  "egress-without-dns",
  "host-network-without-dns",
  "policy-blocks-service",
];

/** For each rule whose findings the figures may leave out: the fact that makes such a finding harmless. */
export const HARMLESS_IF: Readonly<
  Record<string, (subject: string, finding: Pick<Finding, "kind" | "key">) => string>
> = {
  "no-backend": (subject) => `the Service that ${subject} calls exists in the cluster, and always answers`,
  "selects-other-pods": (subject) => `every pod that ${subject} selects can answer its requests`,
  "version-in-selector": (subject) => `no upgrade changes the version in the selector of ${subject}`,
  "undeclared-port": (subject) => `a program listens on each port that ${subject} uses`,
  "wrong-address": (subject) => `${subject} works without that address, or does not use it`,
  "misnamed-reference": (subject) => `the object that ${subject} refers to exists under exactly that name`,
  "other-namespace": (subject) => `${subject} exists in the cluster, in that namespace`,
  "missing-namespace": (subject) => `${subject} is installed in the namespace of its pods`,
  "no-service-account": (subject, { key }) => `the ServiceAccount ${key} of ${subject} exists in the cluster`,
  "taken-to-exist": (subject, { kind }) =>
    ({
      StorageClass: `another node can attach the volumes of ${subject}, or of the default class if claims name none`,
      PersistentVolumeClaim: `${subject} exists in the cluster, and another node can attach its volume`,
    })[kind] ?? `${subject} exists in the cluster, with all that the pods need from it`,
  "nodes-taken-to-exist": (subject) => `the cluster has a spare node that suits ${subject}, even after an incident`,
  "field-not-simulated": (subject) => `the ignored fields of ${subject} delay no pod and make no request fail`,
  "pods-not-simulated": (subject) => `no request fails when the pods of ${subject} are hit by an incident`,
  "recreated-by-upgrade": (subject) => `Helm never runs ${subject} as a hook of an upgrade`,
  "random-secret": (subject) => `${subject} keeps its values in an upgrade`,
  "rollout-needs-spare-node": (subject) => `the cluster has more suitable nodes than ${subject} has pods`,
  "refused-change": (subject) => `${subject} is replaced without downtime when that field changes`,
  "no-drain": (subject) => `the pod of ${subject} is moved without downtime before its node is drained`,
  "budget-without-scale": (subject) => `the pods without a scale that ${subject} selects never run during a drain`,
  "no-budget": (subject) => `nodes with pods of ${subject} are never drained at the same time`,
  "budget-below-quorum": (subject) => `nodes with the pods that ${subject} selects are never drained at the same time`,
  "two-autoscalers": (subject) => `the target of ${subject} has enough pods without any autoscaling`,
  "replicas-beside-autoscaler": (subject) => `no rollout resets the replicas of ${subject}, or that many pods suffice`,
  "memory-limit-too-low": (subject) => `something raises the memory limit of ${subject} before its pods start`,
  "heap-above-limit": (subject) => `the heap of ${subject} never grows to its memory limit`,
  "shutdown-beyond-grace": (subject) => `${subject} finishes its requests within its grace period`,
  "members-wait-for-each-other": (subject) => `a pod of ${subject} becomes ready while the others are down`,
  "liveness-needs-others": (subject) => `the liveness probe of ${subject} passes while all other pods are down`,
  "probe-kills-start": (subject) => `${subject} always starts before its probes kill it`,
  "probe-kills-busy-pod": (subject) => `${subject} passes its liveness probe in time, even under load`,
  "slow-start": (subject) => `that container of ${subject} starts as quickly as the figures assume`,
  "egress-without-dns": (subject) => `the pods that ${subject} selects can reach DNS, or need none`,
  "host-network-without-dns": (subject) => `the DNS of the nodes resolves the Services that ${subject} needs`,
  "policy-blocks-service": (subject) => `the traffic that ${subject} blocks is not needed, or another policy allows it`,
  "two-instances": (subject) => `two pods of ${subject} can run at the same time without harm`,
  "data-on-one-node": (subject) => `${subject} can start on another node, and work there without its data`,
  "shared-disk": (subject) => `${subject} always runs on the same node as the other users of its claim`,
  "webhook-guards-itself": admitsWithoutPods,
  "webhook-guards-kube-system": admitsWithoutPods,
  "webhook-guards-all-pods": admitsWithoutPods,
  "webhook-guards-evictions": admitsWithoutPods,
  "pod-security": (subject) => `the cluster exempts ${subject} from that Pod Security standard, or repairs its pods`,
  "agent-without-priority": (subject) => `every node always has room for the pod of ${subject}`,
  "jobs-pile-up": (subject) => `the Jobs of ${subject} never hang`,
  "may-share-a-node": (subject) => `something outside these manifests keeps the pods of ${subject} on different nodes`,
  "may-share-a-zone": (subject) => `something outside these manifests keeps the pods of ${subject} in different zones`,
};

function admitsWithoutPods(subject: string): string {
  return `${subject} refuses no request of these workload resources while its own pods are down`;
}

export const RULE_IDS: readonly string[] = Object.keys({ ...EFFECTS, ...HARMLESS_IF });

/** Gives a finding the effect of its rule. A finding that already has `inFigures` keeps it. */
export function withEffect<F extends Finding>(finding: F): F {
  const row = EFFECTS[finding.id] ?? LEFT_OUT;
  const effect = typeof row === "function" ? row(finding) : row;
  return { ...finding, ...effect, inFigures: finding.inFigures ?? effect.inFigures ?? "no" };
}
