import type { EndpointSlice, Node, Pod } from "../../../../models/machinery/kinds/index.ts";
import { hasBackends } from "./ingress.ts";
import { isNodeReady } from "./nodes.ts";
import { type EntryPoint, slicesOf } from "./reachability.ts";
import { podHealth, type Tone, toneOfShare } from "./status.ts";

/** The health of a service, node or pod. `gone` means that it no longer exists. */
export type HealthLevel = Tone | "gone";

/** The status of a service, node or pod at one moment. */
export interface Status {
  readonly kind: "service" | "node" | "pod";
  readonly name: string;
  readonly tone: HealthLevel;
  readonly text: string;
}

/** The status of a service, node or pod over time, as a list of changes that each apply from `atSeconds` on. */
export interface StatusSeries extends Pick<Status, "kind" | "name"> {
  readonly changes: readonly (Pick<Status, "tone" | "text"> & { readonly atSeconds: number })[];
}

/** The statuses of the services, nodes and pods of a cluster over time. */
export interface StatusHistory {
  readonly untilSeconds: number;
  /** The series of the services, nodes and pods whose status changed. The others are omitted. */
  readonly tracks: readonly StatusSeries[];
  /** The number of services, nodes and pods whose status never changed. */
  readonly unchanged: number;
}

/** Samples the statuses in a cluster repeatedly, and records their changes. */
export class StatusRecorder {
  readonly #tracks = new Map<string, StatusSeries & { readonly changes: StatusSeries["changes"][number][] }>();

  take(atSeconds: number, statuses: readonly Status[]): void {
    const missing = new Set(this.#tracks.keys());
    for (const { kind, name, tone, text } of statuses) {
      const key = `${kind} ${name}`;
      missing.delete(key);
      const track = this.#tracks.getOrInsert(key, { kind, name, changes: [] });
      const last = track.changes.at(-1);
      if (last?.tone !== tone || last.text !== text) track.changes.push({ atSeconds, tone, text });
    }
    for (const key of missing) {
      const { changes } = this.#tracks.get(key)!;
      if (changes.at(-1)!.tone !== "gone") changes.push({ atSeconds, tone: "gone", text: "gone" });
    }
  }

  film(untilSeconds: number): StatusHistory {
    const all = [...this.#tracks.values()];
    const first = Math.min(...all.map(({ changes }) => changes[0]!.atSeconds));
    const tracks = all.filter(({ changes }) => changes.length > 1 || changes[0]!.atSeconds > first);
    return { untilSeconds, tracks, unchanged: all.length - tracks.length };
  }
}

/**
 * Returns the status of a node.
 *
 * @param hasPower whether the node is actually reachable. The API reports a lost node only after a delay
 */
export function nodeStatusOf(node: Node, hasPower: boolean): Status {
  const { name } = node.metadata;
  const cordoned = node.spec?.unschedulable === true ? ", cordoned" : "";
  const isReady = isNodeReady(node);
  if (!hasPower) return { kind: "node", name, tone: "bad", text: isReady ? "lost, still called ready" : "lost" };
  const tone = isReady ? (cordoned === "" ? "good" : "part") : "bad";
  return { kind: "node", name, tone, text: `${isReady ? "ready" : "not ready"}${cordoned}` };
}

/**
 * Returns the status of a pod.
 *
 * @param runs whether the pod's programs are actually running, on a reachable node
 */
export function podStatusOf(pod: Pod, runs: boolean): Status {
  const { name, namespace = "default", deletionTimestamp } = pod.metadata;
  const { nodeName = "" } = pod.spec;
  const as = (tone: HealthLevel, text: string): Status => ({
    kind: "pod",
    name: `${namespace}/${name}`,
    tone,
    text: nodeName === "" ? text : `${text} on ${nodeName}`,
  });
  if (deletionTimestamp !== undefined) return as("leaving", "is being deleted");
  const health = podHealth(pod);
  if (health === "ready") return runs ? as("good", "ready") : as("bad", "does not run, still called ready");
  if (health !== "unready") return as("gone", health === "failed" ? "has failed" : "has ended");
  return nodeName === "" ? as("bad", "waits for a node") : as("part", "not ready");
}

/**
 * Returns the status of a Service, or of an Ingress, which has no endpoints of its own.
 *
 * @param answeredShare the share of requests that get an answer, or null if no requests are sent
 */
export function serviceStatusOf(
  entryPoint: EntryPoint,
  slices: readonly EndpointSlice[],
  answeredShare: number | null,
): Status {
  const { namespace = "default", name } = entryPoint.metadata;
  const endpoints = slicesOf(entryPoint, slices).flatMap((slice) => slice.endpoints ?? []);
  const ready = endpoints.filter(({ conditions }) => conditions?.ready !== false).length;
  const listed = `${ready} of ${endpoints.length} endpoints ready`;
  const share = answeredShare ?? (endpoints.length === 0 ? 0 : ready / endpoints.length);
  const tone = toneOfShare(share);
  const some = share >= 1 ? "all" : `${Math.round(share * 100)} % of`;
  const answers = share > 0 ? `${some} requests answered` : "no answer";
  if (hasBackends(entryPoint))
    return { kind: "service", name: `${entryPoint.kind} ${namespace}/${name}`, tone, text: answers };
  const text = answeredShare === null ? listed : `${answers}; ${listed}`;
  return { kind: "service", name: `${namespace}/${name}`, tone, text };
}
