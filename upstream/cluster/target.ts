import type { Node, Pod } from "../../models/machinery/kinds/index.ts";
import type { Pair } from "./pairs.ts";

const ZONE = "topology.kubernetes.io/zone";

/** The names of the nodes that an incident affects: where the workload has its first pod, in the order of names of nodes. */
export function affectedNodes({ incident, at }: Pair, nodes: readonly Node[], pods: readonly Pod[]): readonly string[] {
  const names = nodes.map(({ metadata }) => metadata.name).sort();
  if (incident === "nodes-upgraded") return names;
  if (!/^(node|zone)-/.test(incident)) return [];
  const app = at.split(" ")[1];
  const first = names.find((name) =>
    pods.some(({ metadata, spec }) => metadata.labels?.["app"] === app && spec.nodeName === name),
  );
  if (incident !== "zone-lost") return first === undefined ? [] : [first];
  const zoneOf = (name: string) => nodes.find(({ metadata }) => metadata.name === name)?.metadata.labels?.[ZONE];
  return names.filter((name) => zoneOf(name) === zoneOf(first!));
}
