/** One row of the contract: the commands with which one search finds the bug of one subject. */
import { expect } from "vitest";
import type { Edit } from "../../src/engine/harness/edits/bugs.ts";
import type { CampaignResult } from "../../src/engine/harness/results/result.ts";
import type { Campaign, Project } from "./project.ts";
import { type Bug, isDirected, type Subject } from "./subjects.ts";

export type Violation = CampaignResult["violations"][number];

/** The seed and the number of runs of a campaign. */
export interface Size {
  readonly seed: number;
  readonly runs: number;
}

/** A directed search reports a bug only if no usual run has shown it before, which depends on the seed. */
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

/** The contract holds wherever shrinking ends. */
export const SHRINK_TIME = ["--shrink-time", "10s"];

export class Row {
  readonly subject: Subject;
  readonly search: string;
  readonly bug: Bug;
  readonly project: Project;
  #size: Size | undefined;
  #unshrunk: Campaign | undefined;
  #shrunk: Campaign | undefined;

  constructor(subject: Subject, search: string, project: Project) {
    this.subject = subject;
    this.search = search;
    this.bug = subject.bugs[search]!;
    this.project = project;
  }

  /** Whether the command is `verify`, and not `run`. */
  get isExhaustive(): boolean {
    return this.bug.bounds !== undefined;
  }

  get isDirected(): boolean {
    return isDirected(this.search);
  }

  /** The command that makes only this search, or for a directed search all of them. */
  command({ seed, runs }: Size = this.size): readonly string[] {
    const { target } = this.subject;
    if (this.isExhaustive) {
      const bounds = Object.entries(this.bug.bounds!).map((bound) => bound.join("="));
      return ["verify", target, "--bounds", bounds.join(), "--workers", "1"];
    }
    const choice = this.isDirected ? ["--base", this.project.correct, "--no-corpus"] : ["--search", this.search];
    return ["run", target, ...choice, "--seed", `${seed}`, "--runs", `${runs}`, "--workers", "1"];
  }

  /** The smallest campaign that finds the bug. */
  get size(): Size {
    this.#size ??= this.findSize();
    return this.#size;
  }

  /** Finds the smallest campaign in which this search shows the bug of the working tree. Two shards need two runs. */
  findSize(): Size {
    if (this.isExhaustive) return { seed: 1, runs: 1 };
    for (const seed of this.isDirected ? SEEDS : [1]) {
      const command = this.command({ seed, runs: this.bug.runs });
      const found = this.#violationIn(this.project.campaign([...command, "--bail", "--no-shrink"]));
      if (found !== undefined) return { seed, runs: Math.max(2, found.run! + 1) };
    }
    throw new Error(`${this.search} no longer finds the bug of ${this.subject.name} in ${this.bug.runs} runs`);
  }

  /** Runs the smallest campaign with further options, and without shrinking. */
  campaign(...options: readonly string[]): Campaign {
    return this.project.campaign([...this.command(), "--no-shrink", ...options]);
  }

  get unshrunk(): Campaign {
    this.#unshrunk ??= this.campaign();
    return this.#unshrunk;
  }

  get shrunk(): Campaign {
    this.#shrunk ??= this.project.campaign([
      ...this.command(),
      ...SHRINK_TIME,
      ...(this.isExhaustive ? [] : ["--bail"]),
    ]);
    return this.#shrunk;
  }

  /** Returns the first violation that this search has found in a campaign, which must be red. */
  violationOf(campaign: Campaign): Violation {
    const violation = this.#violationIn(campaign);
    expect([campaign.status, violation], campaign.stdout).toEqual([1, expect.anything()]);
    return violation!;
  }

  #violationIn({ result }: Campaign): Violation | undefined {
    const main = result.suites[0]!.searches!.find(({ isMain }) => isMain)!.name;
    return result.violations.find(({ attempt }) => (attempt?.search ?? main) === this.search);
  }

  /** An edit that adds a comment to the code with the bug. */
  get comment(): Edit {
    const { file } = this.bug.edits[0]!;
    const source = this.project.read(file);
    return { file, find: source, replace: `// A comment.\n${source}` };
  }
}
