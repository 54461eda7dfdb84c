import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import pino from "pino";

const folder = mkdtempSync(join(tmpdir(), "pino-"));
const destination = join(folder, "logs", "app.log");
const targets = [
  { target: "pino-pretty", options: { colorize: false } },
  { target: "pino/file", level: "warn", options: { destination, mkdir: true } },
];
const log = pino({ base: null, timestamp: false, transport: { targets } });
log.info({ a: 1 }, "hello");
log.warn("careful");
await setTimeout(1500);
console.log(readFileSync(destination, "utf8").trim());
rmSync(folder, { recursive: true });
process.exit(0);
