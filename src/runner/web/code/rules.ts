import { deepEqual } from "../../../../models/kernel/equality.ts";
import type { Effect, MachineTypes } from "../../../../models/kernel/index.ts";
import type { ProcessSpec } from "../../../engine/simulator/system.ts";
import { allCalls, type Call, callTreeOf, lastSiteOf, type Probes, probesSince, type Site } from "./calls.ts";
import { matchingLines, type RuleTaken, rulesTakenIn, siteOfEffect, siteOfStep, type TextSite } from "./sites.ts";
import { definitionAround, type Location, type Sources } from "./sources.ts";
import type { LineHint, LineOrigin, RecordedStep } from "./steps.ts";

/** The code that ran in a step. */
export interface StepCode {
  readonly step: RecordedStep;
  /** The earlier step that received the request which this step answers, or null. */
  readonly request: LineOrigin | null;
  readonly rules: readonly RuleTaken[];
  /** The statement to show first, or null if no instrumented function ran. */
  readonly site: Site | null;
}

type AnyEffect = Effect<MachineTypes>;

/**
 * The maximum number of a process's earlier steps that are searched for the step that produced an effect, such as a
 * sent message. While an fsync is pending, an effect may be carried out many steps later.
 */
const STEPS_BACK_MAX = 200;

/**
 * Finds the source code behind a step of a process, for the page of a run. It runs the step again while recording the
 * executed statements, and locates among them the rules (named decisions of the model) that the step took.
 */
export class CodeFinder {
  readonly #sources: Sources;
  readonly #probes: Probes | null;
  readonly #processes: readonly ProcessSpec<MachineTypes>[];
  readonly #lines = new Map<string, readonly string[]>();
  /**
   * An index for finding the statement that records a rule, a named decision of a model such as `vote/granted`. For
   * each rule name, it holds the key of the rule in the table that defines it, and the folder of that table.
   */
  readonly #notes = new Map<string, { readonly key: string; readonly folder: string }>();

  /**
   * @param probes the page's probes, or null for a recorded run, for which only the definitions of properties are
   *   available
   */
  constructor(sources: Sources, probes: Probes | null, processes: readonly ProcessSpec<MachineTypes>[]) {
    this.#sources = sources;
    this.#probes = probes;
    this.#processes = processes;
    for (const { path, text } of sources.files.filter((file) => file.text.includes("defineNote")))
      for (const [, key, name] of text.matchAll(/(\w+)(?::| =) \w+\(\s*"([^"]+)"/g))
        this.#notes.set(name!, { key: key!, folder: path.replace(/[^/]*$/, "") });
  }

  /** Returns the lines of a source file, or an empty list if the page does not include the file. */
  linesOf(path: string): readonly string[] {
    const split = () => this.#sources.files.find((file) => file.path === path)?.text.split(/\r?\n/) ?? [];
    return this.#lines.getOrInsertComputed(path, split);
  }

  /**
   * Returns the code that ran in the step behind a row of the run.
   *
   * @param row the row, if there is one. Its text is used to choose among the step's rules
   */
  codeOf(origin: LineOrigin, row: LineHint | null = null): StepCode {
    const step = this.#stepOf(origin);
    const { roots, effects } = this.#run(step);
    const sites = this.#sitesIn(roots);
    const names = step.how.kind === "boot" ? step.notes : rulesTakenIn(effects);
    const rules = [...new Set(names)].map((name) => ({ name, site: this.#siteOfNote(name, sites) }));
    const ran = { step, roots, effects, sites, rules };
    const site = origin.effect === null ? siteOfStep(ran, row) : siteOfEffect(ran, origin.effect, row?.what ?? "");
    const request = origin.request?.step === step ? null : (origin.request ?? null);
    return { step, request, rules, site };
  }

  /**
   * Returns the step that produced an effect. That is the step just before the effect, unless a pending fsync delayed
   * it.
   */
  #stepOf({ step, effect }: LineOrigin): RecordedStep {
    if (effect === null) return step;
    let one: RecordedStep | null = step;
    for (let back = 0; one?.how.kind === "step" && back < STEPS_BACK_MAX; back++, one = one.previous)
      if (this.#run(one).effects.some((other) => deepEqual(other, effect))) return one;
    return step;
  }

  /**
   * Returns the statement of a property that reported a violation, or else the last statement of its condition.
   *
   * @param probes the record of the functions and statements executed between the last trace entry and the violation
   */
  siteOfViolation(probes: Int32Array | null, definition: Location | undefined): Site | null {
    const { roots, open } = callTreeOf(probes ?? new Int32Array(), this.#sources.functions);
    if (open !== null || definition === undefined) return open;
    const [first, last] = definitionAround(this.linesOf(definition.path), definition.line);
    const call = roots.findLast(
      ({ function: { path, line } }) => path === definition.path && line >= first && line <= last,
    );
    return call === undefined ? null : lastSiteOf(call);
  }

  #run({ process, how }: RecordedStep): { readonly roots: readonly Call[]; readonly effects: readonly AnyEffect[] } {
    const rootsOf = (probes: Int32Array | null) =>
      callTreeOf(probes ?? new Int32Array(), this.#sources.functions).roots;
    if (how.kind === "boot") {
      // Properties and the narrator have run, too.
      const roots = rootsOf(how.probes);
      const boots = roots.filter((call) => /boot/i.test(call.function.name));
      return { roots: boots.slice(0, 1), effects: [] };
    }
    const machine = this.#processes.find(({ id }) => id === process)?.machine;
    if (machine === undefined || this.#probes === null) return { roots: [], effects: [] };
    const from = this.#probes.count;
    const effects = effectsOf(() => machine.step(how.before, how.input));
    return { roots: rootsOf(probesSince(this.#probes, from)), effects };
  }

  /** All statements that ran, with their text up to the next statement. */
  #sitesIn(roots: readonly Call[]): readonly TextSite[] {
    return allCalls(roots).flatMap((call) => {
      const { path, statements, lastLine } = call.function;
      return [...call.lines.keys()].map((line) => {
        const next = statements.find((other) => other > line) ?? lastLine + 1;
        return { call, line, lines: this.linesOf(path).slice(line - 1, next - 1) };
      });
    });
  }

  #siteOfNote(name: string, sites: readonly TextSite[]): Site | null {
    const { key, folder } = this.#notes.get(name) ?? { key: null, folder: "" };
    const mention = key === null ? null : new RegExp(`[nN]ote\\w*[.(]${key}\\b`);
    const found = matchingLines(sites, (text) => text.includes(`"${name}"`) || mention?.test(text) === true);
    return found.find(({ call }) => call.function.path.startsWith(folder)) ?? found[0] ?? null;
  }
}

/**
 * Runs a step again and returns its effects, or none if it throws. A machine that is not pure may fail on a rerun, and
 * the page then shows how far it got.
 */
function effectsOf(step: () => { readonly effects: readonly AnyEffect[] }): readonly AnyEffect[] {
  try {
    return step().effects;
  } catch {
    return [];
  }
}
