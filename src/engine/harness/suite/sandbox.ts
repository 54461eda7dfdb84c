/** The interface between the runner and a sandbox, which runs users' unchanged programs as simulated processes. */

/** The part of a program's config that does not depend on its sandbox. */
export interface ProgramLocation {
  /** The program's main file, or the module that was built from it. */
  readonly program: string;
  /** The directory of the program's installation. */
  readonly root: string;
}

/** The part of a program's state that the ready invariants read. */
export interface ProgramState {
  /** The status with which the program has exited; null while it runs. */
  readonly exitCode: number | null;
  /**
   * The program's last answer to the probe, which is the request that reads its state for the properties. Null before
   * the first answer.
   */
  readonly seen: { readonly status: number; readonly body: string } | { readonly error: string } | null;
}

/** Whether a process runs a program instead of a pure machine. Such a process needs Node, so no browser can run it. */
export function isProgramConfig(config: unknown): config is ProgramLocation {
  return typeof config === "object" && config !== null && "program" in config && "root" in config;
}

/**
 * A description of the files that must be sent to the worker machines of a campaign queue, so that they can run the
 * user's programs that this thread has prepared.
 */
export interface ProgramShipment {
  /** The folders of the programs that are shipped as binaries. */
  readonly roots: readonly string[];
  /** A description of the binaries for people, such as `2 Go binaries`; null if there are none. */
  readonly binaries: string | null;
  /** The packages that the programs have imported so far, each with the folder of its importer. */
  readonly packages: readonly (readonly [name: string, from: string])[];
  /** Whether a file is only an input or an output of a build, so that workers do not need it. */
  isBuilt(file: string): boolean;
  /**
   * Returns the files that the sandbox adds to the bundle that is sent to worker machines, with paths from `base`.
   *
   * @param packed the files and links in the bundle
   * @param tops the folders of its projects and packages
   * @param results files and folders that change with each run
   */
  extraFiles(
    base: string,
    packed: readonly string[],
    tops: readonly string[],
    results: readonly string[],
  ): readonly (readonly [path: string, bytes: Uint8Array])[];
}

export interface Sandbox {
  /** Returns the absolute paths of the user's own files of a program, or only its folder if it is a binary. */
  listFiles(program: ProgramLocation): readonly string[];
  /** Returns the main files of the prepared programs that are run from their sources. */
  listMainFiles(): readonly string[];
  /** @param entries the main files that are the user's own, and not those of seatrial's services */
  shipment(entries: readonly string[]): ProgramShipment;
}

let loaded: Sandbox | undefined;

/**
 * Makes a sandbox known to the runner. It belongs to the thread and not to a suite, because a module prepares the
 * programs of all its simulations when it is imported, whichever of them run.
 */
export function registerSandbox(sandbox: Sandbox): void {
  loaded = sandbox;
}

/** Returns the sandbox, or undefined if this thread has loaded none, and so has no programs. */
export function loadedSandbox(): Sandbox | undefined {
  return loaded;
}
