import { expect, test } from "vitest";
import { listRequest } from "../../models/machinery/client/requests.ts";
import { badRequest } from "../../models/machinery/status.ts";
import { objectOf } from "../cluster/testing.ts";
import { filterOf, whyWrongRefusal } from "./selections.ts";

const object = objectOf("ConfigMap", "a", { metadata: { labels: { tier: "a", rank: "10" } } });
const listing = (labelSelector: string, fieldSelector = "") =>
  listRequest("configmaps", { labelSelector, fieldSelector });

test.each([
  ["tier in (a,b),rank>2", true],
  ["team notin (a),team!=a,!team,tier", true],
  ["rank<10", false],
  ["tier>0", false],
  ["team=", false],
])("%s selects the object: %s", (selector, isSelected) => {
  expect(filterOf(listing(selector))!(object)).toBe(isSelected);
});

test("a request is refused if a selector is invalid, and only then", () => {
  expect(whyWrongRefusal(listing("tier in a"), null, true)).toMatch(/invalid/);
  expect(whyWrongRefusal(listing("", "spec.nodeName=a"), null, true)).toMatch(/invalid/);
  expect(whyWrongRefusal(listing("tier in a"), badRequest(""), true)).toBeNull();
  expect(whyWrongRefusal(listing("tier in (a)", "metadata.name!=a"), badRequest(""), true)).toMatch(/it is valid/);
});
