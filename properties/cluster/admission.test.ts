import { expect, test } from "vitest";
import { quotaViolationOf, withDefaults } from "./admission.ts";
import { isInScope, limitOf } from "./quota-usage.ts";
import { objectOf, podOf } from "./testing.ts";

test("a quota takes the amounts of a pod for those of its containers", () => {
  const quota = objectOf("ResourceQuota", "team", { status: { hard: { cpu: "3" }, used: { cpu: "1" } } });
  const pod = podOf("a", { spec: { resources: { requests: { cpu: "2" }, limits: { cpu: "4" } } } });
  expect(quotaViolationOf(quota, "pods", pod)).toBeNull();
  expect(limitOf(pod, "cpu")).toBe(4);
  expect(quotaViolationOf(quota, "pods", podOf("a"))).toBe("a container does not state its cpu");
});

test("a pod with only an overhead is in the scope BestEffort", () => {
  const quota = objectOf("ResourceQuota", "team", { spec: { scopes: ["BestEffort"] } });
  expect(isInScope(quota, podOf("a", { spec: { overhead: { cpu: "1" } } }))).toBe(true);
});

test("a claim that names its class in an annotation gets no default class", () => {
  const annotated = (name: string, value: string) => ({ metadata: { annotations: { [name]: value } }, spec: {} });
  const isDefault = annotated("storageclass.kubernetes.io/is-default-class", "true");
  const storageClasses = [objectOf("StorageClass", "standard", isDefault, "storage.k8s.io/v1")];
  const policies = { ranges: [], quotas: [], priorityClasses: [], storageClasses };
  const claim = objectOf("PersistentVolumeClaim", "a", annotated("volume.beta.kubernetes.io/storage-class", "fast"));
  expect(withDefaults(policies, claim)).toBe(claim);
});
