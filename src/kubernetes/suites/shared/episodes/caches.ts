import { onSend } from "../../../../engine/generators/episode.ts";
import { fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { Topology } from "../../../cluster/system/process-ids.ts";
import { listOf } from "../draws.ts";
import {
  anyNode,
  anyWorkload,
  drawEpisode,
  EMPTY_EPISODE,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  objectRef,
  workloadRef,
} from "../episode.ts";
import { propagation } from "../operations.ts";
import { IMAGES, manifest, manifestsOf } from "../workloads.ts";
import { staleApiServer, writesUnseen } from "./watch-delays.ts";

/** Returns faults that cut the client `to` off from the messages of all API servers but one. */
function cutOtherServers(cast: Topology, server: number, to: string, atMs: number, durationMs: number): Fault[] {
  return cast.apiServers
    .filter((_, i) => i !== server)
    .map((from): Fault => ({ kind: "link", atMs, durationMs, from, to, loss: 1 }));
}

/**
 * A client moves from an up-to-date API server to one that lags, without a restart. It must not go back to an older
 * state, and must finally make progress.
 */
const movesToStaleServer: EpisodeGenerator = (context) => {
  const { cast } = context;
  if (cast.apiServers.length < 2) return EMPTY_EPISODE;
  return drawEpisode({
    atMs: episodeStart(context, 12_000),
    server: fc.integer({ min: 0, max: cast.apiServers.length - 1 }),
    client: fc.constantFrom("managerLeader", "managerLeader", "schedulerLeader", ...cast.kubelets),
    plan: anyWorkload(context, "Deployment", "ReplicaSet", "StatefulSet"),
    replicas: fc.integer({ min: 0, max: 5 }),
    durationMs: fc.integer({ min: 9000, max: 15_000 }),
  }).map(({ atMs, server, client, plan, replicas, durationMs }) => ({
    faults: [
      ...staleApiServer(cast, server, atMs, durationMs, 3),
      ...cutOtherServers(cast, server, client, atMs + 1500, durationMs - 1500),
    ],
    workload: [
      kubectl.scale(atMs + 100, 2, workloadRef(plan), replicas),
      { kind: "annotate", atMs: atMs + 800, session: 2, ...workloadRef(plan), values: { note: "stale" } },
    ],
  }));
};

/**
 * A node is drained, and then its kubelet restarts and connects to an API server that lags. It must not start pods
 * again that run elsewhere by then.
 */
const drainedAndRestarted: EpisodeGenerator = (context) => {
  const { cast } = context;
  if (cast.apiServers.length < 2 || cast.nodes.length < 2) return EMPTY_EPISODE;
  return drawEpisode({
    atMs: episodeStart(context, 15_000),
    node: fc.integer({ min: 0, max: cast.nodes.length - 1 }),
    afterMs: fc.integer({ min: 4000, max: 8000 }),
  }).map(({ atMs, node, afterMs }) => {
    const kubelet = cast.kubelets[node]!;
    const name = cast.nodes[node]!;
    // Another server than the one that the kubelet asks first, through which it has to learn of the drain.
    const server = (node + 1) % cast.apiServers.length;
    const faults: Fault[] = [
      ...staleApiServer(cast, server, atMs, afterMs + 10_000, 3),
      { kind: "kill", atMs: atMs + afterMs, target: kubelet, downMs: 50 },
      ...cutOtherServers(cast, server, kubelet, atMs + afterMs, 9000),
    ];
    const workload: ClusterOperation[] = [
      { kind: "drain", atMs: atMs + 200, session: 1, node: name, gracePeriodSeconds: 1, timeoutMs: 10_000 },
      { kind: "uncordon", atMs: atMs + afterMs + 10_000, session: 2, node: name },
    ];
    return { faults, workload };
  });
};

/** Requests whose responses an episode drops, so that they succeed but are retried. */
const UNANSWERED_REQUESTS = [
  { process: "kubelet", detail: "apiCall delete pods" },
  { process: "kubelet", detail: "apiCall delete pods" },
  { process: "kubelet", detail: "apiCall patch pods/status" },
  { process: "managerLeader", detail: "apiCall create pods" },
  { process: "managerLeader", detail: "apiCall delete pods" },
  { process: "managerLeader", detail: "apiCall update statefulsets/status" },
  { process: "managerLeader", detail: "apiCall create replicasets" },
  { process: "managerLeader", detail: "apiCall create jobs" },
  { process: "schedulerLeader", detail: "apiCall create pods/binding" },
] as const;

/** A component sends a request, and then gets no messages at all for a while. */
export const isolatedAfterRequest: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context),
    request: fc.constantFrom(...UNANSWERED_REQUESTS),
    kubelet: fc.constantFrom(...cast.kubelets, "busyKubelet"),
    plan: anyWorkload(context, "StatefulSet", "Deployment", "ReplicaSet"),
    ordinal: fc.integer({ min: 0, max: 2 }),
    nth: fc.integer({ min: 1, max: 3 }),
    durationMs: fc.integer({ min: 1000, max: 8000 }),
  }).map(({ atMs, request, kubelet, plan, ordinal, nth, durationMs }) => {
    const isSet = plan.kind === "StatefulSet";
    const pod = objectRef("pods", plan.namespace, `${plan.name}-${ordinal}`);
    const sender = isSet ? `kubeletOf/${pod.namespace}/${pod.name}` : kubelet;
    const process = request.process === "kubelet" ? sender : request.process;
    const on = onSend(process, request.detail, isSet ? 1 : nth);
    const restart: ClusterOperation = { kind: "rolloutRestart", atMs: atMs + 20, session: 3, ...workloadRef(plan) };
    const change = plan.kind === "ReplicaSet" ? kubectl.scale(atMs + 20, 3, workloadRef(plan), 0) : restart;
    return {
      faults: [{ kind: "partition", atMs, on, side: [process], direction: "in", durationMs }],
      workload: [isSet ? kubectl.delete(atMs + 20, 3, pod) : change],
    };
  });
};

