import type { ValidationError } from "./schema.ts";

/** The members of a suite that read and validate the user's files. */
export interface InputHooks<S> {
  /**
   * Checks a scenario that passed schema validation for contradictions, such as a reference to an unknown process.
   * Returns the path and a message that says what was expected, or null.
   */
  contradiction(scenario: S): ValidationError | null;
  /**
   * The names of all notes that the processes can emit, including those that `rules` leaves out. A scenario file whose
   * trigger names another note is refused. The list applies only while `system` is the suite's own, so a copy of the
   * suite with other processes is not held to it.
   */
  readonly notes?: { readonly system: unknown; readonly names: readonly string[] };
  /** The reader for the user's manifests. Omit it if the suite takes no manifests. */
  readonly manifests?: ManifestReader;
}

/** The path and content of a file that the user supplied. */
export interface InputFile {
  /** The path, exactly as the user gave it. */
  readonly path: string;
  readonly text: string;
}

/** The result of parsing the user's files. Warnings and errors begin with their location: `file:line:column: …`. */
export interface ParsedInput {
  /**
   * The objects parsed from the user's files, such as Kubernetes manifests. They are plain data that only the suite
   * understands.
   */
  readonly objects: readonly unknown[];
  readonly warnings: readonly string[];
  readonly flaws: readonly string[];
  /** Whether the models ignore all of the objects, so that a run says nothing about them. */
  readonly nothingRuns?: boolean;
}

/** How a suite reads manifests: for all runs of a campaign, or for a scenario that names their files. */
export interface ManifestReader {
  /**
   * Reads the files at a path that the user has named. By default, these are the file itself, or the YAML and JSON files
   * below a directory.
   */
  load?(path: string): readonly InputFile[];
  read(files: readonly InputFile[]): ParsedInput;
  /**
   * Replaces the manifest file names in a scenario that is not validated yet by the objects in those files.
   *
   * @param read returns the objects in the files that are named at a path of the scenario
   */
  inline(
    scenario: unknown,
    read: (names: readonly string[], path: readonly (string | number)[]) => readonly unknown[],
  ): unknown;
}
