import { existsSync } from "node:fs";
import { expect, test } from "vitest";
import { hasPath, hasRule } from "../../../engine/harness/suite/coverage-subject.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import { controlPlaneSuite } from "../control-plane/suite.ts";
import { networkSuite } from "../network/suite.ts";
import { schedulerSuite } from "../scheduler/suite.ts";
import { subjectOfComponent } from "./subjects.ts";

const SUITES = [controlPlaneSuite, schedulerSuite, networkSuite] as unknown as readonly AnySuite[];
const NOTES = SUITES.flatMap(({ notes }) => notes!.names);

test("the subject of each suite and component names existing files and rules", () => {
  const subjects = SUITES.flatMap(({ subject, componentRuns }) => [
    subject!,
    ...Object.keys(componentRuns!.components!).map(componentRuns!.subjectOf!),
  ]);
  const stale = subjects.flatMap(({ name, paths, rules = [] }) =>
    [
      ...paths.filter((path) => !existsSync(new URL(`../../../../${path}`, import.meta.url))),
      ...rules.filter((pattern) => !NOTES.some((note) => hasRule({ name, paths, rules: [pattern] }, note))),
    ].map((pattern) => `${name}: ${pattern}`),
  );
  expect(stale, "correct these in subjects.ts").toEqual([]);
});

test("two controllers in one folder do not count each other's code", () => {
  const owners = (test: typeof hasPath, name: string) =>
    ["job", "ttl-after-finished"].filter((component) => test(subjectOfComponent(component), name));
  expect(owners(hasPath, "models/controllers/job/sync.ts")).toEqual(["job"]);
  expect(owners(hasPath, "models/controllers/job/ttl.ts")).toEqual(["ttl-after-finished"]);
  expect(owners(hasRule, "controllers/job/ttl-deleted")).toEqual(["ttl-after-finished"]);
});
