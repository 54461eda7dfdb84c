import { expect, test } from "vitest";
import { podOf } from "../../cluster/testing.ts";
import { disruptionTargetsExpire } from "./disruption-targets-expire.ts";
import { conditions, SyncStory } from "./testing.ts";

const story = () => new SyncStory(disruptionTargetsExpire, "disruption");
const marked = (reason: string) =>
  story().sees(podOf("a", { status: { conditions: conditions(`DisruptionTarget/${reason}`) } }));
const clear = { verb: "patch", resource: "pods", name: "a" };

test("holds if the condition is cleared on time, or is the kubelet's", () => {
  expect(marked("EvictionByEvictionAPI").idles(120).sends(clear).violated).toBeNull();
  expect(marked("TerminationByKubelet").idles(130).violated).toBeNull();
});

test("violated if it is cleared early, or not at all", () => {
  expect(marked("EvictionByEvictionAPI").idles(119).sends(clear).violated).toMatch(/not stale/);
  expect(marked("EvictionByEvictionAPI").idles(130).violated).toMatch(/with a stale condition/);
});
