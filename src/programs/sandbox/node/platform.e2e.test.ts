import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import { runStandalone } from "./standalone.ts";

const directory = mkdtempSync(join(tmpdir(), "seatrial-platform-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url));

test("Node's own modules and globals do in a realm what they do in Node", () => {
  const program = pathOf("../../../../examples/packages/programs/built-ins.mjs");
  const { stdout, status } = spawnSync(process.execPath, [program], { encoding: "utf8" });
  expect(status).toBe(0);
  expect(runStandalone(program)).toEqual({ printed: stdout, exitCode: 0, obstacle: null });
});

test.each([
  [
    "main.mjs",
    'import "./lib/other.mjs"; const isMain = process.argv[1] === import.meta.filename && import.meta.main;',
  ],
  ["awaits.mjs", 'import "./lib/other.mjs"; const isMain = await import.meta.url.endsWith(process.argv[1]);'],
  ["main.cjs", 'require("./lib/other.mjs"); const isMain = require.main === module && __filename === "/app/main.cjs";'],
])("each module of %s knows its file", (name, source) => {
  const project = mkdtempSync(join(directory, "project-"));
  mkdirSync(join(project, "lib"));
  const files = {
    "package.json": '{ "version": "1.2.3" }',
    "lib/old.cjs": "console.log(__dirname, require.main === module);",
    "lib/other.mjs": `import { createRequire } from "node:module";
      import "./old.cjs";
      console.log(import.meta.url, import.meta.main, createRequire(import.meta.url)("../package.json").version);`,
    [name]: `${source} console.log(isMain);`,
  };
  for (const [path, text] of Object.entries(files)) writeFileSync(join(project, path), text);
  expect(runStandalone(join(project, name)).printed).toBe(
    "/app/lib false\nfile:///app/lib/other.mjs false 1.2.3\ntrue\n",
  );
});

/** Runs a simulation on a Node whose `process.binding` is changed, as a later version might change it. */
function runOnChangedNode(change: string) {
  const preload = join(directory, "preload.cjs");
  writeFileSync(preload, `const { binding } = process; process.binding = (name) => { ${change} };`);
  const args = [
    pathOf("../../../cli/seatrial.mjs"),
    "run",
    pathOf("../../../../examples/replicated-table/simulation.ts"),
  ];
  // An empty directory has no mark of an earlier self-test.
  const env = { ...process.env, XDG_CACHE_HOME: directory };
  const options = { encoding: "utf8", cwd: directory, env } as const;
  return spawnSync(process.execPath, ["--require", preload, ...args, "--runs", "1", "--workers", "1"], options);
}

test.each([
  ["that keeps its sources to itself", 'throw new Error("No such module");', "the binding natives: No such module"],
  [
    "whose library needs a new binding",
    `const real = binding(name);
     const more = ";Socket.prototype.bind = () => internalBinding('udp_wrap').newCall();";
     return name === "natives" ? { ...real, dgram: real.dgram + more } : real;`,
    "Node's binding udp_wrap.newCall is missing",
  ],
])("a version of Node %s is refused", { timeout: 120_000 }, (_name, change, cause) => {
  const { status, stderr } = runOnChangedNode(change);
  expect(stderr).toContain(`programs cannot be simulated on Node ${process.versions.node}`);
  expect(stderr).toContain(cause);
  expect(status).toBe(2);
});
