/** The global setup of the end-to-end tests: one folder for the package that they share. */
import { mkdtempSync, realpathSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

export default function setup(project: TestProject): () => Promise<void> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seatrial-package-")));
  project.provide("packageFolder", folder);
  // This takes many seconds, in which vitest has to go on and stop its last worker.
  return () => rm(folder, { recursive: true, force: true });
}
