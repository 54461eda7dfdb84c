import { existsSync } from "node:fs";
import { isObject } from "../../../models/kernel/index.ts";
import { PLAYGROUND_HEADING } from "../../engine/formats/cluster-settings.ts";
import { failureFormat, isFailure, isSearchCorpus, scenarioFormat } from "../../engine/formats/scenario.ts";
import { migrate } from "../../engine/formats/stored-format.ts";
import { decodeVariant, sourceOptionOf } from "../../engine/harness/edits/variant.ts";
import { type Failure, FailureSchema } from "../../engine/harness/results/failure.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import { failedValidation, type Validated, type ValidationError, validate } from "../../engine/harness/suite/schema.ts";
import { findContradiction } from "../../engine/harness/suite/script-errors.ts";
import { secretsOf } from "../../engine/harness/suite/secrets.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { ENV_SOURCE, namedSecrets, nameSecrets } from "../../engine/narration/known-secrets.ts";
import { didYouMean } from "../../engine/narration/nearest.ts";
import type { SourceDocument } from "../files/document.ts";
import { readScenarioDocument } from "../files/document.ts";
import { SECRET_PREFIX } from "../files/env-files.ts";
import { VERSION } from "../files/project.ts";
import { placesOfModule } from "../files/stored-paths.ts";
import { UsageError } from "../files/usage-error.ts";
import type { RealOptions } from "../loader/real-components.ts";
import { unknownSuite } from "../loader/suites.ts";
import { projectPath } from "./failure-files.ts";
import { withManifests } from "./manifests.ts";
import { findModules } from "./named-modules.ts";
import { isSavedRegression } from "./saved-regressions.ts";
import { withReferredValues } from "./secret-references.ts";

export interface LoadedScenario {
  readonly kind: "scenario";
  readonly file: string;
  readonly suite: AnySuite;
  readonly scenario: Scenario;
  /** Whether the scenario is a variation, or one of many in a search corpus. `file` then has its number too. */
  readonly lacksOwnFile?: boolean;
  /** Whether the scenario is a variation of a regression test. */
  readonly variesTest?: boolean;
}

export interface LoadedFailure {
  readonly kind: "failure";
  readonly file: string;
  readonly suite: AnySuite;
  readonly failure: Failure;
  /** Whether another release has written the file, whose models or simulator may have behaved differently. */
  readonly isOfOtherRelease?: boolean;
  /** Whether a campaign has found the file among the reports of earlier ones. The user has then not asked for it. */
  readonly isLeftOver?: true;
}

type Path = ValidationError["path"];

/** Receives warnings about the manifests that a scenario names, such as parts that are not simulated. */
type Warn = (line: string) => void;

const silent: Warn = () => {};

/** Reads a scenario file. Throws UsageError that names file, line and field of each error. */
export function loadScenario(suites: readonly AnySuite[], file: string): LoadedScenario {
  return scenarioIn(suites, readScenarioDocument(file), silent);
}

/** Reads a failure file. Throws UsageError that names file, line and field of each error. */
export function loadFailure(suites: readonly AnySuite[], file: string): LoadedFailure {
  return failureIn(suites, readScenarioDocument(file));
}

/** Reads a scenario or failure file. */
export function loadScenarioOrFailure(
  suites: readonly AnySuite[],
  file: string,
  warn: Warn = silent,
  document: SourceDocument = readScenarioDocument(file),
): LoadedScenario | LoadedFailure {
  if (isSearchCorpus(document.value))
    throw new UsageError(`${file}: is a search corpus, which has many scenarios; use seatrial run --scenario FILE`);
  return isFailure(document.value) ? failureIn(suites, document) : scenarioIn(suites, document, warn);
}

/**
 * Returns the options with which some failure or scenario files must run: the given ones, and those that the files were
 * written with. For safety, a checkout of Kubernetes is never taken from a file.
 *
 * @throws UsageError if the given options must say whether real components run, or which
 */
export function realOptionsFor(files: readonly string[], given: RealOptions): RealOptions {
  const written = files.map((file) => {
    const { module, modules, suite } = Object(readScenarioDocument(file).value);
    // A failure file may list the real components of all suites of its campaign.
    const { real } = decodeVariant([module, modules].flat());
    return real.find((one) => module !== undefined || one.suite === suite) ?? null;
  });
  const real = written.findIndex((one) => one !== null);
  if (real < 0) return given;
  const ofCheckout = written.findIndex((one) => (one?.checkout ?? one?.release) !== undefined);
  if (given.real !== true && ofCheckout >= 0) {
    const { suite, release } = written[ofCheckout]!;
    const option = sourceOptionOf(suite);
    const source =
      release === undefined ? `a checkout of ${option === "etcd" ? option : "Kubernetes"}` : "another release";
    throw new UsageError(
      `${files[ofCheckout]}: was written with ${source}; add --${option} ${encodeURIComponent(release ?? "DIR")}, or --real for the pinned release`,
    );
  }
  if (given.real !== true && written.includes(null))
    throw new UsageError(
      `${files[real]}: needs real components, but ${files[written.indexOf(null)]} is for the models; run them apart, or add --real`,
    );
  const compare = given.compare === true || written.some((one) => one?.compare === true);
  return { real: true, kubernetes: given.kubernetes, etcd: given.etcd, compare };
}

