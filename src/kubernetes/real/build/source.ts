/** Describes a program that is built from Kubernetes' source. */
import type { GoEdit } from "../../../programs/sandbox/go/fixes.ts";

export interface RealSource {
  /** The name by which progress lines call the program. */
  readonly name: string;
  /**
   * The folder in `../go` that has its main package. The files in `added` and `fixes` below it are added to the packages
   * that they name.
   */
  readonly folder: string;
  /** The package of Kubernetes that the program runs, and the packages below it whose coverage is counted too. */
  readonly root: string;
  readonly packages: readonly string[];
  /**
   * The edits of each fix, by the id of its known finding. An edit adds a call of a function in `fixes`, which changes
   * no request unless a run applies that fix. A fix whose file registers itself needs no edit.
   */
  readonly fixes: Readonly<Record<string, readonly GoEdit[]>>;
}

/** Returns functions that describe edits of the files below a folder. The files are named without `.go`. */
export function editsBelow(root: string) {
  const replacing = (file: string, find: string, replace: string): GoEdit => ({
    file: `${root}/${file}.go`,
    find,
    replace,
  });
  return {
    replacing,
    before: (file: string, find: string, added: string) => replacing(file, find, `${added}; ${find}`),
    after: (file: string, find: string, added: string) => replacing(file, find, `${find}; ${added}`),
    and: (file: string, condition: string, added: string) => replacing(file, condition, `${condition} && ${added}`),
    /** Adds a statement after an opening brace, such as that of a function. */
    first: (file: string, head: string, added: string) => replacing(file, `${head} {`, `${head} { ${added};`),
    wrapping: (file: string, call: string, wrapper: string) => replacing(file, call, `${wrapper}(${call})`),
  };
}
