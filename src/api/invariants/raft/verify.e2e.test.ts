import { expect, test } from "vitest";
import { search, suiteOf } from "../../../engine/explorer/testdata/search.ts";
import type { Bounds } from "../../../engine/explorer/types.ts";
import type { Simulation } from "../../../index.ts";
import { type Bug, type SmallRaft, smallRaft } from "../testdata/small-raft.ts";

type Options = Partial<Simulation<SmallRaft>>;

/** @param only a part of the ids of the properties to check, because most bugs break several */
function verify(bug: Bug | undefined, count: number, bounds: Partial<Bounds>, only = "", options: Options = {}) {
  const ids = ["a", "b", "c"].slice(0, count);
  const suite = suiteOf<SmallRaft>({
    machine: smallRaft,
    processes: Object.fromEntries(ids.map((id) => [id, { id, peers: ids.filter((peer) => peer !== id), bug }])),
    request: (n) => ({ n }),
    raft: ({ state }) => state,
    faults: ["partition", "clog", "crash"],
    properties: [],
    ...options,
  });
  return search({ ...suite, properties: suite.properties.filter(({ id }) => id.includes(only)) }, bounds);
}

test.each<[Bug, string, number, Partial<Bounds>]>([
  ["votes twice", "election-safety", 3, { timers: 2, messages: 2 }],
  ["drops its uncommitted entries", "leader-append-only", 2, { timers: 2, requests: 1 }],
  ["votes for any log", "leader-completeness", 3, { timers: 3, requests: 1, messages: 1 }],
  ["commits alone", "state-machine-safety", 3, { timers: 4, requests: 2, deviations: 0 }],
  ["adopts an older term", "monotonic-terms", 2, { timers: 3 }],
  ["forgets its term", "monotonic-terms", 2, { timers: 3, crashes: 1, deviations: 0 }],
  ["campaigns only once", "leader-is-elected", 2, { timers: 2 }],
  ["never backs up", "logs-converge", 2, { timers: 2, requests: 1, crashes: 1, deviations: 0 }],
])("a Raft that %s violates %s, and the correct one does not", (bug, id, count, bounds) => {
  expect([bug, undefined].map((one) => verify(one, count, bounds, id).verdict)).toEqual([`raft-${id}`, "verified"]);
});

test("all properties are verified together, and their situations are reached", () => {
  const { verdict, reached } = verify(undefined, 2, { timers: 3, requests: 1, deviations: 0 });
  expect(verdict).toBe("verified");
  for (const id of ["leader-changes", "entry-committed", "election-after-commit"])
    expect(reached).toContain(`test/raft-sometimes-${id}`);
});

test("an only voter may crash before its election or its commit is on disk", () => {
  expect(verify(undefined, 1, { timers: 3, requests: 2, crashes: 2 }).verdict).toBe("verified");
});

test.each<[Bug | undefined, number, string]>([
  [undefined, 2, "verified"],
  ["votes twice", 3, "raft-election-safety"],
  ["campaigns only once", 2, "raft-leader-is-elected"],
])("elections are judged without a log (bug: %s)", (bug, count, verdict) => {
  expect(verify(bug, count, { timers: 2 }, "", { raft: { withoutLog: ({ state }) => state } }).verdict).toBe(verdict);
});

test.each(["verified", "raft-log-matching", "raft-states-agree", "raft-snapshots-are-committed"])(
  "a status with snapshots and voters gives the verdict %s",
  (verdict) => {
    const raft: Options["raft"] = {
      snapshots: true,
      membership: true,
      status({ id, state }) {
        const { log, commitIndex: index } = state;
        const error = (property: string) => (id === "b" && verdict === `raft-${property}` ? 1 : 0);
        return {
          ...state,
          log: log.map(({ term, command }) => ({ term, command: command.n + error("log-matching") })),
          snapshot: index === 0 ? null : { index, term: log[index - 1]!.term + error("snapshots-are-committed") },
          applied: { index, state: index * error("states-agree") },
          voters: ["a", "b"],
        };
      },
    };
    expect(verify(undefined, 2, { timers: 3, requests: 1, deviations: 0 }, "", { raft }).verdict).toBe(verdict);
  },
);
