import { expect, test } from "vitest";
import { microsOf } from "../../cluster/objects.ts";
import { podOf } from "../../cluster/testing.ts";
import { backoffEnds, finishTimeOf } from "./job-backoff.ts";
import { JobFacts } from "./job-facts.ts";
import { jobOf } from "./testing.ts";

test("the maximum does not shorten the first delay", () => {
  const facts = new JobFacts(jobOf(), [], new Set());
  const config = { podBackoffUs: 10, podBackoffMaxUs: 5 };
  expect([1, 2].flatMap((failures) => backoffEnds(facts, { failures, lastAt: 0 }, null, config))).toEqual([10, 5]);
});

test("a pod whose regular container never started has finished when its sidecar ended", () => {
  const finishedAt = "2026-01-01T00:00:05Z";
  const pod = podOf("a", {
    phase: "Failed",
    spec: { initContainers: [{ name: "proxy", restartPolicy: "Always" }] },
    status: {
      conditions: [{ type: "Ready", status: "False", lastTransitionTime: "2026-01-01T00:00:09Z" }],
      containerStatuses: [{ name: "main", state: { waiting: {} } }],
      initContainerStatuses: [{ name: "proxy", state: { terminated: { exitCode: 1, finishedAt } } }],
    },
  });
  expect(finishTimeOf(pod)).toBe(microsOf(finishedAt));
});
