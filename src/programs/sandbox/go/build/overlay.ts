import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";

/** The files that the go command sees in the place of those on the disk: its flag `-overlay`. */
export class Overlay {
  readonly #folder: string;
  /** The file that has the content of each path. An empty one hides the path. */
  readonly #actual = new Map<string, string>();
  #written = 0;

  /** @param folder an empty one, for the changed files */
  constructor(folder: string) {
    this.#folder = folder;
  }

  read(path: string): string {
    return readFileSync(this.#actual.get(path) ?? path, "utf8");
  }

  has(path: string): boolean {
    return this.#actual.has(path);
  }

  /** Returns the file that has the content. */
  write(path: string, content: string): string {
    const file = this.save(basename(path), content);
    this.#actual.set(path, file);
    return file;
  }

  /** Creates a file that stands for no path, and returns it. */
  save(name: string, content: string): string {
    const folder = join(this.#folder, String(this.#written++));
    mkdirSync(folder);
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  }

  hide(path: string): void {
    this.#actual.set(path, "");
  }

  /** Shows all files below a folder in a second place. */
  mirror(folder: string, place: string): void {
    for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
      const file = join(entry.parentPath, entry.name);
      if (entry.isFile()) this.#actual.set(join(place, relative(folder, file)), file);
    }
  }

  /** The path that a file provides the content of; the file itself if there is none. */
  pathOf(file: string): string {
    return [...this.#actual].find(([, actual]) => actual === file)?.[0] ?? file;
  }

  /** Writes the description that the go command reads, and returns the flag that names it. */
  flag(): string {
    const file = join(this.#folder, "overlay.json");
    writeFileSync(file, JSON.stringify({ Replace: Object.fromEntries(this.#actual) }));
    return `-overlay=${file}`;
  }
}
