import { expect, test } from "vitest";
import { KubeletHarness, spec } from "./kubelet/testing.ts";
import { pullsFollowPolicy } from "./pulls-follow-policy.ts";

const pull = (run: KubeletHarness) => run.ask("pullImage", { image: "web:1" });
const create = (run: KubeletHarness) => run.ask("createContainer", { container: "main", image: "web:1" });
const harness = (imagePullPolicy: string) =>
  new KubeletHarness(pullsFollowPolicy, { containers: [spec("main", { imagePullPolicy })] });
const pulled = (policy: string) => create(pull(harness(policy)).answer({ kind: "done" }));

test("an image that is present is pulled again exactly with the policy Always", () => {
  expect(pull(pulled("Always")).violated).toBeNull();
  expect(create(pulled("IfNotPresent")).violated).toBeNull();
  expect(pull(pulled("IfNotPresent")).violated).toBe(
    "kubelet-1 pulls image web:1 for pod default/web against the pull policy",
  );
  expect(create(pulled("Always")).violated).toMatch(/without pulling its image/);
});

test("the wait after failed pulls doubles", () => {
  const failed = (run: KubeletHarness) => pull(run).answer({ kind: "error" });
  const twice = () => failed(failed(harness("Always")).after(10));
  expect(pull(twice().after(20)).violated).toBeNull();
  expect(pull(twice().after(10)).violated).toMatch(/only 10 s after failure 2/);
});
