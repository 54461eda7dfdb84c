/** The status function that users supply for their own Raft, and the validation of its result. */
import { isObject, type MachineTypes } from "../../../../models/kernel/index.ts";
import { ConditionError } from "../../../engine/harness/run/condition-error.ts";
import { stateJson } from "../../../engine/narration/state-changes.ts";
import { printable, quoteValue } from "../../../engine/narration/text.ts";
import { mistake } from "../../conditions.ts";
import type { RunningProcess } from "../../properties.ts";
import { hasExited } from "../exited.ts";
import { guardFunction } from "../functions.ts";

/** The election state of a Raft member. */
export interface ElectionStatus {
  /** The member's current term. */
  readonly term: number;
  /** The member's role. Report a learner or a pre-candidate as a `follower`. */
  readonly role: "leader" | "candidate" | "follower";
}

/** An entry in the log of a member. */
export interface RaftLogEntry {
  readonly term: number;
  /** The entry's index. By default, it is derived from `firstIndex`. */
  readonly index?: number;
  /**
   * The entry's content, as plain data that is the same on all members. Omit it for an entry without content, such as a
   * no-op.
   */
  readonly command?: unknown;
}

/** The state of a Raft member: its term, role, log and commit index. */
export interface RaftStatus extends ElectionStatus {
  /** The entries that are not compacted, in order. */
  readonly log: readonly RaftLogEntry[];
  /**
   * The index of `log[0]`, or of the next entry if the log is empty. Defaults to the `index` of `log[0]`, or else 1.
   */
  readonly firstIndex?: number;
  /** The index of the last entry that the member knows to be committed. */
  readonly commitIndex: number;
}

/** The status of a member of a Raft with snapshots, or with changes of membership. */
export interface ExtendedRaftStatus extends RaftStatus {
  /**
   * With the option `snapshots`: the last entry that the member's latest snapshot covers, or null if it has no
   * snapshot.
   */
  readonly snapshot?: { readonly index: number; readonly term: number } | null;
  /**
   * With the option `snapshots`: the index of the last applied entry, and the state machine at that index, as plain
   * data or a checksum.
   */
  readonly applied?: { readonly index: number; readonly state: unknown };
  /**
   * With the option `membership`: the voters of the configuration that is in force at the member. For a joint
   * configuration, or several pending ones that each need a quorum, list the voters of all.
   */
  readonly voters?: readonly string[];
  /** With the option `membership`: the processes that receive the log but do not vote. Defaults to none. */
  readonly learners?: readonly string[];
  /** With the option `membership`, optionally: the process that has the member's vote in its term, or null. */
  readonly votedFor?: unknown;
}

/**
 * Reads the status of a running process. Returns undefined if the process has not started yet, and null if it is not a
 * member.
 */
export type StatusReader<T extends MachineTypes, Status> = (node: RunningProcess<T>) => Status | null | undefined;

/**
 * The option `raft` of a simulation, which checks a user's own Raft implementation through a function that reads each
 * member's status. With `withoutLog`, only elections are checked. `snapshots` and `membership` read more of the status,
 * and add properties. Set `membership` to `"fixed"` if no client changes the voters. With `groups`, each process may be
 * a member of several Raft groups, which are checked separately.
 */
export type RaftOption<T extends MachineTypes> =
  RaftGroupOption<T> | { readonly groups: Readonly<Record<string, RaftGroupOption<T>>> };

/** Says how to read the members of one Raft group. */
export type RaftGroupOption<T extends MachineTypes> =
  | StatusReader<T, RaftStatus>
  | { readonly withoutLog: StatusReader<T, ElectionStatus> }
  | {
      readonly status: StatusReader<T, ExtendedRaftStatus>;
      readonly snapshots?: boolean;
      readonly membership?: boolean | "fixed";
    };

/** A validated Raft status. If the user reports no log, `log` is empty. */
export interface CheckedStatus extends Required<RaftStatus> {
  readonly snapshot: NonNullable<ExtendedRaftStatus["snapshot"]> | null;
  /** The last applied index and state, or null unless the option `snapshots` is set. */
  readonly applied: NonNullable<ExtendedRaftStatus["applied"]> | null;
  /** The voters, or null unless the option `membership` is set. */
  readonly voters: readonly string[] | null;
  readonly learners: readonly string[];
  /** The reported vote, or null unless it is a string and the option `membership` is set. */
  readonly votedFor: string | null;
}

export function lastIndexOf({ firstIndex, log }: CheckedStatus): number {
  return firstIndex + log.length - 1;
}

