import { resolve } from "node:path";

/** What the compiler or the linker says about one package. */
export interface PackageFailure {
  readonly importPath: string;
  readonly errors: readonly CompilerError[];
}

export interface CompilerError {
  /** Null: it has no position. */
  readonly file: string | null;
  readonly line: number;
  readonly message: string;
}

/**
 * Reads the output of `go build`, in which a line `# path` begins the errors of a package. Sorts them by package.
 *
 * @param folder the one in which it ran
 */
export function readFailures(output: string, folder: string): readonly PackageFailure[] {
  const [, ...blocks] = output.split(/^# /m);
  return blocks.sort().map((block) => {
    const [importPath, ...lines] = block.trimEnd().split(/\n(?!\t)/);
    const errors = lines.map((text): CompilerError => {
      const [, file, line, message] = /^(.+?\.go):(\d+)(?::\d+)?: (.*)$/s.exec(text) ?? [];
      if (file === undefined) return { file: null, line: 0, message: text };
      return { file: resolve(folder, file), line: Number(line), message: message! };
    });
    return { importPath: importPath!, errors };
  });
}
