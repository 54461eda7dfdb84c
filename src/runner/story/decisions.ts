/** Finds the decision of a controller or the scheduler that a violation is about. Pages use it too, in a browser. */
import type { MachineTypes } from "../../../models/kernel/index.ts";
import type { Property } from "../../engine/checkers/property.ts";
import type { Violation } from "../../engine/harness/run/run.ts";
import type { CausalityTracker, Origin, TracedStep } from "../../engine/narration/causes.ts";
import {
  type NarratedLine,
  type Narrator,
  type Suspects,
  type Waiter,
  WEIGHT,
} from "../../engine/narration/narrator.ts";
import { joinNames, mentionsName } from "../../engine/narration/text.ts";
import { decisivePartOf } from "./decisive.ts";
import type { Pass, StepPart, WorkLog } from "./work-log.ts";

/** A sync, a scheduling attempt or the handling of an event, with the other work of its component that bears on it. */
export interface Decision {
  readonly pass: Pass;
  /** The object of the pass, under a name that the violation uses if there is one. */
  readonly object: string;
  /** The decisive step of the pass: the one that acted, or for a missing action the last one that applied a rule. */
  readonly part: StepPart;
  /** Whether the property has failed in a step that neither belongs to the decision nor carries out its request. */
  readonly isStall: boolean;
  /** The component's own rules in the pass, in order. The last one explains the decision best. */
  readonly rules: readonly Origin[];
  /** The related work after the pass and before it, the nearest first. */
  readonly later: readonly Pass[];
  readonly earlier: readonly Pass[];
}

/** The maximum numbers of related passes on each side of a decision: about its objects or events, and others. */
const RELATED_MAX = 4;
const OTHERS_MAX = 2;

/** The rules of the API client and of the controller manager, which all components share. */
const SHARED_RULE = /^(client|controllers\/manager)\//;

const NO_SUSPECTS: Suspects = { workers: [], areJudged: false, hasHidden: false };

/** What the observer of a run knows at its end. */
export interface Observed {
  readonly narrator: Narrator<MachineTypes>;
  readonly causes: CausalityTracker;
  readonly work: WorkLog;
}

export interface Decisions {
  /** The decision at which the story begins. Null if the violation is about another process, such as a kubelet. */
  readonly decisive: Decision | null;
  /** That decision, and those of the other components that should act. */
  readonly all: readonly Decision[];
  readonly waiters: readonly Waiter[];
}

/** @param property the violated property, if the suite has it */
export function findDecisions(
  violation: Violation,
  property: Pick<Property<MachineTypes>, "id" | "kind"> | undefined,
  observed: Observed,
): Decisions {
  const { narrator, causes, work } = observed;
  const suspects = narrator.suspectsOf?.(property ?? { id: violation.property }) ?? NO_SUSPECTS;
  const finder = new DecisionFinder(violation, suspects, causes, work);
  const isJudged = suspects.areJudged;
  const isPending = property?.kind === "eventually";
  const waiters = isPending ? waitersOf(violation, observed) : [];
  const only = (decisive: Decision | null) => ({ decisive, all: decisive === null ? [] : [decisive], waiters });
  if (waiters.length > 0) {
    const decisions = isJudged ? waiters.map((waiter) => finder.ofWaiter(waiter)) : [];
    return { decisive: decisions[0] ?? null, all: decisions.filter((one) => one !== null), waiters };
  }
  if (isPending) return only(isJudged ? finder.ofNamedObjects() : null);
  if (isJudged || violation.evidence["shouldAct"] !== undefined) return only(finder.ofSafety());
  // The story of any other property of these components still shows the decision in whose step it has failed.
  const part = suspects.workers.length === 0 ? null : decisivePartOf(violation, causes, work);
  return only(part?.step.event === violation.event ? finder.ofPart(part) : null);
}

function waitersOf({ explanation }: Violation, { narrator, causes, work }: Observed): readonly Waiter[] {
  const standstill = {
    explanation,
    processes: causes.processes,
    nowOf: (id: string) => {
      const given = work.on(id)?.last.given;
      return given ? ("input" in given ? given.input : given.reading).now : 0;
    },
    subjectsOf: (id: string, worker: string) => work.subjectsOf(id, worker),
  };
  return narrator.waiters?.(standstill) ?? [];
}

class DecisionFinder {
  readonly #violation: Violation;
  readonly #suspects: Suspects;
  readonly #causes: CausalityTracker;
  readonly #work: WorkLog;
  readonly #text: string;

