/** Writes the archives of the package. The time of an installation grows with the number of its files. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { createTar } from "nanotar";
import { filesBelow, pathFrom } from "../../src/os/files.ts";
import { ARCHIVED_FOLDERS, archivePath, PROJECT_ROOT } from "../../src/os/own-files.ts";

const ONLY_FOR_TESTS = /\.test\.ts$|\/(?:testdata|golden|schedule\/tables)\/|^bugs\/counterexamples\.json$/;
/** The length of the field for a name in an archive's header. */
const NAME_LENGTH_MAX = 100;
/** A fixed time, so that equal sources give an equal package. */
const MODIFIED_MS = Date.UTC(2000, 0);

export function archiveSources(): void {
  for (const folder of ARCHIVED_FOLDERS) archiveFolder(folder, (path) => !ONLY_FOR_TESTS.test(path));
  // No code reads these reports, but the known findings refer to them.
  archiveFolder("upstream", (path) => /^findings\/[^/]+\.md$/.test(path));
}

function archiveFolder(folder: string, isKept: (path: string) => boolean): void {
  const root = join(PROJECT_ROOT, folder);
  const paths = [...filesBelow(root)].map((file) => pathFrom(root, file)).filter(isKept);
  writeArchive(folder, new Map(paths.sort().map((path) => [path, readFileSync(join(root, path), "utf8")])));
}

/** @param texts by their paths in the folder */
export function writeArchive(folder: string, texts: ReadonlyMap<string, string>): void {
  const tooLong = texts.keys().find((path) => path.length > NAME_LENGTH_MAX);
  if (tooLong !== undefined) throw new Error(`${tooLong}: an archive cannot have such a long path`);
  const files = [...texts].map(([path, data]) => ({ name: path, data }));
  mkdirSync(dirname(archivePath(folder)), { recursive: true });
  writeFileSync(archivePath(folder), gzipSync(createTar(files, { attrs: { mtime: MODIFIED_MS } })));
}
