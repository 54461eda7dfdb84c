import { RAFT_NOTES } from "../../../models/raft/index.ts";
import { consistentReplies, consistentRepliesOfChain } from "../../../properties/raft/consistent-replies.ts";
import { raftProperties } from "../../../properties/raft/index.ts";
import { standardProfiles } from "../../engine/generators/profiles.ts";
import { requestId } from "../../engine/harness/run/run.ts";
import type { SuiteOf } from "../../engine/harness/suite/suite.ts";
import type { World } from "../../engine/simulator/world.ts";
import { NameValidator, type ScenarioError } from "../members/name-checks.ts";
import { raftConfigError } from "../members/raft-config.ts";
import { quorumExemption, ROLE_NAMES } from "../members/raft-members.ts";
import { raftScenario } from "./arbitrary.ts";
import { RaftNarrator } from "./narrator.ts";
import { raftRounds } from "./rounds.ts";
import { memberIdsOf, type RaftOperation, type RaftScenario, RaftScenarioSchema, requestsOf } from "./scenario.ts";
import { simplerSystems } from "./simplify.ts";
import { raftWorlds } from "./small-worlds/index.ts";
import { blockingNonVoter, canElectLeader, disruptiveServer, type RaftSuiteTypes, raftSystem } from "./system.ts";

/**
 * After the faults have been healed, the simulator polls the cluster until it has recovered. On one in this many polls,
 * the suite proposes an entry to test that the cluster makes progress.
 */
const PROBE_POLLS = 5;

const suite: SuiteOf<RaftSuiteTypes, RaftScenario> = {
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
  properties: raftProperties.map((one) => (one === consistentReplies ? consistentRepliesOfChain : one)),
  rules: RAFT_NOTES,
  notes: { system: raftSystem, names: RAFT_NOTES },
  arbitrary: raftScenario,
  contradiction: findScenarioError,
  system: raftSystem,
  perform,
  probe(world, poll) {
    if (poll % PROBE_POLLS !== 0) return;
    const leader = world.resolve("leader");
    if (leader !== null) world.request(leader.id, `probe${poll}`, { kind: "propose", command: `probe${poll}` });
  },
  excuse(world) {
    const quorum = quorumExemption(world.processes);
    if (quorum !== null && !canElectLeader(world.processes)) return quorum;
    const blocking = blockingNonVoter(world.processes);
    if (blocking !== null) return `no member can be elected: ${blocking} refuses a needed vote, and may not campaign`;
    const disruptive = disruptiveServer(world.processes);
    return disruptive === null
      ? null
      : `a removed member deposes every leader: ${disruptive} does not know that it was removed`;
  },
  narrator: () => new RaftNarrator(),
  simplify: simplerSystems,
};

/** Raft alone, with every fault of the simulator. */
export const raftSuite: SuiteOf<RaftSuiteTypes, RaftScenario> = {
  ...suite,
  rounds: raftRounds,
  smallWorlds: raftWorlds(suite),
};

function perform(world: World<RaftSuiteTypes>, operation: RaftOperation, index: number, self: string | null): void {
  const to = operation.to === "self" ? self : world.resolve(operation.to)?.id;
  if (to === undefined || to === null) {
    world.skipOperation(index, `there is no ${operation.to}`);
    return;
  }
  for (const [number, request] of requestsOf(operation).entries()) world.request(to, requestId(index, number), request);
}

/**
 * Why a scenario that fits the schema is impossible: it names a missing member, or its timeouts contradict each other.
 */
function findScenarioError({ system, workload, faults, phases }: RaftScenario): ScenarioError | null {
  const members = new NameValidator(memberIdsOf(system));
  const names = new NameValidator([...memberIdsOf(system), ...ROLE_NAMES]);
  const inConfig = raftConfigError(system.config);
  if (inConfig !== null) return inConfig;
  for (const [i, operation] of workload.entries()) {
    const named: [string, string][] = [["to", operation.to]];
    if (operation.kind === "transferLeadership") named.push(["target", operation.target]);
    const found = names.unknownInOperation(operation, i, named);
    if (found !== null) return found;
    if (operation.kind !== "changeMembership") continue;
    for (const [j, { member }] of operation.changes.entries()) {
      const unknownMember = members.unknown(["workload", i, "changes", j, "member"], member);
      if (unknownMember !== null) return unknownMember;
    }
  }
  return (
    names.unknownInFaults(faults) ??
    members.unknownInList(["phases", "stayDown"], phases.stayDown) ??
    members.unknownInList(["phases", "stayApart"], phases.stayApart)
  );
}
