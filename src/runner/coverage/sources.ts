import { createHash } from "node:crypto";
import { resolve } from "node:path";
import process from "node:process";
import type { FileCoverage } from "../../engine/harness/results/code-coverage.ts";
import { readSource } from "../../os/own-files.ts";
import { PROJECT_ROOT } from "../files/project.ts";

/** A file whose coverage is measured. */
export interface SourceFile extends Pick<FileCoverage, "origin" | "path"> {
  /** The file's absolute path on this machine. */
  readonly file: string;
  /** Whether another tool decides what counts. Lines under `c8 ignore` and files without statements then get counters. */
  readonly countsAll?: boolean;
}

export function hashSource(source: string): string {
  return createHash("sha256").update(source).digest("hex").slice(0, 16);
}

/** The absolute path of a measured file on this machine. */
export function locateSource({ origin, path }: Pick<FileCoverage, "origin" | "path">): string {
  return resolve(origin === "seatrial" ? PROJECT_ROOT : process.cwd(), path);
}

/** The source that was measured; null if the file is missing, or has changed since. */
export function measuredSourceOf(file: FileCoverage): string | null {
  try {
    const source = readSource(locateSource(file));
    return hashSource(source) === file.sourceHash ? source : null;
  } catch {
    return null;
  }
}
