import * as Schema from "effect/Schema";
import type { Node } from "../../../../models/machinery/kinds/index.ts";
import { decode, described, numberIn } from "../../../engine/harness/suite/schema.ts";
import { TargetNames } from "../../../engine/simulator/fault-fields.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { Cluster } from "./cluster.ts";
import { isControlPlane, zoneOf } from "./nodes.ts";

function kind<Fields extends Schema.Struct.Fields>(
  description: string,
  fields: Fields,
  faults: (fields: Schema.Struct<Fields>["Type"], cluster: Cluster) => readonly Fault[],
) {
  return { schema: described(Schema.Struct(fields), description), faults };
}

/**
 * Placeholder times for a simulator fault. They are ignored, because the driver decides when a fault begins and ends.
 */
const LASTING = { atMs: 0, durationMs: 0 };

/**
 * The named faults of a cluster, each with the faults of the simulator that it stands for. A new entry here is a new
 * kind for `Cluster.inject` and for the Fault objects of `serve`.
 */
export const CLUSTER_FAULTS = {
  nodeLost: kind("The power of a node fails.", { node: Schema.String }, ({ node }, cluster) => [
    powerFailure(cluster, node),
  ]),
  zoneLost: kind("The power of all nodes of a zone fails.", { zone: Schema.String }, ({ zone }, cluster) =>
    nodesIn(cluster, zone).map((node) => powerFailure(cluster, node)),
  ),
  nodeCutOff: kind("A node keeps running, but reaches no other host.", { node: Schema.String }, ({ node }, cluster) => [
    { kind: "partition", ...LASTING, side: hostTargets(cluster, node), direction: "both" },
  ]),
  cut: kind(
    "Two sides do not reach each other.",
    {
      between: described(TargetNames, "Nodes, processes such as api-1, control-plane, or clients: everybody outside."),
      and: described(TargetNames, "The other side, named in the same way."),
    },
    ({ between, and }, cluster) => {
      const groups = [between, and].map((names) => names.flatMap((name) => targetsNamed(cluster, name)));
      return [{ kind: "partial", ...LASTING, groups }];
    },
  ),
  processDown: kind(
    "A process is killed, and its host stays up.",
    { process: described(Schema.String, "A process such as api-1, or a role such as managerLeader.") },
    ({ process }, cluster) =>
      targetsNamed(cluster, process).map((target) => ({ kind: "kill", atMs: 0, target, downMs: 0 })),
  ),
  slowDisk: kind(
    "The disks of etcd are slow.",
    { milliseconds: described(numberIn(0, 3_600_000), "How much longer each fsync takes.") },
    ({ milliseconds: syncMs }, { world }) =>
      world.processes
        .filter(({ config }) => config.kind === "member")
        .map(({ id }) => ({ kind: "slowDisk", ...LASTING, target: id, syncMs })),
  ),
};

/** Maps each kind of fault that `Cluster.inject` accepts, such as `nodeLost`, to the type of its parameters. */
export type ClusterFaults = {
  readonly [Kind in keyof typeof CLUSTER_FAULTS]: (typeof CLUSTER_FAULTS)[Kind]["schema"]["Type"];
};

/** Thrown if a fault names a node, zone or process that the cluster does not have. */
export class UnknownTargetError extends Error {}

/** Translates a named fault into faults of the simulator. Throws if its kind, a field or a target is unknown. */
export function simulatorFaultsOf(cluster: Cluster, name: keyof ClusterFaults, fields: unknown): readonly Fault[] {
  if (!Object.hasOwn(CLUSTER_FAULTS, name))
    throw new Error(`there is no fault ${JSON.stringify(name)}: expected one of ${list(Object.keys(CLUSTER_FAULTS))}`);
  const { schema, faults } = CLUSTER_FAULTS[name];
  return faults(decode(schema, fields, `the fault ${name}`) as never, cluster);
}

function powerFailure(cluster: Cluster, node: string): Fault {
  return { kind: "crash", atMs: 0, target: hostTargets(cluster, node)[0]!, downMs: 0, torn: false };
}

/**
 * Returns the target names to use in a simulator fault so that it hits the given node or control plane host. Throws
 * UnknownTargetError if the cluster has no such host.
 */
function hostTargets(cluster: Cluster, name: string): readonly string[] {
  const { world } = cluster;
  const hosts = world.processes.filter((process) => process.config.kind === "kubelet" || isControlPlane(process));
  const known = [...cluster.objects("nodes").map(({ metadata }) => metadata.name), ...hosts.map(({ host }) => host)];
  if (!known.includes(name))
    throw new UnknownTargetError(`there is no node ${JSON.stringify(name)}: expected one of ${list(known)}`);
  // A user's node may have the name of a process or a role, such as `m1`, which the simulator would prefer.
  const own = world.resolve(name) === null ? [] : world.processes.filter(({ host }) => host === name);
  return own.length === 0 ? [name] : own.map(({ id }) => id);
}

function nodesIn(cluster: Cluster, zone: string): readonly string[] {
  const nodes = cluster.objects<Node>("nodes");
  const found = nodes.filter((node) => zoneOf(node) === zone).map(({ metadata }) => metadata.name);
  if (found.length > 0) return found;
  const zones = list(nodes.map(zoneOf).sort());
  throw new UnknownTargetError(`no node is in the zone ${JSON.stringify(zone)}: expected one of ${zones}`);
}

function targetsNamed(cluster: Cluster, name: string): readonly string[] {
  const { world } = cluster;
  if (name === "control-plane") return world.processes.filter(isControlPlane).map(({ id }) => id);
  if (world.resolveAll(name).length > 0 || cluster.objects("nodes").some(({ metadata }) => metadata.name === name))
    return [name];
  const names = list(world.processes.flatMap(({ id, host }) => [host, id]));
  throw new UnknownTargetError(`nothing is called ${JSON.stringify(name)}: expected control-plane, ${names}`);
}

function list(names: readonly string[]): string {
  return [...new Set(names)].join(", ");
}
