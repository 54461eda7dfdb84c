import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";

/** The set of files that the go command sees instead of those on disk, through its `-overlay` flag. */
export class Overlay {
  readonly #folder: string;
  /** Maps each overlaid path to the real file that holds its content. An empty string hides the path. */
  readonly #actual = new Map<string, string>();
  #written = 0;

  /** @param folder an empty folder in which the changed files are stored */
  constructor(folder: string) {
    this.#folder = folder;
  }

  read(path: string): string {
    return readFileSync(this.#actual.get(path) ?? path, "utf8");
  }

  has(path: string): boolean {
    return this.#actual.has(path);
  }

  /** Makes the go command see `content` at `path`. Returns the real file that holds the content. */
  write(path: string, content: string): string {
    const file = this.save(basename(path), content);
    this.#actual.set(path, file);
    return file;
  }

  /** Writes a temporary file that does not replace any path in the overlay, and returns its path. */
  save(name: string, content: string): string {
    const folder = join(this.#folder, String(this.#written++));
    mkdirSync(folder);
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  }

  hide(path: string): void {
    this.#actual.set(path, "");
  }

  /** Makes all files below `folder` also appear below `place`. */
  mirror(folder: string, place: string): void {
    for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
      const file = join(entry.parentPath, entry.name);
      if (entry.isFile()) this.#actual.set(join(place, relative(folder, file)), file);
    }
  }

  /** Returns the overlaid path whose content `file` holds, or `file` itself if there is no such path. */
  pathOf(file: string): string {
    return [...this.#actual].find(([, actual]) => actual === file)?.[0] ?? file;
  }

  /** Writes the overlay's JSON file, and returns the `-overlay` flag that passes it to the go command. */
  flag(): string {
    const file = join(this.#folder, "overlay.json");
    writeFileSync(file, JSON.stringify({ Replace: Object.fromEntries(this.#actual) }));
    return `-overlay=${file}`;
  }
}
