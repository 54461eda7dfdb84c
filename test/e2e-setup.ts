/** The global setup of the end-to-end tests: one folder for the package that they share. */
import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

export default function setup(project: TestProject): () => void {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seatrial-package-")));
  project.provide("packageFolder", folder);
  return () => rmSync(folder, { recursive: true, force: true });
}
