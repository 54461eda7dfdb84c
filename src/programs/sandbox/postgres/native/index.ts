// The engine that drives an installed Postgres, as the thread of a simulation sees it.

import process from "node:process";
import { useEntry } from "../../../../os/cache-directory.ts";
import { BlockingThread } from "../../node/blocking-thread.ts";
import { compileScript } from "../../node/bundle.ts";
import { cacheFor } from "../../node/modules/cache.ts";
import type { Resident } from "../../node/resident.ts";
import type { SchemaFile } from "../schema.ts";
import type { Installation } from "./binaries.ts";
import type { NativeResident } from "./calls.ts";
import type { Call, Reply } from "./thread.ts";

const cachePathOf = cacheFor(new URL("..", import.meta.url));
/**
 * The time to wait for a reply from the thread that drives Postgres. The thread's own limits are much shorter, so this
 * one is reached only if the thread has died.
 */
const CALL_LIMIT_MS = 600_000;

const thread = new BlockingThread<Call, Reply>(() => compileScript("../postgres/native/thread", ["", ""]));

function callThread(call: Call): string {
  const reply = thread.call(call, CALL_LIMIT_MS);
  if (reply === null) throw new Error("the thread that drives Postgres does not answer");
  if ("error" in reply) throw new Error(reply.error);
  return reply.result;
}

/**
 * Returns a function that connects each simulated Postgres process to a real server of this installation, with this
 * schema. Builds the schema's template database, unless an earlier command has cached it. Throws if the schema has an
 * error.
 */
export function nativeResident(installation: Installation, schema: readonly SchemaFile[]): Resident {
  const fileOf = (texts: readonly string[]) =>
    `${cachePathOf(process.version, installation.directory, installation.version, ...texts)}.cluster`;
  const template = fileOf(schema.map(({ sql }) => sql));
  if (!useEntry(template))
    callThread({ kind: "build", order: { installation, schema, file: template, emptyFile: fileOf([]) } });
  return (host): NativeResident => ({
    exchange: (event, clock) => callThread({ kind: "exchange", host, installation, template, event, clock }),
  });
}
