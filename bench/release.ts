/** Installs an earlier release, for benchmarks that compare it with this checkout. */

import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { PROJECT_ROOT } from "../src/runner/files/project.ts";
import { scratchFolder } from "./files.ts";

/** The commit of the last release. */
export const RELEASE = "7fb1008b4";

/** Installs the release in a temporary directory, which exists until `use` ends. Needs git and a package registry. */
export async function withRelease<T>(use: (directory: string) => T | Promise<T>): Promise<T> {
  using scratch = scratchFolder();
  installCommit(RELEASE, scratch.path);
  return await use(scratch.path);
}

/** Puts the files of a commit into an empty directory, and installs its packages. */
export function installCommit(commit: string, directory: string): void {
  const archive = join(directory, "release.tar");
  execFileSync("git", ["archive", "--output", archive, commit], { cwd: PROJECT_ROOT });
  execFileSync("tar", ["-xf", archive], { cwd: directory });
  rmSync(archive);
  execFileSync("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: directory });
}
