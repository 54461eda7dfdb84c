/** A program that runs to its end before the tested one starts, such as a migration. */
export interface SetupProgram {
  /** The program's main file, as a path or a URL. */
  readonly program: string | URL;
  /** The command-line arguments after the main file. */
  readonly args?: readonly string[];
  /** Environment variables, in addition to those of the host `n1`. */
  readonly env?: Readonly<Record<string, string>>;
}

/** How a program is started, stopped and restarted. */
export interface DeploymentOptions {
  /**
   * Programs that run to their end, one after the other, after the services have started and before the program does:
   * `[{ program: "node_modules/knex/bin/cli.js", args: ["migrate:latest"] }, "./seed.js"]`. No fault affects them.
   */
  readonly setup?: readonly (string | URL | SetupProgram)[];
  /**
   * When a supervisor restarts a program that has exited by itself. The default, `on-failure`, restarts it unless its
   * exit code is 0. Setting this option implies `mayExit`.
   */
  readonly restart?: "on-failure" | "always" | "never";
  /**
   * Whether the hosts start one after the other, each 5 s after the one before has begun to listen. Faults and requests
   * begin after that. By default, all start at once.
   */
  readonly startInOrder?: boolean;
  /** The time from SIGTERM to SIGKILL, in milliseconds [10,000]. */
  readonly graceMs?: number;
}
