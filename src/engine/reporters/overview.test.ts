import { expect, test } from "vitest";
import { SUITES } from "../../entries/built-in-suites.ts";
import { decideVerdict } from "../harness/verdict/verdict.ts";
import { invariantsOf } from "./invariants.ts";
import { SAMPLE_HOLDS, SAMPLE_SUITE } from "./sample.ts";
import * as text from "./text.ts";

const suites = SUITES.map(({ name, properties }) => ({ ...SAMPLE_HOLDS.suites[0]!, suite: name, properties }));
const RESULT = { ...SAMPLE_HOLDS, suites };

test("five suites fit one screen, with the invariants by name", () => {
  const rendered = text.renderText(RESULT, text.NO_COLORS, { width: 80, page: "reports/campaign.html" });
  const lines = rendered.split("\n");
  expect(lines.length).toBeLessThanOrEqual(22);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(lines.filter((line) => /^ {2}\S+ +HOLDS /.test(line))).toHaveLength(5);
  for (const name of ["One leader per term", "No committed write is lost", "Convergence to the desired state"])
    expect(rendered).toContain(`✓ ${name}`);
  expect(rendered).toContain("Campaign page: reports/campaign.html");
  expect(rendered).not.toContain("etcd#12345");
  expect(text.renderText(RESULT, text.NO_COLORS, { verbose: true })).toContain("etcd#12345");
});

test("the invariants name only properties that exist", () => {
  const ids = SUITES.flatMap(({ properties }) => properties.map(({ id }) => id));
  expect(ids).toEqual(expect.arrayContaining(invariantsOf(RESULT).flatMap(({ properties }) => properties)));
});

test("an invariant has no check mark if its suite is violated or undecided", () => {
  const [raft, store, cluster] = suites;
  const changed = [{ ...raft!, violations: SAMPLE_SUITE.violations }, store!, { ...cluster!, runs: 0, corpus: 0 }];
  const verdicts = invariantsOf(decideVerdict({ ...RESULT, suites: changed })).map(({ verdict }) => verdict);
  expect(verdicts).toEqual(["violated", "unknown", "unknown"]);
});
