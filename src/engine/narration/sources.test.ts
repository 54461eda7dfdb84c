import { expect, test } from "vitest";
import { citedSourceOf } from "./sources.ts";

test.each([
  ['etcd, Watch APIs: "one; two"; etcd#15220', 'etcd, Watch APIs: "one; two"'],
  ['kubernetes#1, #2: "one; two"; daemon_controller.go; KEP-1', "daemon_controller.go; KEP-1"],
  ["etcd#18089", undefined],
  ["our ticket shop#12", "our ticket shop#12"],
])("a violation cites no upstream issue of %s", (source, cited) => {
  expect(citedSourceOf({ source })).toBe(cited);
});
