import { HOSTNAME_LABEL, NOT_READY_TAINT } from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import { anyNode, episodeStart, kubectl, nodeRef, objectRef, session, workloadRef } from "../../episode.ts";
import { IMAGES, manifest, manifestsOf } from "../../workloads.ts";
import { controllerSettings, type FeatureTable } from "../feature.ts";
import { type Action, applying, deleting, labelling } from "../lifecycle/actions.ts";
import { failPod, inTurn, patchSpec, rollout, SETTLE, slowRollout } from "./steps.ts";

const kinds = ["DaemonSet"] as const;

/**
 * Generates a DaemonSet's rolling update strategy. Exactly one of `maxSurge` and `maxUnavailable` must be 0. The value
 * 60 % is included because, with two to four nodes, rounding it down gives a different number than rounding it up.
 */
const bounds = fc
  .tuple(
    weighted([2, true], [3, false]),
    weighted<number | string>([2, 1], [1, 2], [1, "10%"], [4, "60%"], [1, "100%"]),
  )
  .map(([surges, most]) => ({ maxSurge: surges ? most : 0, maxUnavailable: surges ? 0 : most }))
  .map((rollingUpdate) => ({ updateStrategy: { type: "RollingUpdate", rollingUpdate } }));

/** The key of the node label and the taint that decide which nodes run a DaemonSet's pods. */
const KEY = "example.com/daemons";

const requiring = (operator: string) => {
  const required = { nodeSelectorTerms: [{ matchExpressions: [{ key: KEY, operator, values: ["yes"] }] }] };
  return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } } };
};

const backoff = fc
  .integer({ min: 2, max: 3 })
  .map((seconds) => controllerSettings({ daemonset: { failedPodsBackoffUs: seconds * 1_000_000 } }));

/** How long the DaemonSet whose pods keep exiting exists: long enough for three failures and their backoffs. */
const ENDING_MS = 13_000;

const ENDING = objectRef("daemonsets", "default", "ending");

function endingDaemonSet(node: string, image: string) {
  const labels = { app: "ending" };
  const spec = {
    nodeSelector: { [HOSTNAME_LABEL]: node },
    terminationGracePeriodSeconds: 1,
    containers: [{ name: "main", image, restartPolicy: "Never" }],
  };
  const template = { metadata: { labels }, spec };
  return manifest("apps/v1", "DaemonSet", "default", "ending", {
    spec: { selector: { matchLabels: labels }, template },
  });
}

export const DAEMONSET_FEATURES: FeatureTable = {
  daemonBounds: {
    kinds,
    weight: 4,
    groups: ["strategy"],
    forWorkload: (plan, context) => {
      const change = fc.oneof(rollout(plan), slowRollout(plan), patchSpec(plan, bounds));
      // An update that is stuck shows how far it may go, and the next one begins with unavailable pods.
      const workload = inTurn(context, slowRollout(plan), SETTLE, change, rollout(plan));
      return fc.record({ spec: bounds, workload });
    },
  },

  /** The labels of nodes change, and the DaemonSet's template may gain or lose its node selector. */
  daemonNodes: {
    kinds,
    weight: 1.5,
    forWorkload: (plan, context) => {
      const label = fc
        .tuple(anyNode(context), fc.constantFrom("yes", "yes", "no"))
        .map(([node, value]) => labelling(nodeRef(node), { [KEY]: value }));
      const selector = fc
        .constantFrom("yes", null)
        .map((value) => ({ template: { spec: { nodeSelector: { [KEY]: value } } } }));
      const change = fc.oneof(label, label, rollout(plan), patchSpec(plan, selector));
      const pod = fc.constantFrom({ nodeSelector: { [KEY]: "yes" } }, ...["In", "NotIn", "NotIn"].map(requiring));
      return fc.record({ pod, workload: inTurn(context, label, label, change, change) });
    },
  },

  /** Pods fail, maybe during an update, and the backoff is long enough to matter. */
  daemonsFail: {
    kinds,
    weight: 0.7,
    forWorkload: (plan, context) =>
      fc.record({ system: backoff, workload: inTurn(context, failPod(plan), SETTLE, failPod(plan), failPod(plan)) }),
  },

  /**
   * For a while, one node runs a DaemonSet whose program exits and is not restarted, so that each of its pods fails or
   * succeeds. The feature uses a separate DaemonSet, because every change of a DaemonSet starts a new backoff.
   */
  endingDaemon: {
    weight: 0.7,
    forCluster: (context) =>
      fc
        .record({
          atMs: episodeStart(context, ENDING_MS, 1000),
          session,
          node: anyNode(context),
          image: fc.constantFrom(IMAGES.failingJob, IMAGES.failingJob, IMAGES.job),
          system: backoff,
        })
        .map(({ atMs, session, node, image, system }) => ({
          system,
          workload: [
            kubectl.apply(atMs, session, [endingDaemonSet(node, image)]),
            kubectl.delete(Math.min(context.chaosMs, atMs + ENDING_MS), session, ENDING),
          ],
        })),
  },

  /**
   * A copy of a DaemonSet is deleted without its dependents. The original adopts them, and then has two revisions of
   * the same template.
   */
  daemonCopy: {
    weight: 0.5,
    forCluster: (context) => {
      const plan = context.plans.find(({ kind }) => kind === "DaemonSet");
      if (plan === undefined) return null;
      const ref = { ...workloadRef(plan), name: `copy-of-${plan.name}` };
      const copy = { ...manifestsOf(plan)[0]!, metadata: { name: ref.name, namespace: ref.namespace } };
      const orphan = deleting(ref, { propagation: "Orphan" });
      return fc.record({ workload: inTurn(context, fc.constant(applying(copy)), fc.constant(orphan)) });
    },
  },

  daemonOnOneNode: {
    kinds,
    weight: 0.2,
    groups: ["nodeName"],
    forWorkload: (_plan, context) => fc.record({ pod: fc.record({ nodeName: anyNode(context) }) }),
  },

  /**
   * Nodes get taints, some of which the DaemonSet's template tolerates. A `tolerationSeconds` for the not-ready taint
   * has no effect on a DaemonSet.
   */
  daemonTaints: {
    kinds,
    weight: 1.5,
    groups: ["tolerations"],
    forWorkload: (plan, context) => {
      const effect = fc.constantFrom("NoSchedule", "NoExecute", "PreferNoSchedule");
      const taint: Arbitrary<Action> = fc
        .record({ node: anyNode(context), effect, remove: fc.constantFrom(false, false, true) })
        .map((drawn) => (atMs) => [{ kind: "taint", atMs, session: 0, key: KEY, value: "", ...drawn }]);
      const toleration = fc.oneof(
        effect.map((effect) => ({ key: KEY, operator: "Exists", effect })),
        fc.constant({ key: NOT_READY_TAINT, operator: "Exists", effect: "NoExecute", tolerationSeconds: 1 }),
      );
      return fc.record({
        pod: toleration.map((one) => ({ tolerations: [one] })),
        workload: inTurn(context, taint, fc.oneof(taint, rollout(plan)), taint),
      });
    },
  },
};
