import { expect, test } from "vitest";
import { CLUSTER_ROLES, type Role } from "../../machinery/rbac.ts";
import { ControllerHarness } from "../testing/harness.ts";
import { clusterRoleAggregation } from "./index.ts";

function role(name: string, into: string, verbs: readonly string[]): Role {
  return {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRole",
    metadata: { name, labels: { into } },
    ...(verbs.length > 0
      ? { rules: verbs.map((verb) => ({ verbs: [verb], nonResourceURLs: ["/"] })) }
      : { aggregationRule: { clusterRoleSelectors: [{ matchLabels: { into: name } }] } }),
  };
}

test("a role has each rule of the roles that it selects once, also of those that aggregate, until they go", () => {
  const d = new ControllerHarness(clusterRoleAggregation);
  const verbsOf = (name: string) => {
    for (let round = 0; round < 3; round++) {
      d.deliver();
      d.settle();
    }
    const found = (d.api.list(CLUSTER_ROLES) as readonly Role[]).find(({ metadata }) => metadata.name === name);
    return found?.rules?.flatMap(({ verbs }) => verbs);
  };
  const roles = [
    role("all", "", []),
    role("read", "all", []),
    role("b", "read", ["get", "head"]),
    role("a", "all", ["put", "get"]),
  ];
  for (const one of roles) d.api.put(one);
  expect([verbsOf("read"), verbsOf("all")]).toEqual([
    ["get", "head"],
    ["put", "get", "head"],
  ]);
  d.api.remove(CLUSTER_ROLES, "b");
  expect([verbsOf("read"), verbsOf("all")]).toEqual([undefined, ["put", "get"]]);
});
