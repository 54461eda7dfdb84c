import { spawnSync } from "node:child_process";
import { accessSync, chmodSync, constants, cpSync, existsSync, readdirSync } from "node:fs";
import { basename, dirname, isAbsolute, join, sep } from "node:path";
import process from "node:process";
import { cacheDirectory } from "../../../../os/cache-directory.ts";
import { folderFor } from "./cache.ts";
import { BuildRefusal } from "./refusal.ts";

const SETTINGS = [
  "GOVERSION",
  "GOROOT",
  "GOCACHE",
  "GOMODCACHE",
  "GOMOD",
  "GOWORK",
  "GOFLAGS",
  "GOEXPERIMENT",
  "GOWASM",
] as const;

/** The settings that `go env` reports in the folder of a package. */
export type GoSettings = Readonly<Record<(typeof SETTINGS)[number], string>>;

/** How a Go package is built. */
export interface GoOptions {
  /** Build tags, in addition to those in `GOFLAGS`. */
  readonly tags?: readonly string[];
  /** Flags of the linker, such as `-X main.version=1.2.3`. */
  readonly ldflags?: string;
}

/** The fields of `go list -json` that a build needs. */
export interface GoPackage {
  readonly ImportPath: string;
  readonly Name?: string;
  readonly Dir?: string;
  readonly Standard?: boolean;
  readonly Module?: GoModule;
  readonly GoFiles?: readonly string[];
  readonly CgoFiles?: readonly string[];
  readonly SFiles?: readonly string[];
  readonly EmbedFiles?: readonly string[];
  readonly Imports?: readonly string[];
  readonly Error?: { readonly Err: string; readonly Pos?: string };
}

interface GoModule {
  readonly Path: string;
  readonly Version?: string;
  readonly Main?: boolean;
  readonly Dir?: string;
  readonly GoMod?: string;
  /** The target of a `replace` directive. A folder has no version. */
  readonly Replace?: Pick<GoModule, "Path" | "Version">;
}

/**
 * The virtual folder in which modules of the module cache are mirrored, relative to the folder of go.mod or go.work.
 * Nothing is written there on disk.
 */
export const MIRRORS = "./.seatrial-modules";

/** Whether a package is in a main module, or in one that the user's `replace` directive takes from a local folder. */
export function isLocal({ Module }: GoPackage): boolean {
  const target = Module?.Replace;
  if (target === undefined) return Module?.Main === true;
  return target.Version === undefined && !target.Path.startsWith(`${MIRRORS}/`);
}

const FIELDS = "ImportPath,Name,Dir,Standard,Module,GoFiles,CgoFiles,SFiles,EmbedFiles,Imports,Error";

/**
 * The build tags that seatrial always adds. A simulated host has no time zone files, and some releases of Antithesis'
 * SDK report nothing without their tag.
 */
const OWN_TAGS = ["timetzdata", "enable_antithesis_sdk"];

/**
 * The name of the folder in seatrial's cache that serves as `GOMODCACHE` if Go's own module cache does not exist and
 * cannot be created.
 */
const OWN_MODULE_CACHE = "seatrial-go-modules";

export const WASI = { GOOS: "wasip1", GOARCH: "wasm", CGO_ENABLED: "0" };
export const LINUX = { GOOS: "linux", GOARCH: "amd64", CGO_ENABLED: "0" };

export const OUTPUT = { encoding: "utf8", maxBuffer: 2 ** 30 } as const;

export const isBelow = (path: string, folder: string): boolean => path.startsWith(folder + sep);

/**
 * Runs `go env` in a folder, and returns the settings.
 *
 * @throws BuildRefusal if Go is not installed, or the package is not in a module
 */
export function readSettings(folder: string): GoSettings {
  const { error, status, stdout, stderr } = spawnSync("go", ["env", "-json", ...SETTINGS], { ...OUTPUT, cwd: folder });
  if (error !== undefined)
    throw new BuildRefusal(
      folder,
      (error as NodeJS.ErrnoException).code === "ENOENT"
        ? 'is a Go package, and there is no "go" on the PATH: install Go, or give a module from "seatrial build"'
        : `cannot run go: ${error.message}`,
    );
  if (status !== 0) throw new BuildRefusal(folder, '"go env" fails', stderr);
  const settings = JSON.parse(stdout) as GoSettings;
  if (!settings.GOMOD.endsWith("go.mod"))
    throw new BuildRefusal(folder, 'is in no Go module: create a go.mod with "go mod init NAME"');
  const { GOCACHE, GOMODCACHE, GOWORK } = settings;
  return {
    ...settings,
    // Go builds nothing without its caches, and has none for a user without a home directory.
    GOCACHE: canCreate(GOCACHE) ? GOCACHE : cacheDirectory("go-build"),
    GOMODCACHE: existsSync(GOMODCACHE) || canCreate(GOMODCACHE) ? GOMODCACHE : cacheDirectory(OWN_MODULE_CACHE),
    GOWORK: GOWORK === "off" ? "" : GOWORK,
  };
}

