/** Compares single violations of one suite with the base revision. */

import { readFileSync, realpathSync } from "node:fs";
import { performance } from "node:perf_hooks";
import { canonicalJson } from "../../../../models/kernel/equality.ts";
import type { CampaignPlan } from "../../../engine/harness/campaign/campaign.ts";
import {
  type ComparedRun,
  type Comparison,
  compareWithBase,
  type History,
  type Outcome,
  quote,
  type Versions,
} from "../../../engine/harness/campaign/comparison.ts";
import type { DecisiveFunction } from "../../../engine/harness/edits/recorded-bugs.ts";
import { encodeVariant, type RealComponents, realOf } from "../../../engine/harness/edits/variant.ts";
import type { SuiteResult } from "../../../engine/harness/results/result.ts";
import { varyScenario } from "../../../engine/harness/shrinking/variations.ts";
import type { Scenario } from "../../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../../engine/harness/suite/suite.ts";
import { pluralize } from "../../../engine/narration/numbers.ts";
import { BUILT_IN_NAMES } from "../../loader/built-in.ts";
import type { ReplaySettings } from "../../replay/command.ts";
import { scenarioDigest, withoutDefaults } from "../../scenarios/compact.ts";
import { timeLimit, unlessAborted } from "../../tasks/abort.ts";
import type { TaskRunner } from "../../tasks/tasks.ts";
import { type Progress, secondsSince } from "../../workers/progress.ts";
import { BaseProcess } from "../process/base-process.ts";
import { outcomeOf, referenceSystemOf } from "../process/probes.ts";
import { PROTOCOL } from "../process/protocol.ts";
import { type Base, type BaseFiles, changesLoadedCode, requireChange } from "../revision/base.ts";
import { listChanges, SCRIPT } from "../revision/changes.ts";
import { type ComparedFiles, filesToCompare } from "../revision/compared-files.ts";
import { ComparisonBudget } from "./budget.ts";

/** The shortest time limit for an answer of the base, which includes loading and the fixes of known findings. */
const ANSWER_SECONDS_MIN = 300;
/** The same limit for a base that builds real components while it loads. */
const BUILD_SECONDS_MIN = 1800;

const SAME_CODE = "The change touches nothing that the runs load.";
const INTERRUPTED: Comparison = { kind: "undecided", reason: "The comparison with the base was interrupted." };

/** The parts of a campaign that a comparison needs. */
export interface ComparerContext {
  readonly pool: TaskRunner;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  readonly modules: readonly string[];
  readonly runSecondsMax: number;
  /** Absent in a test that applies no known findings. */
  readonly replay?: Pick<ReplaySettings, "findings" | "manifests">;
}

export interface CompareOptions {
  /** The file of a scenario that is a test. It must fail at the base exactly as it is. */
  readonly file?: string | undefined;
  /** Whether a known finding explains the violation. */
  readonly isKnown?: boolean;
  /** Whether the base has that finding too. An answer then matters less, and leaves half of the budget to others. */
  readonly isAccepted?: boolean;
}

interface LoadedBase {
  readonly files: ComparedFiles;
  readonly child: BaseProcess;
  readonly properties: SuiteResult["properties"];
}

/**
 * Starts the process of the base when a violation first needs it. Any error leaves the violation uncompared, with the
 * error as the reason.
 */
export class BaseComparer {
  readonly budget: ComparisonBudget;
  readonly #base: Base;
  readonly #context: ComparerContext;
  readonly #suite: AnySuite;
  readonly #plan: CampaignPlan;
  readonly #history: History = new Map();
  #files: BaseFiles | undefined;
  #child: BaseProcess | undefined;
  #loading: Promise<LoadedBase> | undefined;
  #isChanged: Promise<boolean> | undefined;
  #soundness: Promise<void> | undefined;
  /** The latest `system` without its defaults. All scenarios of a user's machine have the same one. */
  #latestSystem: { readonly key: string; readonly system: unknown } | undefined;

  constructor(base: Base, context: ComparerContext, suite: AnySuite, plan: CampaignPlan) {
    this.#base = base;
    this.#context = context;
    this.#suite = suite;
    this.#plan = plan;
    this.budget = new ComparisonBudget(plan);
  }

  /** Compares a violation with the base. Wait for the result before the next call. */
  async compare(found: ComparedRun, options: CompareOptions = {}): Promise<Comparison> {
    const { signal } = this.#context;
    try {
      const comparison = signal.aborted ? null : await unlessAborted(this.#compare(found, options), signal);
      return comparison ? this.#withCaveat(comparison) : INTERRUPTED;
    } catch (error) {
      const reason = `The base cannot be compared: ${quote((error as Error).message)}.`;
      return this.#withCaveat({ kind: "uncompared", reason });
    }
  }

  /** Whether the base has a file with the same content, so that the change has neither added nor edited it. */
  hasSameFile(file: string): boolean {
    try {
      this.#files ??= this.#base.files();
      const counterpart = this.#files.counterpartOf(file);
      return counterpart !== null && readFileSync(counterpart).equals(readFileSync(file));
    } catch {
      // The comparison reports why the base has no files.
      return false;
    }
  }

  #withCaveat({ kind, reason }: Comparison): Comparison {
    const { caveat } = this.#base;
    return { kind, reason: caveat === undefined || kind === "preexisting" ? reason : `${reason} ${caveat}` };
  }

