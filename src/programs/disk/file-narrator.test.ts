import { expect, test } from "vitest";
import type { DiskRecord } from "../sandbox/node/realm/disk-records.ts";
import { FileNarrator } from "./file-narrator.ts";
import { losePower } from "./power-failure.ts";

test("a restart names the bytes that a power failure has destroyed once, and a truncation has a line", () => {
  const written: DiskRecord[] = [
    { op: "boot", hostBoots: 0 },
    { op: "entry", directory: 0, name: "data", node: 1 },
    { op: "entry", directory: 1, name: "log", node: 2 },
    { op: "write", node: 2, at: 0, text: "abc" },
    { op: "write", node: 2, at: 3, text: "de", serial: 1, line: "log.js:7" },
  ];
  const files = new FileNarrator("n1");
  expect([...files.start([]), ...written.flatMap((record) => files.tell(record))]).toEqual([]);
  const { records } = losePower(written, { fileSystem: "journaling", loses: "writes", random: () => 0 });
  const lines = [...files.start(records), ...files.tell({ op: "size", node: 2, size: 2 }), ...files.start(records)];
  expect(lines.map(({ what }) => what)).toEqual([
    "the power failure has destroyed bytes 3 to 4 of /data/log, written at log.js:7",
    "finds /data/log with 3 of 5 bytes",
    "truncates /data/log from 3 to 2 bytes",
    "finds /data/log with all 2 bytes",
  ]);
});

test("the lines name removals, empty files, removed files and zeros", () => {
  const written: DiskRecord[] = [
    { op: "node", node: 1, type: 0o100000 },
    { op: "entry", directory: 0, name: "lock", node: 1 },
    { op: "entry", directory: 0, name: "log", node: 2 },
    { op: "write", node: 2, at: 0, text: "abc" },
    { op: "write", node: 2, at: 3, text: "de", serial: 1 },
    { op: "entry", directory: 0, name: "log", node: null },
  ];
  const files = new FileNarrator("n1");
  const { records } = losePower(written, { fileSystem: "journaling", loses: "sectors", random: () => 0 });
  expect([...written.flatMap((record) => files.tell(record)), ...files.start(records)].map(({ what }) => what)).toEqual(
    [
      "removes /log",
      "the power failure has destroyed bytes 3 to 4 of a former /log; the file has grown with zeros",
      "finds /lock with 0 bytes",
    ],
  );
});
