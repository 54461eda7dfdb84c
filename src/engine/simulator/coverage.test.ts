import { describe, expect, test } from "vitest";
import { RuleCoverage } from "./coverage.ts";

describe("RuleCoverage", () => {
  test("counts a rule in the columns of all active faults, or under `none`", () => {
    const coverage = new RuleCoverage(["crash", "pause"]);
    coverage.hit("vote");
    coverage.change("crash", 1);
    coverage.hit("vote");
    coverage.change("pause", 1);
    coverage.hit("vote");
    coverage.hit("append");
    coverage.change("crash", -1);
    coverage.hit("append");
    coverage.change("pause", -1);
    coverage.hit("append");
    expect(coverage.columns).toEqual(["none", "crash", "pause"]);
    expect(coverage.table()).toEqual({ vote: [1, 2, 1], append: [1, 1, 2] });
  });

  test("a kind of fault is active until its last fault ends", () => {
    const coverage = new RuleCoverage(["crash"]);
    coverage.change("crash", 1);
    coverage.change("crash", 1);
    coverage.change("crash", -1);
    coverage.hit("rule");
    expect(coverage.table()).toEqual({ rule: [0, 1] });
  });

  test("ignores a kind of fault without a column", () => {
    const coverage = new RuleCoverage(["crash"]);
    coverage.change("flood", 1);
    coverage.hit("rule");
    expect(coverage.table()).toEqual({ rule: [1, 0] });
  });

  test("sorts its rows by name", () => {
    const coverage = new RuleCoverage([]);
    for (const row of ["c", "a", "b"]) coverage.hit(row);
    expect(Object.keys(coverage.table())).toEqual(["a", "b", "c"]);
  });
});
