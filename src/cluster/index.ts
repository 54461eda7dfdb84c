import type { ClusterTypes } from "../../models/cluster/types.ts";
import type { RequestId } from "../../models/kernel/index.ts";
import type { KubeObject } from "../../models/machinery/kinds/index.ts";
import { decode, renderPath } from "../harness/schema.ts";
import { FAULT_KINDS } from "../simulator/faults.ts";
import { World } from "../simulator/world.ts";
import { msToUs } from "./etcd/raft-config.ts";
import { OperationSchema } from "./scenario/operations.ts";
import { type ClusterScenario, scenarioWith } from "./scenario/scenario.ts";
import type { SystemSchema } from "./scenario/schema.ts";
import { cachedObjects } from "./system/exemptions.ts";
import { KUBECTL } from "./system/process-ids.ts";
import { commandOf, type KubectlCommand } from "./system/requests.ts";
import { clusterSystem } from "./system/system.ts";
import { findScenarioError } from "./system/validation.ts";

export type * from "../../models/machinery/kinds/index.ts";

/** What a cluster is started with: the field `system` of a scenario. Every field may be left out. */
export type ClusterOptions = typeof SystemSchema.Encoded;

export type { KubectlCommand };

/** A simulated cluster that code drives. */
export class Cluster {
  /** For everything that this class has no method for: kill processes, watch steps, ask the API. */
  readonly world: World<ClusterTypes>;
  readonly #scenario: ClusterScenario;
  #commands = 0;

  /** @param world a world of this scenario that is running; left out: a new one starts */
  constructor(scenario: ClusterScenario, world?: World<ClusterTypes>) {
    this.#scenario = scenario;
    if (world === undefined) refuseContradictions(scenario);
    this.world = world ?? started(scenario);
  }

  /** A second cluster that is as this one is. What you do to one does not touch the other. */
  copy(): Cluster {
    const copy = new Cluster(this.#scenario, this.world.copy());
    copy.#commands = this.#commands;
    return copy;
  }

  /** Milliseconds since the start. */
  get nowMs(): number {
    return this.world.now / 1000;
  }

  /** Lets time pass. */
  run(ms: number): void {
    this.world.run(this.world.now + msToUs(ms));
  }

  /** Runs until the condition holds. Returns false if it does not hold within the time limit. */
  runUntil(condition: () => boolean, limitMs: number, everyMs = 100): boolean {
    const end = this.nowMs + limitMs;
    while (!condition()) {
      if (this.nowMs >= end) return false;
      this.run(everyMs);
    }
    return true;
  }

  /**
   * Gives kubectl a command. It takes effect as time passes, and observers get its answer under the id that this returns. Throws if
   * it is not a valid command.
   */
  kubectl(command: KubectlCommand): RequestId {
    const operation = decode(OperationSchema, command, "a command for kubectl");
    refuseContradictions({ ...this.#scenario, workload: [operation] });
    const { session } = operation;
    const id = `command-${++this.#commands}`;
    this.world.request(KUBECTL, id, { session, command: commandOf(operation) });
    return id;
  }

  /** The objects of a resource, such as `pods`, as the most recent API server has them. */
  objects<O extends KubeObject>(resource: string): readonly O[] {
    return cachedObjects<O>(this.world.processes, resource);
  }
}

/**
 * Starts a simulated cluster.
 *
 *     const cluster = startCluster({ nodes: 3, objects: [deployment] });
 *     cluster.run(30_000);
 *     cluster.kubectl({ kind: "scale", resource: "deployments", name: "web", replicas: 5 });
 *     cluster.run(10_000);
 *     cluster.objects<Pod>("pods").length; // 5
 *
 * The same options and calls give the same run.
 */
export function startCluster(options: ClusterOptions = {}): Cluster {
  return new Cluster(scenarioWith({ system: options }));
}

function started({ seed, system, network, disk, clock }: ClusterScenario): World<ClusterTypes> {
  const world = new World(clusterSystem(system), { seed, network, disk, clock, faultKinds: FAULT_KINDS });
  world.start();
  return world;
}

function refuseContradictions(scenario: ClusterScenario): void {
  const found = findScenarioError(scenario);
  if (found !== null) throw new Error(`${renderPath(found.path)}: ${found.message}`);
}
