// Registers the hooks that edit models, and sends them questions.
import process from "node:process";
import { MessageChannel } from "node:worker_threads";
import { acceptOwnSources, registerHooks } from "./typescript.mjs";

/** @type {import("node:worker_threads").MessagePort | undefined} */
let port;
/** @type {((unusedFiles: readonly string[]) => void)[]} */
const waiting = [];

/**
 * Registers the module hooks that load models with edits, such as seeded bugs, unless that was done before. Call this
 * before any other hooks are registered: Node.js calls the hooks that were registered first last, so that a compiler
 * gets the edited source. Call it also before a user's module is loaded, because the hooks have to see what such a
 * module imports.
 */
export function acceptEdits() {
  if (port !== undefined) return port;
  const { port1, port2 } = new MessageChannel();
  registerHooks("./edit-hooks.mjs", { data: { port: port2 }, transferList: [port2] });
  acceptOwnSources();
  port1.on("message", (answer) => {
    waiting.shift()?.(answer);
    if (waiting.length === 0) port1.unref();
  });
  port1.unref();
  port = port1;
  return port;
}

/** @type {(question: import("./edit-hooks.mjs").Question) => Promise<readonly string[]>} */
async function ask(question) {
  const hooks = acceptEdits();
  hooks.ref();
  hooks.postMessage(question);
  return new Promise((resolve) => waiting.push(resolve));
}

/**
 * Registers a set of edited sources, called an edition, with the module hooks. Afterwards, a module whose URL ends with
 * `?edits=EDITION` is loaded with these sources (by URL) instead of the files on disk.
 *
 * @type {(edition: string, sources: Readonly<Record<string, string>>) => Promise<void>}
 */
export async function prepareEdition(edition, sources) {
  // The modules of an edition are compiled from their sources, which stacks should name.
  process.setSourceMapsEnabled(true);
  await ask({ question: "prepare", edition, sources });
}

/**
 * Returns the files in a registered set of edited sources (an edition) that were never imported when the suite was
 * loaded with that set. Their edits have no effect.
 *
 * @param {string} edition
 */
export function unusedEdits(edition) {
  return ask({ question: "unused", edition });
}
