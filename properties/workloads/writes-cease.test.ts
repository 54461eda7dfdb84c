import { expect, test } from "vitest";
import { ClusterHarness, objectOf, podOf } from "../cluster/testing.ts";
import { writesCease } from "./writes-cease.ts";

const node = (beat: string) =>
  objectOf("Node", "n", { spec: {}, status: { conditions: [{ lastHeartbeatTime: beat }] } });
const harness = () => new ClusterHarness(writesCease).put(podOf("a")).put(node("1"));

test("nothing is pending some time after the last write, whatever signs of life follow", () => {
  expect(harness().after(11).put(node("2")).put(objectOf("Lease", "l")).pending).toBeNull();
});

test("pending while somebody writes", () => {
  expect(
    harness()
      .after(11)
      .put(podOf("a", { phase: "Failed" }))
      .after(1).pending,
  ).toBe("pods default/a of Pod default/a was written 1000 ms ago, at revision 4");
});
