// Creates the directories of servers, and removes those whose supervisor was killed too, as when a whole container is.
import { spawnSync } from "node:child_process";
import { existsSync, lstatSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import type { Installation } from "./binaries.ts";

const PREFIX = "seatrial-postgres-";
const NAME = new RegExp(`^${PREFIX}[A-Za-z0-9]{6}$`);
/** The file that tells the directory of a server from a user's folder with a similar name. */
const MARKER = "removed-by-seatrial";

/** Each start of a server changes its directory. Process ids would not do, because containers may share the parent. */
const UNUSED_MS = 7 * 24 * 3_600_000;

/** Creates the directory of a server in `parent`, and removes the leftovers there. */
export function createServerDirectory(parent: string, account: Installation["account"]): string {
  removeLeftovers(parent, account);
  const directory = mkdtempSync(join(parent, PREFIX));
  writeFileSync(join(directory, MARKER), "");
  return directory;
}

/** @param account the account of the server. It does the removal, so that root never follows that account's links */
function removeLeftovers(parent: string, account: Installation["account"]): void {
  const owner = account?.uid ?? process.geteuid?.();
  const isLeft = (path: string) => {
    const stat = lstatSync(path, { throwIfNoEntry: false });
    const isOurs = stat?.isDirectory() === true && stat.uid === owner && existsSync(join(path, MARKER));
    return isOurs && Date.now() - stat.mtimeMs > UNUSED_MS;
  };
  try {
    const paths = readdirSync(parent).flatMap((name) => (NAME.test(name) ? join(parent, name) : []));
    for (const path of paths.filter(isLeft)) spawnSync("/bin/rm", ["-rf", "--", path], { ...account, cwd: "/" });
  } catch {
    // A temporary directory may forbid listing.
  }
}
