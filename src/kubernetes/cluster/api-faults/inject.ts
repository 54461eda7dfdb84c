import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { FAULT_LABEL } from "../../../engine/narration/faults.ts";
import { formatSeconds } from "../../../engine/reporters/format.ts";
import { noticeEvent } from "../../../engine/simulator/trace.ts";
import type { World } from "../../../engine/simulator/world.ts";
import type { ApiFaultCommand } from "./machine.ts";

/** Starts or ends an API fault in all running API servers. The servers must have been wrapped with `withApiFaults`. */
export function commandApiServers(world: World<ClusterTypes>, command: ApiFaultCommand): void {
  const { name, fault, lastsUs } = command;
  if (fault === null) world.tell(() => `the fault ${name} ends`);
  else {
    const { kind, resource = "all resources", when } = fault;
    const start = when === undefined ? "" : `, once ${fault.name ?? "an object"} is ${when}`;
    const end = lastsUs === undefined ? "" : `, within ${formatSeconds(lastsUs / 1e6)}`;
    world.tell(() => `${FAULT_LABEL} ${kind} for ${resource}${start}${end}`, noticeEvent({ kind: "suiteFault" }));
  }
  for (const { id, config, status } of world.processes)
    if (config.kind === "apiServer" && status === "up") world.request(id, name, command as never);
}
