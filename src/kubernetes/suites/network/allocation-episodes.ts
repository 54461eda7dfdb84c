import { weighted } from "../../../engine/generators/arbitrary.ts";
import { outage } from "../../../engine/generators/episode.ts";
import { fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import {
  drawEpisode,
  type EpisodeGenerator,
  episodeStart,
  kubectl,
  nodeRef,
  objectRef,
  podRef,
} from "../shared/episode.ts";
import { heldRequests } from "../shared/features/batch/disturbances.ts";
import type { NetworkEpisodeContext } from "./services.ts";

/**
 * The prefix of the cluster IPs that Services request explicitly in the tests of address allocation. No other generated
 * Service chooses the cluster IPs and node ports of these tests.
 */
const ADDRESS_PREFIX = "10.96.0.";
const FIRST_ADDRESS = 200;
const FIRST_PORT = 30_200;

type Type = "ClusterIP" | "NodePort" | "LoadBalancer";

function manifest(name: string, app: string, type: Type, clusterIP: string, nodePort: number) {
  const spec = {
    type,
    selector: { app },
    ...(type === "LoadBalancer" ? { externalTrafficPolicy: "Local" } : {}),
    ...(clusterIP === "" ? {} : { clusterIP }),
    ports: [{ name: "tcp", port: 80, ...(nodePort === 0 || type === "ClusterIP" ? {} : { nodePort }) }],
  };
  return { apiVersion: "v1", kind: "Service", metadata: { name, namespace: "default" }, spec };
}

function remove(atMs: number, session: number, name: string): ClusterOperation {
  return kubectl.delete(atMs, session, objectRef("services", "default", name));
}

/** Several services ask for the same address and port at once. When the first is deleted, another asks for them. */
export const competingServices: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 8000, 4000),
    app: fc.constantFrom(...context.backends.map(({ name }) => name)),
    offset: fc.integer({ min: 0, max: 9 }),
    type: fc.constantFrom<Type[]>("ClusterIP", "NodePort", "LoadBalancer"),
    apartMs: fc.constantFrom(0, 1, 5, 50),
    afterMs: fc.constantFrom(1, 200, 3000),
    count: fc.integer({ min: 2, max: 3 }),
  }).map(({ atMs, app, offset, type, apartMs, afterMs, count }) => {
    const clusterIP = `${ADDRESS_PREFIX}${FIRST_ADDRESS + offset}`;
    const service = (name: string) => manifest(`r${offset}-${name}`, app, type, clusterIP, FIRST_PORT + offset);
    const workload = Array.from({ length: count }, (_, i) => kubectl.create(atMs + i * apartMs, i, [service(`${i}`)]));
    const later = atMs + count * apartMs + 1500;
    return {
      workload: [...workload, remove(later, 0, `r${offset}-0`), kubectl.create(later + afterMs, 1, [service("late")])],
    };
  });

/** Many services are created and deleted, while an API server that allocates their addresses restarts. */
export const serviceChurn: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 8000, 4000),
    app: fc.constantFrom(...context.backends.map(({ name }) => name)),
    type: fc.constantFrom<Type[]>("ClusterIP", "NodePort", "LoadBalancer"),
    count: fc.integer({ min: 2, max: 6 }),
    everyMs: fc.constantFrom(1, 20, 300),
    staysMs: fc.constantFrom(1, 400, 5000),
    isKilled: weighted([3, true], [1, false]),
    note: fc.constantFrom("taken-for-a-service", "taken-for-a-service", "released"),
    nth: fc.integer({ min: 1, max: 2 }),
    downMs: fc.constantFrom(20, 300, 3000),
  }).map(({ atMs, app, type, count, everyMs, staysMs, isKilled, note, nth, downMs }) => {
    const names = Array.from({ length: count }, (_, i) => `c${atMs}-${i}`);
    const on = { effect: "note", detail: `apiserver/allocation/${note}`, nth, edge: "after" } as const;
    const faults = isKilled ? [outage("kill", { atMs, on }, "self", downMs)] : [];
    return {
      faults,
      workload: [
        ...names.map((name, i) => kubectl.create(atMs + i * everyMs, i % 3, [manifest(name, app, type, "", 0)])),
        ...names.map((name, i) => remove(atMs + count * everyMs + staysMs + i * everyMs, i % 3, name)),
      ],
    };
  });

