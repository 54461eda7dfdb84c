import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { raftSuite } from "../../src/raft-suites/raft/suite.ts";
import { longTest } from "../../test/long-cases.ts";
import { describeScenarios } from "../../test/scenarios.ts";

const here = fileURLToPath(new URL(".", import.meta.url));
const named = describeScenarios(raftSuite, here, longTest);

test.each([
  ["rejoin-without-prevote", "rejoin-with-prevote", "preVote"],
  ["removed-leader-deposes-its-successors", "removed-leader-with-prevote", "preVote"],
  ["cut-off-leader-without-check-quorum", "cut-off-leader-with-check-quorum", "checkQuorum"],
  ["read-index-under-partition", "read-by-lease-under-partition", "readMode"],
  ["clock-drift-beyond-the-lease-bound", "clock-drift-within-the-lease-bound", "clockDriftBound"],
])("%s and %s differ in %s alone", (one, other, option) => {
  const withoutOption = (name: string) => {
    const { title: _title, expect: _expect, system, ...rest } = named(name).scenario;
    const { config, ...members } = system as { readonly config: Readonly<Record<string, unknown>> };
    return { ...rest, members, config: { ...config, [option]: null } };
  };
  expect(withoutOption(one)).toEqual(withoutOption(other));
  expect(named(one).scenario.system).not.toEqual(named(other).scenario.system);
});
