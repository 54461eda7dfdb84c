import type { KubeObject, Node } from "../../../../models/machinery/kinds/index.ts";
import type { Fault } from "../../../simulator/faults.ts";
import type { ServedCluster } from "../cluster.ts";
import type { FaultSpec } from "./schemas.ts";

const ZONE = "topology.kubernetes.io/zone";

/** A Fault that asks for something that the cluster does not have. */
export class UnknownTargetError extends Error {}

/**
 * The faults of the simulator that a Fault stands for.
 *
 * @throws Unknown
 */
export function toSimulatorFaults(cluster: ServedCluster, spec: FaultSpec): readonly Fault[] {
  const { nodeLost, zoneLost, cut, slowDisk, simulated } = spec;
  if (nodeLost !== undefined) return [powerFailure(nodeNamed(cluster, nodeLost.node))];
  if (zoneLost !== undefined) return nodesOf(cluster, zoneLost.zone).map(powerFailure);
  if (cut !== undefined) {
    const groups = [cut.between, cut.and].map((names) => names.flatMap((name) => processesOf(cluster, name)));
    return [{ kind: "partial", atMs: 0, durationMs: 0, groups }];
  }
  if (slowDisk !== undefined)
    return membersOf(cluster).map((target) => ({
      kind: "slowDisk",
      atMs: 0,
      durationMs: 0,
      target,
      syncMs: slowDisk.milliseconds,
    }));
  return simulated === undefined ? [] : [simulated];
}

function powerFailure(target: string): Fault {
  return { kind: "crash", atMs: 0, downMs: 0, target, torn: false };
}

function nodeNamed(cluster: ServedCluster, name: string): string {
  const names = hostsOf(cluster);
  if (names.includes(name)) return name;
  throw new UnknownTargetError(`there is no node ${JSON.stringify(name)}: expected one of ${names.join(", ")}`);
}

function hostsOf({ processes }: ServedCluster): readonly string[] {
  return processes.flatMap(({ host, config }) => (config.kind === "kubelet" ? [host] : []));
}

function nodesOf(cluster: ServedCluster, zone: string): readonly string[] {
  const zoneOf = ({ metadata }: KubeObject) => metadata.labels?.[ZONE] ?? "";
  const nodes = cluster.objects<Node>("nodes");
  const found = nodes.filter((node) => zoneOf(node) === zone).map(({ metadata }) => metadata.name);
  if (found.length > 0) return found;
  const zones = [...new Set(nodes.map(zoneOf))].sort();
  throw new UnknownTargetError(`no node is in the zone ${JSON.stringify(zone)}: expected one of ${zones.join(", ")}`);
}

function membersOf({ processes }: ServedCluster): readonly string[] {
  return processes.filter(({ config }) => config.kind === "member").map(({ id }) => id);
}

const OF_CONTROL_PLANE = ["member", "apiServer", "controllerManager", "scheduler"];

function processesOf({ processes, world }: ServedCluster, name: string): readonly string[] {
  if (name === "control-plane")
    return processes.filter(({ config }) => OF_CONTROL_PLANE.includes(config.kind)).map(({ id }) => id);
  const found = world.resolveAll(name).map(({ id }) => id);
  if (found.length > 0) return found;
  const names = [...new Set(world.processes.flatMap(({ id, host }) => [host, id]))];
  throw new UnknownTargetError(
    `nothing is called ${JSON.stringify(name)}: expected control-plane, ${names.join(", ")}`,
  );
}
