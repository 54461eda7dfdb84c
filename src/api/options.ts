import * as Schema from "effect/Schema";
import type { MachineTypes } from "../../models/kernel/index.ts";
import { BoundsSchema } from "../engine/explorer/types.ts";
import { Milliseconds, renderPath, validate } from "../engine/harness/suite/schema.ts";
import { printable } from "../engine/narration/text.ts";
import { FAULT_KINDS } from "../engine/simulator/faults.ts";
import { isArbitrary } from "./clients/generated.ts";
import { definitionOf, mayTakeRequests, processesOf } from "./contract/processes.ts";
import { isRaftOption, RAFT_OPTION_FORMS } from "./invariants/raft/status.ts";
import type { Simulation } from "./simulate.ts";

export type Options = Readonly<Record<string, unknown>>;
type Decoder = Schema.Codec<unknown, unknown>;
/** A record with a schema for each option, so that an option without a schema is a type error. */
export type FieldsOf<T> = Readonly<Record<keyof T, Decoder>>;

const { optional } = Schema;

/**
 * Returns the schema with a custom error text: `expected` follows the word "expected" in the errors for a wrong type
 * and for a missing field.
 */
export const expecting = (expected: string, schema: Decoder): Decoder =>
  schema.annotate({ expected }).annotateKey({ expected });
export const matching = (expected: string, accepts: (value: unknown) => boolean) =>
  expecting(
    expected,
    Schema.declare((value): value is unknown => accepts(value)),
  );
export const listOf = (expected: string, item: Decoder) => expecting(expected, Schema.Array(item));
/**
 * Returns a schema that accepts only plain objects. A struct or record schema alone would accept a Map or a promise,
 * and treat it as empty.
 */
export const objectOf = (expected: string, content: Decoder): Decoder =>
  expecting(expected, matching(expected, isPlainObject).pipe(Schema.decodeTo(content)));
export const recordOf = (expected: string, item: Decoder) => objectOf(expected, Schema.Record(Schema.String, item));

export const isPlainObject = (value: unknown): value is Options =>
  Object.prototype.toString.call(value) === "[object Object]";
export const isFunction = (value: unknown) => typeof value === "function";
export const Flag = expecting("true or false", Schema.Boolean);
export const Callback = matching("a function", isFunction);
const isProperty = (value: unknown) =>
  isPlainObject(value) &&
  typeof value["id"] === "string" &&
  ["always", "eventually", "sometimes"].includes(value["kind"] as string) &&
  isFunction(value["monitor"]);
const PropertySchema = matching("a property that is made with always, eventually or sometimes", isProperty);

export const RaftReader = matching(RAFT_OPTION_FORMS, isRaftOption);

export const StepLimit = matching("a number of milliseconds above 0", (ms) => typeof ms === "number" && ms > 0);

export const COMMON_FIELDS = {
  properties: listOf("a list of properties, made with always, eventually and sometimes", PropertySchema),
  request: optional(
    matching(
      "a function that returns the n-th request, or a fast-check arbitrary",
      (value) => isFunction(value) || isArbitrary(value),
    ),
  ),
  requestTo: optional(listOf("a list of names", expecting("a name", Schema.String))),
  faults: optional(listOf("a list of fault kinds", Schema.Literals(FAULT_KINDS))),
  chaosMs: optional(
    matching("milliseconds as an integer, up to a week", Schema.is(Milliseconds.check(Schema.isInt()))),
  ),
  settleMs: optional(matching("milliseconds, up to a week", Schema.is(Milliseconds))),
};

export const BOUNDS_FORM =
  'bounds such as { requests: 2, timers: 3, crashes: 1, duplicates: "unlimited" }, or a list of them; only requests cannot be "unlimited"';

export function isBounds(value: unknown): boolean {
  const all = { requests: 0, timers: 0, crashes: 0, duplicates: 0, messages: 1 };
  return isPlainObject(value) && validate(BoundsSchema, { ...all, ...value }).kind === "fits";
}

const AnyMachine = matching("a result of defineMachine, or a machine with boot and step", isPlainObject);
const isListOfNames = (value: unknown) =>
  Array.isArray(value) && value.every((id, i) => typeof id === "string" && value.indexOf(id) === i);

const MACHINE_FIELDS: FieldsOf<Simulation<MachineTypes>> = {
  machine: AnyMachine,
  processes: matching(
    "the config of each process, by name, or a list of different names",
    (value) => isPlainObject(value) || isListOfNames(value),
  ),
  ...COMMON_FIELDS,
  connected: optional(matching('true, false or "tcp"', (value) => typeof value === "boolean" || value === "tcp")),
  failures: optional(listOf("a list of assumptions, such as [{ atMost: 1, forever: true }]", Schema.Unknown)),
  raft: optional(RaftReader),
  bounds: optional(matching(BOUNDS_FORM, (value) => [value].flat().every(isBounds))),
  stepLimitMs: optional(StepLimit),
  constraint: optional(Callback),
  clockStepsMs: optional(
    listOf(
      "a list of durations",
      matching("milliseconds above 0, up to a week", (ms) => Schema.is(Milliseconds)(ms) && ms > 0),
    ),
  ),
  symmetric: optional(
    listOf('a list of groups, such as [["a", "b"]]', listOf("a list of names", expecting("a name", Schema.String))),
  ),
};

/** The options of a simulation with `machines`. */
export const MIXED_FIELDS = {
  ...MACHINE_FIELDS,
  machine: optional(matching("either machine or machines, but not both", () => false)),
  machines: recordOf("the machine of each process, by name", AnyMachine),
  processes: optional(recordOf("the configs of processes, by name", Schema.Unknown)),
};

