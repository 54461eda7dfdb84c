import type { Micros, ProcessId, RequestId } from "../../../models/kernel/index.ts";
import type { Workload } from "../../api/clients/operations.ts";
import { combineMonitors } from "../../engine/checkers/shared-monitor.ts";
import type { Observer } from "../../engine/simulator/system.ts";
import type { ProgramTypes } from "../sandbox/node/machine.ts";

/** A request that is older than this, such as one for a stream of events, keeps no run going. */
const PATIENCE_US = 10_000_000;

/** The same workload, whose clients also count as busy while a program works on a request. */
export function waitingForAnswers(workload: Workload<ProgramTypes>): Workload<ProgramTypes> {
  return {
    ...workload,
    clients(world, scenario) {
      const clients = workload.clients!(world, scenario);
      const open = new Map<RequestId, { readonly host: ProcessId; readonly atUs: Micros }>();
      const tracker: Observer<ProgramTypes> = {
        onRequest: ({ id: host }, id, body) => void ("look" in body || open.set(id, { host, atUs: world.now })),
        onReply: (_process, id) => void open.delete(id),
        onCrash(process) {
          for (const [id, { host }] of open) if (host === process.id) open.delete(id);
        },
      };
      return {
        ...clients,
        ...combineMonitors(clients, tracker),
        isBusy: () => clients.isBusy() || [...open.values()].some(({ atUs }) => world.now - atUs < PATIENCE_US),
      };
    },
  };
}
