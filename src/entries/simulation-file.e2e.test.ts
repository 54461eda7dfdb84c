import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { inProcess } from "../../test/cli.ts";
import { followImports } from "../runner/loader/imports.ts";

const folder = mkdtempSync(join(tmpdir(), "seatrial-simulation-file-"));
afterAll(() => rmSync(folder, { recursive: true }));
writeFileSync(
  join(folder, "ends.cjs"),
  'require("http").createServer((_, to) => to.end()).listen(80); setTimeout(process.exit, 100)',
);
writeFileSync(join(folder, "prints.cjs"), "throw new Error([...process.argv.slice(2), process.env.MODE].join())");
let count = 0;

async function run(text: string) {
  const file = `${count++}.yaml`;
  writeFileSync(join(folder, file), text);
  const { status, stdout, stderr } = await inProcess(
    ["run", file, "--seed", "1", "--runs", "1", "--no-shrink", "--no-corpus"],
    folder,
  );
  return `${status} ${stdout}${stderr.replace(/^seatrial .*: running .*\n/, "")}`.replace(/\s+/g, " ");
}

test("arguments and variables reach the program as they are written, also from a file with a BOM and CRLF", async () => {
  const lines = [
    "\uFEFFname: a",
    "program: prints.cjs",
    "nodes: 1",
    "args: [1.10, true]",
    "hosts: { n1: { env: { MODE: 0644 } } }",
  ];
  expect(await run(lines.join("\r\n"))).toContain("Error: 1.10,true,0644");
});

test("a host that has ended does not answer the probe", async () => {
  const text = "{ name: a, program: ends.cjs, nodes: 1, mayExit: true, faults: [], probe: { path: / } }";
  expect(await run(text)).toMatch(/^1 .*✗ every host answers, .* n1 has ended with exit code 0/);
});

test.each([
  ["", /^2 \d+.yaml:1:1: expected/],
  ["name: a\nprogram: ends.cjs\nnodes: many", /^2 \d+.yaml:3:8: nodes: expected/],
  ["{ name: a, program: missing }", /^2 \d+.yaml: .*missing/],
  ["suite: raft", /^2 .* a scenario needs --scenario/],
  [
    "{ name: a, program: ends.cjs, keyValue: { write: { path: / }, read: { path: / } } }",
    /^2 .*keyValue.write: expected/,
  ],
])("%j is refused", async (text, message) => {
  expect(await run(text)).toMatch(message);
});

test("a queue and coverage follow the module that a file names", async () => {
  writeFileSync(join(folder, "with-code.yaml"), "code: prints.cjs");
  expect(Object.keys(await followImports(["with-code.yaml"], folder)).sort()).toEqual(["prints.cjs", "with-code.yaml"]);
});
