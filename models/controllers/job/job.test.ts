import { describe, expect, test } from "vitest";
import { describeWithData } from "../../../test/data.ts";
import type { ApiRequest } from "../../machinery/api.ts";
import { deleteRequest } from "../../machinery/client/requests.ts";
import type { Job, JobSpec, Pod, PodFailurePolicyRule, PodPhase } from "../../machinery/kinds/index.ts";
import { keyOf, withMeta } from "../../machinery/meta.ts";
import { timeOf } from "../../machinery/time.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { inPhase } from "../testing/objects.ts";
import { remainingBackoff, withFinished } from "./backoff.ts";
import { jobController, ttlAfterFinished } from "./index.ts";
import { formatIndexes, parseIndexes, pendingIndexes, withIndexes } from "./indexes.ts";
import { TRACKING } from "./pods.ts";

const SECOND = 1_000_000;

function job(spec: Partial<JobSpec> = {}): Job {
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: "work", namespace: "default" },
    spec: {
      parallelism: 1,
      completions: 1,
      backoffLimit: 6,
      selector: { matchLabels: { job: "work" } },
      template: {
        metadata: { labels: { job: "work" } },
        spec: { restartPolicy: "Never", containers: [{ name: "main" }] },
      },
      ...spec,
    },
  };
}

function harness(spec: Partial<JobSpec> = {}) {
  const made = new ControllerHarness(jobController);
  made.api.put(job(spec));
  settle(made);
  return made;
}
type D = ControllerHarness<never, never, never>;
function settle(d: { settle(): void; advance(us: number): void }): void {
  for (let i = 0; i < 4; i++) {
    d.settle();
    d.advance(SECOND);
  }
  d.settle();
}
const asD = (d: unknown) => d as D;
const pods = (d: unknown) => asD(d).api.list<Pod>("pods");
const live = (d: unknown) =>
  pods(d).filter(
    ({ status, metadata }) =>
      status?.phase !== "Succeeded" && status?.phase !== "Failed" && !metadata.deletionTimestamp,
  );
const status = (d: unknown) => asD(d).api.get<Job>("jobs", "default/work")!.status!;
const condition = (d: unknown) =>
  status(d)
    .conditions?.filter((one) => one.status === "True")
    .map(({ type, reason }) => `${type}/${reason}`);

function end(d: unknown, pod: Pod, phase: PodPhase): void {
  asD(d).api.edit<Pod>("pods", `default/${pod.metadata.name}`, (one) => ({
    ...one,
    status: {
      phase,
      containerStatuses: [
        {
          name: "main",
          ready: false,
          restartCount: 0,
          state: { terminated: { exitCode: phase === "Failed" ? 1 : 0, finishedAt: timeOf(asD(d).wall) } },
        },
      ],
    },
  }));
}

describe("a policy for failed pods", () => {
  const policy = (...rules: readonly PodFailurePolicyRule[]): Partial<JobSpec> => ({
    backoffLimit: 0,
    podReplacementPolicy: "Failed",
    podFailurePolicy: { rules },
  });

  test("ignores pods that were disrupted, which are replaced without counting", () => {
    const d = harness(policy({ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] }));
    const [pod] = live(d);
    const disrupted = { phase: "Failed", conditions: [{ type: "DisruptionTarget", status: "True" }] } as const;
    asD(d).api.edit<Pod>("pods", `default/${pod!.metadata.name}`, (one) => ({ ...one, status: disrupted }));
    settle(d);
    asD(d).advance(20 * SECOND);
    settle(d);
    expect(status(d).failed ?? 0).toBe(0);
    expect(live(d).map(({ metadata }) => metadata.name)).not.toEqual([pod!.metadata.name]);
    expect(live(d)).toHaveLength(1);
    end(d, live(d)[0]!, "Failed");
    settle(d);
    expect(condition(d)).toContain("Failed/BackoffLimitExceeded");
  });

  test("ends the Job at an exit code, however many failures it allows", () => {
    const rule = { action: "FailJob", onExitCodes: { operator: "In", values: [1, 42] } } as const;
    const d = harness({ ...policy(rule), backoffLimit: 6 });
    const { name } = live(d)[0]!.metadata;
    end(d, live(d)[0]!, "Failed");
    settle(d);
    expect(condition(d)).toEqual(["FailureTarget/PodFailurePolicy", "Failed/PodFailurePolicy"]);
    expect(status(d).conditions?.at(-1)?.message).toBe(
      `Container main for pod default/${name} failed with exit code 1 matching FailJob rule at index 0`,
    );
  });
});

