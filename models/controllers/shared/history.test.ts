import { expect, test } from "vitest";
import { templatePatch } from "./history.ts";

test("the content of a revision has its fields in the order of Go's patch", () => {
  const template = { spec: { containers: [{ name: "main", image: "web" }] }, metadata: { labels: { app: "web" } } };
  expect(JSON.stringify(templatePatch(template))).toBe(
    '{"spec":{"template":{"$patch":"replace","metadata":{"labels":{"app":"web"}},"spec":{"containers":[{"image":"web","name":"main"}]}}}}',
  );
});
