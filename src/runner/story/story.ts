import type { Micros } from "../../../models/kernel/index.ts";
import { isProgramConfig } from "../../engine/harness/suite/sandbox.ts";
import { CausalityTracker, type Origin, type TracedStep } from "../../engine/narration/causes.ts";
import { type NarratedLine, WEIGHT } from "../../engine/narration/narrator.ts";
import type { FieldRead } from "../../engine/narration/state-changes.ts";
import { BoundedMap } from "../../engine/simulator/bounded-map.ts";
import type { Fault } from "../../engine/simulator/faults.ts";
import type { TraceEntry } from "../../engine/simulator/trace.ts";
import { causalPastOf } from "./causal-past.ts";
import { CitationFinder, valuesIn } from "./citations.ts";
import { FaultLines } from "./fault-lines.ts";
import { isFault, RelevanceScorer } from "./relevance.ts";
import { foldLoops, RepeatCounter, repeatKeyOf, requestsAnsweredBy } from "./repeats.ts";

/**
 * A narrated trace line with its event number, time and index in the run. Such lines make up a story, the summary of
 * what led to a violation.
 */
export interface StoryLine extends NarratedLine {
  readonly event: number;
  readonly atUs: Micros;
  /** The index of the line among all narrated lines of the run. */
  readonly number: number;
  /** A remark in the story: how often the line is repeated, or why it is cited. */
  readonly note?: string;
  /** The rules and the source lines behind the line. */
  readonly place?: string;
  /** Whether the line belongs to the same step of the same process as the line before it. */
  readonly continues?: boolean;
  /** Whether the line belongs to the step that the violation is about. */
  readonly isDecisive?: boolean;
  /** @internal Whether the explanation of the violation cites the line. */
  readonly isCited?: boolean;
  /** @internal The paths of `changed` that the violated property reads. */
  readonly read?: readonly string[];
  /** @internal How far the line is from the violation. A short story leaves out the highest ranks. */
  readonly rank?: number;
}

/** A line with the steps behind it. */
export interface TracedLine extends StoryLine {
  /** The step in which the line appears. */
  readonly step?: TracedStep | undefined;
  /** The step or effect of `who` that the line is about. For a message, that is its sending. */
  readonly origin?: Origin | undefined;
  /** For a line about a fault of one message or timer: the effect that has sent or set it. */
  readonly affected?: { readonly origin: Origin | null; readonly isLost: boolean };
}

/** The event that a story explains, usually a violation. */
export interface StorySubject {
  /** A sentence with the names of all objects and processes involved. */
  readonly explanation: string;
  readonly evidence: Readonly<Record<string, unknown>>;
  readonly event: number;
  readonly atUs: Micros;
  /** The end of the setup, from which the times of the scenario count. */
  readonly originUs?: Micros;
  /** The fields that the property reads. With them, the story follows causes and changes of state, and not names. */
  readonly reads?: readonly FieldRead[] | undefined;
  /** The step that the incident is about, and a test for its lines. It may be earlier than the incident's event. */
  readonly decisive?: DecisiveStep | undefined;
  /** For a liveness property: the first event after which no run recovers, or 0 if that is not known. */
  readonly stalledAt?: number | undefined;
}

export interface DecisiveStep {
  readonly step: TracedStep;
  has(line: TracedLine): boolean;
  /** Whether the incident comes from the step by way of later events, or from a lack of reaction to them. */
  readonly hasSequel?: boolean;
}

/** The maximum number of calls whose sending is remembered. */
const CALLS_MAX = 5000;

/**
 * The number of recent lines that a story keeps in each of two groups: lines that change something, and all others.
 * This bounds the memory of a long run.
 */
const KEPT_LINES_MAX = 20_000;

/** The maximum number of lines in a story, unless its faults and the events that the explanation cites need more. */
const LINES_MAX = 20;

/**
 * The number of further lines that the summary of a violation (its story) always has room for, however many lines its
 * faults and the events cited by the explanation take.
 */
const OTHERS_MIN = 14;

/** The maximum number of lines of the decisive step that a story includes whatever their relevance. */
const DECISIVE_MAX = 6;

