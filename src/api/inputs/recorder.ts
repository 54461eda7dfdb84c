/** Records the inputs that a simulation gives to a run, and compares saved ones with today's. */

import type { ProcessId } from "../../../models/kernel/index.ts";
import { samePlainData } from "../../engine/checkers/plain-data.ts";
import { isLiveness } from "../../engine/checkers/property-kinds.ts";
import { runScenario } from "../../engine/harness/run/run.ts";
import type {
  EarlierVersion,
  InputChanges,
  InputRecorder,
  SavedInputs,
} from "../../engine/harness/suite/saved-inputs.ts";
import type { Operation, Scenario } from "../../engine/harness/suite/scenario.ts";
import { validate } from "../../engine/harness/suite/schema.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { currentTimeZone } from "../../engine/simulator/scope/region.ts";
import type { ClientStart, Requests } from "../clients/workload.ts";
import { environmentVariables, variablesReadIn } from "../contract/environment.ts";
import { propertiesByCondition } from "./conditions.ts";
import { isNumberedRequest, SavedRequests } from "./requests.ts";
import { digestOf, storableCopyOf } from "./values.ts";

type Values = Readonly<Record<string, unknown>>;
type Answers = NonNullable<SavedInputs["answers"]>;

/** The inputs of one kind of simulation. */
export interface InputSources {
  readonly request: Requests<unknown> | undefined;
  /** Returns the options that shape a run and get only a digest, by name. */
  options(): Values;
  /** Whether a change of those options can keep a fault or an operation from happening. */
  readonly canOptionsPreventActions?: boolean;
  /** Returns the time limit for liveness. */
  settleMs(): number;
  /** That limit, if the user has set it. */
  readonly statedSettleMs: number | undefined;
  /** Whether `settleMs` needs a run. It is then recorded only for a violation of liveness. */
  readonly isLimitObserved?: boolean;
  readonly machines?: { readonly configs: Readonly<Record<ProcessId, unknown>> };
  readonly clients?: {
    /** Runs a scenario, and returns the calls of its client functions, and their answers. */
    observe(suite: AnySuite, scenario: Scenario): Required<Pick<SavedInputs, "answers" | "calls">>;
    /**
     * Runs a scenario. If its client functions still make these calls, returns a function that makes a suite send them
     * without the fields that they have got since. Otherwise returns null.
     */
    restorerOf(
      suite: AnySuite,
      scenario: Scenario,
      calls: NonNullable<SavedInputs["calls"]>,
    ): ((suite: AnySuite) => AnySuite) | null;
    /** Returns the actions of the client functions if they get these answers. */
    actionsFor(scenario: Scenario, answers: Answers): unknown;
  };
}

/** The options of a simulation with some or all of the inputs that a scenario was saved with. */
export interface EarlierOptions<Options> {
  readonly options: Options;
  /** See {@link EarlierVersion}. */
  readonly isFallback?: boolean;
}

type EarlierSuites = (saved: SavedInputs) => readonly { readonly suite: AnySuite; readonly isFallback: boolean }[];

const VARIABLE = "process.env.";
const FOREIGN_FIELDS = "the form of requests";
/** The name of the checksum that shows whether the values of an arbitrary have got further fields. */
const FIELDS = "the fields of requests";
const CONFIGS = "the configs of the processes";
/** Vitest sets these variables and the command line does not, but both must be able to run a file. */
const RUNNER_VARIABLE = /^(NODE_ENV|VITEST.*)$/;

class SimulationInputs implements InputRecorder<Scenario, AnySuite> {
  earlierSuites: EarlierSuites = () => [];
  readonly #sources: InputSources;
  readonly #requests: SavedRequests;

  constructor(sources: InputSources) {
    this.#sources = sources;
    this.#requests = new SavedRequests(sources.request);
  }

  get statedSettleMs(): number | undefined {
    return this.#sources.statedSettleMs;
  }