  constructor(violation: Violation, suspects: Suspects, causes: CausalityTracker, work: WorkLog) {
    this.#violation = violation;
    this.#suspects = suspects;
    this.#causes = causes;
    this.#work = work;
    this.#text = `${violation.explanation} ${JSON.stringify(violation.evidence)}`;
  }

  /**
   * For a safety property: the decision that has acted, or else the last one about an object that the violation names.
   * The evidence of a missing action may name its component, as `shouldAct`.
   */
  ofSafety(): Decision | null {
    const { evidence, event, atUs } = this.#violation;
    const passes = this.#work.passes();
    if (evidence["shouldAct"] !== undefined)
      return this.#lastAmong(passes.filter(({ worker }) => worker === evidence["shouldAct"]));
    if (!this.#causes.isInStep(atUs)) return this.ofNamedObjects();
    const step = this.#causes.stepOf(event);
    if (step === null) return null;
    if (!passes.some(({ process }) => process === step.process.id)) return this.#requesterOf(step);
    // A real controller may have acted in the same step as a model.
    if (this.#suspects.hasHidden) return null;
    const own = this.#suspectPasses().filter(({ process }) => process === step.process.id);
    const active = own.filter(({ parts }) => parts.at(-1)!.step === step);
    const acting =
      this.#best(active.filter((pass) => this.#isNamed(pass))) ??
      active.findLast(({ parts }) => this.#work.effectsOf(parts.at(-1)!).some((one) => kindOf(one) === "send"));
    if (acting !== undefined) return this.#decisionOf(acting, acting.parts.at(-1)!, false);
    return this.#lastAmong(own.filter((pass) => this.#isNamed(pass)));
  }

  /** The last decision about an object that the violation names. It is unknown if a suspect's decisions are hidden. */
  ofNamedObjects(): Decision | null {
    if (this.#suspects.hasHidden) return null;
    return this.#lastAmong(this.#suspectPasses().filter((pass) => this.#isNamed(pass)));
  }

  /** The last decision of a component that should act. */
  ofWaiter({ process, worker, subject }: Waiter): Decision | null {
    const passes = this.#suspectPasses().filter((pass) => pass.process === process && pass.worker === worker);
    const own = passes.filter((pass) => pass.subject === subject);
    return this.#lastAmong(own.length > 0 ? own : passes.filter((pass) => this.#isNamed(pass)));
  }

  /** The decision that has acted in a part of a step, if that part belongs to a suspect. */
  ofPart(part: StepPart): Decision | null {
    const pass = this.#suspectPasses().find(({ parts }) => parts.some((one) => isSamePart(one, part)));
    return pass === undefined ? null : this.#decisionOf(pass, part, false);
  }

  /** The decision whose request a server carries out or refuses in a step. */
  #requesterOf(step: TracedStep): Decision | null {
    const requests = [...this.#work.requestsEndedIn(step), ...(step.cause === null ? [] : [step.cause])];
    const decisions = requests.flatMap(
      ({ step: sender, effect }) => this.ofPart({ step: sender, span: this.#work.spanOf(sender, effect!) }) ?? [],
    );
    return decisions.findLast(({ pass }) => this.#isNamed(pass)) ?? decisions.at(-1) ?? null;
  }

  #suspectPasses(): readonly Pass[] {
    return this.#work.passes().filter(({ worker }) => this.#suspects.workers.includes(worker));
  }

  #lastAmong(all: readonly Pass[]): Decision | null {
    const isUndecided = (part: StepPart) => part.span.stage === "prepares" && !this.#hasRule(part);
    const passes = all.filter(({ parts }) => !parts.every(isUndecided));
    const named = passes.filter((pass) => this.#isNamed(pass));
    const candidates = named.length > 0 ? named : passes;
    const best = this.#best(candidates);
    if (best === undefined) return null;
    // To ignore a later change of the same object is a decision too, unless the component has made that change itself.
    const ignored = named
      .filter((one) => one.isReaction && isSameWorker(one, best) && startOf(one) > endOf(best))
      .findLast((one) => nameIn(one.subject, best) !== undefined && !this.#isEcho(one));
    const pass = ignored ?? best;
    const part = pass.parts.findLast((one) => this.#hasRule(one));
    return this.#decisionOf(pass, part ?? pass.parts[0]!, true);
  }

  /** Prefers a component that the violation mentions, because several may use one key, then a sync, then the latest. */
  #best(passes: readonly Pass[]): Pass | undefined {
    const words = `${this.#violation.property} ${this.#violation.explanation}`.toLowerCase();
    const rankOf = ({ worker, isReaction }: Pass) => 2 * Number(words.includes(worker)) + Number(!isReaction);
    return passes.toSorted((a, b) => rankOf(a) - rankOf(b) || endOf(a) - endOf(b)).at(-1);
  }

  /** Whether an event is the first about an object since its component has written to that object. */
  #isEcho(event: Pass): boolean {
    const before = this.#work.passes().filter((pass) => isSameWorker(pass, event) && startOf(pass) < startOf(event));
    const last = before.findLast((pass) =>
      pass.isReaction ? pass.subject === event.subject : pass.written.has(event.subject),
    );
    return last?.isReaction === false;
  }

  #hasRule(part: StepPart): boolean {
    return this.#work.effectsOf(part).some(isOwnRule);
  }

  #isNamed(pass: Pass): boolean {
    return nameIn(this.#text, pass) !== undefined;
  }

  #decisionOf(pass: Pass, part: StepPart, isStall: boolean): Decision {
    const others = this.#work.passes().filter((other) => other !== pass && isSameWorker(other, pass));
    const nearest = (passes: readonly Pass[]) => this.#relatedTo(pass, passes);
    const parts = pass.parts.filter(({ step }) => isStall || step.number <= part.step.number);
    return {
      pass: { ...pass, parts },
      object: nameIn(this.#violation.explanation, pass) ?? pass.subject,
      part,
      isStall,
      rules: parts.flatMap((one) => this.#work.effectsOf(one)).filter(isOwnRule),
      later: isStall ? nearest(others.filter((other) => startOf(other) > startOf(pass))) : [],
      earlier: nearest(others.filter((other) => startOf(other) <= startOf(pass)).reverse()),
    };
  }

  /**
   * Selects the first passes about the same objects. Any event may bear on a decision too, such as that of a pod which a
   * Job owns, and so may another kind of work, such as a periodic check of all nodes.
   */
  #relatedTo(pass: Pass, passes: readonly Pass[]): readonly Pass[] {
    const about = passes.filter((one) => one.subject === pass.subject || this.#isNamed(one));
    const others = passes.filter((one) => !about.includes(one));
    const syncs = others.filter((one) => !one.isReaction && kindOfWork(one) !== kindOfWork(pass));
    return [
      ...about.slice(0, RELATED_MAX),
      ...others.filter(({ isReaction }) => isReaction).slice(0, RELATED_MAX),
      ...[...Map.groupBy(syncs, kindOfWork).values()].map(([first]) => first!).slice(0, OTHERS_MAX),
    ];
  }
}

/** Describes a decision in one line of a story. A sync that does nothing has no other line. */
export function narrateDecision({ pass, object, rules }: Decision): NarratedLine {
  const names = [...new Set(rules.map(ruleNameOf))];
  const work = `${pass.worker} ${pass.isReaction ? "reacts to" : "decides about"} ${object}`;
  const what = names.length === 0 ? work : `${work}: ${joinNames(names)}`;
  return { who: pass.process, what, weight: WEIGHT.change, about: [object] };
}

/** The name of a rule without that of its component. */
export function ruleNameOf({ step, effect }: Origin): string {
  const { name } = step.effects[effect!] as { readonly name: string };
  return name.slice(name.lastIndexOf("/") + 1);
}

function isOwnRule({ step, effect }: Origin): boolean {
  const note = step.effects[effect!]!;
  return note.kind === "note" && !SHARED_RULE.test(note.name);
}

/** The name by which a text mentions the object of a pass, or an object that the pass has written. */
function nameIn(text: string, pass: Pass): string | undefined {
  return [objectKeyOf(pass), ...pass.written].find((name) => name !== "" && mentionsName(name, text));
}

/** The key of the object of a pass, or "" if it has none. */
function objectKeyOf({ subject, isReaction }: Pass): string {
  // A component reacts to the event of an object, or to something that a phrase describes, such as "its start".
  if (isReaction) return subject.includes(" ") ? "" : subject;
  // A controller with several kinds of work puts the kind before the key.
  return subject.slice(subject.search(/[^: ]*$/));
}

/** The part of a subject that is no key of an object: `pods` for `pods:node-1`, and "" for `default/web`. */
function kindOfWork({ subject }: Pass): string {
  return /^[^:/]*(?=:|$)/.exec(subject)?.[0] ?? "";
}

function kindOf({ step, effect }: Origin): string {
  return step.effects[effect!]!.kind;
}

function isSamePart(one: StepPart, other: StepPart): boolean {
  return one.step === other.step && one.span === other.span;
}

function isSameWorker(one: Pass, other: Pass): boolean {
  return one.process === other.process && one.worker === other.worker;
}

function startOf({ parts }: Pass): number {
  return parts[0]!.step.number;
}

function endOf({ parts }: Pass): number {
  return parts.at(-1)!.step.number;
}
