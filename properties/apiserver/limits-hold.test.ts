import { expect, test } from "vitest";
import { createRequest } from "../../models/machinery/client/requests.ts";
import { ClusterHarness, type Loose, objectOf, podOf } from "../cluster/testing.ts";
import { limitsHold } from "./limits-hold.ts";

const range = (item: Loose) => objectOf("LimitRange", "team", { spec: { limits: [{ type: "Container", ...item }] } });
const pod = (resources: Loose, of = "containers") =>
  podOf("a", { spec: { containers: [], [of]: [{ name: "main", resources }] } });
const harness = (item: Loose) => new ClusterHarness(limitsHold).put(range(item));

test("holds when a container keeps to the range, or came before API servers knew it", () => {
  const item = { defaultRequest: { cpu: "100m" }, min: { cpu: "50m" }, max: { cpu: "1" } };
  expect(harness(item).put(pod({ requests: { cpu: "100m" }, limits: { cpu: 1 } })).violated).toBeNull();
  const late = harness(item).step("api-1", { reflector: { revision: 1 } });
  late.call("kubectl", createRequest(pod({})));
  late.after(60).step("api-1", { reflector: { revision: late.revision } });
  expect(late.put(pod({})).violated, "a late write of a server that was stale").toBeNull();
});

test("violated by a container without a default, or out of bounds", () => {
  expect(harness({ defaultRequest: { cpu: "100m" } }).put(pod({}, "initContainers")).violated).toBe(
    "container main of the new pod default/a has no request for cpu, against LimitRange default/team",
  );
  expect(harness({ max: { cpu: "1" } }).put(pod({ limits: { cpu: "1100m" } })).violated).toMatch(/more cpu than 1/);
  expect(harness({ min: { memory: "1Gi" } }).put(pod({ requests: { memory: "1Mi" } })).violated).toMatch(/less memory/);
});
