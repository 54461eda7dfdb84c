/**
 * Generates restarts of kubelets, runtimes and hosts. A kubelet writes nothing to disk, so after each restart it must
 * derive the state of all its pods again.
 */

import { weighted } from "../../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../../engine/harness/suite/fast-check.ts";
import type { Fault, FaultPointSpec } from "../../../../engine/simulator/faults.ts";
import { sampleOf } from "../draws.ts";
import type { ClusterEpisodeContext } from "../episode.ts";
import { laggingServer } from "./watch-delays.ts";

/**
 * The names of the kubelet's decisions, such as `sync/container-starts`, that leave a pod in the middle of a state
 * transition. Restarts are triggered right after one of them.
 */
const RULES = [
  "sync/container-starts",
  "sync/container-starts",
  "sync/container-restarts",
  "sync/crash-loop-back-off",
  "hook/post-start",
  "hook/pre-stop",
  "probe/failed",
  "worker/terminating",
  "worker/terminating",
  "worker/terminated",
];

/** Generates a fault point at which a kubelet has just begun some work on a pod. */
export function midWork(kubelet: string): Arbitrary<FaultPointSpec> {
  return fc
    .tuple(fc.constantFrom(...RULES), fc.integer({ min: 1, max: 3 }))
    .map(([rule, nth]) => ({ process: kubelet, effect: "note", detail: `kubelet/${rule}`, nth, edge: "after" }));
}

/**
 * Generates a restart of a node's kubelet, runtime or host, either at `atMs` or in the middle of the kubelet's work
 * after that time.
 */
export function nodeRestart({ cast }: ClusterEpisodeContext, index: number, atMs: number): Arbitrary<readonly Fault[]> {
  const kubelet = cast.kubelets[index]!;
  return fc
    .record({
      kind: weighted([2, "kubelet"], [2, "staleKubelet"], [3, "runtime"], [2, "host"]),
      on: fc.option(midWork(kubelet), { freq: 2 }),
      downMs: fc.constantFrom(100, 500, 2000, 4000),
    })
    .map(({ kind, on, downMs }) => {
      const start = on === null ? { atMs } : { atMs, on };
      if (kind === "host") return [outage("crash", start, cast.nodes[index]!, downMs)];
      if (kind !== "staleKubelet")
        return [outage("kill", start, kind === "runtime" ? cast.runtimes[index]! : kubelet, downMs)];
      // The caches of the API servers lack the kubelet's last write when it lists its pods.
      const write = { atMs, on: onSend(kubelet, "apiCall patch pods/status") };
      return [
        ...cast.apiServers.flatMap((api) => laggingServer(cast, api, write, 800)),
        outage("kill", write, kubelet, 100),
      ];
    });
}

/** The calls with which a kubelet changes a pod's sandbox and containers, and how often each is interrupted. */
const CALLS = { runPodSandbox: 1, createContainer: 2, startContainer: 4, stopContainer: 2, stopPodSandbox: 1 };

/**
 * Generates a kill of a node's kubelet or runtime at every second call of each kind from `atMs` on. The next call is
 * mostly the repeated one, so the pods make progress, and each of their steps is interrupted once. A single kill would
 * seldom fall between two particular calls.
 */
export function killsAtEachStep(
  { cast }: Pick<ClusterEpisodeContext, "cast">,
  index: number,
  atMs: number,
): Arbitrary<readonly Fault[]> {
  const kubelet = cast.kubelets[index]!;
  return fc
    .tuple(
      weighted([3, kubelet], [1, cast.runtimes[index]!]),
      weighted<"before" | "after">([2, "before"], [1, "after"]),
    )
    .map(([target, edge]) =>
      Object.entries(CALLS).flatMap(([call, length]) =>
        Array.from({ length }, (_, i) =>
          outage("kill", { atMs, on: onSend(kubelet, `criCall ${call}`, 2 * i + 1, edge) }, target, 50),
        ),
      ),
    );
}

/**
 * Generates restarts on up to three nodes while their pods change. The kubelets restart once more near the end, when
 * they have old containers, and pods that were rejected or evicted.
 */
export function nodeRestarts(context: ClusterEpisodeContext): Arbitrary<readonly Fault[]> {
  const { cast, chaosMs } = context;
  const ofNode = (index: number) =>
    fc
      .tuple(
        fc.nat(chaosMs).chain((atMs) => nodeRestart(context, index, atMs)),
        fc.nat(Math.floor(chaosMs / 6)),
      )
      .map(([faults, leftMs]) => [...faults, outage("kill", { atMs: chaosMs - leftMs }, cast.kubelets[index]!, 100)]);
  return sampleOf([...cast.nodes.keys()], 3)
    .chain((indexes) => fc.tuple(...indexes.map(ofNode)))
    .map((lists) => lists.flat());
}
