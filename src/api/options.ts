import * as Schema from "effect/Schema";
import type { MachineTypes } from "../../models/kernel/index.ts";
import { SystemSchema } from "../kubernetes/cluster/scenario/schema.ts";
import { Milliseconds, renderPath, validate } from "../engine/harness/schema.ts";
import { printable } from "../engine/narration/text.ts";
import type { GoOptions } from "../programs/sandbox/go/build/index.ts";
import type { Service } from "../programs/sandbox/service.ts";
import { FAULT_KINDS } from "../engine/simulator/faults.ts";
import { isArbitrary } from "./clients/generated.ts";
import type { ClusterSimulation } from "../kubernetes/operators/cluster/suite.ts";
import type { SetupProgram } from "../programs/deployment/options.ts";
import { isRaftOption, RAFT_OPTION_FORMS } from "./invariants/raft/status.ts";
import type { ProgramSimulation } from "../programs/program.ts";
import type { Simulation } from "./simulate.ts";

type Options = Readonly<Record<string, unknown>>;
type Decoder = Schema.Codec<unknown, unknown>;
/** One schema for each option, so that an option without a schema is a type error. */
type FieldsOf<T> = Readonly<Record<keyof T, Decoder>>;

const { optional } = Schema;

/** Sets the words after "expected" in the errors for a wrong type and for a missing field. */
const expecting = (expected: string, schema: Decoder): Decoder =>
  schema.annotate({ expected }).annotateKey({ expected });
const matching = (expected: string, accepts: (value: unknown) => boolean) =>
  expecting(
    expected,
    Schema.declare((value): value is unknown => accepts(value)),
  );
const listOf = (expected: string, item: Decoder) => expecting(expected, Schema.Array(item));
/** A struct or record alone would accept a Map or a promise, and find it empty. */
const objectOf = (expected: string, content: Decoder): Decoder =>
  expecting(expected, matching(expected, isPlainObject).pipe(Schema.decodeTo(content)));
const recordOf = (expected: string, item: Decoder) => objectOf(expected, Schema.Record(Schema.String, item));

const isPlainObject = (value: unknown): value is Options => Object.prototype.toString.call(value) === "[object Object]";
const isFunction = (value: unknown) => typeof value === "function";
const isClient = (value: unknown) =>
  isPlainObject(value)
    ? isArbitrary(value["input"]) && isFunction(value["run"])
    : isFunction(value) && !/Generator/.test(value.constructor.name);
const isBuildTag = (value: unknown) => typeof value === "string" && /^[\p{L}\p{N}_.]+$/u.test(value);
const isPath = (value: unknown) => typeof value === "string" || value instanceof URL;

const ABOVE_ZERO = Schema.isGreaterThan(0);
const Flag = expecting("true or false", Schema.Boolean);
const Callback = matching("a function", isFunction);
const Scalar = matching("a string", (value) => ["string", "number", "boolean", "undefined"].includes(typeof value));
const Variables = recordOf('variables, such as { MODE: "test" }', Scalar);
const HostCount = matching("the number of hosts that run the program", Schema.is(Schema.Int.check(ABOVE_ZERO)));
const MainFile = matching(
  "the path or the URL of a main file",
  (value) => (typeof value === "string" && value !== "") || (value instanceof URL && value.protocol === "file:"),
);

const PropertySchema = matching(
  "a property that is made with always, eventually or sometimes",
  (value) =>
    isPlainObject(value) &&
    typeof value["id"] === "string" &&
    ["always", "eventually", "sometimes"].includes(value["kind"] as string) &&
    isFunction(value["monitor"]),
);

const ProbeSchema = objectOf(
  'a request, such as { path: "/state" }',
  Schema.Struct({
    method: optional(expecting('a method, such as "GET"', Schema.String)),
    path: optional(expecting('a path, such as "/state"', Schema.String)),
    headers: optional(
      recordOf(
        "headers by name",
        matching("a string or a list of strings", (value) => [value].flat().every(Schema.is(Scalar))),
      ),
    ),
    body: optional(Schema.Unknown),
  }),
);

const ServicesSchema = recordOf(
  "services by name, such as { cache: redis() }",
  objectOf(
    'a service, such as redis() or { program: "./mailer.js" }',
    Schema.Struct({
      program: MainFile,
      env: optional(Variables),
      mayFail: optional(Flag),
      port: optional(matching("a port", Schema.is(Schema.Int.check(ABOVE_ZERO)))),
      engine: optional(expecting("the name of an implementation", Schema.String)),
      remark: optional(expecting("a sentence", Schema.String)),
      remarkWithoutEngine: optional(expecting("a sentence", Schema.String)),
      wording: optional(Callback),
      resident: optional(Callback),
    } satisfies FieldsOf<Service>),
  ),
);