/** The maximum number of logged errors that a story includes whatever their relevance. */
const ERRORS_MAX = 4;

/** The maximum number of inputs, and that of log lines, with which a story continues after its faults and requests. */
const REACTIONS_MAX = 4;

/** The maximum number of lines for which the story of a script shows all. */
const SCRIPT_LINES_MAX = 200;

/** A run with more faults has not been shrunk much, and its story shows only the faults that seem relevant. */
const FAULTS_MAX = 50;

/** The maximum number of network faults in the story of a run that has too many faults to show all. */
const NETWORK_FAULTS_MAX = 2;

/**
 * The minimum relevance score that a trace line needs to be selected for the story, which summarizes what led to a
 * violation (see {@link RelevanceScorer}).
 */
const SCORE_MIN = 2.6;

/**
 * Builds the story of an incident, such as a violation: a short selection of the run's narrated lines that led to it.
 * Selects the faults, the requests, every event that the explanation cites, and the causes of the incident's event. It
 * adds the changes to the objects that the explanation names, or to the fields that the property reads.
 */
export class Story {
  readonly causes = new CausalityTracker();
  readonly #calls = new BoundedMap<string, Origin>(CALLS_MAX);
  readonly #citations = new CitationFinder();
  readonly #faults: FaultLines;
  readonly #isScripted: boolean;
  /** The line about the end of the fault phase. */
  #heal: StoryLine | undefined;
  #lineCount = 0;
  /** The time of the last event of a process. */
  #last: Micros = -1;
  #changes: TracedLine[] = [];
  #others: TracedLine[] = [];

  /**
   * @param faults the faults of the scenario, so that the story can also mention those that were not injected
   * @param isScripted whether a script lists the events. A shrunk one has none that does not matter
   */
  constructor(faults: readonly Fault[] = [], isScripted = false) {
    this.#isScripted = isScripted;
    this.#faults = new FaultLines(faults);
  }

