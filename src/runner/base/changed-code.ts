/** Finds the functions and values that a change has altered, and instruments those functions. */
import { pathToFileURL } from "node:url";
import { RECORDER_GLOBAL } from "../../engine/harness/change/step-comparer.ts";
import { applyInsertions } from "../../instrumentation/insertions.ts";
import { projectPath } from "../failure-files.ts";
import { withLoopLimits } from "../mutation/loop-limits.ts";
import type { ChangedFile } from "./changed-files.ts";
import { atEntry, type CodeUnit, type CodeUnits, codeUnitsOf } from "./code-units.ts";

/** A changed function or value. */
export interface ChangedUnit {
  readonly name: string;
  /** The absolute path of its file. */
  readonly file: string;
  readonly line: number;
}

export interface ChangedCode {
  /** The position of a function in this list is its number in the instrumented code. */
  readonly functions: readonly ChangedUnit[];
  readonly values: readonly ChangedUnit[];
  /** The present sources by their URLs. They tell the recorder that they were loaded, and which functions are called. */
  readonly instrumented: Readonly<Record<string, string>>;
  /** The base's sources by their URLs. Their loops are limited, because they get states that the base never had. */
  readonly base: Readonly<Record<string, string>>;
}

const RECORDER = `globalThis.${RECORDER_GLOBAL}`;
const NO_UNITS: CodeUnits = { functions: [], values: [] };

/**
 * Compares the two versions of some files. Code that has only moved, also to another of the files, has not changed.
 *
 * @param marksFiles whether every function of these files reports its calls, to show which runs come close to the change
 * @throws SyntaxError that names the file
 */
export function findChangedCode(files: readonly ChangedFile[], marksFiles: boolean): ChangedCode {
  const versions = files.map((one) => ({ ...one, old: unitsOf(one, "before"), present: unitsOf(one, "after") }));
  const keyOf = ({ name, outline }: CodeUnit) => `${name} ${outline}`;
  const oldKeys = new Set(versions.flatMap(({ old }) => [...old.functions, ...old.values].map(keyOf)));
  const declared = new Set(
    versions.flatMap(({ present }) => present.values.flatMap(({ name, imported }) => (imported ? [] : name))),
  );
  const oldNames = new Set(versions.flatMap(({ old }) => old.values.map(({ name }) => name)));
  const functions: ChangedUnit[] = [];
  const values: ChangedUnit[] = [];
  const instrumented: Record<string, string> = {};
  const base: Record<string, string> = {};
  for (const { file, before, after, old, present } of versions) {
    const url = pathToFileURL(file).href;
    const isData = file.endsWith(".json");
    if (before !== null) base[url] = isData ? before : withLoopLimits({ path: file }, before);
    if (after === null) continue;
    const isOld = (unit: CodeUnit) => oldKeys.has(keyOf(unit));
    for (const unit of present.values) {
      // An import may only have followed its declaration to another file. That declaration is compared by itself.
      const isUsedByOldCode =
        unit.imported === undefined
          ? !unit.isDeclaration || oldNames.has(unit.name)
          : old.values.some(({ name }) => name === unit.name) && !declared.has(unit.imported);
      if (!isOld(unit) && isUsedByOldCode) values.push({ name: unit.name, file, line: unit.line });
    }
    const insertions = present.functions.flatMap((unit) => {
      if (isOld(unit)) return marksFiles ? atEntry(unit.nodes[0]!, `${RECORDER}.isInFile=true`) : [];
      const number = functions.push({ name: unit.name, file, line: unit.line }) - 1;
      return unit.nodes.flatMap((node) => atEntry(node, `${RECORDER}.functions.add(${number})`));
    });
    const loaded = `\n;${RECORDER}.files.add(${JSON.stringify(url)});\n`;
    if (!isData) instrumented[url] = applyInsertions(after, insertions).code + loaded;
  }
  return { functions, values, instrumented, base };
}

function unitsOf(changed: ChangedFile, version: "before" | "after"): CodeUnits {
  const source = changed[version];
  try {
    return source === null ? NO_UNITS : codeUnitsOf(changed.file, source);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    const where = version === "before" ? " at the base" : "";
    throw new SyntaxError(`${projectPath(changed.file)} cannot be parsed${where}: ${error.message}`);
  }
}