function scenarioIn(suites: readonly AnySuite[], stored: SourceDocument, warn: Warn): LoadedScenario {
  const suite = suiteOf(suites, stored);
  const isSaved = isSavedRegression({ file: stored.file, scenario: stored.value as Scenario });
  const document = stored.migrated(
    scenarioFormat(suite.scenarioKind, isSaved || stored.startsWith(PLAYGROUND_HEADING)),
  );
  const scenario = withStatedLimit(suite, checkScenario(suite, document, [], warn), document);
  // A failure file is not checked for this, because it is a record: its replay names the first event that differs.
  const unknown = unknownRules(suite, scenario);
  if (unknown.length > 0) document.reject(unknown);
  return { kind: "scenario", file: document.file, suite, scenario };
}

/**
 * Gives a hand-written scenario without `phases.settleMs` the limit of its simulation. The schema cannot do that, because
 * saved scenarios and replay commands leave out the schema's default, and must keep it.
 */
function withStatedLimit(suite: AnySuite, scenario: Scenario, document: SourceDocument): Scenario {
  const settleMs = suite.inputs?.statedSettleMs;
  const isSaved = scenario.inputs !== undefined || isSavedRegression({ file: document.file, scenario });
  if (settleMs === undefined || isSaved || "settleMs" in Object(document.at(["phases"]))) return scenario;
  return { ...scenario, phases: { ...scenario.phases, settleMs } };
}

function failureIn(suites: readonly AnySuite[], stored: SourceDocument): LoadedFailure {
  // The version is checked first, because a later format may name its suite in another way.
  const document = stored.migrated(
    failureFormat(suites.find(({ name }) => name === stored.at(["suite"]))?.scenarioKind),
  );
  const suite = suiteOf(suites, document);
  const content = document.decode(FailureSchema) as Failure;
  const failure = { ...content, scenario: checkScenario(suite, document, ["scenario"], silent) };
  const isOfOtherRelease = document !== stored || failure.seatrial !== VERSION;
  return { kind: "failure", file: document.file, suite, failure, isOfOtherRelease };
}

/** The suite that a file names, or the scenario at a path in it. */
export function suiteOf(suites: readonly AnySuite[], document: SourceDocument, under: Path = []): AnySuite {
  const value = document.at(under);
  if (!isObject(value))
    document.reject([{ path: under, message: "expected an object with the fields of a scenario or a failure" }]);
  const name = value["suite"];
  const named = suites.find((suite) => suite.name === name);
  if (named !== undefined) return named;
  const { errors } = findModules(document);
  if (errors.length > 0) document.reject(errors);
  const message =
    typeof name === "string"
      ? `${unknownSuite(suites, name)}; if it is a simulation of your own, add --suites FILE`
      : `the name of the suite is missing: expected one of ${suites.map((suite) => suite.name).join(", ")}`;
  return document.reject([{ path: ["suite"], message }], under);
}

function checkScenario(suite: AnySuite, document: SourceDocument, under: Path, warn: Warn): Scenario {
  const value = withReferredValues(document.at(under), (name) => secretNamed(name, suite, document));
  const checked = validateScenario(suite, withManifests(suite, document.file, value, warn));
  if (checked.kind === "flawed") return document.reject(checked.errors, under);
  const secrets = /secret/i.test(JSON.stringify(value)) ? secretsOf(suite, checked.value) : null;
  if (secrets !== null) nameSecrets(projectPath(document.file), secrets.find(checked.value));
  return checked.value;
}

/** The files that were read for their secret values. Two files may refer to each other. */
const sourcesRead = new Set<string>();

/**
 * Returns a value that a scenario refers to. A run with any other value could get a wrong verdict, so a checksum in
 * the name must fit.
 */
