import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { System } from "../../../engine/simulator/system.ts";
import { msToUs } from "../../../raft-suites/members/raft-config.ts";
import { type NetworkScenario, withoutNodeNetwork } from "../scenario/network.ts";
import { inMicros } from "../scenario/settings.ts";
import { withControllersOfWorkload } from "./optional-controllers.ts";
import { clusterSystem } from "./system.ts";
import { withNetwork } from "./with-network.ts";

/** The cluster of a scenario, with the network of its nodes and the clients of services. */
export function networkSystem(scenario: NetworkScenario): System<ClusterTypes> {
  const { config, proxy, traffic } = scenario.system;
  return withNetwork(
    clusterSystem(withControllersOfWorkload(withoutNodeNetwork(scenario))),
    {
      onNodes: traffic.onNodes.map((plan) => inMicros(plan)),
      outside: traffic.outside.map((plan) => inMicros(plan)),
      timeoutUs: msToUs(traffic.timeoutMs),
    },
    { client: inMicros(config.client), proxy: inMicros(proxy) },
  );
}