describe("limits for each index", () => {
  const indexed = { completionMode: "Indexed", completions: 3, parallelism: 3, backoffLimit: 2 ** 31 - 1 } as const;
  const indexes = (d: unknown) =>
    live(d).map(({ metadata: { annotations = {} } }) => [
      annotations["batch.kubernetes.io/job-completion-index"],
      annotations["batch.kubernetes.io/job-index-failure-count"],
    ]);
  const podOf = (d: unknown, index: number) => live(d).find(({ metadata }) => metadata.name.includes(`-${index}-`))!;

  test("an index that fails too often is given up, and the others go on", () => {
    const d = harness({ ...indexed, backoffLimitPerIndex: 1 });
    expect(indexes(d)).toEqual([
      ["0", "0"],
      ["1", "0"],
      ["2", "0"],
    ]);
    end(d, podOf(d, 1), "Failed");
    settle(d);
    expect(pods(d).some(({ metadata }) => metadata.name.includes("-1-") && metadata.finalizers?.length === 1)).toBe(
      true,
    );
    d.advance(10 * SECOND);
    settle(d);
    expect(indexes(d)).toContainEqual(["1", "1"]);
    end(d, podOf(d, 1), "Failed");
    settle(d);
    d.advance(100 * SECOND);
    settle(d);
    expect(status(d)).toMatchObject({ failedIndexes: "1", failed: 2, active: 2 });
    end(d, podOf(d, 0), "Succeeded");
    end(d, podOf(d, 2), "Succeeded");
    settle(d);
    expect(status(d)).toMatchObject({ completedIndexes: "0,2", failedIndexes: "1" });
    expect(condition(d)).toEqual(["FailureTarget/FailedIndexes", "Failed/FailedIndexes"]);
  });

  test("more failed indexes than allowed end the job", () => {
    const d = harness({ ...indexed, backoffLimitPerIndex: 0, maxFailedIndexes: 1 });
    end(d, podOf(d, 0), "Failed");
    settle(d);
    expect(status(d)).toMatchObject({ failedIndexes: "0", active: 2 });
    end(d, podOf(d, 1), "Failed");
    settle(d);
    expect(condition(d)).toContain("Failed/MaxFailedIndexesExceeded");
  });

  test("a policy may give up an index at its first failure", () => {
    const onExitCodes = { operator: "In", values: [1] } as const;
    const podFailurePolicy = { rules: [{ action: "FailIndex", onExitCodes }] } as const;
    const d = harness({ ...indexed, backoffLimitPerIndex: 5, podReplacementPolicy: "Failed", podFailurePolicy });
    end(d, podOf(d, 2), "Failed");
    settle(d);
    expect(status(d)).toMatchObject({ failedIndexes: "2" });
  });

  test.each([
    [{ succeededIndexes: "1" }, [1]],
    [{ succeededCount: 2 }, [0, 2]],
    [{ succeededIndexes: "0-1", succeededCount: 1 }, [1]],
  ])("the job succeeds as soon as a rule is met: %j", (rule, ending) => {
    const d = harness({ ...indexed, successPolicy: { rules: [{ succeededIndexes: "0-2" }, rule] } });
    for (const index of ending) {
      expect(condition(d) ?? []).toEqual([]);
      end(d, podOf(d, index), "Succeeded");
      settle(d);
    }
    expect(condition(d)).toEqual(["SuccessCriteriaMet/SuccessPolicy", "Complete/SuccessPolicy"]);
    expect(status(d).conditions?.at(-1)?.message).toBe("Matched rules at index 1");
    expect(live(d)).toEqual([]);
    expect(status(d).failed ?? 0).toBe(0);
  });

  test("a job of another controller is left alone", () => {
    expect(pods(harness({ managedBy: "example.com/queue" }))).toEqual([]);
  });
});

