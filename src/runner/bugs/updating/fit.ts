/** Checks that edits fit a source. An edit may still apply although its replacement uses a name that is gone. */

import { fileURLToPath } from "node:url";
import { applyEdits, type Edit, EditError, type Patch } from "../../../engine/harness/edits/bugs.ts";
import { displayPath } from "../../../os/files.ts";
import { readSource } from "../../../os/own-files.ts";
import { newlyUndeclared } from "./names.ts";

/** Returns why the edits of one file do not fit its source, or null if they do. */
export function whyUnfit(name: string, edits: readonly Edit[], source: string): string | null {
  const { file } = edits[0]!;
  try {
    const names = newlyUndeclared(source, applyEdits({ name, edits }, file, source));
    return names.length === 0
      ? null
      : `${name}: with its edits, ${file} uses ${names.join(", ")} without a declaration`;
  } catch (error) {
    if (error instanceof SyntaxError) return `${name}: with its edits, ${file} has a syntax error: ${error.message}`;
    if (error instanceof EditError) return error.message;
    throw error;
  }
}

/** Returns why a patch, whose files are URLs, does not fit the sources on disk, or null if it does. */
export function whyPatchIsUnfit({ name, edits }: Patch): string | null {
  for (const [path, same] of Map.groupBy(edits, ({ file }) => fileURLToPath(file))) {
    const shown = same.map((edit) => ({ ...edit, file: displayPath(path) }));
    const problem = whyUnfit(name, shown, readSource(path));
    if (problem !== null) return problem;
  }
  return null;
}
