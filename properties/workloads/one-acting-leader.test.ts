import { expect, test } from "vitest";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { oneActingLeader } from "./one-acting-leader.ts";

const lease = (holderIdentity: string) =>
  objectOf("Lease", "kube-controller-manager", { metadata: { namespace: "kube-system" }, spec: { holderIdentity } });
const writes = (run: ClusterHarness, id: string, resource = "pods") => {
  run.call(id, {
    verb: "create",
    resource,
    namespace: "default",
    name: "",
    subresource: "",
    object: objectOf("Pod", "a"),
  });
  return run;
};
function harness(): ClusterHarness {
  const run = new ClusterHarness(oneActingLeader);
  for (const id of ["controller-manager-1", "controller-manager-2"]) {
    const process = run.process(id);
    process.config = {
      ...process.config,
      election: { namespace: "kube-system", name: "kube-controller-manager" },
    } as never;
    run.step(id, { election: { identity: `${id}_x` } });
  }
  return run.put(lease("controller-manager-1_x"));
}

test("holds for the holder, for attempts to take the lease, and when nobody holds it", () => {
  expect(writes(harness(), "controller-manager-1").violated).toBeNull();
  expect(writes(harness(), "controller-manager-2", "leases").violated).toBeNull();
  expect(writes(harness().remove(lease("")), "controller-manager-2").violated).toBeNull();
  expect(writes(harness(), "kubectl").violated).toBeNull();
});

test("violated by a write after another process took over, unless a process was paused", () => {
  const over = () => harness().put(lease("controller-manager-2_x"));
  expect(writes(over(), "controller-manager-1").violated).toBe(
    "controller-manager-1 sends a request to create pods, but controller-manager-2_x holds the lease kube-system/kube-controller-manager",
  );
  expect(writes(over().fault("pause"), "controller-manager-1").violated).toBeNull();
});