/** The optional parts that a user's Raft status includes. */
interface Parts {
  readonly hasLog: boolean;
  readonly hasSnapshots: boolean;
  readonly hasMembership: boolean;
}

/** The option `raft` in normalized form, with a function that reads and validates a status. */
export interface RaftReader<T extends MachineTypes> extends Parts {
  /** The name of the group, or null if the option has no `groups`. */
  readonly group: string | null;
  /** The path of the user's option, for error messages. */
  readonly name: string;
  /** Whether clients must add and remove voters. */
  readonly changesVoters: boolean;
  /**
   * Whether a status shows all of a member's present state, as that of a state machine does. A program may publish its
   * status late, and may read its parts at different moments.
   */
  readonly isExact: boolean;
  /**
   * Reads and validates the status of a process. Throws ConditionError if the user's function throws, or returns
   * anything but a status.
   */
  readonly read: StatusReader<T, CheckedStatus>;
}

const ROLES: readonly unknown[] = ["leader", "candidate", "follower"] satisfies ElectionStatus["role"][];
const ENTRY_FIELDS: readonly string[] = ["term", "index", "command"] satisfies (keyof RaftLogEntry)[];
const NO_LOG = { log: [], firstIndex: 1, commitIndex: 0 };
const NOT_EXTENDED = { snapshot: null, applied: null, voters: null, learners: [], votedFor: null };

/** The accepted forms of the option `raft`, for error messages. */
export const RAFT_OPTION_FORMS =
  "a function such as (node) => ({ term, role, log, commitIndex }), { withoutLog: FUNCTION }, { status: FUNCTION, snapshots: true, membership: true }, or { groups: { NAME: one of these } } with names of letters, digits, - and _";

export function isRaftOption(value: unknown): boolean {
  if (!isObject(value) || !isObject(value["groups"])) return isGroupOption(value);
  const groups = Object.entries(value["groups"]);
  const areValid = groups.every(([name, option]) => /^[\w-]+$/.test(name) && isGroupOption(option));
  return areValid && groups.length > 0 && Object.keys(value).length === 1;
}

function isGroupOption(value: unknown): boolean {
  if (!isObject(value)) return typeof value === "function";
  if ("withoutLog" in value) return typeof value["withoutLog"] === "function" && Object.keys(value).length === 1;
  const { status, snapshots = false, membership = false, ...others } = value;
  const areFlags = typeof snapshots === "boolean" && (typeof membership === "boolean" || membership === "fixed");
  return typeof status === "function" && areFlags && Object.keys(others).length === 0;
}

/** Returns a reader for each group. */
export function raftReaders<T extends MachineTypes>(option: RaftOption<T>, isExact = false): readonly RaftReader<T>[] {
  if (!("groups" in option)) return [raftReader(option, null, isExact)];
  return Object.entries(option.groups).map(([group, one]) => raftReader(one, group, isExact));
}

/**
 * Returns no status if it cannot be read: the process is a service, or has hit a limit of the sandbox. If the user's
 * function has a bug instead, the properties report it.
 */
export function statusIfReadable<T extends MachineTypes>({ read }: RaftReader<T>, process: RunningProcess<T>) {
  try {
    return read(process);
  } catch (error) {
    if (error instanceof ConditionError) return undefined;
    throw error;
  }
}

function raftReader<T extends MachineTypes>(
  option: RaftGroupOption<T>,
  group: string | null,
  isExact: boolean,
): RaftReader<T> {
  const name = group === null ? "raft" : `raft.groups.${group}`;
  const given = typeof option === "function" ? { status: option } : option;
  const hasLog = "status" in given;
  const membership = ("membership" in given && given.membership) || false;
  const parts: Parts = {
    hasLog,
    hasSnapshots: "snapshots" in given && given.snapshots === true,
    hasMembership: membership !== false,
  };
  const read = guardFunction(name, RAFT_OPTION_FORMS, hasLog ? given.status : given.withoutLog);
  return {
    ...parts,
    group,
    name,
    changesVoters: membership === true,
    isExact,
    read(node) {
      const status = hasExited(node) ? undefined : read(node);
      if (status === null || status === undefined) return status;
      let checked = checkStatus(status, parts);
      if (typeof checked === "string") checked = checkStatus(withNumbers(status), parts);
      if (typeof checked === "string") throw mistake(printable(`"${name}": in the status of ${node.id}, ${checked}`));
      return checked;
    },
  };
}

