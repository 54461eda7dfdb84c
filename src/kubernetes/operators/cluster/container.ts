import type {
  BootReading,
  ClockReading,
  DiskFormat,
  Effect,
  Machine,
  Micros,
  ProcessId,
  Step,
} from "../../../../models/kernel/index.ts";
import type { AccountName } from "../../../../models/machinery/users.ts";
import { programMachine } from "../../../programs/sandbox/machine.ts";
import {
  digestProgram,
  type ProgramConfig,
  type ProgramTypes,
  type ProgramView,
  type RunningProgram,
  realmOfState,
  refusalsOf,
} from "../../../programs/sandbox/node/machine.ts";
import { SIMULATED, tokenOf } from "./service-account.ts";

/** The key for the part of a container's state that is omitted from JSON. */
const HIDDEN = Symbol("hidden");

interface ContainerConfig extends ProgramConfig {
  /** The program's calendar time at the start of the run, in milliseconds since 1970 [0]. */
  readonly calendarStartMs?: number;
}

/** The visible state of a program in a container. */
export interface ContainerState extends ProgramView {
  readonly kind: "program";
  /** The number of times the program has exited by itself and been restarted. */
  readonly restarts: number;
  readonly [HIDDEN]: {
    /** The program's state, or null while it is not running. */
    readonly program: ProgramTypes["state"] | null;
    readonly config: ProgramConfig;
    readonly hostBoots: number;
  };
}

export interface ContainerTypes extends Omit<ProgramTypes, "state"> {
  readonly state: ContainerState;
}

/** The time of the program's first start, by which the cluster has a ready API server. */
const FIRST_START_US = 3_000_000;
/**
 * The kubelet's initial restart backoff, shortened as in generated clusters. It doubles after each exit of the program.
 */
const RESTART_US = 1_000_000;
const RESTART_MAX_US = 8_000_000;
const START = "start";

/** A program in a container. When it ends, it restarts after a backoff, and the files that it wrote are gone. */
export const containerMachine: Machine<ContainerTypes> = {
  boot(_records, config, reading) {
    const hidden = { program: null, config, hostBoots: reading.hostBoots };
    const view = { exports: null, seen: null, exitCode: null, printed: [] };
    const state: ContainerState = { ...view, kind: "program", restarts: 0, [HIDDEN]: hidden };
    const waitUs = FIRST_START_US - reading.now;
    return waitUs > 0 ? { state, effects: [startIn(waitUs)] } : started(state, reading);
  },
  step(state, input) {
    const { program, hostBoots } = state[HIDDEN];
    const { now, wall } = input;
    if (input.kind === "timer" && input.name === START) return started(state, { now, wall, hostBoots });
    if (program !== null) return continued(state, programMachine.step(program, onCalendar(input, state)));
    const idle = state.printed.length === 0 ? state : { ...state, printed: [] };
    if (input.kind === "request") {
      const response = { error: "the program does not run" };
      return { state: idle, effects: [{ kind: "reply", id: input.id, response }] };
    }
    return { state: idle, effects: refusalsOf(input) };
  },
  disk: programMachine.disk as unknown as DiskFormat<ContainerTypes>,
};

function startIn(us: Micros): Effect<ContainerTypes> {
  return { kind: "setTimer", name: START, minUs: us, maxUs: us };
}

function started(state: ContainerState, reading: BootReading): Step<ContainerTypes> {
  return continued(state, programMachine.boot([], state[HIDDEN].config, onCalendar(reading, state)));
}

/**
 * Shifts a clock reading to the program's calendar. The wall clocks of a cluster count from 2026, and those of programs
 * from 1970.
 */
function onCalendar<Reading extends ClockReading>(reading: Reading, state: ContainerState): Reading {
  const { calendarStartMs = 0 } = state[HIDDEN].config as ContainerConfig;
  return calendarStartMs === 0 ? reading : { ...reading, wall: reading.wall + calendarStartMs * 1000 };
}

function continued(before: ContainerState, { state, effects }: Step<ProgramTypes>): Step<ContainerTypes> {
  // The program's state stays the same object as long as nothing observable has changed.
  if (state === before[HIDDEN].program) return { state: before, effects };
  const { exports, seen, exitCode, printed } = state;
  const hasEnded = exitCode !== null;
  const after: ContainerState = {
    exports,
    seen,
    exitCode,
    printed,
    kind: "program",
    restarts: before.restarts + (hasEnded ? 1 : 0),
    [HIDDEN]: { ...before[HIDDEN], program: hasEnded ? null : state },
  };
  const waitUs = Math.min(RESTART_US * 2 ** before.restarts, RESTART_MAX_US);
  return { state: after, effects: hasEnded ? [...effects, startIn(waitUs)] : effects };
}

/** Returns the program that runs in a container, or null if it waits for its start. */
export function programIn({ [HIDDEN]: { program } }: ContainerState): RunningProgram | null {
  return program && realmOfState(program);
}

/** Returns a 32-bit hash of the container's observable state. */
export function digestContainer({ restarts, [HIDDEN]: { program } }: ContainerState): number {
  return program === null ? restarts : digestProgram(program) ^ restarts;
}

const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

const API = "kubernetes.default.svc";

/**
 * Adds the settings that a program finds in a pod: the address of the API, and the files of its service account.
 * `KubeConfig.loadFromCluster()` of `@kubernetes/client-node` needs nothing else.
 *
 * @param apiServers each connection goes to one of these servers, as it would through the Service `kubernetes`
 * @param account the program's service account, or null if the program is an administrator
 * @param authority the content of `ca.crt`
 */
export function inClusterConfig(
  config: ProgramConfig,
  apiServers: readonly ProcessId[],
  account: AccountName | null,
  authority = SIMULATED,
): ProgramConfig {
  const namespace = account?.namespace ?? "default";
  return {
    ...config,
    // An operator that gives up ends with its event loop, and the kubelet starts it again.
    exitsWhenIdle: true,
    env: { KUBERNETES_SERVICE_HOST: API, KUBERNETES_SERVICE_PORT: "443", POD_NAMESPACE: namespace, ...config.env },
    services: { [API]: apiServers, "kubernetes.default": apiServers, kubernetes: apiServers },
    files: {
      ...config.files,
      [`${ACCOUNT}/token`]: tokenOf(account),
      [`${ACCOUNT}/ca.crt`]: authority,
      [`${ACCOUNT}/namespace`]: namespace,
    },
  };
}
