import { readFileSync } from "node:fs";
import { join } from "node:path";
import { namesIn, PROJECT_ROOT, readSource } from "../../../../os/own-files.ts";
import { HOOKS } from "../overlay/hooks.ts";
import { libraryOverlay } from "../overlay/index.ts";
import { sha256 } from "./cache.ts";
import type { Overlay } from "./overlay.ts";
import { BuildRefusal } from "./refusal.ts";
import type { GoSettings, Toolchain } from "./toolchain.ts";

/** The minor version of the Go release for which seatrial's patches to the standard library are written. */
const MINOR = 27;
const ADVICE = `use Go 1.${MINOR}, as with GOTOOLCHAIN=go1.${MINOR}.0`;

let hash: string | undefined;

/**
 * Returns a hash that identifies seatrial's changes to Go's standard library. The hash is the same in a checkout and in
 * the published package, with either kind of line ending.
 */
export function libraryHash(): string {
  const folder = join(PROJECT_ROOT, "src/programs/sandbox/go/overlay");
  hash ??= sha256(
    JSON.stringify([
      HOOKS.map(({ file, find, replacement }) => [file, String(find), replacement]),
      namesIn(folder)
        .filter((name) => name.endsWith(".txt"))
        .map((name) => readSource(join(folder, name)).replaceAll("\r\n", "\n")),
    ]),
  ).slice(0, 16);
  return hash;
}

/**
 * Writes seatrial's changes to Go's standard library into the overlay.
 *
 * @throws BuildRefusal if the code that a hook patches is not found in this release of Go
 */
export function changeLibrary(go: Toolchain, overlay: Overlay): void {
  let files: ReadonlyMap<string, string>;
  try {
    files = libraryOverlay((path) => readFileSync(join(go.library, path), "utf8"));
  } catch (error) {
    throw refusalOfRelease(go, (error as Error).message);
  }
  for (const [path, text] of files) overlay.write(join(go.library, path), text);
}

/** Throws BuildRefusal if the release of Go is too old. Its own errors would not say so. */
export function refuseOldRelease(folder: string, { GOVERSION }: GoSettings): void {
  if (Number(/go1\.(\d+)/.exec(GOVERSION)?.[1]) < MINOR)
    throw new BuildRefusal(folder, `seatrial needs Go 1.${MINOR} or later, not ${GOVERSION}: ${ADVICE}`);
}

export function refusalOfRelease({ folder, settings }: Toolchain, details: string): BuildRefusal {
  return new BuildRefusal(
    folder,
    `seatrial's changes of the standard library do not fit ${settings.GOVERSION}: ${ADVICE}`,
    details,
  );
}
