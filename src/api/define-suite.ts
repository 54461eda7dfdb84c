/** Completes a custom suite with defaults. */
import * as Schema from "effect/Schema";
import type { MachineTypes, ProcessId } from "../../models/kernel/index.ts";
import { ConditionError } from "../engine/harness/run/condition-error.ts";
import { requestId } from "../engine/harness/run/run.ts";
import type { Arbitrary } from "../engine/harness/suite/fast-check.ts";
import { type Operation, PointSchema, type Scenario, scenarioFields } from "../engine/harness/suite/scenario.ts";
import {
  Milliseconds,
  renderPath,
  type ValidationError,
  validate,
  withDefault,
} from "../engine/harness/suite/schema.ts";
import { findLateAction } from "../engine/harness/suite/script-errors.ts";
import type { AnySuite, Suite } from "../engine/harness/suite/suite.ts";
import { didYouMean } from "../engine/narration/nearest.ts";
import { printable, quoteValue } from "../engine/narration/text.ts";
import type { System } from "../engine/simulator/system.ts";
import { REQUESTS_MAX, trackedRequests } from "./clients/workload.ts";
import { Callback, COMMON_FIELDS, isPlainObject, matching } from "./options.ts";
import { DEFAULT_CHAOS_MS, PLAIN_DATA, profilesOf } from "./simulate.ts";

/** The operation of a suite that has no `perform`: a client sends `body` to the process `to`. */
export interface RequestOperation<T extends MachineTypes> extends Operation {
  readonly kind: "request";
  readonly to: ProcessId;
  readonly body: T["request"];
}

/** A scenario as a file would have it. Each field that it leaves out gets its default. */
type PartialScenario<Spec, Op> = Partial<Schema.Struct.Encoded<typeof scenarioFields>> & {
  readonly system?: Spec;
  readonly workload?: readonly Op[];
};

/** A {@link Suite} that needs only `name`, `arbitrary`, `system` and `properties`. */
export interface CustomSuite<T extends MachineTypes, Spec = unknown, Op extends Operation = RequestOperation<T>>
  extends Partial<Omit<Suite<T, Spec, Op>, "arbitrary" | "system">> {
  /** The name for commands and files, made of letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  /** Generates scenarios. They may leave out any field; the fault phase then lasts for the profile's `chaosMsMax`. */
  arbitrary(...settings: Parameters<Suite["arbitrary"]>): Arbitrary<PartialScenario<Spec, Op>>;
  /** Returns the processes of a scenario, and any other members of a {@link System}. */
  system(scenario: Scenario<Spec, Op>): Pick<System<T>, "processes"> & Partial<System<T>>;
  /** At least one property. */
  readonly properties: Suite<T>["properties"];
}

const REQUIRED = {
  name: matching(
    "a name of letters, digits, ., _ and -",
    (name) => typeof name === "string" && /^\w[\w.-]*$/.test(name),
  ),
  arbitrary: Callback,
  system: Callback,
  properties: COMMON_FIELDS.properties,
};

const DEFAULTED = [
  "summary",
  "schema",
  "profiles",
  "rules",
  "contradiction",
  "perform",
  "probe",
  "excuse",
  "simplify",
] as const;

const timing = { atMs: Milliseconds, on: Schema.optionalKey(PointSchema) };
const RequestSchema = Schema.Struct({
  kind: Schema.Literal("request").annotate({ expected: '"request", because the suite has no perform' }),
  ...timing,
  to: Schema.String,
  body: Schema.Json,
});
const AnyOperationSchema = Schema.StructWithRest(Schema.Struct({ kind: Schema.String, ...timing }), [
  Schema.Record(Schema.String, Schema.Json),
]);

const SYSTEM_DEFAULTS: Omit<System<MachineTypes>, "processes"> = {
  ...PLAIN_DATA,
  // The answers null and false would skip a fault that the suite's own generator has asked for.
  resolve(role, processes) {
    // The simulator looks for a host after it has asked for a role.
    if (processes.some(({ host }) => host === role)) return null;
    const hint = didYouMean(
      role,
      processes.map(({ id }) => id),
    );
    throw new ConditionError(`there is no process ${quoteValue(role)}${hint}, and the system has no resolve for roles`);
  },
  survives: () => true,
};

/**
 * Creates a suite from its name, scenarios, system and properties. By default, its operations are requests, it has the
 * profiles of a simulation, and it has no roles and no liveness exemptions.
 *
 * @throws Error if one of the four is missing or invalid
 */
