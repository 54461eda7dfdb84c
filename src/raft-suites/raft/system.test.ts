import { describe, expect, test } from "vitest";
import { simpleConfiguration } from "../../../models/raft/index.ts";
import { appendEntry, logAfter } from "../../../models/raft/log.ts";
import type { Configuration } from "../../../models/raft/types.ts";
import { runScenario } from "../../engine/harness/run/run.ts";
import { validate } from "../../engine/harness/suite/schema.ts";
import type { ProcessView } from "../../engine/simulator/system.ts";
import { World } from "../../engine/simulator/world.ts";
import { type RaftScenario, RaftScenarioSchema } from "./scenario.ts";
import { raftSuite } from "./suite.ts";
import { blockingNonVoter, canElectLeader, disruptiveServer, type RaftSuiteTypes, raftSystem } from "./system.ts";

function scenarioWith(config: object, overrides: object = {}): RaftScenario {
  const system = { voters: 3, config, overrides };
  const checked = validate(RaftScenarioSchema, { suite: "raft", system, phases: { chaosMs: 1000 } });
  if (checked.kind === "flawed") throw new Error(JSON.stringify(checked.errors));
  return checked.value;
}

/** Members with these configurations, and the commit index that each knows. */
function members(
  known: readonly (readonly [commitIndex: number, configurations: RaftSuiteTypes["state"]["configurations"]])[],
  scenario = scenarioWith({ preVote: false, checkQuorum: false }),
): ProcessView<RaftSuiteTypes>[] {
  const { seed, network, disk, clock } = scenario;
  const world = new World(raftSystem(scenario), { seed, network, disk, clock, faultKinds: [] });
  world.start();
  return world.processes.map(({ id, index, host, status, incarnation, state, durable, config }) => {
    const [commitIndex, configurations] = known[index]!;
    const changed = { ...state, commitIndex, configurations };
    return { id, index, host, status, incarnation, state: changed, durable, config };
  });
}

describe("a disruptive server", () => {
  const all: Configuration = simpleConfiguration(["m1", "m2", "m3"]);
  const first = { index: 0, configuration: all };
  const without1 = { index: 5, configuration: simpleConfiguration(["m2", "m3"]) };
  const demoted1 = { index: 5, configuration: simpleConfiguration(["m2", "m3"], ["m1"]) };
  const others = [5, [first, without1]] as const;

  test("does not have the configuration without it", () => {
    expect(disruptiveServer(members([[4, [first]], others, others]))).toBe("m1");
  });

  test("has the configuration without it, and does not know that it is committed", () => {
    expect(disruptiveServer(members([[4, [first, without1]], others, others]))).toBe("m1");
  });

  test("is not one that knows", () => {
    expect(disruptiveServer(members([others, others, others]))).toBeNull();
  });

  test("is not one whose removal is not committed, unless leaders back up by one entry at a time", () => {
    const uncommitted = [4, [first, without1]] as const;
    expect(disruptiveServer(members([[4, [first]], uncommitted, uncommitted]))).toBeNull();
    expect(disruptiveServer(members([uncommitted, uncommitted, uncommitted]))).toBeNull();
    const slow = scenarioWith({ preVote: false, checkQuorum: false, fastBackup: false });
    expect(disruptiveServer(members([uncommitted, uncommitted, uncommitted], slow))).toBe("m1");
    const unchanged = [4, [first]] as const;
    expect(disruptiveServer(members([unchanged, unchanged, unchanged], slow))).toBeNull();
  });

  test("is not one that has become a learner: it gets heartbeats", () => {
    const learner = [5, [first, demoted1]] as const;
    expect(disruptiveServer(members([[4, [first]], learner, learner]))).toBeNull();
  });

  test.each([
    ["is stopped by its own PreVote", { preVote: false, checkQuorum: false }, { m1: { preVote: true } }, null],
    [
      "is not stopped by the PreVote of others",
      { preVote: true, checkQuorum: false },
      { m1: { preVote: false } },
      "m1",
    ],
    [
      "is stopped by the CheckQuorum of others",
      { preVote: false, checkQuorum: true },
      { m1: { checkQuorum: false } },
      null,
    ],
    [
      "is not stopped by its own CheckQuorum",
      { preVote: false, checkQuorum: false },
      { m1: { checkQuorum: true } },
      "m1",
    ],
  ])("%s", (_, config, overrides, expected) => {
    const scenario = scenarioWith(config, overrides);
    expect(disruptiveServer(members([[4, [first]], others, others], scenario))).toBe(expected);
  });
});

test("a configuration without a quorum exempts a cluster only if no member can be elected", () => {
  const first = { index: 0, configuration: simpleConfiguration(["m1", "m2", "m3"]) };
  const alone = { index: 5, configuration: simpleConfiguration(["m1"]) };
  const withOnlyM1 = (known: Parameters<typeof members>[0][number]) =>
    members([known, known, known]).map((member) =>
      member.id === "m1" ? member : { ...member, status: "dead" as const },
    );
  expect(canElectLeader(withOnlyM1([0, [first]]))).toBe(false);
  expect(canElectLeader(withOnlyM1([5, [first, alone]]))).toBe(true);
});

describe("a learner whose promotion only m3 has", () => {
  const first = { index: 0, configuration: simpleConfiguration(["m1", "m2", "m3"], ["m4"]) };
  const promoted = { index: 2, configuration: simpleConfiguration(["m1", "m2", "m3", "m4"]) };
  const blockerWith = (
    lastTerms: readonly number[],
    lost: readonly string[],
    learnerLog = logAfter(2, lastTerms[3]!),
  ) => {
    const known = lastTerms.map((_, i) => [1, i === 2 ? [first, promoted] : [first]] as const);
    const scenario = scenarioWith({});
    return blockingNonVoter(
      members(known, { ...scenario, system: { ...scenario.system, learners: 1 } }).map((member, i) => ({
        ...member,
        status: lost.includes(member.id) ? "dead" : "up",
        state: { ...member.state, log: i === 3 ? learnerLog : logAfter(2, lastTerms[i]!) },
      })),
    );
  };

  test("exempts the cluster if it has the only copy of a lost leader's entry", () => {
    expect(blockerWith([3, 1, 2, 3], ["m1"])).toBe("m4");
  });

  test("exempts nothing if it ignores a promotion that is in its log, or may be in its snapshot", () => {
    for (const log of [appendEntry(logAfter(2, 2), { index: 3, term: 3 } as never), logAfter(3, 3)])
      expect(blockerWith([3, 1, 2, 3], ["m1"], log)).toBeNull();
  });

  test("exempts nothing if m3 would lose even with its vote", () => {
    expect(blockerWith([3, 1, 2, 3], ["m1", "m2"])).toBeNull();
  });

  test.each([
    ["it should vote for m3", [3, 1, 2, 1], ["m1"]],
    ["m2 has that entry too", [3, 3, 2, 3], ["m1"]],
    ["the leader returns without its entry", [1, 1, 2, 3], []],
  ])("exempts nothing if %s", (_, lastTerms, lost) => {
    expect(blockerWith(lastTerms, lost)).toBeNull();
  });
});

test("a cluster that converges needs no liveness exemption", () => {
  expect(runScenario(raftSuite, scenarioWith({})).excuse).toBeNull();
});
