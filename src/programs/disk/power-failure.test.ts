import { expect, test } from "vitest";
import { randomUniform, streamKey } from "../../engine/simulator/random.ts";
import type { DiskRecord } from "../sandbox/node/realm/disk-records.ts";
import type { FileSystem } from "./durability.ts";
import { FileTree } from "./file-tree.ts";
import { losePower } from "./power-failure.ts";

const ROOT = 0;
const A = 1;
const B = 2;
/** Each letter fills a sector. */
const write = (node: number, sector: number, letters: string): DiskRecord => ({
  op: "write",
  node,
  at: 512 * sector,
  text: letters.replace(/./g, (letter) => letter.repeat(512)),
});
const sync = (node: number): DiskRecord => ({ op: "sync", node });
const name = (node: number, name: string, old?: string): DiskRecord => ({
  op: "entry",
  directory: ROOT,
  name,
  node,
  from: old === undefined ? undefined : { directory: ROOT, name: old },
});
const FAILED: DiskRecord = { op: "failedSync", node: A };

/** Returns all states that a power failure can leave after some calls, on a disk whose file `a` had two sectors. */
function statesAfter(calls: readonly DiskRecord[], fileSystem: FileSystem = "journaling", loses = "sectors") {
  const all = [name(A, "a"), write(A, 0, "oo"), ...calls.map((call, i) => ({ serial: i + 1, ...call }))];
  const key = streamKey(1, "disk");
  let draws = 0;
  const random = () => randomUniform(key, draws++, 0);
  const states = Array.from({ length: 200 }, () => {
    const { records } = losePower(all, { fileSystem, loses: loses as "sectors", random });
    const tree = new FileTree(records);
    const contents = [[], [], []] as string[][];
    for (const record of records)
      if (record.op === "size") contents[record.node].length = record.size / 512;
      else if (record.op === "write")
        for (let i = 0; i < record.text.length; i += 512) contents[record.node][(record.at + i) / 512] = record.text[i];
    const textOf = (node: number) => Array.from(contents[node], (letter) => letter ?? "_").join("");
    return (
      tree.files
        .map((node) => `${tree.pathOf(node).slice(1)}=${textOf(node)}`)
        .sort()
        .join(",") || "empty"
    );
  });
  return [...new Set(states)].sort().join(" ");
}

test.each<[string, DiskRecord[], string, string?]>([
  ["sectors are independent", [write(A, 0, "xy")], "a=oo a=oy a=xo a=xy"],
  [
    "a sector keeps any version since the fsync",
    [write(A, 0, "x"), sync(A), write(A, 0, "y"), write(A, 0, "z")],
    "a=xo a=yo a=zo",
  ],
  [
    "an append within a block may end with zeros",
    [write(A, 2, "xy")],
    "a=oo a=oo__ a=oox a=oox_ a=ooxy",
    "a=oo a=oo__ a=oo_y a=oox a=oox_ a=ooxy",
  ],
  ["an fsync covers only its file", [write(A, 0, "x"), sync(B), sync(ROOT)], "a=oo a=xo"],
  ["an fsync covers no later call", [write(A, 0, "x"), { ...sync(A), serial: 0 }], "a=oo a=xo"],
  ["a rename is atomic", [name(A, "b", "a"), name(A, "c", "b")], "a=oo b=oo c=oo"],
  [
    "a rename stores no data",
    [name(B, "b"), write(B, 0, "x"), name(B, "a", "b"), sync(ROOT)],
    "a=x empty",
    "a=_ a=x empty",
  ],
  [
    "an fsync stores earlier names",
    [name(A, "c", "a"), name(B, "b"), write(B, 0, "x"), sync(B)],
    "b=x,c=oo",
    "a=oo a=oo,b=x b=x,c=oo c=oo",
  ],
  [
    "new data needs the truncation",
    [{ op: "size", node: A, size: 0 }, write(A, 0, "x")],
    "a= a=oo a=x",
    "a= a=_ a=oo a=x",
  ],
  ["a repeated fsync stores nothing", [write(A, 0, "x"), FAILED, sync(A)], "a=oo a=xo"],
  ["a new write stores its whole page", [write(A, 0, "x"), FAILED, write(A, 1, "y"), sync(A)], "a=xy"],
  [
    "a second failure keeps what the first has left",
    [write(A, 0, "x"), { op: "settled", cause: "power failure", losses: [] }],
    "a=xo",
  ],
])("%s", (_rule, calls, journaling, posix = journaling) => {
  expect([statesAfter(calls), statesAfter(calls, "posix")]).toEqual([journaling, posix]);
});

test("without tearing, writes stay whole, and those of a built-in database stay in order", () => {
  const calls = [write(A, 0, "xx"), write(A, 2, "y")];
  expect(statesAfter(calls, "journaling", "writes")).toBe("a=oo a=ooy a=xx a=xxy");
  expect(statesAfter(calls, "journaling", "lastWrites")).toBe("a=oo a=xx a=xxy");
});

test("a journal stores new blocks whole and in order", () => {
  const calls = [write(A, 2, "oooooo"), sync(A), write(A, 8, "xxxxxxxxyy"), write(A, 18, "z")];
  const ends = ["", "xxxxxxxx", "xxxxxxxxyy", "xxxxxxxxyy_", "xxxxxxxxyyz"];
  expect(statesAfter(calls)).toBe(ends.map((end) => `a=oooooooo${end}`).join(" "));
  expect(statesAfter(calls, "posix")).toMatch(/x_x/);
});
