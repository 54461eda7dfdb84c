import { basename } from "node:path";
import { readOwnFile } from "../../../../os/own-files.ts";
import { HOOKS } from "./hooks.ts";

/**
 * The standard library packages to which seatrial adds a file. The file is in this folder, and is named after the last
 * part of the package's path.
 */
const EXTENDED = ["runtime", "sync", "math/rand", "syscall", "os", "net", "net/http", "crypto/tls"];

/**
 * Returns the changed and added files of Go's standard library, by their paths below `$GOROOT/src`. Any change to these
 * files makes Go recompile every package, so behaviour that may change belongs in the host.
 *
 * Throws if a hook does not fit this release of Go.
 *
 * @param read returns the text of an installed file
 */
export function libraryOverlay(read: (path: string) => string): Map<string, string> {
  const files = new Map<string, string>();
  for (const { file, find, replacement } of HOOKS) {
    const text = files.get(file) ?? read(file);
    if (text.search(find) < 0) throw new Error(`${file} has no place that matches ${find}`);
    files.set(file, text.replace(find, replacement));
  }
  for (const name of EXTENDED)
    files.set(`${name}/sim_wasip1.go`, readOwnFile(`src/programs/sandbox/go/overlay/${basename(name)}.go.txt`));
  return files;
}
