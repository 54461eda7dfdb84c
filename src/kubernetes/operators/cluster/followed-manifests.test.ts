import { expect, test } from "vitest";
import { sentenceOf } from "../../../engine/checkers/remarks.ts";
import type { ClusterSpec } from "../../cluster/scenario/schema.ts";
import { FollowedManifests } from "./followed-manifests.ts";

test("a scenario's copy of a duplicate object is compared with the last one of the manifests", () => {
  const versions = (...values: readonly string[]) =>
    values.map((value) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { value } }));
  const followed = new FollowedManifests(versions("first", "last"));
  const remarksOn = (objects: readonly object[]) =>
    followed.remarksOn({ system: { objects } as unknown as ClusterSpec }).map(sentenceOf);
  expect(remarksOn(versions("first", "last"))).toEqual([]);
  expect(remarksOn(versions("first"))).toEqual([expect.stringContaining("differs from the simulation's manifests")]);
});
