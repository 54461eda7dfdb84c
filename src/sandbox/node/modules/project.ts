import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, posix, relative, sep } from "node:path";

/** A file or folder that is on a host from its start. Its content is read when somebody asks for it. */
export type ShippedFile =
  | { readonly kind: "file"; readonly size: number; read(): Buffer }
  | { readonly kind: "folder"; list(): readonly string[] };

/** A real folder, and where programs see it. */
type Mount = readonly [real: string, seen: string];

/** Returns `undefined` if a file is missing or cannot be read. */
function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/**
 * A project as its programs see it: under `/app`, wherever it really is. Modules above it, such as the packages of a
 * workspace, are under `/parent`, `/parent-2` and so on. Symbolic links look like their targets.
 */
export class Project {
  readonly root: string;
  /** The longest real path comes first. */
  readonly #mounts: readonly Mount[];
  readonly #files = new Map<string, ShippedFile | undefined>();

  constructor(root: string) {
    this.root = realpathSync(root);
    const mounts: Mount[] = [[this.root, "/app"], ...this.#linkedPackages()];
    for (let at = this.root, up = 1; dirname(at) !== at; at = dirname(at), up++)
      mounts.push([dirname(at), up === 1 ? "/parent" : `/parent-${up}`]);
    this.#mounts = mounts.sort(([a], [b]) => b.length - a.length);
  }

  /** Packages that are linked into the project keep their places in it. */
  #linkedPackages(): readonly Mount[] {
    const linksIn = (folder: string): string[] =>
      (attempt(() => readdirSync(join(this.root, folder), { withFileTypes: true })) ?? []).flatMap((entry) => {
        const path = `${folder}/${entry.name}`;
        return entry.isSymbolicLink() ? [path] : entry.name.startsWith("@") ? linksIn(path) : [];
      });
    return ["node_modules", ...linksIn("node_modules").sort()].flatMap((path): Mount[] => {
      const real = attempt(() => realpathSync(join(this.root, path)));
      const isApart = real !== undefined && !isWithin(this.root, real) && !isWithin(real, this.root);
      return isApart ? [[real, `/app/${path}`]] : [];
    });
  }

  /** The path under which programs see a real file. */
  seenPath(real: string): string {
    const [from, to] = this.#mounts.find(([folder]) => isWithin(folder, real)) ?? ["", "/app"];
    return posix.join(to, relative(from, real).replaceAll(sep, "/"));
  }

  /** The real path of what programs see at an absolute path; null if that is outside the project and its parents. */
  realPath(seen: string): string | null {
    const [, top, rest = ""] = /^(\/[^/]*)(.*)$/s.exec(posix.normalize(seen)) ?? [];
    const mount = this.#mounts.find(([, to]) => to === top);
    return mount === undefined ? null : join(mount[0], rest);
  }

  /** The file or folder at a normalized path. */
  find(seen: string): ShippedFile | undefined {
    if (!this.#files.has(seen)) this.#files.set(seen, this.#look(seen));
    return this.#files.get(seen);
  }

  #look(seen: string): ShippedFile | undefined {
    const real = this.realPath(seen);
    const stats = real === null ? undefined : attempt(() => statSync(real, { throwIfNoEntry: false }));
    if (real === null || stats === undefined || this.#isHidden(real)) return undefined;
    if (stats.isFile())
      return { kind: "file", size: stats.size, read: once(() => readFileSync(real), Buffer.alloc(0)) };
    if (!stats.isDirectory()) return undefined;
    const list = () => readdirSync(real).filter((name) => this.find(`${seen}/${name}`) !== undefined);
    return { kind: "folder", list: once(list, []) };
  }

  /** These change from one campaign to the next: Git's files, the caches of tools, and seatrial's reports. */
  #isHidden(real: string): boolean {
    const name = basename(real);
    if (name === ".git") return true;
    if (basename(dirname(real)) === "node_modules") return /^\.(cache|vite|vite-temp|vitest)$/.test(name);
    if (name !== "reports") return false;
    const hasResults = ["last-run.json", "failures"].some((file) => existsSync(join(real, file)));
    if (dirname(real) !== this.root && !hasResults) return false;
    // A project may have code in a folder of this name.
    return !attempt(() => readdirSync(real))?.some((file) => /\.[cm]?[jt]sx?$/.test(file));
  }
}

function isWithin(folder: string, path: string): boolean {
  return (
    path.startsWith(folder) && (path.length === folder.length || folder.endsWith(sep) || path[folder.length] === sep)
  );
}

function once<T>(read: () => T, unreadable: T): () => T {
  let value: T | undefined;
  return () => {
    value ??= attempt(read) ?? unreadable;
    return value;
  };
}

/** The file or folder at a path among some texts, which are given by their absolute paths. */
export function findAmong(texts: Readonly<Record<string, string>>, path: string): ShippedFile | undefined {
  if (Object.hasOwn(texts, path)) {
    const bytes = Buffer.from(texts[path]!);
    return { kind: "file", size: bytes.length, read: () => bytes };
  }
  const folder = path === "/" ? path : `${path}/`;
  const below = Object.keys(texts).filter((file) => file.startsWith(folder));
  const names = new Set(below.map((file) => file.slice(folder.length).split("/")[0]!));
  return names.size === 0 ? undefined : { kind: "folder", list: () => [...names] };
}