  record(suite: AnySuite, scenario: Scenario, property = scenario.inputs?.property): Scenario {
    // A copy of a simulation may have its own schema, which would refuse the saved file.
    const checked = validate(suite.schema, { ...scenario, inputs: {} });
    if (checked.kind === "flawed" && checked.errors.some(({ path }) => path[0] === "inputs")) return scenario;
    const { machines, clients, isLimitObserved, settleMs } = this.#sources;
    const timeZone = currentTimeZone();
    const requests = storableAmong(
      numbersIn(scenario).map((n) => [n, this.#requests.saved(n, scenario.inputs) ?? this.#requests.current(n)]),
    );
    const configs = storableAmong(Object.entries(machines?.configs ?? {}));
    const hasClients = scenario.workload.some(({ kind }) => kind === "client");
    const condition = [...propertiesByCondition(suite)].find(([, id]) => id === property)?.[0];
    const stored: SavedInputs = {
      ...(property !== undefined && { property }),
      ...(condition !== undefined && { condition }),
      ...(needsFaults(suite, scenario) && { needsFaults: true }),
      ...((isLiveness(suite.properties, property) || !isLimitObserved) && { settleMs: settleMs() }),
      ...(timeZone !== "UTC" && { timeZone }),
      ...(requests && { requests }),
      ...(configs && { configs }),
      ...(clients && hasClients && clients.observe(suite, scenario)),
    };
    const read = machines === undefined ? [] : variablesReadIn(() => runScenario(suite, scenario));
    const variables = read.filter((name) => !RUNNER_VARIABLE.test(name));
    const { phases } = this.restore(scenario);
    const recorded = { ...scenario, phases, workload: this.#completedWorkload(scenario) };
    const hasValues = scenario.workload.some(isGeneratedRequest);
    const fields = hasValues && { [FIELDS]: digestOf(this.#requests.paths()) };
    return {
      ...recorded,
      inputs: { ...stored, digests: { ...this.#digestsOf(recorded, stored, variables), ...fields } },
    };
  }

  restore(scenario: Scenario): Scenario {
    const { inputs, phases } = scenario;
    const addedMs = inputs?.settleMs === undefined ? 0 : Math.max(0, this.#sources.settleMs() - inputs.settleMs);
    const workload = this.#completedWorkload(scenario).map((operation) => {
      if (!isNumberedRequest(operation)) return operation;
      const value = this.#requests.saved(operation.n, inputs);
      const isSame = value === undefined || samePlainData(value, storableCopyOf(this.#requests.current(operation.n)));
      return isSame ? operation : { ...operation, generated: { value } };
    });
    return { ...scenario, workload, phases: { ...phases, settleMs: phases.settleMs + addedMs } };
  }

  compare(suite: AnySuite, scenario: Scenario): InputChanges<Scenario, AnySuite> {
    const { inputs = {} } = scenario;
    const changed = scenario.inputs === undefined ? [] : this.#changedDigests(scenario, inputs);
    const { configs = {} } = this.#sources.machines ?? {};
    const hasOtherConfigs = Object.entries(inputs.configs ?? {}).some(
      ([id, config]) => Object.hasOwn(configs, id) && !samePlainData(config, configs[id]),
    );
    const exact = this.#withExactRequests(scenario);
    const hasOtherOptions = changed.length > 0 || hasOtherConfigs;
    const earlier = hasOtherOptions ? this.earlierSuites(inputs) : [];
    const restored = earlier[0]?.suite.inputs as SimulationInputs | undefined;
    const left = restored === undefined ? changed : restored.#changedDigests(scenario, inputs);
    const restoreCalls =
      changed.includes("client") && inputs.calls && this.#sources.clients?.restorerOf(suite, scenario, inputs.calls);
    // Whether the faults still take effect, and the clients still make their calls, shows in a run.
    const isObserved = (name: string) => name === "failures" || (name === "client" && restoreCalls);
    const withoutFields = exact && { suite: earlier[0]?.suite ?? suite, scenario: exact, isFallback: false };
    const versions = [...(withoutFields ? [withoutFields] : []), ...earlier.map((one) => ({ ...one, scenario }))];
    const withSavedCalls = restoreCalls && {
      suite: restoreCalls(earlier[0]?.suite ?? suite),
      scenario: exact ?? scenario,
      isFallback: false,
    };
    const isOnlyClient = changed.every((name) => name === "client") && !hasOtherConfigs && exact === null;
    return {
      names: [
        ...changed.filter((name) => !name.startsWith("processes.") || left.includes(name)),
        ...(hasOtherConfigs ? [CONFIGS] : []),
        ...(exact === null ? [] : [FIELDS]),
      ],
      unverified: left.filter((name) => !isObserved(name)),
      versions: [...(withSavedCalls ? [withSavedCalls] : []), ...(isOnlyClient ? [] : versions)],
      hasOtherProcesses: changed.includes("processes") || changed.includes("nodes"),
      hasOtherConfigs,
      mayLoseFaults: changed.includes("failures") || changed.includes("client"),
      mustKeepActions: this.#sources.canOptionsPreventActions === true,
    };
  }

  renamedProperty(suite: AnySuite, { inputs }: Scenario): string | null {
    return inputs?.condition === undefined ? null : (propertiesByCondition(suite).get(inputs.condition) ?? null);
  }

  /** Names the inputs whose checksums have changed, and the stored ones that can no longer be used. */
  #changedDigests(scenario: Scenario, inputs: SavedInputs): readonly string[] {
    const { digests: saved = {}, timeZone = "UTC", requests = {} } = inputs;
    const variables = Object.keys(saved).flatMap((name) =>
      name.startsWith(VARIABLE) ? name.slice(VARIABLE.length) : [],
    );
    const current = this.#digestsOf(scenario, inputs, variables);
    // Requests get their added fields, and are valid if they have no foreign ones any more.
    const names = Object.keys({ ...saved, ...current }).filter(
      (name) => name !== FIELDS && (name !== FOREIGN_FIELDS || name in current),
    );
    const lost = numbersIn(scenario).filter((n) => n in requests && this.#requests.saved(n, inputs) === undefined);
    return [
      ...lost.map((n) => `request(${n})`),
      ...names.filter((name) => saved[name] !== current[name]),
      ...(timeZone === currentTimeZone() ? [] : [`the time zone (set SEATRIAL_TZ and TZ to ${timeZone})`]),
    ];
  }

  /** Gives the saved values of an arbitrary the fields that its values have got since. */
  #completedWorkload({ workload, inputs }: Scenario): Scenario["workload"] {
    const saved = inputs?.digests?.[FIELDS];
    if (saved === undefined || saved === digestOf(this.#requests.paths())) return workload;
    return workload.map((operation) => {
      if (!isGeneratedRequest(operation) || operation.generated.value === undefined) return operation;
      const value = this.#requests.completed(operation.generated.value);
      return value === operation.generated.value ? operation : { ...operation, generated: { value } };
    });
  }

  /** Returns a scenario whose requests stay without the fields that were added since, or null if none were added. */
  #withExactRequests(scenario: Scenario): Scenario | null {
    const { inputs = {} } = scenario;
    const completed = this.#completedWorkload(scenario);
    const workload = scenario.workload.map((operation) => {
      if (!isNumberedRequest(operation)) return operation;
      const value = inputs.requests?.[operation.n];
      const sent = this.#requests.saved(operation.n, inputs) ?? value;
      return samePlainData(value, sent) ? operation : { ...operation, generated: { value } };
    });
    if (scenario.workload.every((one, i) => one === workload[i] && one === completed[i])) return null;
    const { [FIELDS]: _fields, ...digests } = inputs.digests ?? {};
    return { ...scenario, workload, inputs: { ...inputs, digests } };
  }

  /** Returns the digests of today's inputs, except for those that the scenario stores. */
  #digestsOf(scenario: Scenario, stored: SavedInputs, variables: readonly string[]): Record<string, number> {
    const { options, machines, clients } = this.#sources;
    const values = { ...options() };
    for (const n of numbersIn(scenario))
      if (stored.requests?.[n] === undefined) values[`request(${n})`] = this.#requests.current(n);
    // A rare or shrunk value can be foreign from the start, so only a change of this list counts.
    const foreign = storedRequestsIn(scenario, stored).flatMap((request, i) =>
      this.#requests.foreignFieldsOf(request).map((path) => i + path),
    );
    if (foreign.length > 0) values[FOREIGN_FIELDS] = [...new Set(foreign)].sort();
    for (const [id, config] of Object.entries(machines?.configs ?? {}))
      if (stored.configs?.[id] === undefined) values[`processes.${id}`] = config;
    for (const name of variables) values[VARIABLE + name] = environmentVariables()[name] ?? null;
    if (stored.answers !== undefined) values["client"] = clients?.actionsFor(scenario, stored.answers);
    const given = Object.entries(values).filter(([, value]) => value !== undefined);
    return Object.fromEntries(given.map(([name, value]) => [name, digestOf(value, name)]));
  }
}

/** Makes a suite record its inputs. It changes the suite in place, because the suite's own methods refer to it. */
export function withInputs<Suite extends AnySuite>(suite: Suite, sources: InputSources): Suite {
  return Object.assign(suite, { inputs: new SimulationInputs(sources) });
}

/**
 * Lets the saved scenarios of a suite run with their earlier options.
 *
 * @param earlier returns those options. The first version has everything that can be restored
 */
export function withEarlierOptions<Suite extends AnySuite, Options>(
  suite: Suite,
  earlier: (saved: SavedInputs) => readonly EarlierOptions<Options>[],
  build: (options: Options) => AnySuite,
): Suite {
  (suite.inputs as SimulationInputs).earlierSuites = (saved) =>
    earlier(saved).flatMap(({ options, isFallback = false }) => {
      try {
        return [{ suite: build(options), isFallback }];
      } catch {
        // The other options rely on an addition, which then counts as not restored.
        return [];
      }
    });
  return suite;
}

/** Whether a scenario has faults, and holds without them. */
function needsFaults(suite: AnySuite, scenario: Scenario): boolean {
  try {
    return scenario.faults.length > 0 && runScenario(suite, { ...scenario, faults: [] }).verdict.kind === "holds";
  } catch {
    return false;
  }
}

function isGeneratedRequest(operation: Operation): operation is ClientStart & Required<Pick<ClientStart, "generated">> {
  return operation.kind === "request" && "generated" in operation;
}

function numbersIn({ workload }: Scenario): readonly number[] {
  return [...new Set(workload.filter(isNumberedRequest).map(({ n }) => n))];
}

function storedRequestsIn({ workload }: Scenario, { requests }: SavedInputs): readonly unknown[] {
  return (workload as readonly ClientStart[])
    .filter(({ kind }) => kind === "request")
    .map(({ n, generated }) => generated?.value ?? requests?.[n])
    .filter((request) => request !== undefined);
}

function storableAmong(entries: readonly (readonly [string | number, unknown])[]): Values | undefined {
  const stored = entries.map(([key, value]) => [key, storableCopyOf(value)]).filter(([, copy]) => copy !== undefined);
  return stored.length === 0 ? undefined : Object.fromEntries(stored);
}
