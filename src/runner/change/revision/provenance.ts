/** Decides whether the running seatrial is still the one that the user has obtained. */

import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { isInCi } from "../../../os/ci.ts";
import { filesBelow } from "../../../os/files.ts";
import { changedSince, clonedCommitOf, headOf, isCheckedOut } from "../../files/git.ts";
import { IS_COMPILED, isOwnCode, PROJECT_ROOT } from "../../files/project.ts";
import { hashCompiled } from "../../loader/code-identity.ts";

/** The hash of a package's compiled code. A package that was built from a changed checkout lacks this file. */
const UNCHANGED_HASH = "dist/unchanged.hash";

/**
 * Records the code of this package, unless Git shows that the user has changed it. The build calls it.
 *
 * @public
 */
export function recordProvenance(): void {
  const root = PROJECT_ROOT;
  if (isCheckedOut(root) && !hasCodeOf(root, clonedCommitOf(root) ?? headOf(root))) return;
  writeFileSync(join(root, UNCHANGED_HASH), hashCompiled());
}

/** Returns how the user has obtained seatrial, or null if they may have changed its code since. */
export function provenanceOfSeatrial(): "installed" | "cloned" | null {
  try {
    if (!(IS_COMPILED ? isAsBuilt() : isAsCloned()) || wasWrittenMeanwhile()) return null;
    return IS_COMPILED ? "installed" : "cloned";
  } catch {
    return null;
  }
}

function isAsBuilt(): boolean {
  const file = join(PROJECT_ROOT, UNCHANGED_HASH);
  return existsSync(file) && readFileSync(file, "utf8") === hashCompiled();
}

/**
 * A clean working tree is no evidence, because the change may be committed. Nor is a branch of the remote, because the
 * change may be pushed. And a job of CI clones the very commit that it is to test.
 */
function isAsCloned(): boolean {
  return !isInCi() && isCheckedOut(PROJECT_ROOT) && hasCodeOf(PROJECT_ROOT, clonedCommitOf(PROJECT_ROOT));
}

function hasCodeOf(top: string, commit: string | null): boolean {
  return (
    commit !== null &&
    !changedSince({ top, commit }).some(({ file, earlierFile }) => isOwnCode(file) || isOwnCode(earlierFile))
  );
}

/** Whether the user may have undone an edit after this process had loaded it. */
function wasWrittenMeanwhile(): boolean {
  return (IS_COMPILED ? ["dist"] : ["src", "models", "properties"])
    .flatMap((name) => [...filesBelow(join(PROJECT_ROOT, name))])
    .some((file) => statSync(file).ctimeMs > performance.timeOrigin);
}
