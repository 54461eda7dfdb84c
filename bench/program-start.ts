import { existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { bundleProgram } from "../src/programs/sandbox/node/bundle.ts";
import { runUntilIdle } from "../src/programs/sandbox/node/standalone.ts";
import { PROJECT_ROOT } from "../src/runner/files/project.ts";
import { cpuMsOf } from "./figures.ts";
import { scratchFolder } from "./files.ts";

const SERVER = `require("node:http").createServer((_, response) => response.end()).listen(80);`;

/** By name: the folder that has its packages, the extension of its file, and its source. */
const PROGRAMS: Readonly<Record<string, readonly [packages: string, extension: string, source: string]>> = {
  empty: [".", "cjs", ""],
  http: [".", "cjs", SERVER],
  "pg and ioredis": [".", "cjs", `require("pg"); require("ioredis"); ${SERVER}`],
  kubernetes: [".", "mjs", `import { KubeConfig } from "@kubernetes/client-node"; new KubeConfig();`],
  express: ["examples/packages", "cjs", `require("express")().listen(80);`],
  fastify: ["examples/packages", "mjs", `import fastify from "fastify"; fastify().listen({ port: 80 });`],
  drizzle: [
    "examples/packages",
    "mjs",
    `import { drizzle } from "drizzle-orm/node-postgres"; drizzle("postgres://db");`,
  ],
  nest: ["examples/packages", "mjs", `import "@nestjs/core"; import "@nestjs/platform-express";`],
};

const WARM_UP_STARTS = 10;
const STARTS = 30;

/** The CPU time of a process start, for programs whose packages are installed. It includes collecting the garbage. */
export function programStarts() {
  using scratch = scratchFolder();
  const installed = Object.entries(PROGRAMS).filter(([, [from]]) =>
    existsSync(join(PROJECT_ROOT, from, "node_modules")),
  );
  return installed.map(([name, [from, extension, source]]) => {
    const main = join(scratch.path, name, `main.${extension}`);
    mkdirSync(join(scratch.path, name));
    symlinkSync(join(PROJECT_ROOT, from, "node_modules"), join(scratch.path, name, "node_modules"));
    writeFileSync(main, source);
    const { file, root } = bundleProgram(main, join(scratch.path, name));
    const start = () => {
      const { printed, obstacle } = runUntilIdle({ program: file, root, env: {} }, 1);
      if (printed !== "" || obstacle !== null) throw new Error(`${name}: ${printed}${JSON.stringify(obstacle)}`);
    };
    const note = `the first start takes ${cpuMsOf(1, start).toFixed(0)} ms`;
    cpuMsOf(WARM_UP_STARTS, start);
    return { name: `start ${name}`, value: cpuMsOf(STARTS, start), unit: "ms", note };
  });
}
