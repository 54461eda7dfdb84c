import { expect, test } from "vitest";
import { scenarioOf } from "../../../../engine/harness/campaign/campaign.ts";
import { runScenario } from "../../../../engine/harness/run/run.ts";
import type { ClusterScenario } from "../../../cluster/scenario/scenario.ts";
import { topologyOf } from "../../../cluster/system/process-ids.ts";
import { controlPlaneSuite } from "../../control-plane/suite.ts";

test("about one cluster in five is highly available, and its store fails over during a rollout", () => {
  const plan = { seed: 1, profile: controlPlaneSuite.profiles["quick"]! };
  const available = Array.from(
    { length: 100 },
    (_, run) => scenarioOf(controlPlaneSuite, plan, run) as ClusterScenario,
  ).filter(({ system }) => system.masters > 1 && topologyOf(system).members.length === 3);
  expect(available.length).toBeGreaterThan(12);
  expect(available.length).toBeLessThan(30);
  const situation = "apiserver/sometimes/store-failover-during-a-rollout";
  expect(available.some((scenario) => runScenario(controlPlaneSuite, scenario).reached.includes(situation))).toBe(true);
});
