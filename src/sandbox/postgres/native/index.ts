// The engine that drives an installed Postgres, as the thread of a simulation sees it.
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { BUNDLE_DIRECTORY, compileScript, SOURCE_EXTENSION } from "../../node/bundle.ts";
import type { Resident } from "../../node/resident.ts";
import type { SchemaFile } from "../schema.ts";
import type { Installation } from "./binaries.ts";
import type { NativeResident } from "./calls.ts";
import type { Call, Reply } from "./thread.ts";

const FOLDER = fileURLToPath(new URL("..", import.meta.url));
/** The thread gives up much earlier, unless it has died. */
const CALL_LIMIT_MS = 600_000;

function hashOf(value: unknown): string {
  return createHash("sha256").update(JSON.stringify(value)).digest("hex").slice(0, 24);
}

let sourceHash: string | undefined;

function hashOfSources(): string {
  sourceHash ??= hashOf(
    readdirSync(FOLDER, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(SOURCE_EXTENSION) && !file.includes(".test."))
      .sort()
      .map((file) => readFileSync(FOLDER + file, "utf8")),
  );
  return sourceHash;
}

let thread: { readonly port: MessagePort; readonly replies: Int32Array } | null = null;

function startThread(): NonNullable<typeof thread> {
  const { port1, port2: port } = new MessageChannel();
  const replies = new Int32Array(new SharedArrayBuffer(4));
  const script = compileScript("../postgres/native/thread", [`// ${hashOfSources()}`, ""]);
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
    join(BUNDLE_DIRECTORY, `${hashOf([hashOfSources(), installation, texts])}.cluster`);
  const template = fileOf(schema.map(({ sql }) => sql));
  if (!existsSync(template))
    callThread({ kind: "build", order: { installation, schema, file: template, emptyFile: fileOf([]) } });
  return (host): NativeResident => ({
    exchange: (event, clock) => callThread({ kind: "exchange", host, installation, template, event, clock }),
  });
}
