import { CLIENT_NOTES } from "../../../models/client/index.ts";
import type { StoreWorldTypes } from "../../../models/client/types.ts";
import { RAFT_NOTES } from "../../../models/raft/index.ts";
import { STORE_NOTES } from "../../../models/store/index.ts";
import type { StoreRequest } from "../../../models/store/types.ts";
import { storeProperties } from "../../../properties/store/index.ts";
import { quorumExemption } from "../../cluster/etcd/raft-members.ts";
import type { SuiteOf } from "../../harness/suite.ts";
import type { World } from "../../simulator/world.ts";
import { standardProfiles } from "../shared/profiles.ts";
import { storeScenario } from "./arbitrary.ts";
import { StoreNarrator } from "./narrator.ts";
import { ALL_KEYS, performOperation } from "./requests.ts";
import { isClientId, type StoreScenario, StoreScenarioSchema } from "./scenario.ts";
import { simplerOperations, simplerScenarios } from "./simplify.ts";
import { membersOf, storeSystem } from "./system.ts";
import { findScenarioError } from "./validation.ts";

/** How many polls apart the clients make probes after the heal. */
const PROBE_POLLS = 10;

/** A replicated store and its clients, with every fault of the simulator. */
export const storeSuite: SuiteOf<StoreWorldTypes, StoreScenario> = {
  name: "store",
  summary: "an etcd-like store on Raft and its clients: transactions, leases, watches, compaction",
  schema: StoreScenarioSchema,
  profiles: standardProfiles(
    { start: 60, smoke: 400, quick: 1500, ci: 5000, long: 50_000 },
    {
      small: { chaosMsMax: 20_000, operationsMax: 40, faultsMax: 6, episodesMax: 6 },
      ci: { chaosMsMax: 30_000, operationsMax: 60, faultsMax: 12, episodesMax: 8 },
      long: { chaosMsMax: 60_000, operationsMax: 200, faultsMax: 40, episodesMax: 20 },
    },
  ),
  properties: storeProperties,
  // No operation changes the membership.
  rules: [...RAFT_NOTES.filter((name) => !name.startsWith("configuration/")), ...STORE_NOTES, ...CLIENT_NOTES],
  arbitrary: storeScenario,
  contradiction: findScenarioError,
  system: storeSystem,
  perform: performOperation,
  probe(world, poll) {
    if (poll % PROBE_POLLS === 0) probe(world, `probe${poll}`);
  },
  excuse: (world) => quorumExemption(membersOf(world.processes)) ?? lostEndpoint(world),
  narrator: () => new StoreNarrator(),
  simplify: simplerScenarios,
  simplifyOperation: simplerOperations,
};

/** Why a client's work cannot end, or null: it must ask a certain member, which is lost or cut off permanently. */
function lostEndpoint({ processes }: World<StoreWorldTypes>): string | null {
  const lost = new Set(processes.filter(({ status, apart }) => status === "dead" || apart).map(({ id }) => id));
  for (const { id, status, state } of lost.size === 0 ? [] : processes) {
    if (status !== "up" || state.kind !== "client") continue;
    for (const { work, queue } of state.sessions)
      for (const request of [...(work === null ? [] : [work.request]), ...queue.map((queued) => queued.request)])
        if (request.kind === "call" && request.endpoint !== null && lost.has(request.endpoint))
          return `a client may only ask a member that is permanently lost: ${id} waits for ${request.endpoint}`;
  }
  return null;
}

/** A put by each client, and a linearizable read of everything. */
function probe(world: World<StoreWorldTypes>, id: string): void {
  const clients = world.processes.filter((process) => isClientId(process.id) && process.status === "up");
  const call = (client: string, name: string, request: StoreRequest) =>
    world.request(client, `${id}.${name}`, { kind: "call", session: 0, request, endpoint: null });
  for (const { id: client } of clients)
    call(client, client, { kind: "put", key: "probe", value: `${id}.${client}`, lease: 0, prevKv: false });
  const options = { limit: 0, revision: 0, serializable: false, keysOnly: false, countOnly: false };
  if (clients.length > 0) call(clients[0]!.id, "all", { kind: "range", ...ALL_KEYS, ...options });
}