  /**
   * Records a trace entry and its narrated lines, from which the lines that explain a violation are selected later.
   * Returns the step and the effect of the entry, if it has any.
   */
  take(entry: TraceEntry, narrated: readonly NarratedLine[]): Origin | null {
    const own = this.causes.take(entry);
    if (entry.process !== null) this.#last = entry.atUs;
    const { what } = entry;
    const notice = what.kind === "words" ? what.notice : undefined;
    // The connections of a program report their own ends, and a process that stays down misses everything.
    const isExpected = entry.process?.status === "dead" || isProgramConfig(entry.process?.config);
    const input = notice && "input" in notice && !isExpected ? notice.input : undefined;
    const affected = input && { affected: { origin: this.causes.originOf(input.to, input), isLost: input.isLost } };
    // The line of a fault already says that its process ends, and every run begins with the starts of its processes.
    const isImplied = notice?.kind === "exit" ? notice.isByFault : notice?.kind === "boot" && entry.atUs === 0;
    const lines: TracedLine[] = [];
    for (const one of narrated) {
      // Skip the line that announces the violation, because it does not explain it.
      if (one.role === "violation") continue;
      const origin = own === null ? undefined : this.#originOf(one, own);
      if (origin !== undefined && one.weight > WEIGHT.plumbing) origin.step.isKept = true;
      const position = { event: entry.event, atUs: entry.atUs, number: this.#lineCount++ };
      const isRepeated = isImplied && lines.length === 0;
      const line = {
        ...one,
        ...position,
        step: own?.step,
        origin,
        ...affected,
        ...(isRepeated && { weight: WEIGHT.plumbing }),
      };
      lines.push(line);
      if (one.weight >= WEIGHT.change) this.#changes.push(line);
      else this.#others.push(line);
    }
    if (notice?.kind === "heal") this.#heal = lines[0];
    this.#faults.take(entry, lines);
    this.#citations.take(entry, lines);
    if (this.#changes.length > 2 * KEPT_LINES_MAX) this.#changes = dropOldLines(this.#changes);
    if (this.#others.length > 2 * KEPT_LINES_MAX) this.#others = this.#others.slice(-KEPT_LINES_MAX);
    return own;
  }

  /** The effect that has sent a call. */
  readonly requestOf = (call: string): Origin | undefined => this.#calls.get(call);

  #originOf({ who, call }: NarratedLine, own: Origin): Origin | undefined {
    if (call !== undefined) {
      if (!this.#calls.has(call) && who === own.step.process.id) this.#calls.set(call, own);
      return this.#calls.get(call);
    }
    return [own, own.step.cause ?? undefined].find((origin) => origin?.step.process.id === who);
  }

  /** The few lines that led to an incident, in the order of the run, with the steps behind them. */
  traced(incident: StorySubject): readonly TracedLine[] {
    const marked = new Set(
      this.#citations.linesOf(incident.evidence["unexplainedRequest"]).map(({ number }) => number),
    );
    const { lines, cited } = this.#linesOf(this.#backdate(incident));
    return lines.map((line) => ({
      ...line,
      ...(marked.has(line.number) && { isDecisive: true }),
      ...(cited.some(({ number }) => number === line.number) && { isCited: true }),
    }));
  }

  /** Moves an incident back to the end of its story. */
  #backdate(incident: StorySubject): StorySubject {
    const atUs = storyEndOf(incident);
    if (atUs === incident.atUs) return incident;
    // In a long run, only the cited lines may be left from that time.
    const lines = [...this.#changes, ...this.#others, ...this.#citations.of(incident, [])];
    const event = lines.reduce((last, line) => (line.atUs <= atUs ? Math.max(last, line.event) : last), 0);
    return { ...incident, atUs, event, decisive: undefined };
  }

  #linesOf(incident: StorySubject): Record<"lines" | "cited", readonly TracedLine[]> {
    const past = [...this.#changes, ...this.#others].filter(({ event }) => event <= incident.event).sort(byPosition);
    const cited = this.#citations.of(incident, past);
    if (incident.reads !== undefined) return { lines: this.#causalPast(incident, past, cited), cited };
    const selected = this.#select(incident, past, cited);
    if (!this.#isScripted) return { lines: selected, cited };
    const heal = past.some(isFault) ? undefined : this.#heal;
    const all = foldLoops(past.filter((line) => line.weight > WEIGHT.plumbing && line !== heal));
    const script = all.filter(({ number }) => number <= (this.#heal?.number ?? this.#lineCount));
    const told = (all.length <= script.length + LINES_MAX ? all : script).slice(0, SCRIPT_LINES_MAX);
    const last = told.length === all.length ? this.#lineCount : (told.at(-1)?.number ?? -1);
    // A line about a fault that was not injected has a negative number.
    const others = selected.filter(({ number }) => number > last || number < 0);
    return { lines: [...told, ...others].sort(byPosition), cited };
  }

  #select(incident: StorySubject, inOrder: readonly TracedLine[], cited: readonly TracedLine[]): readonly TracedLine[] {
    const all = this.#faults.of(incident);
    const faults = all.length > FAULTS_MAX ? [] : all;
    const requests = this.#citations.requests(incident);
    const repeats = new RepeatCounter(inOrder);
    const own = inOrder.filter((line) => incident.decisive?.has(line));
    // A request is left out if a later line has its result.
    const answered = new Set(own.flatMap(openingsOf));
    const sent = own.filter(
      (line) =>
        !answered.has(textOf(line)) &&
        (line.call === undefined || own.findLast(({ call }) => call === line.call) === line),
    );
    const decisive = sent.toSorted((a, b) => b.weight - a.weight).slice(0, DECISIVE_MAX);
    const required = distinct([...faults, ...errorsAfter(faults, inOrder), ...cited, ...requests, ...decisive]);
    const shown = new Set(required.map(({ number }) => number));
    const calls = new Set(decisive.flatMap(({ call }) => call ?? []));
    // Neither later events nor the step's work on other objects have led to the incident.
    const isUnrelated = ({ atUs, origin }: TracedLine) =>
      own.length > 0 &&
      ((atUs > own.at(-1)!.atUs && !incident.decisive!.hasSequel) || origin?.step === incident.decisive!.step);
    const others = this.#ranked(inOrder, incident).filter(
      (line) => !shown.has(line.number) && !calls.has(line.call ?? "") && !isUnrelated(line),
    );
    const chosen = [...required, ...others.slice(0, Math.max(OTHERS_MIN, LINES_MAX - required.length))];
    if (own.length === 0 && faults.length > 0) chosen.push(...reactionsTo([...faults, ...requests], inOrder, incident));
    const keys = new Set(chosen.map(repeatKeyOf));
    const different = chosen
      .flatMap((line) => repeats.firstDifferent(line) ?? [])
      .filter((line) => !keys.has(repeatKeyOf(line)));
    const missing = this.#citations.missingFrom(chosen, incident, inOrder);
    const ends = chosen.flatMap((line) => this.#faults.endOf(line, incident));
    return repeats.counted(distinct([...chosen, ...different, ...missing, ...ends]).sort(byPosition), own);
  }

  /** The causes of an incident, of the lines that it cites, and of the fields that its property reads. */
  #causalPast(incident: StorySubject, lines: readonly TracedLine[], cited: readonly TracedLine[]) {
    const { explanation, reads = [], stalledAt } = incident;
    const faults = this.#faults.of(incident).map((line) => [line, ...this.#faults.endOf(line, incident)]);
    const last = stalledAt === undefined && this.#isInStep(incident) ? this.causes.stepOf(incident.event) : null;
    const ids = this.causes.processes.map(({ id }) => id);
    const stepsOf = (some: readonly TracedLine[]) => some.flatMap(({ step }) => step ?? []);
    const caused = causalPastOf(lines, {
      decisive: [incident.decisive?.step ?? [], last ?? []].flat(),
      cited: stepsOf(cited),
      requests: stepsOf(this.#citations.requests(incident)),
      values: valuesIn(explanation).filter((value) => !ids.includes(value)),
      stuck: ids.find((id) => explanation.includes(`after the heal: ${id} `)),
      reads,
      stalledAt,
      faults,
      isScripted: this.#isScripted,
    });
    const heal =
      caused.some(isFault) && this.#heal && this.#heal.event <= incident.event ? [{ ...this.#heal, rank: 0 }] : [];
    // The steps of two programs interleave if they wait for their disks.
    const events = Map.groupBy(distinct([...caused, ...heal]).sort(byPosition), ({ step, atUs, number }) =>
      step === undefined ? number : `${step.number} ${atUs}`,
    );
    return [...events.values()].flat();
  }

  /** The lines that have to do with an incident, without repeats, the most relevant first. */
  #ranked(lines: readonly StoryLine[], incident: StorySubject): readonly StoryLine[] {
    const relevance = new RelevanceScorer(lines, incident, this.#causesOf(incident));
    const scored = lines.map((line) => ({ line, score: relevance.of(line) }));
    const completed = new Set(scored.flatMap(({ line }) => openingsOf(line)));
    // Drop the line of a request if another line shows the same request together with its response.
    const whole = scored.filter(({ line }) => !completed.has(textOf({ ...line, what: line.request ?? line.what })));
    const needed = whole.filter(({ score }) => score >= SCORE_MIN);
    // If no line scores high enough, as when the explanation has no names and the run no faults, use every line that
    // changed something.
    const narrated = needed.length > 0 ? needed : whole.filter(({ line }) => line.weight >= WEIGHT.change);
    const best = lastOfEach(narrated, repeatKeyOf);
    const few = best.length > LINES_MAX ? lastOfEach(best, (line) => line.alike ?? repeatKeyOf(line)) : best;
    // A long run has many network faults, and most are unrelated to the incident.
    let faults = 0;
    return few
      .sort((a, b) => b.score - a.score)
      .filter(({ line }) => line.role !== "networkFault" || ++faults <= NETWORK_FAULTS_MAX)
      .map(({ line }) => line);
  }

  /**
   * Returns the chain of events that caused an incident, with the distance of each. The chain is empty for an incident
   * between two events, such as a property that is still pending at a time limit.
   */
  #causesOf(incident: StorySubject): ReadonlyMap<number, number> {
    return this.#isInStep(incident) ? this.causes.of(incident.decisive?.step.event ?? incident.event) : new Map();
  }

  #isInStep({ atUs }: StorySubject): boolean {
    return this.#last === atUs;
  }
}

/**
 * Returns the time at which the story of an incident ends. A property that is checked at the end of a run can name an
 * earlier time in its evidence, as `evidentAtMs`.
 */
export function storyEndOf({ evidence, atUs }: Pick<StorySubject, "evidence" | "atUs">): Micros {
  const ms = evidence["evidentAtMs"];
  return typeof ms === "number" ? Math.min(atUs, Math.round(ms * 1000)) : atUs;
}

/** Returns a narrated line with its note, such as a repeat count, appended to its text in parentheses. */
export function withNote({ note, ...line }: StoryLine): StoryLine {
  return note === undefined ? line : { ...line, what: `${line.what} (${note})` };
}

/** Returns the first errors that programs log after the first fault, except those that they have logged before. */
function errorsAfter(faults: readonly StoryLine[], lines: readonly StoryLine[]): readonly StoryLine[] {
  const fromUs = Math.min(...faults.map(({ atUs }) => atUs));
  const errors = Map.groupBy(
    lines.filter(({ role }) => role === "error"),
    (line) => line.alike ?? repeatKeyOf(line),
  );
  return [...errors.values()].flatMap(([first]) => (first!.atUs >= fromUs ? first! : [])).slice(0, ERRORS_MAX);
}

/**
 * Returns the most relevant inputs of a program after the last of some events, and the first and last things that it has
 * logged since. No chain of causes leads to them if the bug is that the program does nothing.
 */
function reactionsTo(
  events: readonly StoryLine[],
  lines: readonly StoryLine[],
  incident: StorySubject,
): readonly StoryLine[] {
  const reactions = lines.filter(({ reaction }) => reaction !== undefined);
  if (reactions.length === 0) return [];
  const fromUs = Math.max(...events.map(({ atUs }) => atUs));
  const firstOfEach = (kind: StoryLine["reaction"]) => {
    const later = reactions.filter(({ reaction, atUs }) => reaction === kind && atUs >= fromUs);
    return [...Map.groupBy(later, (line) => line.alike ?? repeatKeyOf(line)).values()].map(([first]) => first!);
  };
  const relevance = new RelevanceScorer(lines, incident, new Map());
  const inputs = firstOfEach("input").sort((a, b) => relevance.of(b) - relevance.of(a));
  const logs = firstOfEach("log");
  return [...inputs.slice(0, REACTIONS_MAX), ...logs.slice(0, REACTIONS_MAX / 2), ...logs.slice(-REACTIONS_MAX / 2)];
}

function byPosition(a: StoryLine, b: StoryLine): number {
  return a.atUs - b.atUs || a.number - b.number;
}

/** Removes duplicate lines, by line number, and keeps the first occurrence of each. */
function distinct(lines: readonly TracedLine[]): TracedLine[] {
  const seen = new Set<number>();
  return lines.filter(({ number }) => !seen.has(number) && seen.add(number));
}

interface Scored {
  readonly line: StoryLine;
  readonly score: number;
}

/** Keeps one line for each key that `textOf` gives: the one with the highest score, or the last one in a tie. */
function lastOfEach(lines: readonly Scored[], textOf: (line: StoryLine) => string): Scored[] {
  const last = new Map<string, Scored>();
  for (const one of lines) {
    const text = textOf(one.line);
    const known = last.get(text);
    if (known === undefined || known.score <= one.score) last.set(text, one);
  }
  return [...last.values()];
}

function textOf({ who, whom = "", what }: StoryLine): string {
  return `${who} ${whom} ${what}`;
}

/** Returns the {@link textOf} of each request whose outcome a line may show. */
function openingsOf(line: StoryLine): string[] {
  return requestsAnsweredBy(line).map((what) => textOf({ ...line, what }));
}

/** Drops the oldest lines to bound memory, except for turning points such as faults and new leaders. */
function dropOldLines(lines: readonly StoryLine[]): StoryLine[] {
  const from = lines.length - KEPT_LINES_MAX;
  const old = lines.slice(0, from).filter(({ weight }) => weight === WEIGHT.turn);
  return [...old.slice(-KEPT_LINES_MAX / 2), ...lines.slice(from)];
}
