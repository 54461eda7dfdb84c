import * as Schema from "effect/Schema";
import type { MachineTypes } from "../../models/kernel/index.ts";
import { didYouMean } from "../narration/nearest.ts";
import { printable, quoteValue } from "../narration/text.ts";
import type { Service } from "../sandbox/service.ts";
import { FAULT_KINDS } from "../simulator/faults.ts";
import { Milliseconds } from "../simulator/schema.ts";
import type { ClusterSimulation } from "./cluster/suite.ts";
import type { ProgramSimulation } from "./program.ts";
import type { Simulation } from "./simulate.ts";

type Options = Readonly<Record<string, unknown>>;

/** Throws an error that begins with the path, if the value is wrong. */
type Check = (value: unknown, path: string) => void;

function refuse(path: string, expected: string, value: unknown): never {
  throw new Error(`${printable(path)}: expected ${expected}, not ${describeValue(value)}`);
}

function describeValue(value: unknown): string {
  if (typeof value === "function") return "a function";
  if (value instanceof Promise) return "a promise";
  if (Array.isArray(value)) return value.length === 0 ? "an empty list" : "a list";
  if (typeof value === "object" && value !== null) return "an object";
  return typeof value === "string" ? quoteValue(value) : String(value);
}

function isRecord(value: unknown): value is Options {
  return Object.prototype.toString.call(value) === "[object Object]";
}

function expecting(expected: string, fits: (value: unknown) => boolean): Check {
  return (value, path) => void (fits(value) || refuse(path, expected, value));
}

function listOf(expected: string, item: Check): Check {
  return (value, path) => {
    if (!Array.isArray(value)) refuse(path, expected, value);
    for (const [i, one] of value.entries()) item(one, `${path}[${i}]`);
  };
}

function recordOf(expected: string, item: Check): Check {
  return (value, path) => {
    if (!isRecord(value)) refuse(path, expected, value);
    for (const [key, one] of Object.entries(value)) item(one, `${path}.${key}`);
  };
}

function oneOf(expected: string, names: readonly string[]): Check {
  return (value, path) => {
    if (names.includes(value as string)) return;
    const hint = typeof value === "string" ? didYouMean(value, names) : "";
    throw new Error(`${path}: ${describeValue(value)} is not ${expected}${hint}; expected one of ${names.join(", ")}`);
  };
}

/** An object with known fields. One that is undefined counts as left out. */
function fields(expected: string, checks: Readonly<Record<string, Check>>, required: readonly string[] = []): Check {
  const known = Object.keys(checks);
  return (value, path) => {
    if (!isRecord(value)) refuse(path, expected, value);
    const pathOf = (key: string) => (path === "" ? key : `${path}.${key}`);
    const unknown = Object.keys(value).find((key) => !known.includes(key));
    if (unknown !== undefined)
      throw new Error(`${printable(pathOf(unknown))}: no such option; expected one of ${known.join(", ")}`);
    for (const key of known)
      if (value[key] !== undefined || required.includes(key)) checks[key]!(value[key], pathOf(key));
  };
}

const isFunction = (value: unknown) => typeof value === "function";
const isCount = (value: unknown) => Number.isInteger(value) && Number(value) > 0;
const isDuration = Schema.is(Milliseconds);
const text = (expected: string) => expecting(expected, (value) => typeof value === "string");
const flag = expecting("true or false", (value) => typeof value === "boolean");
const anything: Check = () => {};

const program = expecting(
  "the path or the URL of a main file",
  (value) => (typeof value === "string" && value !== "") || (value instanceof URL && value.protocol === "file:"),
);
const scalar = expecting("a text", (value) => ["string", "number", "boolean", "undefined"].includes(typeof value));
const variables = recordOf('variables, such as { MODE: "test" }', scalar);

const property = expecting(
  "a property that is made with always, eventually or sometimes",
  (value) =>
    isRecord(value) &&
    typeof value["id"] === "string" &&
    ["always", "eventually", "sometimes"].includes(value["kind"] as string) &&
    isFunction(value["monitor"]),
);

const OF_ALL = {
  properties: listOf("a list of what must hold, made with always, eventually and sometimes", property),
  request: expecting("a function that gives the n-th request", isFunction),
  requestTo: listOf("a list of names", text("a name")),
  faults: listOf("a list of kinds of fault", oneOf("a kind of fault", FAULT_KINDS)),
  chaosMs: expecting("whole milliseconds, up to a week", (value) => Number.isInteger(value) && isDuration(value)),
  settleMs: expecting("milliseconds, up to a week", isDuration),
};

