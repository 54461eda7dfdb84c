import { expect, test } from "vitest";
import type { ApiRequest } from "../../../../models/machinery/api.ts";
import { isConditional } from "./requests.ts";

const path = "/metadata/resourceVersion";

test.each([
  [{ op: "test", path, value: "7" }, true],
  [{ op: "replace", path, value: "7" }, true],
  [{ op: "add", path: "/metadata", value: { resourceVersion: "7" } }, true],
  [{ op: "replace", path: "", value: { metadata: { resourceVersion: "7" } } }, true],
  [{ op: "replace", path, value: "" }, false],
  [{ op: "remove", path, value: "7" }, false],
  [{ op: "replace", path: "/metadata", value: { name: "a" } }, false],
  [{ op: "test", path: "/metadata/uid", value: "7" }, false],
  [null, false],
])("a JSON patch with %j is conditional: %s", (operation, expected) => {
  const patch = [{ op: "add", path: "/spec", value: {} }, operation];
  expect(isConditional({ verb: "patch", type: "json", patch } as unknown as ApiRequest)).toBe(expected);
});