const Arguments = listOf("a list of arguments", expecting("a string", Schema.String));

const SetupSchema = objectOf(
  'a program, such as { program: "./migrate.js", args: ["up"] }',
  Schema.Struct({
    program: MainFile,
    args: optional(Arguments),
    env: optional(Variables),
  } satisfies FieldsOf<SetupProgram>),
);

const RaftReader = matching(RAFT_OPTION_FORMS, isRaftOption);

const COMMON_FIELDS = {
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

const HOST_FIELDS = {
  program: optional(MainFile),
  nodes: optional(HostCount),
  probe: optional(ProbeSchema),
  look: optional(ProbeSchema),
  // Checked once the hosts are known, because it may be a function of the host.
  env: optional(Schema.Unknown),
  args: optional(Arguments),
  go: optional(
    objectOf(
      'options of the build, such as { tags: ["netgo"] }',
      Schema.Struct({
        tags: optional(listOf("a list of build tags", matching("a build tag", isBuildTag))),
        ldflags: optional(expecting('flags of the linker, such as "-X main.version=1.2.3"', Schema.String)),
      } satisfies FieldsOf<GoOptions>),
    ),
  ),
  port: optional(
    matching("a port from 1 to 65535", Schema.is(Schema.Int.check(ABOVE_ZERO, Schema.isLessThan(65_536)))),
  ),
  stepLimitMs: optional(matching("a number of milliseconds above 0", Schema.is(Schema.Number.check(ABOVE_ZERO)))),
  allowUnsupported: optional(
    listOf("a list of calls", expecting('the name of a call, such as "child_process.execSync"', Schema.String)),
  ),
};

const PROGRAM_FIELDS: FieldsOf<ProgramSimulation> = {
  ...HOST_FIELDS,
  ...COMMON_FIELDS,
  program: MainFile,
  nodes: HostCount,
  client: optional(matching("an async function, or the result of withInput or commands", isClient)),
  services: optional(ServicesSchema),
  neighbours: optional(ServicesSchema),
  localhost: optional(listOf('a list of services, such as ["db"]', expecting("a name", Schema.String))),
  mayExit: optional(Flag),
  restart: optional(Schema.Literals(["on-failure", "always", "never"])),
  graceMs: optional(matching("milliseconds, up to a week", Schema.is(Milliseconds))),
  setup: optional(listOf('a list of programs, such as ["./migrate.js"]', Schema.Union([MainFile, SetupSchema]))),
  raft: optional(RaftReader),
};

const MACHINE_FIELDS: FieldsOf<Simulation<MachineTypes>> = {
  machine: matching("a machine with boot, step and disk", isPlainObject),
  processes: recordOf("the config of each process, by name", Schema.Unknown),
  ...COMMON_FIELDS,
  connected: optional(Flag),
  raft: optional(RaftReader),
};

const MachineSchema = Schema.Struct({ boot: Callback, step: Callback, disk: matching("a disk format", isPlainObject) });

const Name = expecting('the name of a custom resource, such as "sample" or "Vault/sample"', Schema.NonEmptyString);
const isManifest = (value: unknown) =>
  isPlainObject(value) &&
  isPlainObject(value["metadata"]) &&
  [value["apiVersion"], value["kind"], value["metadata"]["name"]].every((text) => typeof text === "string");
const StepSchema = expecting(
  "{ create }, { edit, patch } or { delete }",
  Schema.Union([
    Schema.Struct({
      create: matching(
        "the name of a sample, or an object with apiVersion, kind and metadata.name",
        (value) => typeof value === "string" || isManifest(value),
      ),
    }),
    Schema.Struct({ edit: Name, patch: matching("a merge patch, such as { spec: { replicas: 3 } }", isPlainObject) }),
    Schema.Struct({ delete: Name }),
  ]),
);

const PortsSchema = objectOf(
  "answers by port, such as { 8080: () => ({ status: 200 }) }",
  Schema.Record(
    Schema.String,
    matching(
      "a function that answers HTTP requests, { tcp: FUNCTION }, or null",
      (value) => value === null || isFunction(value) || (isPlainObject(value) && isFunction(value["tcp"])),
    ),
  ),
);

/** The options of a cluster that concern an operator. */
const OPERATOR_FIELDS = {
  serviceAccount: optional(expecting('"name" or "namespace/name"', Schema.String)),
  deployment: optional(
    matching('"name", "namespace/name" or false', (value) => value === false || typeof value === "string"),
  ),
  resources: optional(
    recordOf(
      'lists of steps by name, such as { restart: [{ create: "sample" }, { delete: "sample" }] }',
      listOf("a list of steps", StepSchema),
    ),
  ),
  exec: optional(Callback),
  logs: optional(Callback),
  ports: optional(PortsSchema),
  ignore: optional(
    listOf(
      'a list such as ["secrets/tls", "vaults.example.com:status.attempts"]',
      expecting("a string", Schema.String),
    ),
  ),
  skip: optional(listOf("a list of built-in properties", expecting("a name", Schema.String))),
};

const CLUSTER_FIELDS: FieldsOf<ClusterSimulation> = {
  cluster: objectOf(
    'an object, such as { manifests: "k8s/" }',
    Schema.Struct({
      ...SystemSchema.fields,
      manifests: optional(matching("paths or URLs", (value) => [value].flat().every(isPath))),
      objects: optional(listOf("a list of Kubernetes objects", Schema.Unknown)),
    }),
  ),
  ...HOST_FIELDS,
  ...COMMON_FIELDS,
  request: optional(matching("a function that returns the n-th request", isFunction)),
  ...OPERATOR_FIELDS,
};

/**
 * Checks what TypeScript would check, and the names of hosts: many simulations are plain JavaScript.
 *
 * @throws Error that names each wrong option and what was expected
 */
export function checkOptions(simulation: Options): void {
  const given = (option: string) => simulation[option] !== undefined;
  const hosts = (prefix: string) =>
    Array.from({ length: Number(simulation["nodes"] ?? 1) }, (_, i) => prefix + (i + 1));
  if ("cluster" in simulation) {
    const properties = given("program") ? optional(COMMON_FIELDS.properties) : COMMON_FIELDS.properties;
    check(Schema.Struct({ ...CLUSTER_FIELDS, properties }), simulation);
    const port = Object.keys(simulation["ports"] ?? {}).find((key) => !/^(.+:)?[1-9]\d*$/.test(key));
    if (port !== undefined)
      throw new Error(printable(`ports: expected a number or "host:port", got ${JSON.stringify(port)}`));
    const idle = [...Object.keys(HOST_FIELDS), "request", ...Object.keys(OPERATOR_FIELDS)].find(given);
    if (idle !== undefined && !given("program"))
      throw new Error(`${idle}: is about a program beside the cluster, and there is no option program`);
    checkHosts(simulation, hosts("operator-"));
  } else if ("program" in simulation) {
    check(Schema.Struct(PROGRAM_FIELDS), simulation);
    checkHosts(simulation, hosts("n"));
  } else if ("machine" in simulation) {
    check(Schema.Struct(MACHINE_FIELDS), simulation);
    // A machine may have more fields, and may inherit these.
    const { boot, step, disk } = simulation["machine"] as Options;
    check(MachineSchema, { boot, step, disk }, "machine");
    checkHosts(simulation, Object.keys(simulation["processes"] as Options));
  } else {
    // Names a misspelt `program`, `machine` or `cluster`.
    const all = Object.keys({ ...PROGRAM_FIELDS, ...MACHINE_FIELDS, ...CLUSTER_FIELDS });
    check(Schema.Struct(Object.fromEntries(all.map((option) => [option, optional(Schema.Unknown)]))), simulation);
    throw new Error("program: missing; expected the main file of a program, or else a machine or a cluster");
  }
}

function checkHosts(simulation: Options, hosts: readonly string[]): void {
  for (const [old, name] of Object.entries({ neighbours: "services", look: "probe" }))
    if (simulation[old] !== undefined && simulation[name] !== undefined)
      throw new Error(`${old}: is the older name of ${name}; give only one of the two`);
  const { requestTo = [], env = {}, neighbours = {}, services = neighbours } = simulation;
  check(Schema.Array(Schema.Literals([...hosts, ...Object.keys(services as Options)])), requestTo, "requestTo");
  if (typeof env !== "function") check(Variables, env, "env");
  else for (const host of hosts) check(Variables, env(host) ?? {}, `env("${host}")`);
}

function check(schema: Decoder, value: unknown, ...under: readonly string[]): void {
  const checked = validate(schema, value);
  if (checked.kind === "fits") return;
  const lines = checked.flaws.map(({ path, message }) => printable(`${renderPath([...under, ...path])}: ${message}`));
  throw new Error(lines.join("\n"));
}
