/** Fits the scenarios of the store suite to real members, and refuses those that real members cannot carry out. */
import { weighted } from "../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../engine/harness/suite/fast-check.ts";
import { decode, type ValidationError } from "../engine/harness/suite/schema.ts";
import type { Profile } from "../engine/harness/suite/suite.ts";
import type { FaultPointSpec } from "../engine/simulator/fault-fields.ts";
import type { Fault } from "../engine/simulator/faults.ts";
import { hashData } from "../engine/simulator/hash.ts";
import { storeScenarioWith } from "../raft-suites/store/arbitrary.ts";
import {
  isClientId,
  type StoreOperation,
  type StoreScenario,
  type StoreSystemSpec,
  SystemSchema,
} from "../raft-suites/store/scenario.ts";
import { NOTES } from "./member.ts";

type Config = StoreSystemSpec["config"];

const DEFAULTS = decode(SystemSchema, { members: 1 }, "the defaults of a store").config;
/** The settings that real members have too. All others must keep their defaults. */
const SETTINGS: readonly (keyof Config)[] = [
  "preVote",
  "snapshotEntries",
  "backendBatchIntervalMs",
  "backendBatchLimit",
  "watchProgressIntervalMs",
  "txnOpsMax",
  "requestTimeoutMs",
  "electionTimeoutMs",
  "heartbeatIntervalMs",
  "snapshotCatchUpEntries",
];
/** etcd refuses a shorter election timeout. */
const ELECTION_HEARTBEATS_MIN = 5;
/** etcd raises a shorter interval to this one (v3rpc.minWatchProgressInterval). */
const PROGRESS_INTERVAL_MS_MIN = 100;

/** A member with a damaged file may refuse to start, or lose entries that it has acknowledged. */
export const UNFIT_FAULTS: readonly Fault["kind"][] = ["corrupt"];
/** The messages between clients and members. Those between real members are only bytes. */
const CLIENT_MESSAGE = /^(call|answer|watch[A-Z]\w+)$/;
const FILE_CALLS = ["file write", "file sync"];

/** The timers of the members in generated runs. */
export const TIMES = { heartbeatIntervalMs: 100, electionTimeoutMs: 500, requestTimeoutsMs: [1500, 7000] } as const;

export function realStoreScenario(profile: Profile): Arbitrary<StoreScenario> {
  const { requestTimeoutsMs, ...timers } = TIMES;
  const own = fc.record({
    // A lone member costs the least, and has all bugs of the backend and of watches.
    members: weighted([8, 1], [11, 3], [1, 5]),
    snapshotEntries: fc.constantFrom(0, 5, 5, 20),
    snapshotCatchUpEntries: fc.constantFrom(1, 5),
    // With a low limit, the backend hardly ever has uncommitted writes.
    backendBatchLimit: weighted([1, 1], [1, 5], [6, 100]),
    requestTimeoutMs: fc.constantFrom(...requestTimeoutsMs),
  });
  const fitSystem = (system: StoreSystemSpec) =>
    own.map(({ members, ...settings }) => ({
      ...system,
      members,
      config: fitConfig({ ...system.config, ...settings, ...timers }),
    }));
  return storeScenarioWith(profile, fitSystem).map(
    (scenario): StoreScenario => ({
      ...scenario,
      // The other schedules reorder events, also the segments of a TCP connection.
      schedule: { kind: "timed" },
      workload: scenario.workload.map(fitTrigger),
      faults: scenario.faults.filter(({ kind }) => !UNFIT_FAULTS.includes(kind)).map(fitFault),
    }),
  );
}

function fitConfig(config: Config): Config {
  const kept = Object.fromEntries(SETTINGS.map((name) => [name, config[name]]));
  return {
    ...DEFAULTS,
    ...kept,
    clockDriftBound: config.clockDriftBound,
    electionTimeoutMaxMs: 2 * config.electionTimeoutMs,
  };
}

