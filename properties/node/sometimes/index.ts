import type { ContainerStatus, Pod } from "../../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { containerStatusesOf } from "../../cluster/containers.ts";
import type { Change } from "../../cluster/ledger.ts";
import { isReady, phaseOf } from "../../cluster/objects.ts";
import { type Situation, sometimes, watchNote } from "../../cluster/situation.ts";

/** Detects a stored pod of which some container has a status that meets a condition. */
function containerShows(meets: (status: ContainerStatus) => boolean): NonNullable<Situation["changes"]> {
  return ["pods", ({ after }: Change<Pod>) => after !== null && containerStatusesOf(after).some(meets)];
}

/** Detects the crash of a runtime that has a container in this state. */
function watchCrashWith(containerState: "running" | "created"): NonNullable<Situation["watch"]> {
  return (reach) => ({
    concerns: { changes: [], messages: [], notes: [] },
    onCrash({ state }) {
      if (state?.kind === "runtime" && state.containers.some((one) => one.state === containerState)) reach();
    },
  });
}

const SITUATIONS: readonly Situation[] = [
  {
    id: "node/sometimes/container-crash-looped",
    components: ["kubelet"],
    source: "kubernetes concepts, Pod Lifecycle: CrashLoopBackOff",
    changes: containerShows(({ state }) => state?.waiting?.reason === "CrashLoopBackOff"),
  },
  {
    id: "node/sometimes/image-pull-backed-off",
    components: ["kubelet"],
    source: "kubernetes concepts, Images: ImagePullBackOff",
    changes: containerShows(({ state }) => state?.waiting?.reason === "ImagePullBackOff"),
  },
  {
    id: "node/sometimes/container-restarted",
    components: ["kubelet"],
    source: "kubernetes concepts, Pod Lifecycle: restartPolicy",
    changes: containerShows(({ restartCount }) => restartCount > 0),
  },
  {
    id: "node/sometimes/readiness-lost",
    components: ["kubelet"],
    source: "kubernetes pkg/kubelet/prober: a readiness probe fails after it has succeeded",
    changes: [
      "pods",
      ({ before, after }: Change<Pod>) =>
        before !== null && after !== null && phaseOf(after) === "Running" && isReady(before) && !isReady(after),
    ],
  },
  {
    id: "node/sometimes/pod-rejected",
    components: ["kubelet"],
    source: "kubernetes pkg/kubelet/lifecycle/predicate.go: OutOfcpu, OutOfmemory, OutOfpods",
    changes: [
      "pods",
      ({ after }: Change<Pod>) => after?.status?.phase === "Failed" && (after.status.reason ?? "").startsWith("OutOf"),
    ],
  },
  {
    id: "node/sometimes/pod-evicted-under-pressure",
    components: ["kubelet"],
    source: "kubernetes pkg/kubelet/eviction: Evicted",
    changes: [
      "pods",
      ({ after }: Change<Pod>) => after?.status?.phase === "Failed" && after.status.reason === "Evicted",
    ],
  },
  {
    id: "node/sometimes/kubelet-restarted-with-pods",
    components: ["kubelet"],
    source: "kubernetes pkg/kubelet: a kubelet that starts finds containers that run",
    watch(reach, { processes }) {
      return {
        concerns: { changes: [], messages: [], notes: [] },
        onBoot({ host, config, incarnation }) {
          if (config.kind !== "kubelet" || incarnation < 1) return;
          const runtime = processes.find((one) => one.host === host && one.config.kind === "runtime");
          if (runtime?.state?.kind === "runtime" && runtime.state.containers.some(({ state }) => state === "running"))
            reach();
        },
      };
    },
  },
  {
    id: "node/sometimes/runtime-restarted-with-containers",
    components: ["kubelet"],
    source: "docker: containers go with the daemon, unless live-restore; others outlive it",
    watch: watchCrashWith("running"),
  },
  {
    id: "node/sometimes/container-created-and-never-started",
    components: ["kubelet"],
    source: "kubernetes#118321: the runtime dies between creating and starting a container",
    watch: watchCrashWith("created"),
  },
  {
    id: "node/sometimes/creation-given-up",
    components: ["kubelet"],
    source: "containerd#4604: a creation takes longer than the kubelet waits",
    watch: watchNote("runtime/container/create-canceled"),
  },
  {
    id: "node/sometimes/pod-ended-on-its-own",
    components: ["kubelet"],
    source: "kubernetes concepts, Pod Lifecycle: Succeeded",
    changes: ["pods", ({ after }: Change<Pod>) => after?.status?.phase === "Succeeded"],
  },
];

/**
 * The coverage goals for pods on their nodes, as `sometimes` properties. At least one run of a test campaign must reach
 * each of them.
 */
export const nodeSituations: readonly ClusterProperty[] = SITUATIONS.map(sometimes);
