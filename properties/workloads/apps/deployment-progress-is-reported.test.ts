import { expect, test } from "vitest";
import type { Loose } from "../../cluster/testing.ts";
import { deploymentProgressIsReported } from "./deployment-progress-is-reported.ts";
import { SyncStory, web } from "./testing.ts";

const status = (reason: string, second: number, readyReplicas = 0) => ({
  replicas: 3,
  readyReplicas,
  conditions: [{ type: "Progressing", reason, lastUpdateTime: `2026-01-01T00:00:0${second}Z` }],
});

function reported(second: number, next: Loose, spec: Loose = {}): string | null {
  const owner = web("Deployment", { progressDeadlineSeconds: 5, ...spec }, { status: status("ReplicaSetUpdated", 0) });
  return new SyncStory(deploymentProgressIsReported, owner).after(second).updates({ ...owner, status: next }).violated;
}

test("a timeout comes after the deadline, and not in a pause", () => {
  expect(reported(6, status("ProgressDeadlineExceeded", 6))).toBeNull();
  expect(reported(4, status("ProgressDeadlineExceeded", 4))).toMatch(/1000 ms early/);
  expect(reported(6, status("ProgressDeadlineExceeded", 6), { paused: true })).toMatch(/pause/);
});

test("progress extends the deadline, and nothing else does", () => {
  expect(reported(3, status("ReplicaSetUpdated", 3, 1))).toBeNull();
  expect(reported(3, status("ReplicaSetUpdated", 0, 1))).toMatch(/does not report the progress/);
  expect(reported(3, status("ReplicaSetUpdated", 3))).toMatch(/nothing has progressed/);
  expect(reported(3, status("NewReplicaSetAvailable", 3, 3))).toMatch(/not all replicas/);
});