describe("job", () => {
  test("runs min(parallelism, completions - succeeded) pods, counts each once, and completes", () => {
    const d = harness({ completions: 3, parallelism: 2 });
    expect(live(d)).toHaveLength(2);
    expect(pods(d).every(({ metadata }) => metadata.finalizers?.includes(TRACKING))).toBe(true);
    end(d, live(d)[0]!, "Succeeded");
    settle(d);
    expect(status(d)).toMatchObject({
      succeeded: 1,
      active: 2,
      uncountedTerminatedPods: { succeeded: [], failed: [] },
    });
    for (const pod of live(d)) end(d, pod, "Succeeded");
    settle(d);
    expect(status(d)).toMatchObject({ succeeded: 3, active: 0 });
    expect(condition(d)).toEqual(["SuccessCriteriaMet/CompletionsReached", "Complete/CompletionsReached"]);
    expect(status(d).completionTime).toBeDefined();
    expect(pods(d)).toHaveLength(3);
    expect(pods(d).some(({ metadata }) => metadata.finalizers?.includes(TRACKING))).toBe(false);
    const before = d.requests.length;
    settle(d);
    expect(d.requests.length).toBe(before);
  });

  test("replaces a failed pod after 10 s, then 20 s, and fails after too many failures", () => {
    const d = harness({ backoffLimit: 1 });
    end(d, live(d)[0]!, "Failed");
    settle(d);
    expect(live(d)).toHaveLength(0);
    expect(status(d)).toMatchObject({ failed: 1 });
    d.advance(7 * SECOND);
    settle(d);
    expect(live(d)).toHaveLength(1);
    end(d, live(d)[0]!, "Failed");
    settle(d);
    expect(condition(d)).toEqual(["FailureTarget/BackoffLimitExceeded", "Failed/BackoffLimitExceeded"]);
    d.advance(100 * SECOND);
    settle(d);
    expect(pods(d)).toHaveLength(2);
  });

  test("deletes its pods after the deadline, and fails when they have terminated", () => {
    const d = harness({ activeDeadlineSeconds: 30 });
    const [pod] = live(d);
    d.api.edit<Pod>("pods", `default/${pod!.metadata.name}`, (one) => ({
      ...one,
      spec: { ...one.spec, nodeName: "one" },
    }));
    d.advance(30 * SECOND);
    settle(d);
    expect(condition(d)).toEqual(["FailureTarget/DeadlineExceeded"]);
    d.api.remove("pods", `default/${pod!.metadata.name}`);
    settle(d);
    expect(condition(d)).toEqual(["FailureTarget/DeadlineExceeded", "Failed/DeadlineExceeded"]);
  });

  test("has no pods while suspended, and starts again when resumed", () => {
    const d = harness({ suspend: true });
    expect(pods(d)).toHaveLength(0);
    expect(status(d).startTime).toBeUndefined();
    expect(condition(d)).toEqual(["Suspended/JobSuspended"]);
    d.api.edit<Job>("jobs", "default/work", (one) =>
      withMeta({ ...one, spec: { ...one.spec, suspend: false } }, { generation: 2 }),
    );
    settle(d);
    expect(live(d)).toHaveLength(1);
    expect(condition(d)).toEqual([]);
  });

  test("gets no status for its start time alone", () => {
    const d = harness({ suspend: true });
    // A Job that is being deleted keeps its condition Suspended, so only its start time would change.
    d.api.edit<Job>("jobs", "default/work", (one) =>
      withMeta({ ...one, spec: { ...one.spec, suspend: false } }, { deletionTimestamp: timeOf(d.wall) }),
    );
    settle(d);
    expect(status(d).startTime).toBeUndefined();
  });

  test.each([{ suspend: true }, { parallelism: 0 }])("pods that %j deletes do not count as failed", (change) => {
    const d = harness({ backoffLimit: 0 });
    d.api.edit<Job>("jobs", "default/work", (one) =>
      withMeta({ ...one, spec: { ...one.spec, ...change } }, { generation: 2 }),
    );
    settle(d);
    expect(live(d)).toHaveLength(0);
    expect(status(d).failed ?? 0).toBe(0);
    expect(condition(d) ?? []).not.toContain("FailureTarget/BackoffLimitExceeded");
  });

  test("tries an index again whose pod was deleted and has failed", () => {
    const d = harness({ completionMode: "Indexed", backoffLimitPerIndex: 1, podReplacementPolicy: "Failed" });
    const [pod] = live(d);
    end(d, pod!, "Failed");
    d.api.edit<Pod>("pods", `default/${pod!.metadata.name}`, (one) =>
      withMeta(one, { deletionTimestamp: timeOf(d.wall) }),
    );
    d.advance(10 * SECOND);
    settle(d);
    expect(live(d)).toHaveLength(1);
  });

  test("completes the index of a pod that succeeds after it was listed as failed", () => {
    const d = harness({ completionMode: "Indexed" });
    const [pod] = live(d);
    d.api.edit<Job>("jobs", "default/work", (one) => ({
      ...one,
      status: { ...one.status, uncountedTerminatedPods: { failed: [pod!.metadata.uid!] } },
    }));
    end(d, pod!, "Succeeded");
    settle(d);
    expect(status(d)).toMatchObject({ completedIndexes: "0", succeeded: 1 });
  });

  test("has a pod for each index, the lowest first, and stores completed ones as intervals", () => {
    const d = harness({ completionMode: "Indexed", completions: 4, parallelism: 3 });
    expect(live(d).map(({ metadata }) => metadata.annotations?.["batch.kubernetes.io/job-completion-index"])).toEqual([
      "0",
      "1",
      "2",
    ]);
    const [zero, , two] = live(d);
    expect(zero!.metadata.name).toMatch(/^work-0-/);
    expect(zero!.spec.hostname).toBe("work-0");
    end(d, zero!, "Succeeded");
    end(d, two!, "Succeeded");
    settle(d);
    expect(status(d)).toMatchObject({ completedIndexes: "0,2", succeeded: 2 });
    for (const pod of live(d)) end(d, pod, "Succeeded");
    settle(d);
    expect(status(d)).toMatchObject({ completedIndexes: "0-3", succeeded: 4 });
    expect(condition(d)).toContain("Complete/CompletionsReached");
  });

  test("counts no pod twice, even if the cache shows neither the last status nor the removed finalizer", () => {
    const d = harness({ completions: 2 });
    end(d, live(d)[0]!, "Succeeded");
    d.deliver();
    d.run("default/work");
    expect(status(d)).toMatchObject({ succeeded: 1 });
    d.run("default/work");
    d.deliver("jobs");
    d.run("default/work");
    expect(status(d)).toMatchObject({ succeeded: 1 });
    settle(d);
    expect(status(d)).toMatchObject({ succeeded: 1, active: 1 });
  });

  test("counts recorded pods once after a crash", () => {
    const d = harness({ completions: 2 });
    end(d, live(d)[0]!, "Succeeded");
    d.deliver();
    let asked = d.sync("default/work");
    while ("verb" in asked && asked.verb !== "update") asked = d.answer(d.api.call(asked));
    expect(asked).toMatchObject({ verb: "update", subresource: "status" });
    d.api.call(asked as never);
    const next = new ControllerHarness(jobController);
    Object.assign(next, { api: d.api });
    next.now = d.now;
    settle(next);
    expect(status(next)).toMatchObject({ succeeded: 1, active: 1 });
  });

  test("is not given more pods by a new leader whose cache lacks the existing ones", () => {
    const d = harness({ completions: 2, parallelism: 2 });
    const next = new ControllerHarness(jobController);
    Object.assign(next, { api: d.api });
    next.deliver("jobs");
    expect(next.run("default/work")).toMatchObject({ kind: "retry" });
    expect(pods(next)).toHaveLength(2);
  });

  test("is not given more pods if the cache catches up while the leader asks the API", () => {
    const d = harness({ completions: 2, parallelism: 2 });
    const next = new ControllerHarness(jobController);
    Object.assign(next, { api: d.api });
    next.deliver("jobs");
    expect(next.sync("default/work")).toMatchObject({ verb: "get", resource: "jobs" });
    const list = next.answer(d.api.call(next.requests.at(-1)!));
    expect(list).toMatchObject({ verb: "list", resource: "pods" });
    const answer = d.api.call(list as never);
    next.deliver("pods");
    let asked = next.answer(answer);
    while ("verb" in asked) asked = next.answer(d.api.call(asked));
    expect(pods(next)).toHaveLength(2);
  });

  test("does not count a pod again whose phase changes after it was recorded", () => {
    const d = harness({ completions: 1 });
    const [pod] = live(d);
    end(d, pod!, "Failed");
    d.deliver();
    const asked = d.sync("default/work");
    d.api.call(asked as never);
    end(d, pod!, "Succeeded");
    const next = new ControllerHarness(jobController);
    Object.assign(next, { api: d.api });
    next.now = d.now;
    settle(next);
    expect(status(next)).toMatchObject({ failed: 1 });
    expect(status(next).succeeded ?? 0).toBe(0);
  });

  test("pods of a deleted Job lose their finalizer", () => {
    const d = harness();
    const [pod] = pods(d);
    d.api.remove("jobs", "default/work");
    d.api.edit<Pod>("pods", `default/${pod!.metadata.name}`, (one) =>
      withMeta(one, { deletionTimestamp: timeOf(d.wall) }),
    );
    settle(d);
    expect(pods(d)).toEqual([]);
  });

  test("a finished Job is deleted after its TTL", () => {
    const d = new ControllerHarness(ttlAfterFinished);
    const end = timeOf(d.wall);
    d.api.put({
      ...job({ ttlSecondsAfterFinished: 10 }),
      status: { conditions: [{ type: "Complete", status: "True", lastTransitionTime: end }] },
    } as Job);
    d.settle();
    d.advance(9 * SECOND);
    d.settle();
    expect(d.requests).toEqual([]);
    d.advance(2 * SECOND);
    d.settle();
    expect(d.requests.at(-1)).toMatchObject({ verb: "delete", options: { propagationPolicy: "Foreground" } });
  });
});

