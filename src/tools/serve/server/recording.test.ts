import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { servedScenario } from "../suite.ts";
import { RecordingWriter } from "./recording.ts";

const directory = mkdtempSync(join(tmpdir(), "seatrial-recording-"));
afterAll(() => rmSync(directory, { recursive: true }));

test.each(["new", "existing"])("only its owner can read a recording in a file that is %s", async (name) => {
  const file = join(directory, `${name}.json`);
  if (name === "existing") {
    writeFileSync(file, "x".repeat(100_000));
    chmodSync(file, 0o644);
  }
  const recording = new RecordingWriter(file, servedScenario({}));
  expect(statSync(file).mode & 0o777).toBe(0o600);
  await recording.end();
  expect(JSON.parse(readFileSync(file, "utf8"))).toMatchObject({ suite: "served", workload: [] });
});
