import { expect, test } from "vitest";
import type { ClusterOperation } from "../../../../cluster/scenario/operations.ts";
import type { ClusterScenario } from "../../../../cluster/scenario/scenario.ts";
import { kubectl } from "../../episode.ts";
import { EACH_MINUTE } from "../../workloads.ts";
import { withCronJobsInFaultPhase } from "./cron-phases.ts";

const cron = (name: string, schedule = EACH_MINUTE) => ({ kind: "CronJob", metadata: { name }, spec: { schedule } });

function generated(objects: readonly object[], ...workload: ClusterOperation[]) {
  const scenario = { system: { objects, config: { kubectl: { sessions: 4 } } }, workload, phases: { chaosMs: 9000 } };
  const result = withCronJobsInFaultPhase(scenario as unknown as ClusterScenario);
  return { objects: result.system.objects, added: result.workload.slice(workload.length) };
}

test("a CronJob fires within seconds, and is suspended with the end of the faults by a session that does not wait", () => {
  const drain = { kind: "drain", atMs: 0, session: 0, node: "node-1", gracePeriodSeconds: -1, timeoutMs: 0 } as const;
  const { objects, added } = generated([cron("a")], drain);
  expect(objects).toEqual([cron("a", "@every 7s")]);
  expect(added).toMatchObject([{ atMs: 9000, session: 1, name: "a", patch: { spec: { suspend: true } } }]);
});

test("a CronJob that is applied later is also suspended in that session", () => {
  expect(generated([], kubectl.apply(5000, 2, [cron("b")])).added).toMatchObject([{ session: 0 }, { session: 2 }]);
});

test("a CronJob with a schedule of its own goes on", () => {
  expect(generated([cron("a", "@hourly")])).toEqual({ objects: [cron("a", "@hourly")], added: [] });
});
