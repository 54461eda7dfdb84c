import { describe, expect, test } from "vitest";
import { sampleSize } from "../../../test/long-cases.ts";
import { sampleArbitrary } from "../../engine/harness/suite/fast-check.ts";
import { validate } from "../../engine/harness/suite/schema.ts";
import { raftScenario } from "./arbitrary.ts";
import { type RaftScenario, RaftScenarioSchema } from "./scenario.ts";
import { simplerSystems } from "./simplify.ts";
import { raftSuite } from "./suite.ts";

function scenario(parts: Readonly<Record<string, unknown>>): RaftScenario {
  const checked = validate(RaftScenarioSchema, { suite: "raft", phases: { chaosMs: 100 }, ...parts });
  if (checked.kind === "flawed") throw new Error(JSON.stringify(checked.errors));
  return checked.value;
}

/** The candidate with these numbers of voters, learners and spares. */
function withMembers(from: RaftScenario, voters: number, learners: number, spares: number): RaftScenario {
  const found = [...simplerSystems(from)].find(
    ({ system }) => system.voters === voters && system.learners === learners && system.spares === spares,
  );
  return found!;
}

/** m1 to m3 are voters, m4 and m5 learners, m6 is a spare. */
const CLUSTER = { system: { voters: 3, learners: 2, spares: 1 } };

describe("fewer members", () => {
  test("the greatest simplification comes first, and none adds members", () => {
    const counts = [...simplerSystems(scenario({ system: { voters: 5, learners: 2, spares: 1 } }))]
      .map(({ system: { voters, learners, spares } }) => `${voters}+${learners}+${spares}`)
      .filter((count) => count !== "5+2+1");
    expect(counts).toEqual(["1+2+1", "2+2+1", "3+2+1", "5+0+1", "5+1+1", "5+2+0"]);
  });

  test("members keep their number within their group", () => {
    const before = scenario({
      ...CLUSTER,
      workload: ["m1", "m4", "m5", "m6", "leader"].map((to, i) => ({ kind: "read", atMs: i, to })),
    });
    const to = (after: RaftScenario) => after.workload.map((operation) => operation.to);
    expect(to(withMembers(before, 1, 2, 1))).toEqual(["m1", "m2", "m3", "m4", "leader"]);
    expect(to(withMembers(before, 3, 1, 1))).toEqual(["m1", "m4", "m5", "leader"]);
    expect(to(withMembers(before, 3, 0, 1))).toEqual(["m1", "m4", "leader"]);
    expect(to(withMembers(before, 3, 2, 0))).toEqual(["m1", "m4", "m5", "leader"]);
  });

  test("actions on missing members are left out, unless they name others, too", () => {
    const target = { atMs: 1, downMs: 5 };
    const before = scenario({
      ...CLUSTER,
      workload: [
        { kind: "transferLeadership", atMs: 1, target: "m3" },
        { kind: "changeMembership", atMs: 2, changes: [{ kind: "demoteVoter", member: "m3" }] },
        {
          kind: "changeMembership",
          atMs: 3,
          changes: [
            { kind: "demoteVoter", member: "m3" },
            { kind: "promoteLearner", member: "m4" },
          ],
        },
        { kind: "propose", atMs: 4, command: "m3" },
      ],
      faults: [
        { kind: "kill", target: "m2", ...target },
        { kind: "kill", target: "m1", ...target },
        { kind: "kill", target: "self", ...target, on: { effect: "send", process: "m3" } },
        { kind: "kill", target: "self", ...target, on: { effect: "send", process: "m5", detail: "requestVote" } },
        { kind: "partition", side: ["m1", "m2", "leader"], durationMs: 5 },
        { kind: "partition", side: ["m2", "m3"], durationMs: 5 },
        { kind: "link", from: "m1", to: "m3", durationMs: 5 },
        { kind: "link", from: "m6", to: "m5", durationMs: 5, loss: 0.5 },
        { kind: "storm", durationMs: 5 },
      ],
      phases: { chaosMs: 100, stayDown: ["m2", "m4"] },
    });
    const { workload, faults, phases } = withMembers(before, 1, 2, 1);
    expect(workload).toEqual([
      { ...before.workload[2], changes: [{ kind: "promoteLearner", member: "m2" }] },
      before.workload[3],
    ]);
    expect(faults).toMatchObject([
      { kind: "kill", target: "m1" },
      { kind: "kill", target: "self", on: { effect: "send", process: "m3", detail: "requestVote" } },
      { kind: "partition", side: ["m1", "leader"] },
      { kind: "link", from: "m4", to: "m3", loss: 0.5 },
      { kind: "storm" },
    ]);
    expect(phases.stayDown).toEqual(["m2"]);
  });

  test("settings of one member follow it", () => {
    const overrides = { m1: { preVote: false }, m3: { preVote: false }, m4: { checkQuorum: false } };
    const before = scenario({ system: { ...CLUSTER.system, overrides } });
    expect(withMembers(before, 1, 2, 1).system.overrides).toEqual({
      m1: { preVote: false },
      m2: { checkQuorum: false },
    });
  });
});

describe("switches at their defaults", () => {
  test("all at once first, then one at a time; election timeouts only with the rest", () => {
    const before = scenario({
      system: {
        voters: 1,
        config: { preVote: false, snapshotEntries: 5, heartbeatIntervalMs: 20, electionTimeoutMs: 200 },
      },
    });
    const configs = [...simplerSystems(before)].map(({ system }) => system.config);
    const { config } = before.system;
    const defaults = scenario({ system: { voters: 1 } }).system.config;
    expect(configs).toEqual([defaults, { ...config, preVote: true }, { ...config, snapshotEntries: 0 }]);
  });

  test("all members have the same settings", () => {
    const before = scenario({ system: { voters: 1, overrides: { m1: { preVote: false } } } });
    expect([...simplerSystems(before)][0]!.system.overrides).toEqual({});
  });
});

test("a simpler scenario fits the schema, names no missing member, and is no larger", () => {
  const arbitrary = raftScenario(raftSuite.profiles.quick!);
  for (let index = 0; index < sampleSize({ quick: 4, full: 60 }); index++) {
    const before = sampleArbitrary(arbitrary, 2, index);
    for (const after of simplerSystems(before)) {
      expect(validate(RaftScenarioSchema, after)).toEqual({ kind: "fits", value: after });
      const error = raftSuite.contradiction(after);
      // Some switch may need the others. The shrinker checks each candidate, and drops such a scenario.
      if (error !== null) expect(error.path[0]).toBe("system");
      expect(after.workload.length + after.faults.length).toBeLessThanOrEqual(
        before.workload.length + before.faults.length,
      );
    }
  }
});
