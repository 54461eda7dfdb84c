// The engine that drives an installed Postgres, as the thread of a simulation sees it.
import { existsSync } from "node:fs";
import process from "node:process";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { compileScript } from "../../node/bundle.ts";
import { cacheFor } from "../../node/modules/cache.ts";
import type { Resident } from "../../node/resident.ts";
import type { SchemaFile } from "../schema.ts";
import type { Installation } from "./binaries.ts";
import type { NativeResident } from "./calls.ts";
import type { Call, Reply } from "./thread.ts";

const cachePathOf = cacheFor(new URL("..", import.meta.url));
/** The thread gives up much earlier, unless it has died. */
const CALL_LIMIT_MS = 600_000;

let thread: { readonly port: MessagePort; readonly replies: Int32Array } | null = null;

function startThread(): NonNullable<typeof thread> {
  const { port1, port2: port } = new MessageChannel();
  const replies = new Int32Array(new SharedArrayBuffer(4));
  const script = compileScript("../postgres/native/thread", ["", ""]);
  new Worker(script, { execArgv: [], workerData: { port, replies }, transferList: [port] }).unref();
  return { port: port1, replies };
}

function callThread(call: Call): string {
  thread ??= startThread();
  const { port, replies } = thread;
  const before = Atomics.load(replies, 0);
  port.postMessage(call);
  while (Atomics.load(replies, 0) === before)
    if (Atomics.wait(replies, 0, before, CALL_LIMIT_MS) === "timed-out") {
      thread = null;
      throw new Error("the thread that drives Postgres does not answer");
    }
  const reply = receiveMessageOnPort(port)!.message as Reply;
  if ("error" in reply) throw new Error(reply.error);
  return reply.result;
}

/** Makes the template of a schema, unless an earlier command has. Throws if the schema has a mistake. */
export function nativeResident(installation: Installation, schema: readonly SchemaFile[]): Resident {
  const fileOf = (texts: readonly string[]) =>
    `${cachePathOf(process.version, installation.directory, installation.version, ...texts)}.cluster`;
  const template = fileOf(schema.map(({ sql }) => sql));
  if (!existsSync(template))
    callThread({ kind: "build", order: { installation, schema, file: template, emptyFile: fileOf([]) } });
  return (host): NativeResident => ({
    exchange: (event, clock) => callThread({ kind: "exchange", host, installation, template, event, clock }),
  });
}