/** The controller manager gives a node its block, but the write to the store or the store's answer is lost. */
export const blockPatchFails: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    nth: fc.integer({ min: 1, max: context.cast.nodes.length }),
    isAnswer: weighted([3, true], [1, false]),
  }).map(({ nth, isAnswer }) => {
    const on = { effect: "note", detail: "controllers/node-ipam/block-allocated", nth, edge: "after" } as const;
    const { apiServers, members } = context.cast;
    const faults = apiServers.flatMap((server) =>
      members.map((member): Fault => {
        const [from, to] = isAnswer ? [member, server] : [server, member];
        return { kind: "link", atMs: 0, on, durationMs: 60, from, to, loss: 1 };
      }),
    );
    return { faults };
  });

/**
 * A Node without a kubelet is deleted while a request about its address block is delayed, perhaps until the request
 * times out. Another Node may take its name for a while.
 */
export const transientNode: EpisodeGenerator<NetworkEpisodeContext> = (context) =>
  drawEpisode({
    atMs: episodeStart(context, 12_000, 4000),
    heldMs: fc.constantFrom(500, 4500),
    staysMs: fc.constantFrom(100, 100, 4200),
    isReplaced: fc.boolean(),
    holdsReads: fc.boolean(),
  }).map(({ atMs, heldMs, staysMs, isReplaced, holdsReads }) => {
    const node = { apiVersion: "v1", kind: "Node", metadata: { name: "transient" } };
    const life = (fromMs: number, forMs: number) => [
      kubectl.create(fromMs, 2, [node]),
      kubectl.delete(fromMs + forMs, 2, nodeRef("transient")),
    ];
    const hold = (request: string, durationMs: number) => heldRequests(context, request, { atMs }, durationMs);
    return {
      faults: [...hold("patch nodes", heldMs), ...(holdsReads ? hold("get nodes", heldMs + 300) : [])],
      workload: [...life(atMs + 1, staysMs), ...(isReplaced ? life(atMs + 1 + staysMs, 1500) : [])],
    };
  });

/**
 * A node joins late, or is deleted and registers again, while another controller manager takes over and has to learn
 * which node has which block of addresses. While a node is missing, a pod behind the services is replaced.
 */
export const nodeJoinsLate: EpisodeGenerator<NetworkEpisodeContext> = (context) => {
  const { nodes, kubelets } = context.cast;
  return drawEpisode({
    index: fc.integer({ min: 0, max: nodes.length - 1 }),
    isNew: weighted([3, true], [1, false]),
    missingMs: fc.constantFrom(500, 3000),
    backend: fc.constantFrom(...context.backends),
    atMs: episodeStart(context, 10_000, 4000),
    beforeMs: fc.integer({ min: -2000, max: 6000 }),
    managerMs: fc.constantFrom(0, 50, 2000, 8000),
    session: fc.integer({ min: 0, max: 3 }),
  }).map(({ index, isNew, missingMs, backend, atMs, beforeMs, managerMs, session }) => {
    const killed = Math.max(1, atMs - beforeMs);
    const faults: Fault[] =
      managerMs === 0 ? [] : [{ kind: "kill", atMs: killed, target: "managerLeader", downMs: managerMs }];
    if (!isNew)
      return {
        faults: [{ kind: "crash", atMs: 1, target: nodes[index]!, downMs: atMs, torn: false }, ...faults],
      };
    const ref = { resource: "nodes", namespace: "", name: nodes[index]! };
    return {
      faults: [...faults, { kind: "kill", atMs: atMs + missingMs, target: kubelets[index]!, downMs: 200 }],
      workload: [kubectl.delete(atMs, session, ref), kubectl.delete(atMs + 100, session, podRef(`${backend.name}-*`))],
    };
  });
};
