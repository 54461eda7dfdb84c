import { EditError, type Patch } from "../../engine/harness/bugs.ts";
import { differingVariants } from "../../engine/harness/differing-variants.ts";
import { attributeToFindings, candidateFindings, type Finding, isFixed } from "../../engine/harness/known-findings.ts";
import { type RunResult, runScenario, type Violation } from "../../engine/harness/run.ts";
import type { Scenario } from "../../engine/harness/scenario.ts";
import type { IsSameCause } from "../../engine/harness/shrink.ts";
import type { AnySuite } from "../../engine/harness/suite.ts";
import type { PatchedSuites } from "../loader/patched-suites.ts";
import { withOnlyProperties } from "../loader/suites.ts";
import { outsidePromiseJobs } from "../outside-promises.ts";

/** A known finding in the form that workers need. */
export interface PatchedFinding extends Pick<Finding, "id" | "suites" | "properties"> {
  /** The upstream fix. */
  readonly patch: Patch;
}

/** A seeded bug in the form that workers need. */
export interface PatchedBug {
  readonly patch: Patch;
  /** The only properties that are checked; null for all. */
  readonly properties: readonly string[] | null;
}

/**
 * The origin of a violation: something `new`, or `known` findings. In a search for a seeded bug, `new` means the bug,
 * and `withoutBug` anything that fails without it, too.
 */
export type Attribution =
  | { readonly kind: "new" }
  | { readonly kind: "known"; readonly findings: readonly string[] }
  | { readonly kind: "withoutBug" };

/** With fewer candidates, a run with each fix costs less than finding out which of the fixes change the run. */
const COMPARED_FIXES_MIN = 3;

function runAnywhere(suite: AnySuite, scenario: Scenario): Promise<RunResult> {
  return outsidePromiseJobs(suite, () => runScenario(suite, scenario));
}

/** A finding whose fix alone makes a run hold, or null. Tries only the fixes that change the run, earliest first. */
async function sufficientFix(
  suite: AnySuite,
  fixed: ReadonlyMap<string, AnySuite>,
  scenario: Scenario,
  isLiveness: boolean,
  violation: Violation,
): Promise<string | null> {
  const differing = differingVariants(suite, scenario, fixed);
  for (;;) {
    const { done, value: id } = await outsidePromiseJobs(suite, () => differing.next());
    if (done === true) return null;
    if (isFixed(await runAnywhere(fixed.get(id)!, scenario), isLiveness, violation)) return id;
  }
}

/** Finds the origin of a violation: runs its scenario again without the seeded bug, or with fixes of known findings. */
export class ViolationAttributor {
  readonly #patched: Pick<PatchedSuites, "suite">;
  readonly #suite: string;
  readonly #findings: readonly PatchedFinding[];
  readonly #bug: PatchedBug | null;

  constructor(
    patched: Pick<PatchedSuites, "suite">,
    suite: string,
    findings: readonly PatchedFinding[],
    bug: PatchedBug | null,
  ) {
    this.#patched = patched;
    this.#suite = suite;
    this.#findings = findings.filter(({ suites }) => suites.includes(suite));
    this.#bug = bug;
  }

  /** The suite whose runs are judged, with its seeded bug if there is one. */
  async suite(): Promise<AnySuite> {
    return this.#with(this.#bug === null ? [] : [this.#bug.patch]);
  }

  /** The suite without the seeded bug. */
  original(): Promise<AnySuite> {
    return this.#with([]);
  }