  async close(): Promise<void> {
    await this.#child?.close();
  }

  async #compare(found: ComparedRun, { file, isKnown, isAccepted }: CompareOptions): Promise<Comparison> {
    const { progress, runSecondsMax, signal } = this.#context;
    const { property } = found.violation;
    if (isAccepted && !(await this.#hasLoadedChange())) return { kind: "preexisting", reason: SAME_CODE };
    const obstacle = await this.#findObstacle(found, file);
    const { files, child } = await this.#loaded();
    if (obstacle !== null) return { kind: "uncompared", reason: obstacle };
    const started = performance.now();
    let own: Promise<DecisiveFunction | null> | undefined;
    const decisiveFunction = () => (own ??= this.#decisiveFunction(found.scenario, property));
    // Finding a decisive step repeats the run, so that is done only where it can tell two bugs apart.
    const needsFunction = async (outcome: Outcome) =>
      "hash" in outcome &&
      outcome.property === property &&
      outcome.hash !== found.hash &&
      (await decisiveFunction()) !== null;
    const runAtBase = this.#baseRunnerFor(found.scenario, child, needsFunction);
    const versions: Versions = {
      suite: this.#suite,
      runAtBase: async (scenario) => {
        const outcome = await runAtBase(scenario);
        if (scenario !== found.scenario) this.budget.spend(outcome.events ?? found.events);
        return isKnown && outcome.kind === "known" ? { ...outcome, kind: "violated" as const } : outcome;
      },
      runWithChange: async (scenario) => {
        const outcome = await this.#runWithChange(scenario);
        this.budget.spend(outcome.events ?? found.events);
        if (!("hash" in outcome && (await needsFunction(outcome)))) return outcome;
        return { ...outcome, function: await this.#decisiveFunction(scenario, property) };
      },
      decisiveFunction,
      goesOn: (made) => {
        progress.update(`comparing ${property} with the base, ${pluralize(made, "variation")}`);
        return !signal.aborted && secondsSince(started) < runSecondsMax;
      },
      hasBudget: () => this.budget.isBelow(isAccepted ? 0.5 : 1),
    };
    const comparison = await compareWithBase(found, versions, this.#history, file === undefined);
    // The team has accepted a known bug, so it is enough that the base shows it.
    if (comparison.kind !== "preexisting" || isKnown) return comparison;
    if (files.doubt !== undefined) return { kind: "undecided", reason: files.doubt };
    this.#soundness ??= this.#checkSoundness(found.scenario, files, child);
    await this.#soundness;
    return comparison;
  }

  /** Whether the base may behave differently. If it cannot, starting it would only double the cost of a known bug. */
  #hasLoadedChange(): Promise<boolean> {
    const base = this.#base;
    // Imports do not show whether the runs depend on any other file, such as data or a list of packages.
    const mayChangeData = () => listChanges(base).some(({ file }) => !SCRIPT.test(file) && !file.endsWith(".md"));
    this.#isChanged ??=
      base.revision === null || mayChangeData()
        ? Promise.resolve(true)
        : changesLoadedCode(base, this.#context.modules, realOf(this.#suite)?.checkout);
    return this.#isChanged;
  }

  /** Returns the reason why the base cannot have this violation, or null. */
  async #findObstacle(found: ComparedRun, file: string | undefined): Promise<string | null> {
    const { files, child, properties } = await this.#loaded();
    const { property } = found.violation;
    const [now, before] = [this.#suite.properties, properties].map((list) => list.find(({ id }) => id === property));
    if (now !== undefined && before === undefined) return "The base does not have this property.";
    if (now?.kind !== before?.kind || now?.source !== before?.source)
      return "The kind or the source of this property has changed since the base.";
    if (file === undefined) return null;
    const counterpart = files.counterpartOf(file);
    if (counterpart === null) return "The base does not have this scenario file.";
    const isSame = (await child.ask("digest", counterpart)) === scenarioDigest(this.#suite, found.scenario);
    return isSame ? null : "The scenario of this file has changed since the base.";
  }

  #loaded(): Promise<LoadedBase> {
    this.#loading ??= this.#load();
    return this.#loading;
  }

  async #load(): Promise<LoadedBase> {
    const { modules, progress, replay, runSecondsMax } = this.#context;
    const { name } = this.#suite;
    progress.say(`${name}: comparing violations with the base ${this.#base.label.name}`);
    const files = await filesToCompare(this.#base, modules);
    // The comparer may have been closed meanwhile.
    this.#context.signal.throwIfAborted();
    const counterpartsOf = (paths: readonly string[]) => paths.flatMap((path) => files.counterpartOf(path) ?? []);
    // A module that the base lacks may define other suites. But if it replaces a built-in one, the base would run that.
    const missing = modules.find((module) => files.counterpartOf(module) === null);
    if (missing !== undefined && (modules.length === 1 || BUILT_IN_NAMES.includes(name)))
      throw new Error(`it does not have ${missing}`);
    const real = realAtBase(realOf(this.#suite), files);
    const child = new BaseProcess(files, Math.max(runSecondsMax, real ? BUILD_SECONDS_MIN : ANSWER_SECONDS_MIN));
    this.#child = child;
    const properties = await child.ask("load", {
      protocol: PROTOCOL,
      suite: name,
      modules: encodeVariant(counterpartsOf(modules), real),
      // A test has no replay settings, and applies no known findings.
      findings: replay === undefined ? null : counterpartsOf(replay.findings ?? []),
    });
    return { files, child, properties };
  }

  /**
   * Returns a function that runs variations of a scenario at the base. The fields of `system` that have their default
   * values are left out, so that the base uses its own defaults, and need not know a field that the change has added.
   *
   * @param needsFunction whether an outcome must come with the function of its decisive step
   */
  #baseRunnerFor(
    original: Scenario,
    child: BaseProcess,
    needsFunction?: (outcome: Outcome) => Promise<boolean>,
  ): (scenario: Scenario) => Promise<Outcome> {
    const key = JSON.stringify(original.system);
    if (this.#latestSystem?.key !== key)
      this.#latestSystem = { key, system: withoutDefaults(this.#suite, bareOf(original))["system"] };
    const { system } = this.#latestSystem;
    return async ({ expect: _expect, ...rest }) => {
      const scenario = { ...rest, system };
      const outcome = await child.ask("run", scenario);
      if (!("hash" in outcome && (await needsFunction?.(outcome)))) return outcome;
      return { ...outcome, function: await child.ask("decisiveFunction", { scenario, property: outcome.property }) };
    };
  }

  #decisiveFunction(scenario: Scenario, property: string): Promise<DecisiveFunction | null> {
    const { pool, runSecondsMax } = this.#context;
    return pool.run("decisiveFunction", { suite: this.#suite.name, scenario, property }, timeLimit(runSecondsMax));
  }

  #runWithChange(scenario: Scenario): Promise<Outcome> {
    const { pool, runSecondsMax } = this.#context;
    const limit = timeLimit(runSecondsMax);
    return outcomeOf(pool, { suite: this.#suite.name, scenario, isExplained: false }, limit);
  }

  /** Throws an error if a failure at the base says nothing about the code before the change. */
  async #checkSoundness(scenario: Scenario, files: ComparedFiles, child: BaseProcess): Promise<void> {
    const { pool, replay, modules } = this.#context;
    if (!files.hasOwnPackages) await requireChange(this.#base, modules, realOf(this.#suite)?.checkout);
    // A scenario has a copy of the user's manifests, so it would take a mistake in them along to the base.
    const isOwnCluster = this.#suite.manifests !== undefined && modules.length > 0;
    if (isOwnCluster || replay?.manifests !== undefined) {
      const manifests = replay?.manifests === undefined ? undefined : files.counterpartOf(replay.manifests);
      if (manifests === null) throw new Error(`it does not have ${replay?.manifests}`);
      const before = await child.ask("system", { profile: this.#plan.profile.name, ...(manifests && { manifests }) });
      if (before !== canonicalJson(await referenceSystemOf(pool, this.#suite, this.#plan)))
        throw new Error("the manifests or the settings of the cluster have changed, and the scenario contains them");
    }
    const bare = bareOf(scenario);
    const runAtBase = this.#baseRunnerFor(scenario, child);
    // An old bug may need no fault either, but it would show with the change too, or not with every seed.
    for (const one of [bare, varyScenario(this.#suite, bare, 0), varyScenario(this.#suite, bare, 1)])
      if ((await runAtBase(one)).kind !== "violated" || (await this.#runWithChange(one)).kind === "violated") return;
    throw new Error("it fails even without faults and operations, and may lack a file that is not in Git");
  }
}

/**
 * Returns the real components that the base builds: those of its own pinned release, or of its own version of the
 * checkout. With the changed checkout, every bug of the change would seem to be pre-existing.
 */
function realAtBase(real: RealComponents | undefined, files: BaseFiles): RealComponents | undefined {
  if (real === undefined) return undefined;
  const { suite, compare, release } = real;
  if (real.checkout === undefined) return { suite, compare, release };
  const checkout = files.counterpartOf(real.checkout);
  if (checkout === null || realpathSync(checkout) === realpathSync(real.checkout))
    throw new Error(`it has no version of its own of the checkout ${real.checkout}. Run seatrial in that checkout`);
  return { suite, compare, checkout };
}

/** Returns a scenario without faults, operations and script. */
function bareOf(scenario: Scenario): Scenario {
  return { ...scenario, schedule: { kind: "timed" }, faults: [], workload: [] };
}
