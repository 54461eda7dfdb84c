/** The store suite on real members. */

import { CLIENT_NOTES } from "../../models/client/index.ts";
import type { StoreWorldTypes } from "../../models/client/types.ts";
import { takesPart } from "../../properties/raft/quorum.ts";
import { isClient } from "../../properties/store/store-property.ts";
import { remark } from "../engine/checkers/remarks.ts";
import { standardProfiles } from "../engine/generators/profiles.ts";
import type { RealFields } from "../engine/harness/edits/variant.ts";
import type { World } from "../engine/simulator/world.ts";
import { ALL_KEYS } from "../raft-suites/store/requests.ts";
import { changesMembership } from "../raft-suites/store/scenario.ts";
import { storeSuite } from "../raft-suites/store/suite.ts";
import { findScenarioError } from "../raft-suites/store/validation.ts";
import { callCluster, performChange } from "./cluster-calls.ts";
import { realStoreRuns } from "./generator.ts";
import { NOTES } from "./member.ts";
import { membershipIn } from "./membership.ts";
import { activeMembers, lackOfQuorum, listingVoters } from "./membership-properties.ts";
import { RealStoreNarrator } from "./narrator.ts";
import { CONTENT_PROBE, consequencesOf, REAL_STORE_PROPERTIES } from "./properties.ts";
import { findUnfitPart, UNFIT_FAULTS } from "./scenarios.ts";
import { SLOW_SHRINKING } from "./shrinking.ts";
import { type MemberProgram, realStoreSystem } from "./system.ts";

const CONTENT_POLLS = 10;

/** @param origin the source of the program, as reports name it */
export function realStoreSuite(
  program: MemberProgram,
  origin: string,
): typeof storeSuite & Pick<RealFields, "unfitProperties"> {
  const { name, summary, schema, simplify, simplifyOperation } = storeSuite;
  const unfit = storeSuite.properties.filter(({ id }) => !REAL_STORE_PROPERTIES.some((one) => one.id === id));
  const unchecked = unfit.filter(({ kind }) => kind !== "sometimes").map(({ id }) => id);
  const mixes = new Map<string, ReturnType<typeof realStoreRuns>>();
  const suite: ReturnType<typeof realStoreSuite> = {
    name,
    summary,
    schema,
    simplify,
    simplifyOperation: simplifyOperation!,
    campaign: [
      remark(
        "components/real",
        "the members of etcd",
        `The members are ${origin}, and the clients are models. Faults do not include ${UNFIT_FAULTS.join(", ")}. The named scenarios and failures of the models are left out`,
      ),
    ],
    leftOut: [`${unchecked.length} properties of the model`],
    binaries: { etcd: program.hash },
    profiles: standardProfiles(
      { start: 10, smoke: 60, quick: 150, ci: 500, long: 5000 },
      {
        small: { chaosMsMax: 8000, operationsMax: 40, faultsMax: 6, episodesMax: 4 },
        ci: { chaosMsMax: 15_000, operationsMax: 60, faultsMax: 8, episodesMax: 6 },
        long: { chaosMsMax: 30_000, operationsMax: 120, faultsMax: 20, episodesMax: 12 },
      },
    ),
    properties: REAL_STORE_PROPERTIES,
    unfitProperties: unfit.map(({ id }) => id),
    rules: [...NOTES.keys(), ...CLIENT_NOTES],
    slowShrinking: SLOW_SHRINKING,
    arbitrary: (profile, _given, campaign) =>
      mixes.getOrInsertComputed(JSON.stringify(profile), () => realStoreRuns(suite, profile)).arbitrary(campaign),
    consequencesOf,
    contradiction: (scenario) => findScenarioError(scenario) ?? findUnfitPart(scenario),
    system: (scenario) => realStoreSystem(program, scenario),
    perform: (world, operation, ...rest) =>
      changesMembership(operation)
        ? performChange(world, operation, ...rest)
        : storeSuite.perform(world, operation, ...rest),
    excuse: ({ processes }) => lackOfQuorum(processes),
    probe(world, poll) {
      storeSuite.probe(world, poll);
      if (poll % CONTENT_POLLS !== 0) return;
      readContents(world, poll);
      for (const id of listingVoters(world.processes)) callCluster(world, id, `members${poll}.${id}`, null);
    },
    remarks: () => [remark("properties/not-for-real", unchecked, "they have not been adapted to real members")],
    narrator: () => new RealStoreNarrator(),
  };
  return suite;
}

/** Asks each member for all keys, because only answers show the content of a real member. */
function readContents(world: World<StoreWorldTypes>, poll: number): void {
  const client = world.processes.findLast((process) => isClient(process) && takesPart(process));
  if (client === undefined) return;
  const range = {
    kind: "range",
    ...ALL_KEYS,
    limit: 0,
    revision: 0,
    keysOnly: false,
    countOnly: false,
  } as const;
  for (const { id } of activeMembers(world.processes)) {
    // A learner refuses linearizable reads.
    const request = { ...range, serializable: membershipIn(world.processes).current.learners.includes(id) };
    world.request(client.id, `${CONTENT_PROBE}${poll}.${id}`, { kind: "call", session: 0, request, endpoint: id });
  }
}
