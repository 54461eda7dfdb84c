// The files of the project that `init` looks at. It never reads a real `.env`.

import { existsSync, lstatSync, readdirSync, realpathSync } from "node:fs";
import { parse } from "yaml";
import { readFileText } from "../os/files.ts";
import { foldersUpFrom } from "../os/packages.ts";
import { checkDocumentText } from "../runner/files/document-limits.ts";
import { join, relative, resolve } from "./paths.ts";

/** The parts of a package.json that tell how a project runs. */
export interface PackageJson {
  readonly name?: string;
  readonly type?: string;
  readonly main?: string;
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  /** The settings of a Pepr module. */
  readonly pepr?: object;
}

/** A service of a Compose file. */
export interface ComposeService {
  readonly name: string;
  /** The service's container image. Empty if the service is built from the project. */
  readonly image: string;
  readonly environment: ReadonlyMap<string, string>;
}

/** Matches the folders to skip, because they contain no files of the running service. */
const SKIPPED =
  /(^|\/)(\..*|node_modules|dist|tests?|__tests__|__mocks__|e2e|fixtures)$|^(build|out|lib-cov|coverage|reports|public|examples)$/;

export class Project {
  readonly root: string;
  readonly manifest: PackageJson;
  /** The paths of the project's files, relative to its root. Those nearest to the root come first. */
  readonly files: readonly string[];

  constructor(root: string, manifest?: PackageJson) {
    this.root = resolve(root);
    this.manifest = manifest ?? this.data("package.json");
    const depthOf = (path: string) => path.split("/").length;
    this.files = this.#filesIn("").sort((a, b) => depthOf(a) - depthOf(b) || (a < b ? -1 : 1));
  }

  /** Returns the files below a folder that `files` leaves out, such as `examples`. The folder need not exist. */
  filesBelow(folder: string): readonly string[] {
    try {
      return this.#filesIn(folder).sort();
    } catch {
      return [];
    }
  }

  #filesIn(folder: string): string[] {
    return readdirSync(join(this.root, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isFile()) return [path];
      try {
        return entry.isDirectory() && !SKIPPED.test(path) ? this.#filesIn(path) : [];
      } catch {
        // The volume of a database container often belongs to another user.
        return [];
      }
    });
  }

  /**
   * Returns whether a path is a regular file. A symbolic link does not count, because it may point to a real `.env`.
   */
  has(path: string): boolean {
    const file = resolve(this.root, path);
    return existsSync(file) && lstatSync(file).isFile();
  }

  /** Returns the text of a project file, or an empty string if there is no such file. */
  text(path: string): string {
    return this.has(path) ? readFileText(resolve(this.root, path)) : "";
  }

  /**
   * Parses a JSON or YAML file. Returns an empty object if the file is missing or invalid, because these files only
   * give hints.
   */
  data<T extends object>(path: string): Partial<T> {
    try {
      const text = this.text(path);
      checkDocumentText(path, text, path.endsWith(".json") ? "json" : "yaml");
      return Object(
        path.endsWith(".json") ? JSON.parse(text) : parse(text, { merge: true, uniqueKeys: false, logLevel: "silent" }),
      );
    } catch {
      return {};
    }
  }

  find(pattern: RegExp): readonly string[] {
    return this.files.filter((path) => pattern.test(path));
  }

  declares(name: string): boolean {
    return Object.hasOwn({ ...this.manifest.dependencies, ...this.manifest.devDependencies }, name);
  }

  /** The folder of a package that is installed for the folder `from`, relative to the root; null: it is not installed. */
  folderOf(name: string, from = "."): string | null {
    const places = foldersUpFrom(resolve(this.root, from)).map((above) => join(above, "node_modules", name));
    const folder = places.find((place) => existsSync(place));
    return folder === undefined ? null : relative(this.root, folder);
  }

  /** Returns the real folder of an installed package, following symbolic links such as those that pnpm creates. */
  realFolderOf(name: string): string {
    const folder = this.folderOf(name);
    return folder === null ? join("node_modules", name) : realpathSync(join(this.root, folder));
  }

  /** The services of the Compose file that is nearest to the root and has the plainest name. */
  get compose(): readonly ComposeService[] {
    type Entry = { readonly image?: unknown; readonly environment?: object } | null;
    const [file = ""] = this.find(/(^|\/)(docker-)?compose[\w.-]*\.ya?ml$/).toSorted((a, b) => a.length - b.length);
    const { services } = this.data<{ services: Readonly<Record<string, Entry>> }>(file);
    return Object.entries(services ?? {}).map(([name, service]) => {
      const given = service?.environment ?? {};
      const pairs = Array.isArray(given) ? given.map((line) => String(line).split(/=(.*)/s)) : Object.entries(given);
      const environment = new Map(pairs.map(([key, value]) => [key!, String(value ?? "")]));
      return { name, image: String(service?.image ?? ""), environment };
    });
  }
}
