import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { expect, onTestFinished, test } from "vitest";
import { exclusively } from "./cache.ts";

test("a lock from before a restart does not count, although its pid is in use again", () => {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "entry.lock"), String(process.ppid));
  utimesSync(join(folder, "entry.lock"), 0, 0);
  const work = () => "done";
  expect(exclusively(join(folder, "entry"), work, (pid) => expect.fail(`waits for process ${pid}`))).toBe("done");
});