/** An object is deleted a second time during its deletion, with another grace period or propagation. */
const deletedTwice: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context),
    plan: anyWorkload(context, "StatefulSet", "Deployment", "ReplicaSet", "DaemonSet"),
    ordinal: fc.integer({ min: 0, max: 1 }),
    first: fc.constantFrom(3, 5, 20),
    second: fc.constantFrom(1, 10, 30),
    propagations: fc.tuple(propagation, propagation),
    afterMs: fc.integer({ min: 10, max: 900 }),
    deletesOwner: fc.boolean(),
  }).map(({ atMs, plan, ordinal, first, second, propagations, afterMs, deletesOwner }) => {
    const ref = objectRef("pods", plan.namespace, `${plan.name}-${ordinal}`);
    const pod = { kind: "delete", ...ref, wait: false } as const;
    const all = { kind: "delete", ...workloadRef(plan) } as const;
    const ofPod = [
      { ...pod, atMs, session: 1, gracePeriodSeconds: first },
      { ...pod, atMs: atMs + afterMs, session: 2, gracePeriodSeconds: second },
    ];
    const ofOwner = [
      { ...all, atMs, session: 1, propagation: propagations[0], wait: false },
      { ...all, atMs: atMs + afterMs, session: 2, propagation: propagations[1], wait: false },
    ];
    return { workload: plan.kind === "StatefulSet" && !deletesOwner ? ofPod : ofOwner };
  });

