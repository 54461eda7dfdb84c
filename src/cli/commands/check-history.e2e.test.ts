import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { inProcess, Reports, seatrial } from "../../../test/cli.ts";

const TESTDATA = fileURLToPath(new URL("../../engine/checkers/testdata/", import.meta.url));

const reports = new Reports();
afterAll(() => reports.remove());

test("runs as a child process", async () => {
  const { status, stdout } = await seatrial(["check-history", `${TESTDATA}etcd_002.log`, "--model", "cas-register"]);
  expect([status, stdout.slice(0, 2)]).toEqual([0, "✓ "]);
});

test("a page gets escapes in place of control characters", async () => {
  const event = (type: string) => JSON.stringify({ process: "c\u001b\u009b", type, f: "read", value: 1 });
  writeFileSync(reports.at("escapes.jsonl"), `${event("invoke")}\n${event("ok")}\n`);
  await inProcess(
    ["check-history", reports.at("escapes.jsonl"), "--model", "register", "--html", "page.html"],
    reports.path,
  );
  expect(readFileSync(reports.at("page.html"), "utf8")).toContain(JSON.stringify("c\\u001b\\u009b"));
});