/** Like {@link readSettings}, for a module that seatrial has written. The user's `-mod` is not meant for it. */
export function readOwnSettings(folder: string): GoSettings {
  const settings = readSettings(folder);
  return { ...settings, GOFLAGS: settings.GOFLAGS.replace(/(?:^|\s)--?mod=\S*/g, "") };
}

/** The go command, as it runs in the folder of one package. */
export class Toolchain {
  readonly folder: string;
  readonly settings: GoSettings;
  /** The folder of the standard library. */
  readonly library: string;
  readonly command: string;
  readonly tags: readonly string[];
  readonly #env: NodeJS.ProcessEnv;

  constructor(folder: string, settings: GoSettings, { tags = [] }: GoOptions) {
    const { GOCACHE, GOMODCACHE } = settings;
    const root = isBelow(settings.GOROOT, GOMODCACHE) ? copyOf(settings) : settings.GOROOT;
    const flag = (name: string) => new RegExp(`.*(?:^|\\s)--?${name}=(\\S*)`).exec(settings.GOFLAGS)?.[1];
    // Other flags are meant for native builds, and -mod=mod would change the user's go.mod.
    const mode = flag("mod")?.replace(/^mod$/, "readonly");
    const flags = ["-buildvcs=false", ...(mode === undefined ? [] : [`-mod=${mode}`])];
    // Go makes its modules read-only, and our cache must stay removable.
    if (basename(GOMODCACHE) === OWN_MODULE_CACHE) flags.push("-modcacherw");
    this.folder = folder;
    this.settings = settings;
    this.library = join(root, "src");
    this.command = join(root, "bin", "go");
    this.tags = [...new Set([...(flag("tags")?.split(",") ?? []), ...tags, ...OWN_TAGS])].sort();
    this.#env = {
      ...process.env,
      GOCACHE,
      GOMODCACHE,
      GOROOT: root,
      GOTOOLCHAIN: "local",
      GOFLAGS: flags.join(" "),
      PWD: folder,
    };
  }

  env(target: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
    return { ...this.#env, ...target };
  }

  /** Runs the go command and returns its stdout. Throws BuildRefusal if the command fails. */
  run(args: readonly string[], target: NodeJS.ProcessEnv = {}): string {
    const how = { ...OUTPUT, cwd: this.folder, env: this.env(target) };
    const { error, status, stdout, stderr } = spawnSync(this.command, args, how);
    if (status !== 0) throw new BuildRefusal(this.folder, `"go ${args[0]}" fails`, error?.message ?? stderr);
    return stdout;
  }

  /** Runs `go list` and returns the packages, including those that have errors. */
  list(target: NodeJS.ProcessEnv, args: readonly string[], tags: readonly string[] = []): readonly GoPackage[] {
    const output = this.run(["list", "-e", `-json=${FIELDS}`, `-tags=${[...this.tags, ...tags]}`, ...args], target);
    return JSON.parse(`[${output.replace(/^\}\n\{/gm, "},{")}]`) as GoPackage[];
  }
}

/** Whether we may write to a folder, or to the nearest one above it that exists. */
function canCreate(folder: string): boolean {
  if (!isAbsolute(folder)) return false;
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch (error) {
    return (
      (error as NodeJS.ErrnoException).code === "ENOENT" && dirname(folder) !== folder && canCreate(dirname(folder))
    );
  }
}

/**
 * Returns the path of a cached, writable copy of GOROOT. The copy is needed because Go keeps a downloaded toolchain in
 * the module cache, where it allows no overlay.
 */
function copyOf({ GOROOT, GOVERSION }: GoSettings): string {
  return folderFor([GOROOT, GOVERSION], (draft) => {
    cpSync(GOROOT, draft, { recursive: true });
    chmodSync(draft, 0o755);
    for (const entry of readdirSync(draft, { recursive: true, withFileTypes: true }))
      if (entry.isDirectory()) chmodSync(join(entry.parentPath, entry.name), 0o755);
  });
}
