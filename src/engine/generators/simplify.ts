import type * as Schema from "effect/Schema";
import { validate } from "../harness/suite/schema.ts";

/** The fields of faults and operations that contain names of processes. */
const PROCESS_FIELDS = new Set(["to", "from", "target", "member", "client", "process", "side", "groups"]);

/**
 * A function that renames the processes of a scenario during shrinking. Returns the new name of a process, or null if
 * it was removed. Roles, such as `leader`, keep their names.
 */
export type Rename = (name: string) => string | null;

/** Renames by a table. Names that are not in it stay the same. */
export function renameBy(table: ReadonlyMap<string, string | null>): Rename {
  return (name) => {
    const to = table.get(name);
    return to === undefined ? name : to;
  };
}

/** The parts of a scenario that contain names of processes. */
interface Named {
  readonly workload: readonly object[];
  readonly faults: readonly object[];
  readonly phases: { readonly stayDown: readonly string[]; readonly stayApart?: readonly string[] };
}

/** The scenario with renamed processes, without faults and operations that name a removed one. */
export function withRenamed<S extends Named>(scenario: S, rename: Rename): S {
  const keep = <T extends object>(action: T): T[] => {
    const copy = renameIn(action, rename);
    return copy === null ? [] : [copy as T];
  };
  const renamed = (list: readonly string[]) => list.flatMap((id) => rename(id) ?? []);
  const { stayDown, stayApart } = scenario.phases;
  const apart = stayApart === undefined ? {} : { stayApart: renamed(stayApart) };
  return {
    ...scenario,
    workload: scenario.workload.flatMap(keep),
    faults: scenario.faults.flatMap(keep),
    phases: { ...scenario.phases, stayDown: renamed(stayDown), ...apart },
  };
}

/** A copy of an action with renamed processes; null if it only names processes that were removed. */
function renameIn(value: unknown, rename: Rename, isName = false): unknown {
  if (typeof value === "string") return isName ? rename(value) : value;
  if (Array.isArray(value)) {
    const kept = value.map((item) => renameIn(item, rename, isName)).filter((item) => item !== null);
    if (kept.length === 0 && value.length > 0) return null;
    return isName ? [...new Set(kept)] : kept;
  }
  if (typeof value !== "object" || value === null) return value;
  const copy: Record<string, unknown> = {};
  for (const [key, part] of Object.entries(value)) {
    const renamed = renameIn(part, rename, PROCESS_FIELDS.has(key));
    if (renamed === null && part !== null) return null;
    copy[key] = renamed;
  }
  return copy;
}

/**
 * Yields simpler configurations for shrinking: first with all fields at their defaults, then with one field at a time
 * reset, except for the fields that match `coupled`.
 */
export function* simplerConfigs<C extends Readonly<Record<string, unknown>>>(
  config: C,
  defaults: C,
  coupled = /^$/,
): Iterable<C> {
  yield defaults;
  for (const key of Object.keys(defaults))
    if (config[key] !== defaults[key] && !coupled.test(key)) yield { ...config, [key]: defaults[key] };
}

/** Matches the election and heartbeat durations, which shrinking must change together. */
export const ELECTION_TIMINGS = /^election|^heartbeat/;

/** Returns the smaller numbers of voters to try when shrinking, smallest first. */
export function fewerVoters(voters: number): readonly number[] {
  return [1, 2, 3, 5].filter((fewer) => fewer < voters);
}

/**
 * The fields of an operation that shrinking never resets to their defaults, because it changes them in other ways or
 * not at all.
 */
const FIXED_FIELDS = ["kind", "atMs", "objects", "manifests"];

/** Yields simpler operations for shrinking: each has one field reset to its default, or removed if it is optional. */
export function* withOneDefault<T extends object>(schema: Schema.ConstraintDecoder<T>, value: T): Iterable<T> {
  for (const key of Object.keys(value) as (keyof T & string)[]) {
    if (FIXED_FIELDS.includes(key)) continue;
    const { [key]: _, ...rest } = value;
    const checked = validate(schema, rest);
    if (checked.kind === "flawed") continue;
    if (!(key in checked.value)) yield rest as T;
    else if (JSON.stringify(checked.value[key]) !== JSON.stringify(value[key]))
      yield { ...value, [key]: checked.value[key] };
  }
}