function secretNamed(name: string, suite: AnySuite, document: SourceDocument): string {
  const source = name.slice(0, name.lastIndexOf("#"));
  const [key, checksum] = name.slice(source.length + 1).split("@");
  const valueIn = (place: string) => {
    const wanted = place + name.slice(source.length);
    return (namedSecrets.get(wanted) ?? [...namedSecrets].findLast(([one]) => one.startsWith(`${wanted}@`))?.[1])
      ?.bytes;
  };
  const places = source === ENV_SOURCE ? [] : placesOfModule(source, document.file, document.at(["directory"]));
  const file = places.find((one) => existsSync(one));
  if (file !== undefined && valueIn(source) === undefined && !sourcesRead.has(file)) {
    sourcesRead.add(file);
    loadScenarioOrFailure([suite], file);
  }
  const value = valueIn(source) ?? (file && valueIn(projectPath(file)));
  if (value !== undefined) return value;
  const remedy = source === ENV_SOURCE ? `set ${SECRET_PREFIX}${key!.split("/")[0]}` : "provide it there";
  const other = checksum === undefined ? "" : `, or remove @${checksum} from this file to accept another value`;
  const message = `needs the secret value ${source}#${key}, which is missing or has changed: ${remedy}${other}`;
  return document.reject([{ path: [], message }]);
}

/** Checks a scenario against the schema of its suite, and for contradictions between its fields. */
export function validateScenario(suite: AnySuite, value: unknown): Validated<Scenario> {
  const checked = validate(suite.schema, value);
  if (checked.kind === "flawed") return checked;
  const { format: _version, ...scenario } = checked.value as Scenario & { readonly format?: number };
  const contradiction =
    findContradiction(suite, scenario) ?? unknownExpectation(suite, scenario) ?? contradictoryExpectation(scenario);
  return contradiction === null ? { kind: "fits", value: scenario } : failedValidation([contradiction]);
}

/** Like {@link validateScenario}, for a scenario that any release of seatrial has written into a command or a list. */
export function validateStoredScenario(suite: AnySuite, stored: unknown): Validated<Scenario> {
  const migrated = migrate(scenarioFormat(suite.scenarioKind, true), stored);
  if (migrated.kind === "unknown-version") return failedValidation([{ path: ["format"], message: migrated.message }]);
  return validateScenario(suite, migrated.value);
}

/** Returns a validation error for each trigger that waits for a rule that no process of the suite has. */
export function unknownRules(suite: AnySuite, { workload, faults }: Scenario): readonly ValidationError[] {
  if (suite.notes?.system !== suite.system) return [];
  const { names } = suite.notes;
  return Object.entries({ workload, faults }).flatMap(([list, actions]) =>
    actions.flatMap(({ on }, i) => {
      if (on?.effect !== "note" || on.detail === undefined || names.includes(on.detail)) return [];
      const hint = didYouMean(on.detail, names) || `; seatrial run ${suite.name} --html lists the rules`;
      const message = `${suite.name} has no rule ${JSON.stringify(on.detail)}${hint}`;
      return [{ path: [list, i, "on", "detail"], message }];
    }),
  );
}

/** Returns a validation error if the fields of a scenario's `expect` contradict each other. */
function contradictoryExpectation({ expect }: Scenario): ValidationError | null {
  for (const field of ["property", "finding"] as const)
    if (expect?.[field] !== undefined && expect.verdict === "holds")
      return { path: ["expect", field], message: "only valid with `verdict: violated`" };
  if (expect?.variations !== undefined && expect.regressionOf === undefined)
    return { path: ["expect", "variations"], message: "only valid with `regressionOf`" };
  const both = expect?.notReached.findIndex((id) => expect.reached.includes(id)) ?? -1;
  if (both < 0) return null;
  return { path: ["expect", "notReached", both], message: "expected an id that is not in `reached`, too" };
}

/** Returns a validation error if a scenario's `expect` names a property that the suite does not have. */
function unknownExpectation(suite: AnySuite, { expect }: Scenario): ValidationError | null {
  if (expect === undefined) return null;
  const ids = suite.properties.map(({ id }) => id);
  const sometimes = suite.properties.filter(({ kind }) => kind === "sometimes").map(({ id }) => id);
  const wrong = (path: ValidationError["path"], id: string, known: readonly string[]): ValidationError | null => {
    if (known.includes(id)) return null;
    const hint = didYouMean(id, known);
    // A suite has dozens of properties. The full list would bury the hint.
    const which =
      hint === "" ? `: ${known.join(", ")}; not ${id}` : `, not ${id}${hint}; seatrial list ${suite.name} shows all`;
    return { path: ["expect", ...path], message: `expected the id of a property of ${suite.name}${which}` };
  };
  let error = expect.property === undefined ? null : wrong(["property"], expect.property, ids);
  for (const list of ["reached", "notReached"] as const)
    for (const [i, id] of expect[list].entries()) error ??= wrong([list, i], id, sometimes);
  return error;
}
