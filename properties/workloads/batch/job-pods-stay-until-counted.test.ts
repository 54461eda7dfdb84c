import { expect, test } from "vitest";
import { jobPodsStayUntilCounted } from "./job-pods-stay-until-counted.ts";
import { conditions, jobOf, jobPodOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(jobPodsStayUntilCounted, "job");
const done = jobPodOf("a", { exitCode: 0 });
const listed = jobOf({}, { uncountedTerminatedPods: { succeeded: ["Pod-a"] } });

test("holds after the status has listed the pod", () => {
  expect(story().sees(jobOf(), done).writes(listed, listed.status).told(listed).untracks(done).violated).toBeNull();
});

test("violated if that write had no answer, or the pod still runs", () => {
  expect(story().sees(jobOf(), done).writes(listed, listed.status).untracks(done).violated).toMatch(/not recorded/);
  expect(story().sees(jobOf(), jobPodOf("a")).untracks(done).violated).toMatch(/has not finished/);
});

test("only the pod of a Job that has finished is an orphan", () => {
  const orphan = (job: object) => new SyncStory(jobPodsStayUntilCounted, "job", "orphan:default/a").sees(job, done);
  expect(orphan(jobOf({}, { conditions: conditions("Complete") })).untracks(done).violated).toBeNull();
  expect(orphan(jobOf()).untracks(done).violated).toMatch(/for an orphan/);
});

test("a Job that fails records its unfinished pods too", () => {
  const untracked = (condition: string, failed: string[]) => {
    const job = jobOf({}, { conditions: conditions(condition), uncountedTerminatedPods: { failed } });
    return story().sees(job, jobPodOf("a")).untracks(done).violated;
  };
  expect(untracked("FailureTarget", ["Pod-a"])).toBeNull();
  expect(untracked("FailureTarget", [])).toMatch(/not recorded/);
  expect(untracked("SuccessCriteriaMet", [])).toBeNull();
});
