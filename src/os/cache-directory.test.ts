import fs from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { cachedFolder, createAtomically, useEntry } from "./cache-directory.ts";

let cache: string;
const at = (path: string) => join(cache, path);

beforeEach(() => {
  cache = fs.mkdtempSync(join(tmpdir(), "seatrial-test-"));
});
afterEach(() => fs.rmSync(cache, { recursive: true, force: true }));

function fill(draft: string): void {
  fs.mkdirSync(join(draft, "src"));
  fs.writeFileSync(join(draft, "src/list.go"), "package list");
  fs.symlinkSync("..", join(draft, "src/up"), "junction");
}

test.each(["content/src/list.go", "content/src/up", "content", "checksums.json", "."])(
  "a folder is filled once, and again after the removal of %s",
  (removed) => {
    const counted = vi.fn(fill);
    const folder = cachedFolder(at("go"), counted);
    expect(cachedFolder(at("go"), counted)).toBe(folder);
    expect(counted).toHaveBeenCalledTimes(1);
    fs.rmSync(join(at("go"), removed), { recursive: true });
    expect(cachedFolder(at("go"), counted)).toBe(folder);
    expect(counted).toHaveBeenCalledTimes(2);
    expect(fs.readFileSync(join(folder, "src/list.go"), "utf8")).toBe("package list");
    expect(fs.readdirSync(cache).sort()).toEqual(["go", "pruned"]);
  },
);

const DAMAGES = ["", "package", "package lost", "\0".repeat("package list".length)];

test.each(DAMAGES)("a file or a folder is made again if its content has become %j", (damaged) => {
  createAtomically(at("file"), (draft) => fs.writeFileSync(draft, "package list"));
  expect(useEntry(at("file"))).toBe(true);
  fs.writeFileSync(at("file"), damaged);
  expect(useEntry(at("file"))).toBe(false);

  const file = join(cachedFolder(at("go"), fill), "src/list.go");
  fs.writeFileSync(file, damaged);
  cachedFolder(at("go"), fill);
  expect(fs.readFileSync(file, "utf8")).toBe("package list");
});

test("a link leads to the same place before and after the draft is renamed, as a junction must", () => {
  let targetInDraft = "";
  const folder = cachedFolder(at("go"), (draft, link) => {
    fill(draft);
    link("node_modules/inner", "src");
    link("node_modules/outer", cache);
    targetInDraft = resolve(draft, "node_modules", fs.readlinkSync(join(draft, "node_modules/inner")));
  });
  expect(targetInDraft).toBe(join(folder, "src"));
  expect(fs.readFileSync(join(folder, "node_modules/inner/list.go"), "utf8")).toBe("package list");
  expect(fs.realpathSync(join(folder, "node_modules/outer"))).toBe(fs.realpathSync(cache));
});

test("the folder of a faster worker stays", () => {
  const folder = cachedFolder(at("go"), (draft) => {
    cachedFolder(at("go"), fill);
    fs.writeFileSync(join(draft, "slower"), "");
  });
  expect(fs.readdirSync(folder)).toEqual(["src"]);
  expect(fs.readdirSync(cache).sort()).toEqual(["go", "pruned"]);
});

test("a failure to fill a folder leaves nothing", () => {
  const failing = (draft: string) => {
    fill(draft);
    throw new Error("disk full");
  };
  expect(() => cachedFolder(at("go"), failing)).toThrow("disk full");
  expect(fs.readdirSync(cache)).toEqual([]);
});

test("a new entry removes those that nobody has used for a week", () => {
  const create = (name: string) => createAtomically(at(name), (draft) => fs.writeFileSync(draft, ""));
  const age = (name: string, days: number) => fs.utimesSync(at(name), 0, Date.now() / 1000 - days * 86_400);
  for (const name of ["old", "recent", "used"]) create(name);
  age("old", 8);
  age("recent", 6);
  age("used", 8);
  age("pruned", 2);
  expect([useEntry(at("used")), useEntry(at("missing"))]).toEqual([true, false]);
  create("new");
  expect(["new", "old", "recent", "used"].filter((name) => useEntry(at(name)))).toEqual(["new", "recent", "used"]);
});