const OF_HOSTS = {
  program,
  nodes: expecting("how many hosts run the program", isCount),
  look: fields('a request, such as { path: "/state" }', {
    method: text('a method, such as "GET"'),
    path: text('a path, such as "/state"'),
    headers: recordOf("headers by their names", (value, path) => {
      for (const one of [value].flat()) scalar(one, path);
    }),
    body: anything,
  }),
  env: ((value, path) => void (isFunction(value) || variables(value, path))) as Check,
  stepLimitMs: expecting("a number of milliseconds above 0", (value) => typeof value === "number" && value > 0),
  allowUnsupported: listOf("a list of calls", text('the name of a call, such as "child_process.execSync"')),
};

const OF_NEIGHBOURS: Readonly<Record<keyof Service, Check>> = {
  program,
  env: variables,
  mayFail: flag,
  wording: expecting("a function", isFunction),
  resident: expecting("a function", isFunction),
};

const OF_PROGRAMS: Readonly<Record<keyof ProgramSimulation, Check>> = {
  ...OF_HOSTS,
  ...OF_ALL,
  neighbours: recordOf(
    "neighbours by their names, such as { cache: redis() }",
    fields('a neighbour, such as redis() or { program: "./mailer.js" }', OF_NEIGHBOURS, ["program"]),
  ),
  mayExit: flag,
};

const OF_MACHINES: Readonly<Record<keyof Simulation<MachineTypes>, Check>> = {
  machine(value, path) {
    if (!isRecord(value)) refuse(path, "a machine with boot, step and disk", value);
    for (const key of ["boot", "step"]) expecting("a function", isFunction)(value[key], `${path}.${key}`);
    if (!isRecord(value["disk"])) refuse(`${path}.disk`, "the format of its disk", value["disk"]);
  },
  processes: recordOf("the config of each process, by its name", anything),
  ...OF_ALL,
  connected: flag,
};

const isPath = (value: unknown) => typeof value === "string" || value instanceof URL;

const OF_CLUSTERS: Readonly<Record<keyof ClusterSimulation, Check>> = {
  // The schema of a cluster checks its other fields.
  cluster(value, path) {
    if (!isRecord(value)) refuse(path, 'an object, such as { manifests: "k8s/" }', value);
    const { manifests = [], objects = [] } = value;
    if (![manifests].flat().every(isPath)) refuse(`${path}.manifests`, "paths or URLs", manifests);
    listOf("a list of Kubernetes objects", anything)(objects, `${path}.objects`);
  },
  ...OF_HOSTS,
  ...OF_ALL,
};

/**
 * Checks what TypeScript would check, and the names of hosts: many simulations are plain JavaScript.
 *
 * @throws Error that names the option and what was expected
 */
export function checkOptions(simulation: Options): void {
  const check = (checks: Readonly<Record<string, Check>>, ...required: readonly string[]) =>
    fields("options", checks, [...required, "properties"])(simulation, "");
  if ("cluster" in simulation) {
    check(OF_CLUSTERS, "cluster");
    const idle = [...Object.keys(OF_HOSTS), "request"].find((option) => simulation[option] !== undefined);
    if (idle !== undefined && simulation["program"] === undefined)
      throw new Error(`${idle}: is about a program beside the cluster, and there is no option program`);
    checkHosts(simulation, nameHosts("operator-", simulation["nodes"] ?? 1));
  } else if ("program" in simulation) {
    check(OF_PROGRAMS, "program", "nodes");
    checkHosts(simulation, nameHosts("n", simulation["nodes"]), Object.keys(simulation["neighbours"] ?? {}));
  } else if ("machine" in simulation) {
    check(OF_MACHINES, "machine", "processes");
    checkHosts(simulation, Object.keys(simulation["processes"] as Options));
  } else {
    // A misspelt `program` is named.
    const all = Object.keys({ ...OF_PROGRAMS, ...OF_MACHINES, ...OF_CLUSTERS });
    fields("options", Object.fromEntries(all.map((option) => [option, anything])))(simulation, "");
    throw new Error("program: missing; expected the main file of a program, or else a machine or a cluster");
  }
}

/** `n1`, `n2`, … */
function nameHosts(prefix: string, count: unknown): readonly string[] {
  return Array.from({ length: Number(count) }, (_, i) => `${prefix}${i + 1}`);
}

function checkHosts({ requestTo, env }: Options, hosts: readonly string[], neighbours: readonly string[] = []): void {
  if (requestTo !== undefined) listOf("", oneOf("a process", [...hosts, ...neighbours]))(requestTo, "requestTo");
  if (typeof env === "function") for (const host of hosts) variables(env(host) ?? {}, `env("${host}")`);
}
