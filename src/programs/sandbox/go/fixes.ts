/**
 * Compiles the fixes of known findings into a real component. A run switches them on, because a separate build for each
 * would take too long.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { type Remark, remark } from "../../../engine/checkers/remarks.ts";
import { BuildRefusal, type GoProgram, prepareGoProgram, type TestedModule } from "./build/index.ts";

export type GoEdit = TestedModule["edits"][number] & {
  /** The number of places that have the text `find`. Default: 1. */
  readonly places?: number;
};

export interface GoFix {
  readonly edits: readonly GoEdit[];
  /** The sources of further files, by their paths. */
  readonly added: TestedModule["added"];
}

export interface Recipe {
  /** The folder of the main package. */
  readonly main: string;
  /** The module without any fix. */
  readonly tested: TestedModule;
  /** The fixes by the ids of their findings. */
  readonly fixes: Readonly<Record<string, GoFix>>;
  /** Whether the fixes were written for this source. A fix that does not compile then fails the build. */
  readonly isPinned: boolean;
}

export interface FixedProgram {
  readonly program: GoProgram;
  /** The ids of the known findings whose fixes a run can switch on. */
  readonly fixes: readonly string[];
}

/**
 * Builds a program with those fixes that fit its source, unless it is cached.
 *
 * @param name identifies the build. Worker threads repeat their parent's recipe, even if the source has changed since
 * @throws BuildRefusal
 */
export function buildWithFixes(name: string, createRecipe: () => Recipe): FixedProgram {
  const key = `seatrial:real:${name}`;
  let recipe = (getEnvironmentData(key) as Recipe | undefined) ?? keepFixes(createRecipe(), hasText);
  for (;;) {
    const fixes = Object.keys(recipe.fixes);
    try {
      const program = prepareGoProgram(recipe.main, {}, fixedModule(recipe));
      setEnvironmentData(key, recipe);
      return { program, fixes };
    } catch (error) {
      if (!(error instanceof BuildRefusal) || recipe.isPinned) throw error;
      // A fix may use names that this source does not have.
      recipe = keepFixes(recipe, (fix, root) => !isNamedIn(error.message, fix, root));
      if (Object.keys(recipe.fixes).length === fixes.length) throw error;
    }
  }
}

/** Says which fixes apply. All choices give a text of one length, so that they leave Go's heap the same. */
export function fixSwitches(all: readonly string[], applied: readonly string[]): string {
  return all.map((id) => `${applied.includes(id) ? "+" : "-"}${id},`).join("");
}

/** Returns the remark of a campaign whose program lacks the fixes of these findings, if there are any. */
export function missingFixRemarks(origin: string, missing: readonly string[]): readonly Remark[] {
  if (missing.length === 0) return [];
  return [remark("findings/unrecognized", missing, origin)];
}

/** Returns the text of a module's file, which is empty if the file does not exist. */
export function readSource(root: string, file: string): string {
  return existsSync(join(root, file)) ? readFileSync(join(root, file), "utf8") : "";
}

function keepFixes(recipe: Recipe, fits: (fix: GoFix, root: string) => boolean): Recipe {
  const kept = Object.entries(recipe.fixes).filter(([, fix]) => fits(fix, recipe.tested.root));
  return { ...recipe, fixes: Object.fromEntries(kept) };
}

function hasText({ edits }: GoFix, root: string): boolean {
  return edits.every(({ file, find, places = 1 }) => readSource(root, file).split(find).length === places + 1);
}

/** Whether the compiler's output names a file that a fix adds, or a line that it edits. */
function isNamedIn(output: string, { edits, added }: GoFix, root: string): boolean {
  const edited = edits.flatMap(({ file, find }) =>
    readSource(root, file)
      .split("\n")
      .flatMap((line, i) => (line.includes(find) ? [`/${basename(file)}:${i + 1}:`] : [])),
  );
  return [...Object.keys(added).map((path) => basename(path)), ...edited].some((name) => output.includes(name));
}

function fixedModule({ tested, fixes }: Recipe): TestedModule {
  const parts = [tested, ...Object.values(fixes)];
  // Several fixes may share an edit.
  const edits = [...new Set(parts.flatMap(({ edits }) => edits))];
  const ignored = edits.find(({ file }) => !tested.packages.includes(dirname(file)));
  if (ignored !== undefined) throw new Error(`${ignored.file} cannot be edited, because its package is not tested`);
  return {
    ...tested,
    added: Object.fromEntries(parts.flatMap(({ added }) => Object.entries(added))),
    edits,
  };
}
