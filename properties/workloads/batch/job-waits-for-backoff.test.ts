import { expect, test } from "vitest";
import { jobWaitsForBackoff } from "./job-waits-for-backoff.ts";
import { jobOf, jobPodOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(jobWaitsForBackoff, "job");
const failed = jobPodOf("a", { exitCode: 1 });

test("the first delay counts from the end of the pod", () => {
  expect(story().sees(jobOf(), failed).idles(10).creates(jobPodOf("b")).violated).toBeNull();
  expect(story().sees(jobOf(), failed).idles(9).creates(jobPodOf("b")).violated).toMatch(/1000 ms before/);
});

test("the delay doubles with a failure after a recorded one", () => {
  const recorded = () => story().sees(jobOf(), failed).writes(jobOf(), {}).told(jobOf()).untracks(failed).told(failed);
  const again = () =>
    recorded()
      .ends()
      .sees(jobPodOf("b", { exitCode: 1, endedAt: 5 }));
  expect(again().idles(25).creates(jobPodOf("c")).violated).toBeNull();
  expect(again().idles(24).creates(jobPodOf("c")).violated).toMatch(/1000 ms before/);
});
