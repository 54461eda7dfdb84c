/**
 * Defines the suite `raft`. A suite gives the engine all that it needs to test one system: the processes, a generator of
 * scenarios, the properties, and the code that turns the operations of a scenario into requests.
 */
import { RAFT_NOTES } from "../../../models/raft/index.ts";
import { consistentReplies, consistentRepliesOfChain } from "../../../properties/raft/consistent-replies.ts";
import { raftProperties } from "../../../properties/raft/index.ts";
import { standardProfiles } from "../../engine/generators/profiles.ts";
import { requestId } from "../../engine/harness/run/run.ts";
import type { SuiteOf } from "../../engine/harness/suite/suite.ts";
import type { World } from "../../engine/simulator/world.ts";
import { quorumExemption } from "../members/raft-members.ts";
import { raftScenario } from "./arbitrary.ts";
import { RaftNarrator } from "./narrator.ts";
import { raftRounds } from "./rounds.ts";
import { type RaftOperation, type RaftScenario, RaftScenarioSchema, requestsOf } from "./scenario.ts";
import { simplerSystems } from "./simplify.ts";
import { raftWorlds } from "./small-worlds/index.ts";
import { blockingNonVoter, canElectLeader, disruptiveServer, type RaftSuiteTypes, raftSystem } from "./system.ts";
import { findScenarioError } from "./validation.ts";

/** The number of polls from one probe to the next. */
const PROBE_POLLS = 5;

/** The suite without the further searches, one of which is built from it. */
const timedSuite: SuiteOf<RaftSuiteTypes, RaftScenario> = {
  name: "raft",
  basedOn: "raft",
  summary: "Raft with pre-vote, joint consensus, learners, snapshots and linearizable reads",
  schema: RaftScenarioSchema,
  profiles: standardProfiles(
    { start: 150, smoke: 2000, quick: 6000, ci: 10_000, long: 100_000 },
    {
      small: { chaosMsMax: 20_000, operationsMax: 20, faultsMax: 6, episodesMax: 4 },
      ci: { chaosMsMax: 30_000, operationsMax: 40, faultsMax: 12, episodesMax: 6 },
      long: { chaosMsMax: 120_000, operationsMax: 200, faultsMax: 40, episodesMax: 20 },
    },
  ),
  // The members of this suite run the application `chain`, so the results of their replies can be checked too.
  properties: raftProperties.map((one) => (one === consistentReplies ? consistentRepliesOfChain : one)),
  // Each rule of the model emits a named note. Coverage counts the notes, and faults can wait for them.
  rules: RAFT_NOTES,
  subject: { name: "raft", paths: ["models/raft/"] },
  notes: { system: raftSystem, names: RAFT_NOTES },
  arbitrary: raftScenario,
  contradiction: findScenarioError,
  system: raftSystem,
  perform,
  probe,
  // A run need not converge if it has a liveness exemption, such as a lost quorum.
  excuse: findExemption,
  narrator: () => new RaftNarrator(),
  simplify: simplerSystems,
};

/** Raft alone, with every fault of the simulator that can affect it. */
export const raftSuite: SuiteOf<RaftSuiteTypes, RaftScenario> = {
  ...timedSuite,
  rounds: raftRounds,
  smallWorlds: raftWorlds(timedSuite),
};

/**
 * Sends the requests of an operation to its member.
 *
 * @param self the member that has reached the point for which the operation was waiting, or null
 */
function perform(world: World<RaftSuiteTypes>, operation: RaftOperation, index: number, self: string | null): void {
  const to = operation.to === "self" ? self : world.resolve(operation.to)?.id;
  if (to === undefined || to === null) {
    world.skipOperation(index, `there is no ${operation.to}`);
    return;
  }
  for (const [number, request] of requestsOf(operation).entries()) world.request(to, requestId(index, number), request);
}

/**
 * Proposes an entry after the heal, to test that the cluster makes progress. That entry would also commit those that a
 * leader has forgotten, so a quiet run calls this function only once the earlier work is done.
 */
function probe(world: World<RaftSuiteTypes>, poll: number): void {
  if (poll % PROBE_POLLS !== 0) return;
  const leader = world.resolve("leader");
  if (leader !== null) world.request(leader.id, `probe${poll}`, { kind: "propose", command: `probe${poll}` });
}

/** Returns the reason why even a correct Raft cannot converge in this state, or null if it must. */
function findExemption({ processes }: World<RaftSuiteTypes>): string | null {
  const lostQuorum = quorumExemption(processes);
  if (lostQuorum !== null && !canElectLeader(processes)) return lostQuorum;
  const blocking = blockingNonVoter(processes);
  if (blocking !== null) return `no member can be elected: ${blocking} refuses a needed vote, and may not campaign`;
  const removed = disruptiveServer(processes);
  if (removed !== null) return `a removed member deposes every leader: ${removed} does not know that it was removed`;
  return null;
}
