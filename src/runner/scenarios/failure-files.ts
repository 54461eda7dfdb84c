import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { SCENARIO_VERSION } from "../../engine/formats/scenario.ts";
import type { CampaignPlan, FoundViolation, NumberedRun } from "../../engine/harness/campaign/campaign.ts";
import { isDirected } from "../../engine/harness/campaign/search-rows.ts";
import { encodeVariant, type RealComponents, realOf, sourceOptionOf } from "../../engine/harness/edits/variant.ts";
import type { Failure } from "../../engine/harness/results/failure.ts";
import type { Violation } from "../../engine/harness/run/run.ts";
import type { Scenario } from "../../engine/harness/suite/scenario.ts";
import type { AnySuite } from "../../engine/harness/suite/suite.ts";
import { describeFsError, displayPath, pathFrom } from "../../os/files.ts";
import { shellQuote } from "../../os/shell.ts";
import { NODE_VERSION, VERSION } from "../files/project.ts";
import { directoryFieldOf } from "../files/stored-paths.ts";
import { probeFile, warn, writeAtomically } from "../files/writing.ts";
import { commandName } from "../loader/command-name.ts";
import { storedScenario } from "./secret-references.ts";

/**
 * The data for a failure file that can only be computed by running the scenario again, such as the result of shrinking.
 */
export interface FinishedViolation {
  readonly scenario: Scenario;
  readonly violation: Violation;
  readonly hash: string;
  readonly events: number;
  readonly eventHashes: string;
  /** The cost of shrinking; null if the violation was not shrunk. */
  readonly shrinking: Failure["shrinking"];
}

/** A counterexample as it was found, before shrinking. */
export interface FoundRun extends Omit<FoundViolation, "run"> {
  readonly suite: string;
  readonly bug: string | null;
  readonly origin: Failure["origin"];
  /** The user's modules that define suites. */
  readonly modules?: readonly string[];
  readonly real?: RealComponents | undefined;
  readonly binaries?: Failure["binaries"];
}

/** Returns the values from which `replay` makes an attempt again, or null if a seed does not lead to it. */
export function originIn(
  { seed, profile, verification }: CampaignPlan,
  { run, attempt, isFurther }: NumberedRun & { readonly isFurther?: true },
): Failure["origin"] {
  return verification === undefined && !isFurther && !isDirected(attempt?.search)
    ? { seed, profile: profile.name, run, ...(attempt && { attempt }) }
    : null;
}

/** Adds the origin (seed, profile and run number) to the counterexample of a generated run. */
export function foundRunOf(
  campaign: { plan: CampaignPlan; modules: readonly string[]; suite?: Pick<Failure, "binaries"> },
  found: FoundViolation,
): FoundRun {
  const { suite } = campaign.plan;
  const origin = originIn(campaign.plan, found);
  const code = { modules: campaign.modules, real: realOf(campaign.suite), binaries: campaign.suite?.binaries };
  return { suite, bug: null, origin, ...code, ...found };
}

/**
 * The content of a failure file.
 *
 * @param finished the violation after shrinking; null if it was not shrunk, or not yet
 * @param replay the command that replays the file
 * @param suite the suite, if this thread has it
 */
export function failureOf(
  found: FoundRun,
  finished: FinishedViolation | null,
  replay: string,
  suite: AnySuite | null,
): Failure {
  const { scenario, violation, hash, events } = finished ?? found;
  const { eventHashes = "", shrinking = null } = finished ?? {};
  const { title: _title, expect: _expect, module: _module, ...rest } = scenario;
  const modules = encodeVariant((found.modules ?? []).map(projectPath), found.real);
  return {
    format: SCENARIO_VERSION,
    seatrial: VERSION,
    node: NODE_VERSION,
    suite: found.suite,
    ...(modules.length > 0 && { modules }),
    ...(found.binaries !== undefined && { binaries: found.binaries }),
    bug: found.bug,
    property: violation.property,
    explanation: violation.explanation,
    evidence: violation.evidence,
    origin: found.origin,
    scenario: storedScenario(suite, rest as Scenario),
    traceHash: hash,
    events,
    atUs: violation.atUs,
    eventHashes,
    original: shrinking && {
      scenario: storedScenario(suite, found.scenario),
      traceHash: found.hash,
      events: found.events,
      explanation: found.violation.explanation,
    },
    shrinking,
    replay,
  };
}

