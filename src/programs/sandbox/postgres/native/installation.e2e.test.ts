import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { afterAll, expect, test, vi } from "vitest";
import { findInstallation, obstacleOfInstallation } from "./binaries.ts";
import { createServerDirectory } from "./leftovers.ts";

const top = mkdtempSync(join(tmpdir(), "seatrial-installation-"));
afterAll(() => {
  rmSync(top, { recursive: true });
  vi.unstubAllEnvs();
});

test("a start removes only the directories of servers that have been unused for a week", () => {
  const parent = join(top, "parent");
  mkdirSync(parent);
  const old = createServerDirectory(parent, null);
  const recent = createServerDirectory(parent, null);
  const ofUser = join(parent, "seatrial-postgres-backup");
  const copy = `${old}.copy`;
  mkdirSync(ofUser);
  cpSync(old, copy, { recursive: true });
  for (const path of [old, recent, ofUser, copy]) {
    const seconds = Date.now() / 1000 - (path === recent ? 6 : 8) * 86_400;
    utimesSync(path, seconds, seconds);
  }
  createServerDirectory(parent, null);
  expect([old, recent, ofUser, copy].filter((path) => !existsSync(path))).toEqual([old]);
});

test("root is told if the account of the server may not run an installation", () => {
  for (const name of ["postgres", "initdb"])
    writeFileSync(join(top, name), "#!/bin/sh\necho 'postgres (PostgreSQL) 16.1'\n", { mode: 0o755 });
  vi.stubEnv("SEATRIAL_POSTGRES_BIN", top);
  const expected = process.geteuid?.() === 0 ? [undefined, expect.stringContaining("nobody may not run")] : [16, null];
  expect([findInstallation()?.major, obstacleOfInstallation()]).toEqual(expected);
});