/** Lets an operation begin at its time if its point does not exist. */
function fitTrigger(operation: StoreOperation): StoreOperation {
  const { on, ...timed } = operation;
  if (isReachable(on)) return operation;
  const others = Object.entries({ to: "leader", target: "follower", client: "c1" });
  return { ...timed, ...Object.fromEntries(others.filter(([field]) => Reflect.get(timed, field) === "self")) };
}

/** Aims a fault at a file call if its own point does not exist, and makes half of the pauses hold only one goroutine. */
function fitFault(given: Fault): Fault {
  const draw = hashData(given) >>> 0;
  const detail = FILE_CALLS[draw % FILE_CALLS.length]!;
  const fault: Fault = isReachable(given.on) ? given : { ...given, on: { ...given.on!, effect: "persist", detail } };
  if (fault.kind === "pause" && draw % 4 < 2 && fault.target !== "holder" && !isClientId(fault.target))
    return { ...fault, goroutine: 1 + ((draw >>> 2) % 50) };
  // A segment that is lost every time would hold its connection up until long after the fault.
  if (fault.kind === "link" && fault.loss === 1) {
    const { atMs, durationMs, from, to, on } = fault;
    return { kind: "clog", atMs, durationMs, from, to, ...(on && { on }) };
  }
  if (fault.kind !== "clog" || !namesPeerMessages(fault)) return fault;
  const { messages: _, ...wholeLink } = fault;
  return wholeLink;
}

function namesPeerMessages(fault: Fault): boolean {
  return fault.kind === "clog" && fault.messages?.some((name) => !CLIENT_MESSAGE.test(name)) === true;
}

function isReachable(on: FaultPointSpec | undefined): boolean {
  if (on?.detail === undefined || on.effect === "reply") return true;
  if (on.effect === "note") return NOTES.has(on.detail) || on.detail.startsWith("client/");
  if (on.effect === "send") return CLIENT_MESSAGE.test(on.detail);
  return on.effect === "persist" && on.detail.startsWith("file ");
}

/** Returns the first part of a scenario that would have no effect on real members, or null. */
export function findUnfitPart({ system, schedule, workload, faults }: StoreScenario): ValidationError | null {
  const { config } = system;
  const refuse = (message: string, ...path: (string | number)[]) => ({
    path,
    message: `with real members, ${message}`,
  });
  if (schedule.kind !== "timed") return refuse("expected timed", "schedule", "kind");
  const refuseSetting = (name: string, expected: unknown) => refuse(`expected ${expected}`, "system", "config", name);
  for (const [name, value] of Object.entries(fitConfig(config)))
    if (config[name as keyof Config] !== value) return refuseSetting(name, value);
  const fraction = SETTINGS.find((name) => !Number.isInteger(Number(config[name])));
  if (fraction !== undefined) return refuseSetting(fraction, "an integer");
  if (config.snapshotCatchUpEntries === 0) return refuseSetting("snapshotCatchUpEntries", "at least 1");
  if (config.watchProgressIntervalMs < PROGRESS_INTERVAL_MS_MIN)
    return refuseSetting("watchProgressIntervalMs", `at least ${PROGRESS_INTERVAL_MS_MIN}`);
  if (
    config.electionTimeoutMs < ELECTION_HEARTBEATS_MIN * config.heartbeatIntervalMs ||
    config.electionTimeoutMs > 50_000
  )
    return refuseSetting("electionTimeoutMs", `from ${ELECTION_HEARTBEATS_MIN} heartbeat intervals to 50,000`);
  for (const [list, parts] of Object.entries({ workload, faults })) {
    const index = parts.findIndex(({ on }) => !isReachable(on));
    if (index >= 0)
      return refuse(
        `expected a client's message or note, a file call, or one of ${[...NOTES.keys()].join(", ")}`,
        list,
        index,
        "on",
      );
  }
  for (const [index, fault] of faults.entries()) {
    if (UNFIT_FAULTS.includes(fault.kind)) return refuse(`${fault.kind} cannot be injected`, "faults", index, "kind");
    if (namesPeerMessages(fault)) return refuse("only the messages of clients have names", "faults", index, "messages");
  }
  return null;
}