export function defineSuite<T extends MachineTypes, Spec = unknown, Op extends Operation = RequestOperation<T>>(
  definition: CustomSuite<T, Spec, Op>,
): Suite<T, Spec, Op> {
  const own = definition as AnySuite;
  const mistake = findMistake(own);
  if (mistake !== null) throw new Error(describe(`the suite ${own?.name ?? "without a name"}`, mistake));
  const hasRequests = definition.perform === undefined;
  const requests = trackedRequests();
  const defaults: Pick<AnySuite, (typeof DEFAULTED)[number]> = {
    summary: own.name,
    schema: Schema.Struct({
      ...scenarioFields,
      system: withDefault(Schema.Json, {}),
      workload: withDefault(Schema.Array(hasRequests ? RequestSchema : AnyOperationSchema), []),
    }),
    profiles: profilesOf(DEFAULT_CHAOS_MS, REQUESTS_MAX),
    rules: [],
    contradiction: () => null,
    perform(world, { to, body }, index, self) {
      const target = to === "self" ? (self ?? to) : to;
      if (own.clients === undefined) requests.send(world, index, target, body);
      else world.request(target, requestId(index, 0), body);
    },
    probe() {},
    excuse: () => null,
    simplify: () => [],
  };
  const suite: AnySuite = {
    ...own,
    ...Object.fromEntries(DEFAULTED.map((member) => [member, own[member] ?? defaults[member]])),
    ...(hasRequests && {
      clients: own.clients ?? requests.clients,
      contradiction: (scenario) => own.contradiction?.(scenario) ?? findInvalidRequest(suite, scenario),
    }),
    ...(!isInherited(own, "system") && { system: (scenario) => completeSystem(own.system(scenario)) }),
    ...(!isInherited(own, "arbitrary") && {
      arbitrary: (profile, ...rest) =>
        own.arbitrary(profile, ...rest).map((parts) => completeScenario(suite, parts, profile.chaosMsMax)),
    }),
  };
  return suite;
}

const completed = new WeakMap<object, AnySuite>();

/** Returns an entry of a module's `SUITES` with its defaults. The same entry always gives the same object. */
export function completeSuite(entry: AnySuite): AnySuite {
  if ([...Object.keys(REQUIRED), ...DEFAULTED].every((member) => entry?.[member as keyof AnySuite] !== undefined))
    return entry;
  return completed.getOrInsertComputed(entry, () => defineSuite(entry));
}

function findMistake(own: AnySuite): ValidationError | null {
  // A copy of a class instance would lose its methods.
  if (!isPlainObject(own) || own.constructor?.name !== "Object")
    return { path: [], message: `expected a plain object with ${Object.keys(REQUIRED).join(", ")}` };
  const { name, arbitrary, system, properties } = own;
  const checked = validate(Schema.Struct(REQUIRED), { name, arbitrary, system, properties });
  if (checked.kind === "flawed") return checked.errors[0]!;
  if (properties.length === 0) return { path: ["properties"], message: "expected at least one property" };
  // A default would silently take the place of a misspelled member.
  const missing = DEFAULTED.filter((member) => own[member] === undefined);
  const misspelled = Object.keys(own).find((key) => own[key] !== undefined && didYouMean(key, missing) !== "");
  return misspelled ? { path: [misspelled], message: `unknown field${didYouMean(misspelled, missing)}` } : null;
}

/** Whether a function was copied from a whole suite, whose further searches run only with that very function. */
function isInherited(own: AnySuite, member: "arbitrary" | "system"): boolean {
  const holders = [own.walks, own.notes, own.componentRuns?.of, own.smallWorlds?.of, own.rounds?.of];
  return holders.some((holder) => Object.values(holder ?? {}).includes(own[member]));
}

function completeSystem(system: System<MachineTypes>): System<MachineTypes> {
  if (!Array.isArray(system?.processes) || system.processes.length === 0)
    throw new ConditionError("system: expected it to return { processes }, with at least one process");
  const missing = Object.entries(SYSTEM_DEFAULTS).filter(([member]) => Reflect.get(system, member) === undefined);
  return Object.assign(system, Object.fromEntries(missing));
}

/** @throws ConditionError if the scenario is invalid, or a part of it would never happen */
function completeScenario(suite: AnySuite, parts: unknown, chaosMs: number): Scenario {
  const checked = validate(
    suite.schema,
    isPlainObject(parts) ? { suite: suite.name, phases: { chaosMs }, ...parts } : parts,
  );
  const refusal = (error: ValidationError) =>
    new ConditionError(describe(`a generated scenario of ${suite.name}`, error));
  if (checked.kind === "flawed") throw refusal(checked.errors[0]!);
  const error = suite.contradiction(checked.value) ?? findLateAction(checked.value);
  if (error !== null) throw refusal(error);
  return checked.value;
}

/** Finds an operation that the default `perform` cannot carry out. A suite's own schema may allow any operation. */
function findInvalidRequest(suite: AnySuite, scenario: Scenario): ValidationError | null {
  const ids = suite.system(scenario).processes.map(({ id }) => id);
  for (const [i, operation] of scenario.workload.entries()) {
    const checked = validate(RequestSchema, operation);
    if (checked.kind === "flawed") return { ...checked.errors[0]!, path: ["workload", i, ...checked.errors[0]!.path] };
    const { to, on } = checked.value;
    if (!ids.includes(to) && !(to === "self" && on !== undefined))
      return { path: ["workload", i, "to"], message: `expected one of ${ids.join(", ")}, not ${quoteValue(to)}` };
  }
  return null;
}

function describe(subject: string, { path, message }: ValidationError): string {
  return printable([subject, renderPath(path), message].filter(Boolean).join(": "));
}
