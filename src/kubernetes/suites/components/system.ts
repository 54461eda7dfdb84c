/** The processes of a component run. */
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { type Machine, NO_EFFECTS } from "../../../../models/kernel/index.ts";
import type { ProcessSpec, System } from "../../../engine/simulator/system.ts";
import type { ClusterScenario } from "../../cluster/scenario/scenario.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { stubApi } from "../../cluster/system/stub-api.ts";
import type { ClusterSuite } from "../shared/suite-base.ts";
import type { Component } from "./component.ts";
import { storingApi } from "./storing-api.ts";

const SCHEDULER_NAME = "scheduler";
export const SCHEDULING_QUEUE_NAME = "scheduling-queue";
const PROXY_NAME = "proxy";

/** Whether a scenario has neither operations nor faults. */
export function isUndisturbed({ workload, faults }: ClusterScenario): boolean {
  return workload.length === 0 && faults.length === 0;
}

/**
 * Returns the system of a component run. A manager with one controller, the scheduler, or the proxy of the first node
 * with its clients, gets the storing API and kubectl. An undisturbed scenario of `scheduler` tests only its first
 * decisions. It gets a stub that serves fixed objects, because the scheduler's own cache already shows those decisions.
 */
export function componentSystem(
  name: string,
  component: Omit<Component, "inputs">,
  suite: ClusterSuite,
  scenario: ClusterScenario,
): System<ClusterTypes> {
  if (component.system !== undefined) return component.system(scenario, suite.system);
  const objects = scenario.system.objects.map(asKubeObject);
  const size = { masters: 1, nodes: name === PROXY_NAME ? Math.max(1, scenario.system.nodes) : 0 };
  const whole = suite.system({ ...scenario, system: { ...scenario.system, ...size, objects: [] } });
  const member = whole.processes.map(({ config }) => config).find((config) => config.kind === "member")!;
  const proxy = whole.processes.find(({ config }) => config.kind === "proxy");
  const runsScheduler = name === SCHEDULER_NAME || name === SCHEDULING_QUEUE_NAME;
  const processes = whole.processes.flatMap((process): ProcessSpec<ClusterTypes>[] => {
    const { config } = process;
    if (name === SCHEDULER_NAME && isUndisturbed(scenario)) {
      if (config.kind !== "apiServer") return config.kind === "scheduler" ? [process] : [];
      return [{ ...process, machine: stubApi(objects) as unknown as Machine<ClusterTypes> }];
    }
    switch (config.kind) {
      case "apiServer": {
        // Only a connection between two hosts can be refused.
        const host = scenario.faults.some(({ kind }) => kind === "refuse") ? process.id : process.host;
        return [{ ...process, host, machine: storingApi(objects, member, config.ringEventsMax) }];
      }
      case "scheduler":
        return runsScheduler ? [process] : [];
      case "controllerManager": {
        if (name === PROXY_NAME || runsScheduler) return [];
        const settings = { [name]: { ...component.settings, ...config.settings[name] } };
        return [{ ...process, config: { ...config, controllers: [name], settings } }];
      }
      case "runtime":
        return [{ ...process, machine: answering(process.machine) }];
      case "trafficClient": {
        const networks = config.networks.filter(({ id }) => id === proxy!.id);
        return networks.length === 0 ? [] : [{ ...process, config: { ...config, networks } }];
      }
      default:
        return config.kind === "kubectl" || process === proxy ? [process] : [];
    }
  });
  return { ...whole, processes };
}

/** Returns a runtime that only answers packets, as if a pod listened at every address. */
function answering(runtime: Machine<ClusterTypes>): Machine<ClusterTypes> {
  return {
    boot: (...given) => ({ state: runtime.boot(...given).state, effects: NO_EFFECTS }),
    step(state, input) {
      if (input.kind !== "receive" || input.message.kind !== "netDeliver") return { state, effects: NO_EFFECTS };
      const { packet, client, address } = input.message;
      const message = { kind: "netDelivered", packet, client, outcome: "answered", pod: "", peer: address } as const;
      return { state, effects: [{ kind: "send", to: input.from, message }] };
    },
    disk: runtime.disk,
  };
}
