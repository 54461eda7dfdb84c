/** A package runs `dist`, so it would ignore an edit of a model's or a property's source, and pass without testing it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { joinNames } from "../../engine/narration/text.ts";
import { displayPath, filesBelow, isDirectory } from "../../os/files.ts";
import { IS_COMPILED, PROJECT_ROOT, packedText } from "../../os/own-files.ts";
import { UsageError } from "../files/usage-error.ts";

let isChecked = false;

/** Throws UsageError if a package has an edited source, because it was unpacked there or the package is a built checkout. */
export function refuseIgnoredEdits(): void {
  if (!IS_COMPILED || isChecked) return;
  const folders = ["models", "properties"].map((name) => join(PROJECT_ROOT, name)).filter(isDirectory);
  const edited = folders.flatMap((folder) => [...filesBelow(folder)]).filter(isEdited);
  isChecked = edited.length === 0;
  if (isChecked) return;
  throw new UsageError(
    `${joinNames(edited.map(displayPath))}: edited, but an installed seatrial runs compiled code, and would ignore the edit.`,
    "To test the edit, make it in a checkout of seatrial. Run it there, or install the package that npm pack makes there.",
    "To discard the edit, remove seatrial and install it again, without any patch of these files.",
  );
}

function isEdited(file: string): boolean {
  const packed = file.endsWith(".ts") ? packedText(file) : undefined;
  return packed !== undefined && packed !== readFileSync(file, "utf8");
}
