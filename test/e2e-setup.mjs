// The global setup of the end-to-end tests: one folder for the package that they share. It is JavaScript, because
// vitest's main process imports it without hooks.
import { mkdtempSync, realpathSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** @param {import("vitest/node").TestProject} project */
export default function setup(project) {
  // Each project runs this setup, and inherits the values of the root project.
  const root = project.vitest.getRootProject();
  if (root.getProvidedContext().packageFolder !== undefined) return undefined;
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seatrial-package-")));
  root.provide("packageFolder", folder);
  // This takes many seconds, in which vitest has to go on and stop its last worker.
  return () => rm(folder, { recursive: true, force: true });
}
