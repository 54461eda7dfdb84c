/** Starts etcd on a host as an operator would, and tells the exits that etcd makes by design from crashes. */

import type { Effect, Machine, Step } from "../../models/kernel/index.ts";
import { hasEndedByItself } from "../programs/deployment/ending.ts";
import { exitMessageOf } from "../programs/program-output.ts";
import { diskStateOf } from "../programs/sandbox/node/disk-state.ts";
import {
  createProgramState,
  type ProgramConfig,
  type ProgramTypes,
  realmOfState,
  refusalsOf,
} from "../programs/sandbox/node/machine.ts";
import type { DiskRecord } from "../programs/sandbox/node/realm/disk-records.ts";
import type { Membership } from "./membership.ts";

/** The errors with which a new member gives up if its peers are unreachable or behind (bootstrapExistingClusterNoWAL). */
export const FAILED_JOIN_LINE =
  /"fatal".*(cannot fetch cluster info|error validating peerURLs|incompatible with current running cluster)/;

const POLL: Effect<ProgramTypes> = { kind: "setTimer", name: "launch", minUs: 20_000, maxUs: 200_000 };
export const EXIT = { kind: "note", name: "exit" } as const;
const NO_PROGRAM = { connections: [], durations: [], status: {} } as never;
const IDLE = createProgramState({ exports: {}, seen: null, exitCode: null, printed: [] }, NO_PROGRAM, "");

/** Whether etcd does not run on the host, because it is no member yet, or no longer. */
export function isIdle(state: ProgramTypes["state"]): boolean {
  return realmOfState(state) === NO_PROGRAM;
}

/**
 * Returns a machine that starts the program only while its host is a member, and refuses connections until then.
 *
 * @param configure writes the configuration files before each start, given the records of the disk
 */
export function launcher(
  program: Machine<ProgramTypes>,
  membership: Membership,
  configure: (records: readonly DiskRecord[]) => void,
): Machine<ProgramTypes> {
  let launch: (clock: { readonly now: number; readonly wall: number }) => Step<ProgramTypes>;
  return {
    disk: program.disk,
    boot(records, config: ProgramConfig, reading) {
      launch = ({ now, wall }) => {
        if (!membership.has(config.id)) return { state: IDLE, effects: [POLL] };
        configure(records as readonly DiskRecord[]);
        return program.boot(records, config, { ...reading, now, wall });
      };
      return launch(reading);
    },
    step(state, input) {
      if (!isIdle(state)) return program.step(state, input);
      if (input.kind === "timer") return launch(input);
      if (input.kind === "request")
        return { state, effects: [{ kind: "reply", id: input.id, response: { error: "etcd is not running" } }] };
      return { state, effects: input.message.kind === "sigterm" ? [EXIT] : refusalsOf(input) };
    },
  };
}

/** Returns the reason why a member has exited by design, or null if it still runs or has crashed. */
export function designedExitOf(
  state: ProgramTypes["state"],
  config: ProgramConfig,
  membership: Membership,
  hasFailedToJoin: boolean,
) {
  if (state.exitCode === null) return null;
  const message = exitMessageOf(state.printed);
  // etcd panics on purpose after a disk error, but never with an error of Go's runtime.
  if (message.includes("runtime error:")) return null;
  if (diskStateOf(config).hasReturnedError) return "disk-error";
  // A fatal error has the exit code 1, and is a crash also during a shutdown.
  if (!hasEndedByItself(state) && state.exitCode !== 1) return "sigterm";
  // A member that is removed before it is ready reports its own shutdown as a fatal error.
  const hasShutDown = state.exitCode === 0 || message.includes("listener failed: server is stopping");
  if (hasShutDown && !membership.has(config.id)) return "removed";
  return state.exitCode === 1 && hasFailedToJoin ? "failed-join" : null;
}