  /**
   * Whether known findings explain a violation that needs a patch. A harmless patch can change the timing of a run, and
   * so lead it into a known finding. A fix that changes the same text as the patch explains nothing.
   */
  async isKnownWith(patch: Patch, scenario: Scenario, violation: Violation): Promise<boolean> {
    const suite = (name: string, fixes: readonly Patch[] = []) => this.#patched.suite(name, [...fixes, patch]);
    const attributor = new ViolationAttributor({ suite }, this.#suite, this.#findings, null);
    try {
      return (await attributor.judge(scenario, violation)).kind === "known";
    } catch (error) {
      if (error instanceof EditError) return false;
      throw error;
    }
  }

  /**
   * Whether known findings explain a violation that needs the seeded bug. A campaign would then not report it. A bug
   * that names its properties only asks whether these notice it.
   */
  async hidesBug(scenario: Scenario, violation: Violation): Promise<boolean> {
    return this.#bug?.properties === null && (await this.isKnownWith(this.#bug.patch, scenario, violation));
  }

  async judge(scenario: Scenario, violation: Violation): Promise<Attribution> {
    const isLiveness = await this.#isLiveness(violation.property);
    if (this.#bug !== null) {
      const isOfBug = isFixed(await runAnywhere(await this.#with([]), scenario), isLiveness, violation);
      return isOfBug ? { kind: "new" } : { kind: "withoutBug" };
    }
    // If the scenario exists to show one finding, that one is tried first.
    const isExpected = ({ id }: PatchedFinding) => id === scenario.expect?.finding;
    const suspects = [...this.#findings].sort((a, b) => Number(isExpected(b)) - Number(isExpected(a)));
    const candidates = candidateFindings(suspects, violation.property);
    const isCompared = candidates.length >= COMPARED_FIXES_MIN && !candidates.some(isExpected);
    const fixed = isCompared ? await this.#eachFixed(candidates) : null;
    const alone = fixed && (await sufficientFix(await this.#with([]), fixed, scenario, isLiveness, violation));
    if (alone !== null) return { kind: "known", findings: [alone] };
    // The run with all fixes remains, and also covers a fix that changes something other than a machine.
    const runFixed = async (ids: readonly string[]) =>
      fixed !== null && ids.length === 1 ? null : this.#runFixed(scenario, ids);
    const findings = await attributeToFindings(violation, isLiveness, suspects, runFixed);
    return findings === null ? { kind: "new" } : { kind: "known", findings };
  }

  /**
   * The violation of another property that a run has once all findings that may violate its own are fixed; else null.
   * It keeps these findings from explaining the run, and may be the only new thing about it.
   */
  async violationAfterFixes(scenario: Scenario, { property }: Violation): Promise<Violation | null> {
    const candidates = candidateFindings(this.#findings, property).map(({ id }) => id);
    const verdict = candidates.length === 0 ? undefined : (await this.#runFixed(scenario, candidates))?.verdict;
    return verdict?.kind === "violated" && verdict.violation.property !== property ? verdict.violation : null;
  }

  /**
   * A check that a smaller scenario still fails for the same cause. Otherwise shrinking could go from a new violation
   * to a known finding, or from a seeded bug to a failure that does not need it.
   */
  async isSameCause(violation: Violation): Promise<IsSameCause | undefined> {
    const { property } = violation;
    const isLiveness = await this.#isLiveness(property);
    if (this.#bug !== null) {
      const without = await this.#with([]);
      return (scenario, run) => isFixed(run(without, scenario), isLiveness, violation);
    }
    const suspects = candidateFindings(this.#findings, property).map(({ id }) => id);
    if (suspects.length === 0) return undefined;
    const fixes = [...suspects.map((id) => [id]), ...(suspects.length > 1 ? [suspects] : [])];
    const fixed = (await Promise.all(fixes.map((ids) => this.#fixed(ids)))).filter((suite) => suite !== null);
    return (scenario, run) => !fixed.some((suite) => isFixed(run(suite, scenario), isLiveness, violation));
  }

  /** The suite with each fix alone, by the id of its finding. Null if one changes the same text as a seeded bug. */
  async #eachFixed(findings: readonly PatchedFinding[]): Promise<ReadonlyMap<string, AnySuite> | null> {
    const fixed = new Map<string, AnySuite>();
    try {
      for (const { id, patch } of findings) fixed.set(id, await this.#with([patch]));
    } catch (error) {
      if (error instanceof EditError) return null;
      throw error;
    }
    return fixed;
  }

  async #runFixed(scenario: Scenario, ids: readonly string[]): Promise<RunResult | null> {
    const suite = await this.#fixed(ids);
    return suite === null ? null : runAnywhere(suite, scenario);
  }

  /** The suite with the fixes of findings, or null if two fixes change the same text. */
  async #fixed(ids: readonly string[]): Promise<AnySuite | null> {
    try {
      return await this.#with(this.#findings.filter(({ id }) => ids.includes(id)).map(({ patch }) => patch));
    } catch (error) {
      if (error instanceof EditError && ids.length > 1) return null;
      throw error;
    }
  }

  async #with(patches: readonly Patch[]): Promise<AnySuite> {
    return withOnlyProperties(await this.#patched.suite(this.#suite, patches), this.#bug?.properties ?? null);
  }

  async #isLiveness(property: string): Promise<boolean> {
    const { properties } = await this.#with([]);
    return properties.find(({ id }) => id === property)?.kind === "eventually";
  }
}