describe("indexes", () => {
  test("are parsed, merged, and compared with the pending ones", () => {
    expect(formatIndexes(withIndexes([], [5, 0, 2, 1, 7, 8]))).toBe("0-2,5,7,8");
    expect(parseIndexes("0-2,5,7,8", 8)).toEqual([
      { first: 0, last: 2 },
      { first: 5, last: 5 },
      { first: 7, last: 7 },
    ]);
    expect(pendingIndexes(parseIndexes("0-2,5", 9), [3], 3, 9)).toEqual([4, 6, 7]);
  });
});

interface Row {
  readonly name: string;
  readonly priorFailures: number;
  readonly succeededMs: readonly number[];
  readonly failedMs: readonly number[];
  readonly expect: { readonly failuresAfterLastSuccess: number; readonly lastFailureMs: number | null };
}

describeWithData("Kubernetes' table of backoff records", "kubernetes", (data) => {
  const rows = data.json<{ cases: Row[] }>("job_backoff_record.json").cases;
  test.each(rows.map((row) => [row.name, row] as const))("%s", (_, row) => {
    const prior = { failuresAfterLastSuccess: row.priorFailures, lastFailureAt: null };
    const us = (ms: number) => ms * 1000;
    const record = withFinished(prior, row.succeededMs.map(us), row.failedMs.map(us));
    expect(record).toEqual({
      failuresAfterLastSuccess: row.expect.failuresAfterLastSuccess,
      lastFailureAt: row.expect.lastFailureMs === null ? null : us(row.expect.lastFailureMs),
    });
  });
});

