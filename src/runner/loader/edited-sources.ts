import { join } from "node:path";
import { displayPath, filesBelow, isDirectory } from "../../os/files.ts";
import { IS_COMPILED, PROJECT_ROOT } from "../files/project.ts";
import { UsageError } from "../files/usage-error.ts";

/** Throws UsageError if seatrial runs from a package into which someone has unpacked such a source. */
export function refuseIgnoredEdits(): void {
  const folders = IS_COMPILED ? ["models", "properties"].map((name) => join(PROJECT_ROOT, name)) : [];
  const files = folders.filter(isDirectory).flatMap((folder) => [...filesBelow(folder)]);
  const source = files.find((file) => file.endsWith(".ts"));
  if (source === undefined) return;
  throw new UsageError(
    `${displayPath(source)}: an installed seatrial runs compiled code, and would ignore an edit of this file.`,
    "To test an edit, make it in a checkout of seatrial. Run it there, or install the package that npm pack makes there.",
    "To read the sources, unpack them outside the package.",
  );
}
