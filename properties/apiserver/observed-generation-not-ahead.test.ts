import { expect, test } from "vitest";
import { ClusterHarness, objectOf } from "../cluster/testing.ts";
import { observedGenerationNotAhead } from "./observed-generation-not-ahead.ts";

const web = (generation: number, observedGeneration: number) =>
  objectOf("ReplicaSet", "web", { metadata: { generation }, status: { observedGeneration } });
const harness = () => new ClusterHarness(observedGenerationNotAhead);

test("holds while the status follows the generation, and is violated when it is ahead", () => {
  expect(harness().put(web(2, 1)).put(web(2, 2)).violated).toBeNull();
  expect(harness().put(web(2, 3)).violated).toBe(
    "the status of replicasets default/web claims generation 3, but the object is at generation 2",
  );
});