describe("backoff", () => {
  test("10 s, doubling to 10 min", () => {
    const left = (failures: number) =>
      remainingBackoff({ failuresAfterLastSuccess: failures, lastFailureAt: 0 }, 0, 10 * SECOND, 600 * SECOND) / SECOND;
    expect([0, 1, 2, 3, 6, 7, 8, 40].map(left)).toEqual([0, 10, 20, 40, 320, 600, 600, 600]);
  });

  test("the maximum does not shorten the first delay", () => {
    const left = (failures: number) =>
      remainingBackoff({ failuresAfterLastSuccess: failures, lastFailureAt: 0 }, 0, 10, 5);
    expect([1, 2].map(left)).toEqual([10, 5]);
  });
});

describe("a Job with a ready pod", () => {
  const KEY = "default/work";

  function running() {
    const made = harness();
    made.api.edit<Pod>("pods", keyOf(pods(made)[0]!), (pod) => inPhase(pod, "Running", timeOf(made.wall)));
    settle(made);
    return [made, made.api.get<Job>("jobs", KEY)!] as const;
  }

  test("does not count the pod as ready after its deletion has failed", () => {
    const [made, stored] = running();
    made.show({ ...stored, spec: { ...stored.spec, parallelism: 0 } } as Job);
    const untrack = made.sync(KEY) as ApiRequest;
    expect(made.answer(made.api.call(untrack))).toMatchObject({ verb: "delete" });
    expect(made.answer(null)).toMatchObject({ object: { status: { active: 1, ready: 0 } } });
  });

  test("takes the pod for a success although the status lists it as failed", () => {
    const [made, stored] = running();
    const pod = pods(made)[0]!;
    const uncountedTerminatedPods = { failed: [pod.metadata.uid!] };
    made.show({ ...stored, status: { ...stored.status, uncountedTerminatedPods } } as Job);
    made.show(inPhase(pod, "Succeeded", timeOf(made.wall)));
    expect(made.sync(KEY)).toMatchObject({ object: { status: { conditions: [{ type: "SuccessCriteriaMet" }] } } });
  });

  test("deletes the pod again once an event of another terminating pod has met its expectations", () => {
    const [made, stored] = running();
    const pod = withMeta(pods(made)[0]!, { finalizers: [] });
    made.api.edit<Job>("jobs", KEY, () => ({ ...stored, spec: { ...stored.spec, parallelism: 0 } }));
    made.deliver("jobs");
    made.show(pod);
    made.run(KEY);
    made.deliver("jobs");
    made.show(withMeta(pod, { name: "other", uid: "other", deletionTimestamp: timeOf(made.wall) }));
    expect(made.sync(KEY)).toMatchObject({ verb: "delete", name: pod.metadata.name });
  });

  test("writes no status that differs only in empty fields", () => {
    const [made, stored] = running();
    made.show({ ...stored, status: { ...stored.status, uncountedTerminatedPods: {} } } as Job);
    expect(made.sync(KEY)).toEqual({ kind: "done" });
  });

  test("is deleted, and its successor waits until the cache shows the pod without its finalizer", () => {
    const [made, stored] = running();
    made.api.call(deleteRequest("jobs", "default", "work"));
    made.hide(stored);
    made.run(`orphan:${keyOf(pods(made)[0]!)}`);
    made.show(withMeta(stored, { uid: "successor" }));
    expect(made.sync(KEY)).toEqual({ kind: "retry", error: "the cache of pods is older than the last write" });
  });
});

test.each([
  ["replaces it during a relist", false, 0],
  ["follows its deletion", true, 1],
])("a Job inherits the backoff of the one before it only without a deletion: one that %s", (_, isDeleted, created) => {
  const made = harness();
  const [stored] = made.cached<Job>("jobs");
  end(made, pods(made)[0]!, "Failed");
  settle(made);
  if (isDeleted) made.hide(stored!);
  made.api.call(deleteRequest("jobs", "default", "work"));
  made.api.put(job());
  settle(made);
  expect(live(made)).toHaveLength(created);
});

test("a Job that replaces a finished one during a relist inherits no backoff", () => {
  const made = harness({ backoffLimit: 0 });
  end(made, pods(made)[0]!, "Failed");
  settle(made);
  made.api.call(deleteRequest("jobs", "default", "work"));
  made.api.put(job());
  settle(made);
  expect(live(made)).toHaveLength(1);
});
