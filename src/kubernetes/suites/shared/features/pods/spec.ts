import { fc } from "../../../../../engine/harness/suite/fast-check.ts";
import { WORKLOAD_KINDS } from "../../../../cluster/scenario/workload-plan.ts";
import { episodeStart, firstPodOf, kubectl, session } from "../../episode.ts";
import { type FeatureTable, SERVING_KINDS, setting } from "../feature.ts";

const guaranteed = { cpu: "100m", memory: "64Mi" };

/** Fields that the API server checks or completes, and that do not change how a pod runs. */
const PLAIN_FIELDS = {
  pod: {
    serviceAccountName: "default",
    dnsPolicy: "Default",
    enableServiceLinks: false,
    hostname: "host",
    subdomain: "domain",
    securityContext: { runAsNonRoot: true },
    volumes: [{ name: "scratch", emptyDir: {} }],
  },
  container: {
    command: ["serve"],
    args: ["--quiet"],
    env: [{ name: "MODE", value: "test" }],
    envFrom: [{ configMapRef: { name: "settings", optional: true } }],
    volumeMounts: [{ name: "scratch", mountPath: "/scratch" }],
    terminationMessagePath: "/scratch/message",
    terminationMessagePolicy: "FallbackToLogsOnError",
    securityContext: { readOnlyRootFilesystem: true },
  },
};

/** Features of a pod as a whole, and operations on the pods of a workload. */
export const SPEC_FEATURES: FeatureTable = {
  /**
   * Varies the pod's QoS class through its requests and limits. Programs use 32 MiB, so the last two choices request
   * less than that usage and exactly that usage.
   */
  qosClass: {
    kinds: WORKLOAD_KINDS,
    groups: ["resources"],
    forWorkload: () =>
      setting(
        "container",
        "resources",
        null,
        { requests: guaranteed, limits: guaranteed },
        { requests: { memory: "16Mi" }, limits: { memory: "64Mi" } },
        { requests: { memory: "32Mi" } },
      ),
  },
  criticalPods: {
    kinds: WORKLOAD_KINDS,
    weight: 0.3,
    groups: ["priority"],
    forWorkload: () => setting("pod", "priorityClassName", "system-cluster-critical", "system-node-critical"),
  },
  gracePeriod: {
    kinds: WORKLOAD_KINDS,
    weight: 0.5,
    groups: ["grace"],
    // Without a grace period, a StatefulSet does not promise that an identity runs only once.
    forWorkload: ({ kind }) => setting("pod", "terminationGracePeriodSeconds", kind === "StatefulSet" ? 1 : 0, 3, 10),
  },
  podDeadline: {
    kinds: ["Job", "CronJob"],
    weight: 0.5,
    forWorkload: () =>
      fc
        .integer({ min: 1, max: 8 })
        .map((activeDeadlineSeconds) => ({ pod: { activeDeadlineSeconds }, job: { backoffLimit: 2 } })),
  },
  /**
   * Gives pods a readiness gate. The gate is a condition that the kubelet writes, because nothing else in a run writes
   * pod conditions of its own.
   */
  readinessGate: {
    kinds: SERVING_KINDS,
    weight: 0.3,
    forWorkload: () =>
      setting(
        "pod",
        "readinessGates",
        [{ conditionType: "PodReadyToStartContainers" }],
        [{ conditionType: "ContainersReady" }],
      ),
  },
  hostNetwork: {
    kinds: WORKLOAD_KINDS,
    weight: 0.3,
    groups: ["hostPort"],
    forWorkload: () => fc.constant({ pod: { hostNetwork: true } }),
  },
  plainFields: { kinds: WORKLOAD_KINDS, weight: 0.2, forWorkload: () => fc.constant(PLAIN_FIELDS) },
  /** A user gives a running pod a deadline. The pod fails but is not deleted, and its workload needs a replacement. */
  podsFail: {
    kinds: WORKLOAD_KINDS,
    forWorkload: (plan, context) =>
      fc.tuple(episodeStart(context), session, fc.integer({ min: 1, max: 10 })).map(([atMs, from, seconds]) => ({
        workload: [kubectl.patch(atMs, from, firstPodOf(plan), { spec: { activeDeadlineSeconds: seconds } })],
      })),
  },
  /** A person deletes a pod twice, with different grace periods. */
  graceChanges: {
    kinds: WORKLOAD_KINDS,
    weight: 0.5,
    forWorkload(plan, context) {
      const grace = fc.integer({ min: 1, max: 8 });
      return fc.tuple(episodeStart(context), session, grace, grace, fc.nat(2000)).map(([atMs, from, one, two, ms]) => ({
        workload: [
          kubectl.delete(atMs, from, firstPodOf(plan), { gracePeriodSeconds: one }),
          kubectl.delete(atMs + ms, from, firstPodOf(plan), { gracePeriodSeconds: two }),
        ],
      }));
    },
  },
};
