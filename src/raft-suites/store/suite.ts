import { CLIENT_NOTES } from "../../../models/client/index.ts";
import type { StoreWorldTypes } from "../../../models/client/types.ts";
import { RAFT_NOTES } from "../../../models/raft/index.ts";
import { STORE_NOTES } from "../../../models/store/index.ts";
import type { StoreRequest } from "../../../models/store/types.ts";
import { storeProperties } from "../../../properties/store/index.ts";
import { standardProfiles } from "../../engine/generators/profiles.ts";
import type { SuiteOf } from "../../engine/harness/suite/suite.ts";
import type { World } from "../../engine/simulator/world.ts";
import { quorumExemption } from "../members/raft-members.ts";
import { storeScenario } from "./arbitrary.ts";
import { StoreNarrator } from "./narrator.ts";
import { ALL_KEYS, performOperation } from "./requests.ts";
import { isClientId, type StoreScenario, StoreScenarioSchema } from "./scenario.ts";
import { simplerOperations, simplerScenarios } from "./simplify.ts";
import { membersOf, storeSystem } from "./system.ts";
import { findRealPart, findScenarioError } from "./validation.ts";

/**
 * After the faults have been healed, the simulator polls the store until it has recovered. On one in this many polls,
 * the clients send puts and a read to test that the store makes progress.
 */
const PROBE_POLLS = 10;

/** A replicated store and its clients, with every fault of the simulator. */
export const storeSuite: SuiteOf<StoreWorldTypes, StoreScenario> = {
  name: "store",
  basedOn: "store",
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
  rules: [...RAFT_NOTES.filter(isReachable), ...STORE_NOTES, ...CLIENT_NOTES],
  subject: { name: "store", paths: ["models/store/", "models/client/"], rules: ["store/", "client/"] },
  notes: { system: storeSystem, names: [...RAFT_NOTES, ...STORE_NOTES, ...CLIENT_NOTES] },
  arbitrary: storeScenario,
  contradiction: (scenario) => findRealPart(scenario) ?? findScenarioError(scenario),
  system: storeSystem,
  perform: performOperation,
  probe(world, poll) {
    if (poll % PROBE_POLLS === 0) probe(world, `probe${poll}`);
  },
  excuse: (world) => quorumExemption(membersOf(world.processes)),
  narrator: () => new StoreNarrator(),
  simplify: simplerScenarios,
  simplifyOperation: simplerOperations,
};

/**
 * Whether the store suite can reach this Raft rule. Some rules are unreachable because all members are permanently
 * voters, and a member proposes only as leader. The raft suite covers those rules.
 */
function isReachable(rule: string): boolean {
  const others = ["election/not-promotable", "proposal/not-leader", "transfer/refused", "transfer/timeout-now-ignored"];
  return !rule.startsWith("configuration/") && !others.includes(rule);
}

/**
 * Probes that the store makes progress: submits a put from each running client, and a linearizable read of all keys.
 */
function probe(world: World<StoreWorldTypes>, id: string): void {
  const clients = world.processes.filter((process) => isClientId(process.id) && process.status === "up");
  const call = (client: string, name: string, request: StoreRequest) =>
    world.request(client, `${id}.${name}`, { kind: "call", session: 0, request, endpoint: null });
  for (const { id: client } of clients)
    call(client, client, { kind: "put", key: "probe", value: `${id}.${client}`, lease: 0, prevKv: false });
  const options = { limit: 0, revision: 0, serializable: false, keysOnly: false, countOnly: false };
  if (clients.length > 0) call(clients[0]!.id, "all", { kind: "range", ...ALL_KEYS, ...options });
}
