import { expect, test } from "vitest";
import { updateRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { quotasLimitUpdates } from "./quotas-limit-updates.ts";

const service = (type: string) => objectOf("Service", "web", { spec: { type, ports: [{ port: 80 }] } });
const quota = (used: string) =>
  objectOf("ResourceQuota", "team", {
    status: { hard: { "services.nodeports": "1" }, used: { "services.nodeports": used } },
  });

test("a service gets a node port only if a version of the quota that the server may have has room", () => {
  const updating = (cached: number) => {
    const run = new ClusterHarness(quotasLimitUpdates).put(service("ClusterIP")).put(quota("0")).put(quota("1"));
    run.step("api-1", { reflector: { revision: cached } }).call("kubectl", updateRequest(service("NodePort")));
    return run.put(service("NodePort")).violated;
  };
  expect(updating(3)).toBeNull();
  expect(updating(4)).toMatch(/has no room/);
});

test("a pod that gets a deadline needs room in a quota of the scope Terminating", () => {
  const entering = (pods: string) => {
    const status = { hard: { pods }, used: { pods: "0" } };
    const scoped = objectOf("ResourceQuota", "timed", { spec: { scopes: ["Terminating"] }, status });
    const run = new ClusterHarness(quotasLimitUpdates).put(podOf("a")).put(scoped);
    const timed = podOf("a", { spec: { activeDeadlineSeconds: 5 } });
    run.step("api-1", { reflector: { revision: run.revision } }).call("kubectl", updateRequest(timed));
    return run.put(timed).violated;
  };
  expect(entering("1")).toBeNull();
  expect(entering("0")).toMatch(/has no room/);
});
