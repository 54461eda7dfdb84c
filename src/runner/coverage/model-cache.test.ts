import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { cachedText } from "./model-cache.ts";

test("a text is computed again only if its inputs differ, or its entry is damaged", () => {
  const home = mkdtempSync(join(tmpdir(), "seatrial-cache-"));
  vi.stubEnv("XDG_CACHE_HOME", home);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(home, { recursive: true });
  });
  let calls = 0;
  const textOf = (source: string) => cachedText([source], () => `${source} ${++calls}`);
  expect(["a", "a", "b"].map(textOf)).toEqual(["a 1", "a 1", "b 2"]);
  for (const entry of readdirSync(home, { recursive: true, withFileTypes: true }))
    if (/^\w{24}$/.test(entry.name)) writeFileSync(join(entry.parentPath, entry.name), "damaged");
  expect(textOf("a")).toBe("a 3");
});