const MachineSchema = Schema.Struct({
  boot: Callback,
  step: Callback,
  disk: optional(matching("a disk format", isPlainObject)),
});

/** The parts of the argument of `defineMachine`. */
const DEFINITION_KEYS = ["state", "durable", "syncsAtBoot", "start", "receive", "timer", "request"];

/**
 * Checks the options of a simulation of a machine as TypeScript would: many simulations are plain JavaScript.
 *
 * @throws Error that names each wrong option and what was expected
 */
export function checkMachineOptions(simulation: Options): void {
  check(Schema.Struct("machines" in simulation ? MIXED_FIELDS : MACHINE_FIELDS), simulation);
  for (const [path, machine] of machinesIn(simulation)) checkMachine(machine, path);
  refuseMisplacedOptions(simulation);
  const members = processesOf(simulation);
  const ids = members.map(({ id }) => id);
  if ("machines" in simulation) {
    const configs = Object.fromEntries(ids.map((id) => [id, optional(Schema.Unknown)]));
    check(Schema.Struct(configs), simulation["processes"] ?? {}, "processes");
  }
  checkRequestTo(simulation, ids);
  const serving = members.filter(mayTakeRequests).map(({ id }) => id);
  const asked = (simulation["requestTo"] ?? (serving.length > 0 ? serving : ids)) as readonly string[];
  const unable = asked.find((id) => !serving.includes(id));
  if (simulation["request"] !== undefined && unable !== undefined)
    throw new Error(printable(`request: the machine of ${unable} has no handler for requests`));
  const { symmetric = [] } = simulation;
  check(Schema.Array(Schema.Array(Schema.Literals(ids))), symmetric, "symmetric");
  const twice = (symmetric as string[][]).flat().find((id, i, all) => all.indexOf(id) < i);
  if (twice !== undefined) throw new Error(printable(`symmetric: names ${twice} twice`));
}

/** Returns the machines of a simulation, each with its path among the options. */
function machinesIn({ machine, machines }: Options): readonly (readonly [readonly string[], Options])[] {
  if (machines === undefined) return [[["machine"], machine as Options]];
  return Object.entries(machines as Options).map(([id, one]) => [["machines", id], one as Options]);
}

function checkMachine(machine: Options, path: readonly string[]): void {
  // Pick out the three fields, because a machine may have more fields, and may inherit these.
  const { boot, step, disk } = machine;
  const isOwnStep = typeof step === "function" && definitionOf({ step }) === undefined;
  const stray = (isOwnStep ? (disk === undefined ? ["durable"] : []) : DEFINITION_KEYS).find((key) => key in machine);
  if (stray !== undefined)
    throw new Error(printable(`${renderPath([...path, stray])}: has no effect here; pass it to defineMachine`));
  check(MachineSchema, { boot, step, disk }, ...path);
  check(Schema.UndefinedOr(Flag), (disk as Options | undefined)?.["syncsAtBoot"], ...path, "disk", "syncsAtBoot");
}

/** Refuses options of the simulation that are inside a machine or `processes`, where any field is allowed. */
function refuseMisplacedOptions(simulation: Options): void {
  const { processes = {}, properties } = simulation as { processes?: Options; properties: unknown[] };
  const configs = Object.entries(processes).map(([id, config]) => [`processes.${id}`, config] as const);
  const ignored = configs.find(
    ([, config]) => isPlainObject(config) && isFunction(config["step"]) && definitionOf(config as never),
  );
  if (ignored !== undefined) throw new Error(printable(`${ignored[0]}: is a machine; move it to the option machines`));
  const machines = machinesIn(simulation).map(([path, machine]) => [path.join("."), machine] as const);
  for (const [path, part] of [...machines, ["processes", processes], ...configs] as const) {
    if (!isPlainObject(part)) continue;
    const isReadByPart = (key: string) =>
      Object.values(part).some((one) => isFunction(one) && String(one).includes(`.${key}`));
    for (const [key, value] of Object.entries(part)) {
      const hasProperty = [value].flat().some((one) => isProperty(one) && !properties.includes(one));
      const isOption =
        !path.startsWith("processes.") &&
        Object.hasOwn(COMMON_FIELDS, key) &&
        simulation[key] === undefined &&
        validate(COMMON_FIELDS[key as keyof typeof COMMON_FIELDS], value).kind === "fits" &&
        !isReadByPart(key);
      if (hasProperty || isOption)
        throw new Error(
          printable(
            `${path}.${key}: has no effect here; move it to the option ${isOption ? key : "properties"} of simulate`,
          ),
        );
    }
  }
}

/** Checks the object of options that a function has received. */
export function checkArgument(caller: string, fields: Readonly<Record<string, Decoder>>, options: unknown): void {
  check(objectOf(`the options { ${Object.keys(fields).join(", ")} }`, Schema.Struct(fields)), options, caller);
}

/** Checks that the option `requestTo` names only these hosts, and that requests have somewhere to go. */
export function checkRequestTo({ requestTo, request }: Options, hosts: readonly string[]): void {
  if (requestTo === undefined) return;
  if (request !== undefined && (requestTo as unknown[]).length === 0)
    throw new Error("requestTo: is empty, so no request would be sent; name a process, or leave it out");
  check(Schema.Array(Schema.Literals(hosts)), requestTo, "requestTo");
}

/** Throws an error with a line for each part of the value that does not fit the schema. */
export function check(schema: Decoder, value: unknown, ...under: readonly string[]): void {
  const checked = validate(schema, value);
  if (checked.kind === "fits") return;
  const lines = checked.errors.map(({ path, message }) => printable(`${renderPath([...under, ...path])}: ${message}`));
  throw new Error(lines.join("\n"));
}
