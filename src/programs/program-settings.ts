import type { ProcessId } from "../../models/kernel/index.ts";
import type { GoOptions } from "./sandbox/go/build/index.ts";
import type { HttpRequest, ProgramConfig } from "./sandbox/node/machine.ts";

type Variables = Readonly<Record<string, string>>;

/** How a program is run, on its own or beside a cluster. */
export interface ProgramSettings {
  /**
   * The environment of all hosts, or a function that returns that of each. `PEERS` has all names, separated by
   * commas, and `HOSTNAME` the host's own.
   */
  readonly env?: Variables | ((id: ProcessId) => Variables);
  /** The command line after the main file, such as `["serve", "--port", "80"]`. */
  readonly args?: readonly string[];
  /** How a Go package is built: `{ tags: ["sqlite"], ldflags: "-X main.version=1.2.3" }`. */
  readonly go?: GoOptions;
  /** The port for requests and probes. The program is ready once it listens there. Left out: the first that it opens. */
  readonly port?: number | undefined;
  /** A request to every host while the system converges. Properties find the answer in `state.seen`. */
  readonly probe?: HttpRequest;
  /** The older name of `probe`. */
  readonly look?: HttpRequest;
  /** The CPU time after which a step counts as stalled, in milliseconds [5000]. A start may take three times that. */
  readonly stepLimitMs?: number;
  /**
   * Calls that cannot be simulated, and that the program can do without: `["child_process.execSync"]`. They throw an
   * error. Any other such call also leaves the run undecided.
   */
  readonly allowUnsupported?: readonly string[];
}

/** The part of a host's config that the settings decide. */
export function applySettings(
  { env, args, port, stepLimitMs, allowUnsupported }: ProgramSettings,
  id: ProcessId,
  peers: readonly ProcessId[],
): Pick<ProgramConfig, "env" | "args" | "port" | "stepLimitMs" | "allowUnsupported"> {
  return {
    env: { PEERS: peers.join(","), ...stringifyValues(typeof env === "function" ? env(id) : env) },
    ...(args !== undefined && { args }),
    ...(port !== undefined && { port }),
    ...(stepLimitMs !== undefined && { stepLimitMs }),
    ...(allowUnsupported !== undefined && { allowUnsupported }),
  };
}

/** Variables are always strings, also where JavaScript gives `{ PORT: 3000 }`. */
export function stringifyValues(variables: Variables | undefined): Variables {
  const set = Object.entries(variables ?? {}).filter(([, value]) => value !== undefined);
  return Object.fromEntries(set.map(([name, value]) => [name, String(value)]));
}
