import { HOSTNAME_LABEL, NOT_READY_TAINT } from "../../../../../models/machinery/well-known.ts";
import { fc } from "../../../../harness/fast-check.ts";
import { anyNode, type ClusterEpisodeContext, episodeStart, kubectl, objectRef, session } from "../../episode.ts";
import { controllerSettings, type FeatureTable } from "../feature.ts";
import { failPod, inTurn, patchSpec, rollout, SETTLE, type Step, slowRollout } from "./steps.ts";

const kinds = ["DaemonSet"] as const;

/** Exactly one of the two must be 0. With two to four nodes, 60 % gives another number if it is rounded down. */
const bounds = fc
  .tuple(fc.boolean(), fc.constantFrom<(number | string)[]>(1, 1, 2, "10%", "60%", "60%", "100%"))
  .map(([surges, most]) => ({ maxSurge: surges ? most : 0, maxUnavailable: surges ? 0 : most }))
  .map((rollingUpdate) => ({ updateStrategy: { type: "RollingUpdate", rollingUpdate } }));

/** The label and the taint by which nodes choose their daemons. */
const KEY = "example.com/daemons";

const requiring = (operator: string) => {
  const required = { nodeSelectorTerms: [{ matchExpressions: [{ key: KEY, operator, values: ["yes"] }] }] };
  return { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } } };
};

function onOneNode(context: ClusterEpisodeContext) {
  return anyNode(context).map((node) => ({ nodeSelector: { [HOSTNAME_LABEL]: node } }));
}

/** Attempts to make a pod fail. Those that meet a failed pod change nothing. */
const FAILURES = 14;
const FAILURE_EVERY_MS = 900;

export const DAEMONSET_FEATURES: FeatureTable = {
  daemonBounds: {
    kinds,
    weight: 2,
    groups: ["strategy"],
    forWorkload: (plan, context) => {
      const change = fc.oneof(rollout(plan), slowRollout(plan), patchSpec(plan, bounds));
      // An update that is stuck shows how far it may go, and the next one begins with unavailable pods.
      const workload = inTurn(context, slowRollout(plan), SETTLE, change, rollout(plan));
      return fc.record({ spec: bounds, workload });
    },
  },

  /** The labels of nodes change, and the template may drop or get its selector. */
  daemonNodes: {
    kinds,
    weight: 1.5,
    forWorkload: (plan, context) => {
      const label = fc.tuple(anyNode(context), fc.constantFrom("yes", "yes", "no")).map(
        ([node, value]): Step =>
          (atMs, session) =>
            kubectl.label(atMs, session, objectRef("nodes", "", node), { [KEY]: value }),
      );
      const selector = fc
        .constantFrom("yes", null)
        .map((value) => ({ template: { spec: { nodeSelector: { [KEY]: value } } } }));
      const change = fc.oneof(label, label, rollout(plan), patchSpec(plan, selector));
      return fc.record({
        pod: fc.constantFrom(
          { nodeSelector: { [KEY]: "yes" } },
          requiring("In"),
          requiring("NotIn"),
          requiring("NotIn"),
        ),
        workload: inTurn(context, label, label, change, change),
      });
    },
  },

  /** Pods fail again and again, and the backoff is long enough to matter. Each node has its own, so most sets have one. */
  daemonsFail: {
    kinds,
    forWorkload: (plan, context) =>
      fc.record({
        pod: fc.oneof(fc.constant({}), onOneNode(context), onOneNode(context)),
        system: fc
          .integer({ min: 2, max: 4 })
          .map((seconds) => controllerSettings({ daemonset: { failedPodsBackoffUs: seconds * 1_000_000 } })),
        workload: fc
          .tuple(episodeStart(context, FAILURES * FAILURE_EVERY_MS), session, failPod(plan))
          .map(([startMs, session, step]) =>
            Array.from({ length: FAILURES }, (_, i) => step(startMs + i * FAILURE_EVERY_MS, session)),
          ),
      }),
  },

  daemonOnOneNode: {
    kinds,
    weight: 0.2,
    groups: ["nodeName"],
    forWorkload: (_plan, context) => fc.record({ pod: fc.record({ nodeName: anyNode(context) }) }),
  },

  /** Nodes get taints, of which the template tolerates some. A time limit for an unhealthy node has no effect. */
  daemonTaints: {
    kinds,
    weight: 1.5,
    groups: ["tolerations"],
    forWorkload: (plan, context) => {
      const effect = fc.constantFrom("NoSchedule", "NoExecute", "PreferNoSchedule");
      const taint = fc.record({ node: anyNode(context), effect, remove: fc.constantFrom(false, false, true) }).map(
        (drawn): Step =>
          (atMs, session) => ({ kind: "taint", atMs, session, key: KEY, value: "", ...drawn }),
      );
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
