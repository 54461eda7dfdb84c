import type { EndpointSlice, Node, Pod } from "../../../../models/machinery/kinds/index.ts";
import { hasBackends } from "../../cluster/driver/ingress.ts";
import { isNodeReady } from "../../cluster/driver/nodes.ts";
import type { EntryPoint } from "../../cluster/driver/reachability.ts";
import { slicesOf } from "../../cluster/driver/reachability.ts";
import { podHealth, type Tone, toneOfShare } from "../../cluster/driver/status.ts";

/** `gone`: it no longer exists. */
export type HealthLevel = Tone | "gone";

/** How something in a cluster is at one moment. */
export interface Status {
  readonly kind: "service" | "node" | "pod";
  readonly name: string;
  readonly tone: HealthLevel;
  readonly text: string;
}

/** A service, a node or a pod over time: what it was from each of these moments on. */
export interface StatusSeries extends Pick<Status, "kind" | "name"> {
  readonly changes: readonly (Pick<Status, "tone" | "text"> & { readonly atSeconds: number })[];
}

/** The statuses of the services, nodes and pods of a cluster over time. */
export interface StatusHistory {
  readonly untilSeconds: number;
  /** Only those that have changed. */
  readonly tracks: readonly StatusSeries[];
  /** How many have not. */
  readonly unchanged: number;
}

/** Looks at a cluster again and again, and remembers changes. */
export class StatusRecorder {
  readonly #tracks = new Map<
    string,
    { kind: Status["kind"]; name: string; changes: StatusSeries["changes"][number][] }
  >();

  take(atSeconds: number, statuses: readonly Status[]): void {
    const missing = new Set(this.#tracks.keys());
    for (const { kind, name, tone, text } of statuses) {
      const key = `${kind} ${name}`;
      missing.delete(key);
      const track = this.#tracks.get(key) ?? { kind, name, changes: [] };
      this.#tracks.set(key, track);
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

/** @param hasPower whether it can be reached; what the API says of a lost node is late */
export function nodeStatusOf(node: Node, hasPower: boolean): Status {
  const { name } = node.metadata;
  const cordoned = node.spec?.unschedulable === true ? ", cordoned" : "";
  if (!hasPower)
    return { kind: "node", name, tone: "bad", text: isNodeReady(node) ? "lost, still called ready" : "lost" };
  const isReady = isNodeReady(node);
  const tone = isReady ? (cordoned === "" ? "good" : "part") : "bad";
  return { kind: "node", name, tone, text: `${isReady ? "ready" : "not ready"}${cordoned}` };
}

/** @param runs whether its programs run, on a node that can be reached */
export function podStatusOf(pod: Pod, runs: boolean): Status {
  const { name, namespace = "default", deletionTimestamp } = pod.metadata;
  const { nodeName = "" } = pod.spec;
  const as = (tone: HealthLevel, text: string): Status => ({
    ...{ kind: "pod", name: `${namespace}/${name}`, tone },
    text: nodeName === "" ? text : `${text} on ${nodeName}`,
  });
  if (deletionTimestamp !== undefined) return as("leaving", "is being deleted");
  const health = podHealth(pod);
  if (health === "ready") return runs ? as("good", "ready") : as("bad", "does not run, still called ready");
  if (health !== "unready") return as("gone", health === "failed" ? "has failed" : "has ended");
  return nodeName === "" ? as("bad", "waits for a node") : as("part", "not ready");
}

/**
 * A Service, or an Ingress, which has no endpoints of its own.
 *
 * @param answeredShare the share of requests that get an answer; null: nobody sends any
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
