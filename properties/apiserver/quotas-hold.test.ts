import { expect, test } from "vitest";
import { createRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { quotasHold } from "./quotas-hold.ts";

const quota = (used: number, hard = 3) =>
  objectOf("ResourceQuota", "team", {
    spec: { hard: { pods: hard } },
    status: { hard: { pods: String(hard) }, used: { pods: String(used) } },
  });
const harness = () => new ClusterHarness(quotasHold).put(quota(1));

test("holds while each pod is counted before it is created, and within the limit", () => {
  expect(harness().put(quota(2)).put(podOf("a")).put(quota(3)).put(podOf("b")).violated).toBeNull();
});

test("holds when a pod that was admitted under earlier limits is stored late", () => {
  const run = harness();
  run.step("api-1", { reflector: { revision: run.revision } }).call("kubectl", createRequest(podOf("late")));
  run
    .put(quota(2))
    .put(quota(2, 4))
    .after(60)
    .step("api-1", { reflector: { revision: run.revision } });
  expect(run.put(quota(3, 4)).put(podOf("late")).put(podOf("b")).violated).toBeNull();
  expect(run.put(podOf("c")).violated).toMatch(/has not counted it/);
});

test("holds when the controller finds more pods than are allowed, even if its call has timed out", () => {
  const one = harness();
  const id = one.call("controller-manager-1", {
    verb: "update",
    resource: "resourcequotas",
    namespace: "default",
    name: "team",
    object: { ...quota(4), metadata: { resourceVersion: String(one.revision) } },
  });
  one.answer(id, { kind: "status", status: { code: 504 } } as never);
  expect(one.put(quota(4)).violated).toBeNull();
});

test("violated by a pod that is not counted, or one too many", () => {
  expect(harness().put(quota(2)).put(podOf("a")).put(podOf("b")).violated).toBe(
    "pod default/b is created, but quota default/team has not counted it",
  );
  expect(harness().put(quota(4)).violated).toBe("quota default/team allows 3 pods, and an API server admits number 4");
});
