import { expect, test } from "vitest";
import { usageOf as chargedFor } from "../../models/machinery/quota.ts";
import { isInScope, usageOf } from "./quota-usage.ts";
import { type Loose, podOf } from "./testing.ts";

const sized = (request: string, limit: string) => ({ requests: { cpu: request }, limits: { cpu: limit } });

function pod(resources: Loose, status: Loose = {}, overhead: Loose = {}): Loose {
  return { ...podOf("a"), spec: { containers: [{ name: "main", resources }], overhead }, status };
}

const holding = (resources: Loose, allocated: string) => ({
  containerStatuses: [{ name: "main", resources, allocatedResources: { cpu: allocated } }],
});
const INFEASIBLE = { conditions: [{ type: "PodResizePending", status: "True", reason: "Infeasible" }] };

// The amounts follow from component-helpers resource/helpers.go, PodRequests and PodLimits.
test.each([
  ["an overhead", pod(sized("1", "2"), {}, { cpu: "100m" }), 1_100, 2_100],
  ["an overhead and no limit", pod({ requests: { cpu: "1" } }, {}, { cpu: "100m" }), 1_100, 0],
  ["a resize that shrinks it", pod(sized("1", "2"), holding(sized("3", "4"), "5")), 5_000, 4_000],
  ["a resize that grows it", pod(sized("3", "4"), holding(sized("1", "2"), "1")), 3_000, 4_000],
  ["an infeasible resize", pod(sized("3", "4"), { ...holding(sized("1", "2"), "1"), ...INFEASIBLE }), 1_000, 2_000],
])("the model and the properties count a pod with %s as Kubernetes does", (_, one, request, limit) => {
  expect(chargedFor("pods", one, 0)).toMatchObject({ "requests.cpu": request, "limits.cpu": limit });
  expect([usageOf("requests.cpu", "pods", one), usageOf("limits.cpu", "pods", one)]).toEqual([request, limit]);
});

test.each([
  ["In", { spec: { volumeAttributesClassName: "gold" } }, true],
  ["In", { status: { currentVolumeAttributesClassName: "gold" } }, true],
  ["In", {}, false],
  ["NotIn", {}, true],
  ["NotIn", { spec: { volumeAttributesClassName: "gold" } }, false],
])("the scope VolumeAttributesClass %s [gold] has the claim %j: %s", (operator, part, expected) => {
  const matchExpressions = [{ scopeName: "VolumeAttributesClass", operator, values: ["gold"] }];
  const quota: Loose = { spec: { scopeSelector: { matchExpressions } } };
  const claim: Loose = { kind: "PersistentVolumeClaim", ...part };
  expect(isInScope(quota, claim)).toBe(expected);
});
