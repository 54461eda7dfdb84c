import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import { findIgnoredEdits, recordSources } from "./edited-sources.ts";

let root: string;
const find = () => findIgnoredEdits(root, join(root, "cache"));

function write(path: string, text: string, mtime = 1): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
  utimesSync(join(root, path), mtime, mtime);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "seatrial-test-"));
  mkdirSync(join(root, "cache"));
  for (const path of ["models/raft/a.ts", "dist/models/raft/a.js", "properties/b.ts", "dist/properties/b.js"])
    write(path, "a < b");
  recordSources(root);
});
afterEach(() => rmSync(root, { recursive: true }));

test.each(["models/raft/a.ts", "properties/b.ts"])(
  "finds an edit of %s that keeps its size and mtime",
  async (path) => {
    expect(find()).toEqual([]);
    expect(readdirSync(join(root, "cache"))).not.toEqual([]);
    // The clock of a file system advances in ticks.
    await sleep(20);
    write(path, "a > b");
    expect([find(), find(), findIgnoredEdits(root, null)]).toEqual([[path], [path], [path]]);
  },
);

test("accepts new times, a pruned source and a cache that cannot be written", () => {
  write("models/raft/a.ts", "a < b", 2);
  for (const path of ["properties", "cache"]) rmSync(join(root, path), { recursive: true });
  expect(find()).toEqual([]);
});

test("accepts a patch only while it also changes the compiled module", () => {
  write("models/raft/a.ts", "a <= b");
  write("dist/models/raft/a.js", "a <= b");
  expect(find()).toEqual([]);
  write("dist/models/raft/a.js", "a < b");
  expect(find()).toEqual(["models/raft/a.ts"]);
});
