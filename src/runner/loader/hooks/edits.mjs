// Registers the hooks that edit models, and sends them questions. Import this before the hooks that compile TypeScript:
// Node.js calls the hooks that were registered first last, so that the compiler gets the edited source.
import { MessageChannel } from "node:worker_threads";
import { registerHooks } from "./typescript.mjs";

const { port1: port, port2 } = new MessageChannel();
registerHooks("./edit-hooks.mjs", { data: { port: port2 }, transferList: [port2] });
/** @type {((unusedFiles: readonly string[]) => void)[]} */
const waiting = [];
port.on("message", (answer) => {
  waiting.shift()?.(answer);
  if (waiting.length === 0) port.unref();
});
port.unref();

/** @type {(question: object) => Promise<readonly string[]>} */
function ask(question) {
  port.ref();
  port.postMessage(question);
  return new Promise((resolve) => waiting.push(resolve));
}

/**
 * After this, a module whose URL ends with `?edits=EDITION` is loaded with these sources (by URL) instead of the files.
 *
 * @type {(edition: string, sources: Readonly<Record<string, string>>) => Promise<void>}
 */
export async function prepareEdition(edition, sources) {
  await ask({ question: "prepare", edition, sources });
}

/** @param {string} edition Returns the edited files that none of its modules has imported. */
export function unusedEdits(edition) {
  return ask({ question: "unused", edition });
}
