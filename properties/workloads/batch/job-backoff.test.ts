import { expect, test } from "vitest";
import { microsOf } from "../../cluster/objects.ts";
import { podOf } from "../../cluster/testing.ts";
import { finishTimeOf } from "./job-backoff.ts";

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
