import { expect, test } from "vitest";
import { jobDeletesSurplusPods } from "./job-deletes-surplus-pods.ts";
import { jobOf, jobPodOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(jobDeletesSurplusPods, "job");
const running = jobPodOf("a");
const pending = jobPodOf("b", { phase: "Pending" });
const seen = (spec: object) => story().sees(jobOf(spec), running, pending);

test("holds for the least advanced surplus pod, and for any pod of a Job that fails", () => {
  expect(seen({ parallelism: 1 }).untracks(pending).told(pending).deletes(pending).violated).toBeNull();
  expect(seen({ activeDeadlineSeconds: 0 }).deletes(running).violated).toBeNull();
});

test("violated by a needed pod, the wrong one, or one that keeps its finalizer", () => {
  expect(seen({}).untracks(pending).told(pending).deletes(pending).violated).toMatch(/but the Job wants 2/);
  expect(seen({ parallelism: 1 }).untracks(running).told(running).deletes(running).violated).toMatch(/keeps b/);
  expect(seen({ suspend: true }).deletes(running).violated).toMatch(/will count as failed/);
});

test("of two ready pods, the one that got ready later goes first", () => {
  const readyAt = (name: string, second: number) =>
    jobPodOf(name, {
      status: { conditions: [{ type: "Ready", status: "True", lastTransitionTime: `2026-01-01T00:00:0${second}Z` }] },
    });
  const early = readyAt("early", 1);
  const late = readyAt("late", 2);
  const deleted = (pod: typeof early) =>
    story()
      .sees(jobOf({ parallelism: 1 }), early, late)
      .untracks(pod)
      .told(pod)
      .deletes(pod).violated;
  expect(deleted(late)).toBeNull();
  expect(deleted(early)).toMatch(/keeps late/);
});

test("the surplus pods may be deleted in any order", () => {
  const ready = jobPodOf("c", {
    status: { conditions: [{ type: "Ready", status: "True", lastTransitionTime: "2026-01-01T00:00:00Z" }] },
  });
  const first = (pod: typeof ready) =>
    story()
      .sees(jobOf({ parallelism: 1 }), running, pending, ready)
      .untracks(pod)
      .told(pod)
      .deletes(pod).violated;
  expect(first(running)).toBeNull();
  expect(first(ready)).toMatch(/which is less advanced/);
});
