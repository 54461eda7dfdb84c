import { existsSync, readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { controlPlaneProperties } from "./control-plane.ts";

const here = new URL("./", import.meta.url);

test("every property has an id of its own, a source, and a file of that name with a test beside it", () => {
  const ids = controlPlaneProperties.map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
  for (const { id, kind, source } of controlPlaneProperties) {
    expect(source).not.toBe("");
    if (kind === "sometimes") expect(id).toMatch(/^\w+\/sometimes\/[a-z0-9-]+$/);
    // The store's properties are those of Raft, or have their files and tests in their own folder.
    else if (!id.startsWith("store/")) expect(existsSync(new URL(`${id}.ts`, here)) && isTested(id), id).toBe(true);
  }
});

/** Whether a test in the folder of a property imports it. */
function isTested(id: string): boolean {
  const folder = new URL("./", new URL(id, here));
  const tests = readdirSync(folder).filter((name) => name.endsWith(".test.ts"));
  return tests.some((name) => readFileSync(new URL(name, folder), "utf8").includes(`"./${id.split("/").at(-1)}.ts"`));
}
