import { expect, test } from "vitest";
import { emptyOrderedMap, mapSet } from "../../../../models/kernel/index.ts";
import type { Loose } from "../../../../properties/cluster/testing.ts";
import { resolveLookups } from "./lookups.ts";

const cache = (resource: string, namespace: string, ...names: string[]) => ({
  resource,
  objects: names.reduce(
    (map, name) => mapSet(map, `${namespace}/${name}`, { metadata: { namespace, name } }),
    emptyOrderedMap(),
  ),
});
const caches = [
  cache("secrets", "other", "token"),
  cache("pods", "default", "db-0", "web-a", "web-b"),
  cache("services", "default", "web"),
];

function selected(resource: string, name: string) {
  const operation: Loose = { kind: "delete", resource, namespace: "default", name };
  const server: Loose = { status: "up", state: { kind: "apiServer", caches } };
  const found: Loose = resolveLookups(operation, [server]);
  return `${found.resource} ${found.name}`;
}

test.each([
  ["pods", "web-*", "pods web-a"],
  ["pods", "web-*1", "pods web-b"],
  ["pods", "*3", "pods db-0"],
  ["pods", "api-*", "pods api-*"],
  ["*0", "*2", "pods web-b"],
  ["*1", "*2", "services web"],
  ["secrets", "*0", "secrets *0"],
])("%s %s selects %s", (resource, name, expected) => {
  expect(selected(resource, name)).toBe(expected);
});
