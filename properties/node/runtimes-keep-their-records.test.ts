import { expect, test } from "vitest";
import { ClusterHarness, type Loose } from "../cluster/testing.ts";
import { runtimesKeepTheirRecords } from "./runtimes-keep-their-records.ts";
import { containerOf } from "./testing.ts";

const ended = containerOf("a", { state: "exited", exitCode: 1 });
const sandbox = { id: "s", podNamespace: "default", podName: "a", state: "ready", ip: "10.0.0.2" };

/** The last step of the runtime has created another container. */
function restarted(state: Loose): string | null {
  const config = { runtime: "containerd" };
  return new ClusterHarness(runtimesKeepTheirRecords)
    .step("runtime-1", { config, containers: [ended], sandboxes: [sandbox], images: ["web:1"] })
    .step("runtime-1", { containers: [ended, containerOf("b")] })
    .restart("runtime-1", state).violated;
}

test("only the last step may be lost", () => {
  expect(restarted({ containers: [ended] })).toBeNull();
  expect(restarted({ containers: [containerOf("a")] })).toMatch(/without its last record of container k8s_main_a/);
  expect(restarted({ containers: [ended, containerOf("c")] })).toMatch(/which it had removed/);
  expect(restarted({ images: [] })).toBe("runtime-1 restarts without image web:1");
});

test("a sandbox survives its daemon, and not its host", () => {
  const sandboxes = [{ ...sandbox, state: "notReady", ip: "" }];
  expect(restarted({ sandboxes })).toMatch(/in the state ready/);
  expect(restarted({ hostBoots: 2, sandboxes })).toBeNull();
  expect(restarted({ hostBoots: 2 })).toMatch(/in the state notReady/);
});
