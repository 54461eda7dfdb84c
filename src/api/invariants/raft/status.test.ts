import { expect, test } from "vitest";
import { simulate } from "../../simulate.ts";
import { campaign } from "../testdata/campaign.ts";
import { type SmallRaft, smallRaft } from "../testdata/small-raft.ts";

function problemsWith(raft: unknown, ids = ["a"]): readonly string[] {
  const processes = Object.fromEntries(ids.map((id) => [id, { id, peers: ids.filter((peer) => peer !== id) }]));
  const options = { machine: smallRaft, processes, faults: [], chaosMs: 100, properties: [] };
  try {
    return campaign(simulate<SmallRaft>("status", { ...options, raft: raft as never }), 1).problems;
  } catch (error) {
    return [String(error)];
  }
}

const STATUS = { term: 1, role: "follower", log: [], commitIndex: 0 };

test.each([
  [{ ...STATUS, term: undefined }, "in the status of a, term is missing: expected an integer"],
  [{ ...STATUS, role: "LEADER" }, 'role is "LEADER": expected "leader", "candidate" or "follower"'],
  [{ ...STATUS, log: undefined }, "write raft: { withoutLog: FUNCTION }"],
  [{ ...STATUS, commitIndex: undefined }, "commitIndex is missing"],
  [{ ...STATUS, log: [{ term: 1, data: 5 }] }, 'log[0] has the field "data": map each entry to { term, command }'],
  [
    {
      ...STATUS,
      log: [
        { term: 1, index: 4 },
        { term: 1, index: 6 },
      ],
    },
    "log[1].index is 6: expected 5",
  ],
  [{ ...STATUS, log: [null] }, "log[0] is null"],
  ["leader", 'the whole value is "leader"'],
  [undefined, "has returned no status for any process"],
  [null, "has returned no status for any process"],
])("the status %j is refused", (status, message) => {
  const [problem] = problemsWith(() => status);
  expect(problem).toMatch(/ConditionError: "raft": /);
  expect(problem).toContain(message);
});

test.each([[3], [{ withoutlog: () => null }], [async () => null]])("the option %o is refused", (raft) => {
  expect(problemsWith(raft)).toEqual([expect.stringMatching(/raft: expected a function|"raft" is async/)]);
});

test("without a log, elections are checked, and nothing about logs is claimed", () => {
  const raft = { withoutLog: () => ({ term: 1, role: "leader" as const }) };
  expect(problemsWith(raft, ["a", "b", "c"])).toEqual(["raft-election-safety in run 0: a and b both lead term 1"]);
  const { properties } = simulate<SmallRaft>("x", { machine: smallRaft, processes: {}, raft, properties: [] });
  expect(properties.map(({ id }) => id).join()).not.toMatch(/log|commit|append|completeness/);
});

test("a process that is no member is left out, and one without a status is waited for", () => {
  const withB = (status: unknown) => ({
    withoutLog: ({ id }: { readonly id: string }) => (id === "a" ? { term: 1, role: "leader" } : status),
  });
  expect(problemsWith(withB(null), ["a", "b"])).toEqual([]);
  expect(problemsWith(withB(undefined), ["a", "b"])).toEqual([expect.stringContaining("b has no status")]);
});