/** The name of a failure file. The same run always gets the same name. */
export function failureFileName({ suite, violation, hash }: Pick<FoundRun, "suite" | "violation" | "hash">): string {
  return `${suite}-${propertySlug(suite, violation.property)}-${hash.slice(0, 8)}.json`;
}

/** The id of a property as a part of a file name. */
export function propertySlug(suite: string, id: string): string {
  return (id.startsWith(`${suite}/`) ? id.slice(suite.length + 1) : id).replace(/[^\p{L}\p{M}\p{N}_-]+/gu, "-");
}

export function pagePathOf(file: string): string {
  return file.replace(/\.json$/, ".html");
}

export function fileReplayCommand(file: string, suites: readonly string[], real?: RealComponents): string {
  return `${commandName()} replay ${shellQuote(displayPath(file))}${suitesOptions(suites, real)}`;
}

/** Returns a command of seatrial that is ready to paste. */
export function commandLine(...words: readonly string[]): string {
  return [commandName(), ...words.map(shellQuote)].join(" ");
}

/** The options that a command needs to load the same modules and real components, with a space before each. */
export function suitesOptions(modules: readonly string[], real?: RealComponents): string {
  const own = [...new Set(modules.map((module) => ` --suites ${shellQuote(projectPath(module))}`))].join("");
  if (real === undefined) return own;
  const source = real.checkout ?? real.release;
  const checkout = source === undefined ? "" : ` --${sourceOptionOf(real.suite)} ${shellQuote(source)}`;
  return `${own} --real${checkout}${real.compare === true ? " --compare" : ""}`;
}

/**
 * Returns a path relative to the current directory, with forward slashes, so that it also works in a checkout
 * elsewhere.
 */
export function projectPath(path: string): string {
  return pathFrom(process.cwd(), path) || ".";
}

/** Writes files. An error is printed and remembered but not thrown, so that a full disk does not end a campaign. */
export class OutputFiles {
  /** The printed errors, and the paths that they concern. */
  readonly #failed = new Set<string>();
  readonly #failedPaths = new Set<string>();
  readonly #preserved = new Set<string>();

  /** Whether everything could be written. */
  get complete(): boolean {
    return this.#failed.size === 0;
  }

  hasFailed(path: string): boolean {
    return this.#failedPaths.has(path);
  }

  /** Creates a directory if necessary, and checks that files can be written to it. */
  prepare(directory: string): boolean {
    return this.attempt(directory, () => probeFile(join(directory, ".seatrial")));
  }

  /** Keeps the failure files that are now in a directory from being overwritten or removed. */
  preserve(directory: string): void {
    this.attempt(directory, () => {
      for (const name of existsSync(directory) ? readdirSync(directory) : [])
        this.#preserved.add(join(directory, name));
    });
  }

  /** Writes a file atomically. Returns whether that succeeded. */
  write(file: string, text: string | Buffer, options: { readonly mode?: number } = {}): boolean {
    return this.attempt(file, () => writeAtomically(file, text, options));
  }

  /** Writes a failure file. If that is impossible, prints its content on one line, so that the failure is not lost. */
  writeFailure(file: string, failure: Failure): boolean {
    const directory = failure.modules && directoryFieldOf(file);
    const text = `${JSON.stringify({ ...failure, directory }, null, 2)}\n`;
    if (this.#preserved.has(file) || this.write(file, text)) return true;
    process.stdout.write(`${JSON.stringify(failure)}\n`);
    return false;
  }

  /** Removes a failure file that a better one has replaced, and its page. */
  remove(file: string): void {
    if (this.#preserved.has(file)) return;
    for (const one of [file, pagePathOf(file)]) rmSync(one, { force: true });
  }

  /** Runs an action that writes to the path `what`. If it throws, prints and remembers the error, and returns false. */
  attempt(what: string, action: () => void): boolean {
    try {
      action();
      return true;
    } catch (error) {
      const line = `${displayPath(what)}: cannot be written: ${describeFsError(error)}`;
      if (!this.#failed.has(line)) warn(`seatrial: ${line}`);
      this.#failed.add(line);
      this.#failedPaths.add(what);
      return false;
    }
  }
}
