import { expect, test } from "vitest";
import { TestApi } from "./testing.ts";

test("a page whose revision is compacted gets 410, and a token that goes on with the latest state", () => {
  const api = new TestApi({ compactionIntervalUs: 1_000_000 });
  const path = "/api/v1/namespaces/default/configmaps";
  const create = (name: string) => api.ask("POST", path, { metadata: { name } });
  const page = (token: string) => api.ask("GET", `${path}?limit=2&continue=${encodeURIComponent(token)}`);
  for (const name of ["a", "b", "c"]) create(name);
  const first = page("");
  create("d");
  api.world.advance(5_000_000);
  const expired = page(first.body.metadata.continue);
  expect([expired.code, expired.body.reason]).toEqual([410, "Expired"]);
  const rest = page(expired.body.metadata.continue).body;
  expect(rest.items).toMatchObject([{ metadata: { name: "c" } }, { metadata: { name: "d" } }]);
  expect(Number(rest.metadata.resourceVersion)).toBeGreaterThan(Number(first.body.metadata.resourceVersion));
});