/** Copies a status or a part of it, with numbers for terms and indexes. A program's exports have a BigInt as text. */
function withNumbers(part: unknown): unknown {
  if (Array.isArray(part)) return part.map(withNumbers);
  if (!isObject(part)) return part;
  // A spread alone would lose the getters of a class.
  const copy: Record<string, unknown> = { ...part };
  for (const field of ["role", "voters", "learners", "votedFor", "command", "state"])
    if (field in part) copy[field] = part[field];
  for (const field of ["log", "snapshot", "applied"]) if (field in part) copy[field] = withNumbers(part[field]);
  for (const field of ["term", "index", "firstIndex", "commitIndex"])
    if (field in part) copy[field] = toNumber(part[field]);
  return copy;
}

function toNumber(value: unknown): unknown {
  const isInteger = typeof value === "bigint" || (typeof value === "string" && /^-?\d+$/.test(value));
  return isInteger && Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

const isCount = (value: unknown, least = 0): value is number => Number.isInteger(value) && (value as number) >= least;
const wrong = (field: string, expected: string, value: unknown) =>
  `${field} is ${value === undefined ? "missing" : quoteValue(JSON.parse(stateJson(value)))}: expected ${expected}`;

/** Validates a Raft status. Returns the checked status, or an error message. */
function checkStatus(status: unknown, parts: Parts): CheckedStatus | string {
  if (!isObject(status)) return wrong("the whole value", "an object with term and role", status);
  const { term, role, log, commitIndex } = status;
  if (!isCount(term)) return wrong("term", "an integer from 0", term);
  if (!ROLES.includes(role)) return wrong("role", '"leader", "candidate" or "follower"', role);
  if (!parts.hasLog) return { term, role, ...NO_LOG, ...NOT_EXTENDED } as CheckedStatus;
  if (!Array.isArray(log))
    return wrong("log", "a list of entries. If your Raft exposes none, write raft: { withoutLog: FUNCTION }", log);
  if (!isCount(commitIndex, -1)) return wrong("commitIndex", "an integer", commitIndex);
  const { firstIndex = log[0]?.index ?? 1 } = status;
  if (!isCount(firstIndex)) return wrong("the first index", "an integer from 0", firstIndex);
  for (let i = 0; i < log.length; i++) {
    const error = entryError(log[i], i, firstIndex + i);
    if (error !== null) return error;
  }
  const { snapshot, applied, voters, learners = [], votedFor } = status;
  const error =
    (parts.hasSnapshots ? snapshotError(snapshot, applied) : null) ??
    (parts.hasMembership ? (namesError("voters", voters) ?? namesError("learners", learners)) : null);
  if (error !== null) return error;
  // This runs after every step, and spreading objects would take longer than the step.
  return {
    term,
    role,
    log,
    firstIndex,
    commitIndex,
    snapshot: parts.hasSnapshots ? snapshot : null,
    applied: parts.hasSnapshots ? applied : null,
    voters: parts.hasMembership ? voters : null,
    learners: parts.hasMembership ? learners : NOT_EXTENDED.learners,
    votedFor: parts.hasMembership && typeof votedFor === "string" ? votedFor : null,
  } as CheckedStatus;
}

function snapshotError(snapshot: unknown, applied: unknown): string | null {
  if (snapshot !== null && !(isObject(snapshot) && isCount(snapshot["index"]) && isCount(snapshot["term"])))
    return wrong("snapshot", "{ index, term }, or null", snapshot);
  const isApplied = isObject(applied) && isCount(applied["index"], -1) && applied["state"] !== undefined;
  return isApplied ? null : wrong("applied", "{ index, state }", applied);
}

function namesError(field: string, names: unknown): string | null {
  const areNames = Array.isArray(names) && names.every((name) => typeof name === "string");
  return areNames ? null : wrong(field, "a list with the names of processes", names);
}

function entryError(entry: unknown, position: number, index: number): string | null {
  if (!isObject(entry)) return wrong(`log[${position}]`, "{ term, command }", entry);
  if (!isCount(entry["term"])) return wrong(`log[${position}].term`, "an integer from 0", entry["term"]);
  if ((entry["index"] ?? index) !== index) return wrong(`log[${position}].index`, String(index), entry["index"]);
  // Reject unknown fields: ignoring one could hide a difference, and comparing it could report data that is local to a
  // member.
  for (const field in entry)
    if (!ENTRY_FIELDS.includes(field))
      return `log[${position}] has the field ${quoteValue(field)}: map each entry to { term, command }, with all that must be the same on every member in command`;
  return null;
}
