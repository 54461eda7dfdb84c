import { isAbsolute, join, relative, resolve, sep } from "node:path";
import TestExclude from "test-exclude";
import { pathFrom } from "../../os/files.ts";
import { pathsBelow } from "../../os/own-files.ts";
import { isOwnCode, PROJECT_ROOT } from "../files/project.ts";
import type { CoverageSettings } from "./settings.ts";
import type { SourceFile } from "./sources.ts";

/** The matcher of c8's `include` and `exclude`. */
type Matcher = InstanceType<typeof TestExclude>;

const CODE = /(?<!\.d)\.(?:[cm]?[jt]s|[jt]sx)$/;
const TEST_SUPPORT = /(?:\.test\.ts|\/testing\.ts)$|\/(?:testing|testdata)\//;
/**
 * The files that are not measured because they fill tables that live as long as a thread. Their hits would depend on
 * the workers, not on the runs.
 */
const ONCE_PER_THREAD = ["models/kernel/interned.ts", "models/kernel/memoized.ts", "models/machinery/types/index.ts"];

/** Decides which files are measured: seatrial's models, and the files of the project. */
export class FileSelection {
  readonly #settings: CoverageSettings;
  readonly #inside: Matcher;
  readonly #outside: Matcher;

  constructor(settings: CoverageSettings) {
    const { root, include, exclude, extension = [] } = settings;
    // c8's default extensions lack these two.
    const more = extension.includes(".ts") ? [".mts", ".cts"] : [];
    const options = {
      cwd: root,
      ...(include && { include: [...include] }),
      ...(exclude && { exclude: [...exclude] }),
      extension: [...extension, ...more],
    };
    this.#settings = settings;
    this.#inside = new TestExclude(options);
    this.#outside = new TestExclude({ ...options, relativePath: false });
  }

  /** Returns the source file at an absolute path, or null if it is not measured. */
  select(file: string): SourceFile | null {
    if (!CODE.test(file)) return null;
    if (isOwnCode(file)) return this.#settings.skipsModels ? null : selectModel(file);
    const { root, allowExternal, countsExcluded } = this.#settings;
    const path = this.pathOf(file);
    const original = resolve(root, path);
    if (/(?:^|\/)node_modules\//.test(path)) return null;
    const isOutside = path.startsWith("../") || isAbsolute(path);
    const isMeasured = isOutside
      ? allowExternal && this.#outside.shouldInstrument(original)
      : this.#inside.shouldInstrument(original);
    return isMeasured || countsExcluded ? { origin: "project", path, file } : null;
  }

  /** Whether a file is code of the user that is not measured. */
  excludes(file: string): boolean {
    return CODE.test(file) && !isOwnCode(file) && this.select(file) === null;
  }

  /** Returns the path under which reports show a local file: relative to the directory in which the command runs. */
  pathOf(file: string): string {
    const { root, copies = [] } = this.#settings;
    const copy = copies.find(({ here }) => file.startsWith(here + sep));
    return pathFrom(root, copy === undefined ? file : join(copy.there, relative(copy.here, file)));
  }

  /** Returns the absolute paths of all matching files if c8's setting `all` is on, and otherwise an empty list. */
  listAll(): readonly string[] {
    const { root, all, src = ["."] } = this.#settings;
    const directories = all ? src.map((path) => resolve(root, path)) : [];
    return directories.flatMap((directory) => this.#inside.globSync(directory).map((path) => join(directory, path)));
  }
}

/** Returns the source file at an absolute path, or null if it is not one of seatrial's measured models. */
export function selectModel(file: string): SourceFile | null {
  const path = pathFrom(PROJECT_ROOT, file);
  const isModel =
    path.startsWith("models/") && CODE.test(path) && !TEST_SUPPORT.test(path) && !ONCE_PER_THREAD.includes(path);
  return isModel ? { origin: "seatrial", path, file } : null;
}

export function listModels(): readonly SourceFile[] {
  return pathsBelow(join(PROJECT_ROOT, "models")).flatMap((path) => selectModel(path) ?? []);
}
