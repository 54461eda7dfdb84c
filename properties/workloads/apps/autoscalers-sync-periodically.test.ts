import { expect, test } from "vitest";
import { objectOf } from "../../cluster/testing.ts";
import { autoscalersSyncPeriodically } from "./autoscalers-sync-periodically.ts";
import { SyncStory, web } from "./testing.ts";

const autoscaler = objectOf("HorizontalPodAutoscaler", "web");
const story = () => new SyncStory(autoscalersSyncPeriodically, autoscaler, [], { syncUs: 15_000_000 });

test("a new autoscaler has a timer, or waits for a worker", () => {
  expect(story().ends(15).violated).toBeNull();
  expect(story().enqueues().ends().violated).toBeNull();
  expect(story().ends().violated).toBe(
    "plans no sync for HorizontalPodAutoscaler default/web, but its period is 15000 ms",
  );
});

test("the period begins again when a sync ends, however late it was", () => {
  const synced = () => story().ends(15).after(40).gets(web("Deployment")).after(5);
  expect(synced().ends(15).violated).toBeNull();
  expect(synced().ends(16).violated).toMatch("plans a sync only after 16000 ms");
  expect(synced().dequeues().ends().violated).toMatch("plans no sync");
});

test("a timer that is set again without a sync comes too late", () => {
  expect(story().ends(15).after(15).ends(15).violated).toMatch("plans a sync only after 30000 ms");
});
