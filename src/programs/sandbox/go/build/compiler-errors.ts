import { resolve } from "node:path";

/** The compiler or linker errors of one Go package. */
export interface PackageFailure {
  readonly importPath: string;
  readonly errors: readonly CompilerError[];
}

export interface CompilerError {
  /** The source file that has the error, or null if the error has no position. */
  readonly file: string | null;
  readonly line: number;
  readonly message: string;
}

/**
 * Parses the output of `go build`, in which a line `# path` begins the errors of a package. The result is sorted by
 * package.
 *
 * @param folder the folder in which `go build` ran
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