/** Several ReplicaSets select the same pods without an owner. Exactly one of them must adopt each pod. */
const competingOwners: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 10_000),
    owners: fc.integer({ min: 2, max: 3 }),
    orphans: fc.integer({ min: 1, max: 3 }),
    lagMs: fc.constantFrom(0, 0, 500, 2000),
    durationMs: fc.integer({ min: 3000, max: 9000 }),
  }).map(({ atMs, owners, orphans, lagMs, durationMs }) => {
    const labels = { app: "contested" };
    const spec = { terminationGracePeriodSeconds: 1, containers: [{ name: "app", image: IMAGES.v1 }] };
    const numbered = (count: number) => Array.from({ length: count }, (_, i) => i + 1);
    const pod = (i: number) => manifest("v1", "Pod", "default", `orphan-${i}`, { metadata: { labels }, spec });
    const set = (i: number, replicas: number) =>
      manifest("apps/v1", "ReplicaSet", "default", `rival-${i}`, {
        metadata: { labels },
        spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
      });
    const at = { kind: "apply", manifests: [] } as const;
    const workload: ClusterOperation[] = [
      { ...at, atMs, session: 1, objects: numbered(owners).map((i) => set(i, 0)) },
      ...numbered(orphans).map((i) => ({ ...at, atMs: atMs + 1500, session: i - 1, objects: [pod(i)] })),
      ...numbered(owners).map((i) => ({ ...at, atMs: atMs + 1500, session: i - 1, objects: [set(i, 1)] })),
      ...numbered(owners).map((i) =>
        kubectl.delete(atMs + durationMs, 1, objectRef("replicasets", "default", `rival-${i}`)),
      ),
    ];
    const faults: Fault[] =
      lagMs === 0 ? [] : [{ kind: "clog", atMs: atMs + 1500, durationMs: lagMs, from: "api", to: "managerLeader" }];
    return { faults, workload };
  });

/** A user replaces a workload several times with different replica counts, while its controller works on it. */
const repeatedReplace: EpisodeGenerator = (context) =>
  drawEpisode({
    atMs: episodeStart(context),
    plan: anyWorkload(context, "Deployment", "StatefulSet", "ReplicaSet", "DaemonSet"),
    replicas: fc.integer({ min: 1, max: 5 }),
    image: fc.constantFrom(IMAGES.v1, IMAGES.v2),
    times: fc.integer({ min: 1, max: 4 }),
    everyMs: fc.constantFrom(50, 400, 2000),
  }).map(({ atMs, plan, replicas, image, times, everyMs }) => ({
    workload: Array.from({ length: times }, (_, i): ClusterOperation => {
      const [object] = manifestsOf({ ...plan, image, replicas: replicas + (i % 2) });
      return { kind: "replace", atMs: atMs + i * everyMs, session: 2, object: object! };
    }),
  }));

/** Nodes are drained while watch events are late, so that controllers compute disruption budgets from stale pods. */
const drainWithStaleCache: EpisodeGenerator = (context) => {
  const { cast } = context;
  return drawEpisode({
    atMs: episodeStart(context, 10_000),
    node: anyNode(context),
    other: anyNode(context),
    lags: listOf(fc.integer({ min: 0, max: 3000 }), 1, 3),
    lagMs: fc.constantFrom(100, 300, 1000),
    durationMs: fc.integer({ min: 3000, max: 12_000 }),
  }).map(({ atMs, node, other, lags, lagMs, durationMs }) => {
    const drain = { kind: "drain", gracePeriodSeconds: -1, timeoutMs: 60_000 } as const;
    const workload: ClusterOperation[] = [
      { ...drain, atMs, session: 1, node },
      { kind: "uncordon", atMs: atMs + durationMs, session: 2, node },
    ];
    if (other !== node)
      workload.push(
        { ...drain, atMs: atMs + 100, session: 0, node: other },
        { kind: "uncordon", atMs: atMs + Math.floor(durationMs / 2), session: 3, node: other },
      );
    const faults = lags.flatMap((afterMs) =>
      cast.apiServers.map(
        (from): Fault => ({ kind: "clog", atMs: atMs + afterMs, durationMs: lagMs, from, to: "managerLeader" }),
      ),
    );
    return { workload, faults };
  });
};

/** Generates one of several episodes with stale caches. */
export const staleCaches: EpisodeGenerator = (context) =>
  fc.oneof(
    movesToStaleServer(context),
    drainedAndRestarted(context),
    drainWithStaleCache(context),
    writesUnseen(context),
  );

/** Generates one of several episodes in which two parties make conflicting changes to the same objects. */
export const conflictingWrites: EpisodeGenerator = (context) =>
  fc.oneof(deletedTwice(context), competingOwners(context), repeatedReplace(context));
