/** A package runs `dist`, so it would ignore an edit of a model's or a property's source, and pass without testing it. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { displayPath } from "../../os/files.ts";
import { IS_COMPILED, PROJECT_ROOT } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";

/** Throws UsageError if seatrial runs from a package into which someone has unpacked such a source. */
export function refuseIgnoredEdits(): void {
  const [source] = IS_COMPILED ? globSync("{models,properties}/**/*.ts", { cwd: PROJECT_ROOT }) : [];
  if (source === undefined) return;
  throw new UsageError(
    `${displayPath(join(PROJECT_ROOT, source))}: an installed seatrial runs compiled code, and would ignore an edit of this file.`,
    "To test an edit, make it in a checkout of seatrial. Run it there, or install the package that npm pack makes there.",
    "To read the sources, unpack them outside the package.",
  );
}
