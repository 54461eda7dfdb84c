import { expect, test } from "vitest";
import { withMeta } from "../../cluster/testing.ts";
import { jobCreatesNeededPods } from "./job-creates-needed-pods.ts";
import { jobOf, jobPodOf, SyncStory } from "./testing.ts";

const story = () => new SyncStory(jobCreatesNeededPods, "job");
const fresh = jobPodOf("new");

test("holds up to the number of missing pods, and is violated by one more", () => {
  const sync = story().sees(jobOf(), jobPodOf("a")).creates(fresh).told(fresh);
  expect(sync.violated).toBeNull();
  expect(sync.creates(fresh).violated).toMatch(/creates a pod too many: 2 beside 1 active/);
});

test.each([
  [{ suspend: true }, [], /suspended/],
  [{ template: { spec: { restartPolicy: "OnFailure" } } }, [], /differs from its template/],
  [{ template: { metadata: { annotations: { a: "b" } }, spec: {} } }, [], /differs from its template/],
  [{ managedBy: "example.com/queue" }, [], /manages the Job/],
  [{ backoffLimit: 0 }, [jobPodOf("a", { exitCode: 1 })], /ends with BackoffLimitExceeded/],
  [{ completions: undefined }, [jobPodOf("a", { exitCode: 0 })], /wants 0/],
  [{ parallelism: 1, podReplacementPolicy: "Failed" }, [jobPodOf("a", { deleting: true })], /1 terminating/],
])("violated with %j", (spec, pods, message) => {
  expect(
    story()
      .sees(jobOf(spec), ...pods)
      .creates(fresh).violated,
  ).toMatch(message);
});

test("demands a free index, and the failures of its predecessor", () => {
  const job = jobOf({ completionMode: "Indexed", backoffLimitPerIndex: 2 });
  const seen = () => story().sees(job, jobPodOf("a", { index: 0 }), jobPodOf("b", { index: 1, exitCode: 1 }));
  const annotations = { "batch.kubernetes.io/job-index-failure-count": "1" };
  expect(seen().creates(jobPodOf("c", { index: 1, annotations })).violated).toBeNull();
  expect(seen().creates(jobPodOf("c", { index: 0 })).violated).toMatch(/next free indexes are \[1\]/);
  expect(seen().creates(jobPodOf("c", { index: 1 })).violated).toMatch(/without its number of failures/);
  const reset = { "batch.kubernetes.io/job-index-failure-count": "0" };
  expect(seen().creates(jobPodOf("c", { index: 1, annotations: reset })).violated).toMatch(/index 1 has 1 counted/);
  const unnamed = withMeta(jobPodOf("c", { index: 1, annotations }), { generateName: "work-" });
  expect(seen().creates(unnamed).violated).toMatch(/does not begin with work-1-/);
});

test("a failure ends the slow start after its batch, and a sync has a limit", () => {
  const wide = () =>
    story()
      .sees(jobOf({ completions: 9, parallelism: 9 }))
      .creates(fresh);
  expect(wide().refused(403, "Forbidden").creates(fresh).violated).toMatch(/in a new batch/);
  const second = wide().told(fresh).creates(fresh).refused(403, "Forbidden").creates(fresh);
  expect(second.violated).toBeNull();
  expect(second.told(fresh).creates(fresh).violated).toMatch(/in a new batch/);
  const four = wide().told(fresh).creates(fresh).told(fresh).creates(fresh).told(fresh).creates(fresh);
  expect(four.told(fresh).creates(fresh).violated).toMatch(/beyond the 4/);
});

test("violated by a pod without the Job as its controller", () => {
  const orphan = jobPodOf("new", { owner: undefined });
  expect(story().sees(jobOf()).creates(orphan).violated).toMatch("that the Job does not control");
});

test("violated after a live read has shown that a cache is stale", () => {
  const job = (resourceVersion: string) => withMeta(jobOf(), { resourceVersion });
  const afterGet = (live: string) =>
    story().sees(job("1")).sends({ verb: "get", resource: "jobs", name: "work" }).told(job(live)).creates(fresh)
      .violated;
  expect(afterGet("1")).toBeNull();
  expect(afterGet("9")).toMatch(/another version of the Job/);
  const afterList = (name: string) => {
    const listing = story().sees(jobOf(), jobPodOf("a")).sends({ verb: "list", resource: "pods" });
    return Object.assign(listing, { response: { kind: "list", items: [jobPodOf(name)] } } as object).creates(fresh)
      .violated;
  };
  expect(afterList("a")).toBeNull();
  expect(afterList("b")).toMatch(/its cache lacks pod b/);
});
