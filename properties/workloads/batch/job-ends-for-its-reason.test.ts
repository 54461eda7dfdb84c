import { expect, test } from "vitest";
import { jobEndsForItsReason } from "./job-ends-for-its-reason.ts";
import { conditions, jobOf, jobPodOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(jobEndsForItsReason, "job");
const deadline = jobOf({ activeDeadlineSeconds: 5 });
const exceeded = { conditions: conditions("FailureTarget/DeadlineExceeded") };

test("holds at the deadline, and is violated before it", () => {
  expect(story().sees(deadline).idles(5).writes(deadline, exceeded).violated).toBeNull();
  expect(story().sees(deadline).idles(4).writes(deadline, exceeded).violated).toMatch(/and no reason/);
});

test("the first matching rule of a failure policy decides", () => {
  const rule = (action: string, code: number) => ({ action, onExitCodes: { operator: "In", values: [code] } });
  const job = jobOf({ podFailurePolicy: { rules: [rule("Ignore", 1), rule("FailJob", 1), rule("FailJob", 2)] } });
  const fails = (exitCode: number) =>
    story()
      .sees(job, jobPodOf("a", { exitCode }))
      .writes(job, { conditions: conditions("FailureTarget/PodFailurePolicy") });
  expect(fails(2).violated).toBeNull();
  expect(fails(1).violated).toMatch(/0 failures and no reason/);
});

test("violated if the Job finishes while a pod terminates", () => {
  const sync = story()
    .sees(deadline, jobPodOf("a", { deleting: true }))
    .idles(5);
  const failed = { conditions: conditions("Failed/DeadlineExceeded") };
  expect(sync.writes(deadline, failed).violated).toMatch(/before pod a has ended/);
});

test("a counted pod counts again only after an adoption has given its finalizer back", () => {
  const failed = jobPodOf("a", { exitCode: 1 });
  const job = jobOf({ backoffLimit: 1 }, { failed: 1 });
  const orphan = { ...failed, metadata: { ...failed.metadata, finalizers: [], ownerReferences: [] } };
  const counted = () => story().sees(job, failed).untracks(failed).told(orphan).ends();
  const fails = (sync: SyncStory) =>
    sync.writes(job, { conditions: conditions("FailureTarget/BackoffLimitExceeded") }).violated;
  expect(fails(counted())).toMatch(/1 failures and no reason/);
  const adoption = { verb: "patch", resource: "pods", name: "a", patch: { metadata: failed.metadata } };
  expect(fails(counted().sees(orphan).sends(adoption).told(failed).ends().sees(failed))).toBeNull();
  // The real controller does not notice the removal from a pod that it already knows as an orphan, which is a bug.
  const trackedOrphan = { ...failed, metadata: { ...failed.metadata, ownerReferences: [] } };
  const unnoticed = counted().sees(trackedOrphan).sees(orphan).sends(adoption).told(failed).ends().sees(failed);
  expect(fails(unnoticed)).toBeNull();
});
