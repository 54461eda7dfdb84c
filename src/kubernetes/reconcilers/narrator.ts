/** Tells a run of reconcilers, including the events that queued no key and the reads that were out of date. */
import { memoized, unreachable } from "../../../models/kernel/index.ts";
import type { ResourceName } from "../../../models/machinery/api.ts";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { FAULT_LABEL } from "../../engine/narration/faults.ts";
import { type Access, type NarratedLine, type Narrator, WEIGHT, type Weight } from "../../engine/narration/narrator.ts";
import { describeStateChanges, type FieldRead, overlaps } from "../../engine/narration/state-changes.ts";
import { formatMicros, joinNames, truncate } from "../../engine/narration/text.ts";
import { abridge } from "../../engine/reporters/format.ts";
import type { TraceEntry } from "../../engine/simulator/trace.ts";
import { type Change, objectsOf } from "../suites/small-worlds/api.ts";
import { accessOf, LAST_RECONCILES, pathOf, Tasks } from "./accesses.ts";
import type { Playback, PlaybackTypes } from "./machine.ts";
import { CLUSTER, USER } from "./options.ts";
import * as phrases from "./phrases.ts";
import { textOfFields } from "./services.ts";
import { nameOf, type Setup } from "./setup.ts";
import { isReplaced, Sightings } from "./sightings.ts";
import type { State, StepEvent } from "./state.ts";
import { callers } from "./task.ts";
import type { ReconcilerFault } from "./types.ts";

type Event<Kind extends StepEvent["kind"]> = Extract<StepEvent, { kind: Kind }>;
type Line = readonly [what: string, weight: Weight, who?: string];

/** Returns the paths of the fields that a property reads in a run, the last one first. */
type Reads = (property: string, run: readonly Playback[]) => readonly string[];

const OBJECTS_MAX = 4;
const FIELDS_LENGTH_MAX = 300;
const PRINTS = "prints ";
const RESTARTS: readonly ReconcilerFault[] = ["restart", "staleRestart", "twoLeaders"];

export class ReconcilerNarrator implements Narrator<PlaybackTypes> {
  readonly hidesProcesses = true;
  readonly #watched: Setup["watched"];
  readonly #ownEdits: readonly string[];
  /** The resources that each reconciler has read from its cache. */
  readonly #read = new Map<string, Set<ResourceName>>();
  /** The lines about things that did not happen, since the last write or fault. Each is told once. */
  readonly #told = new Set<string>();
  /** The reconcilers and resources whose unwatched changes were told since the last edit or fault. */
  readonly #toldUnwatched = new Set<string>();
  /** What each process has read since its start. */
  readonly #sightings = new Map<string, Sightings>();
  /** The key of each process whose last reconcile has changed something. */
  readonly #changedFor = new Map<string, string>();
  /** The processes and keys that have had a reconcile since the last edit or fault, if there was any. */
  #reconciled: Set<string> | undefined;
  readonly #tasks = new Tasks();
  readonly #playbacks: Playback[] = [];
  readonly #readsOf: Reads;

  constructor({ watched, ownEdits }: Setup, readsOf: Reads) {
    this.#readsOf = readsOf;
    this.#ownEdits = ownEdits;
    this.#watched = watched;
  }

  tellStart(entry: TraceEntry<PlaybackTypes>): readonly NarratedLine[] {
    return this.tell(entry);
  }

  tell({ process }: TraceEntry<PlaybackTypes>): readonly NarratedLine[] {
    const playback = process?.state;
    if (!playback || playback === this.#playbacks.at(-1)) return [];
    this.#playbacks.push(playback);
    const { events, end } = playback;
    if (end !== null && end.endless === undefined && !end.isChanging)
      return restOf(playback, { task: this.#tasks.next(), read: [LAST_RECONCILES], written: [] });
    const tasks = events.map((event) => this.#tasks.of(event));
    return events.flatMap((event, i) => {
      const own = events.filter((_, k) => tasks[k] === tasks[i]);
      return this.#linesOf(event, event.kind === "catchUp" ? events : own).map(([what, weight, who = event.who]) => ({
        who,
        what,
        weight,
        about: [],
        access: accessOf(tasks[i]!, own),
        ...(event.kind === "output" && { output: what.slice(PRINTS.length) }),
        ...(event.kind === "fault" && { role: "fault" as const }),
        ...(who === event.who && pageFieldsOf(event)),
      }));
    });
  }

  fieldsReadBy(property: string): readonly FieldRead[] {
    return this.#readsOf(property, this.#playbacks).map((path) => ({ process: CLUSTER, path }));
  }

  recordPage<Result>(run: () => Result): Result {
    callers.places = new WeakMap();
    try {
      return run();
    } finally {
      callers.places = null;
    }
  }

  statesOnPage({ state }: Playback) {
    return userViewOf(state);
  }

  /** Describes the objects that the reconcilers watch, and the services and memories. The last object read comes first. */
  finalState([last]: readonly FieldRead[]): readonly string[] {
    const { store, services, processes } = this.#playbacks.at(-1)!.state;
    const watched = Object.values(this.#watched);
    const resources = new Set([...watched.flatMap((all) => all.slice(0, 1)), ...watched.flat()]);
    const isRead = (resource: ResourceName, { metadata }: KubeObject) =>
      overlaps(last?.path.replace(/^status/, "objects") ?? "", pathOf("objects", resource, metadata.name));
    const objects = [...resources]
      .flatMap((resource) => objectsOf<KubeObject>(store, resource).map((object) => [resource, object] as const))
      .sort((a, b) => Number(isRead(...b)) - Number(isRead(...a)))
      .map(([resource, object]) => phrases.describeObject(resource, object));
    const memories = Object.entries(processes).map(([who, { memory }]) => [`the memory of ${who}`, memory] as const);
    const others = [...Object.entries(services), ...memories].map(([name, fields]) => [name, textOfFields(fields)]);
    return [
      ...abridge(objects, OBJECTS_MAX, "object"),
      ...others.flatMap(([name, text]) => (text === "{}" ? [] : `${name}: ${truncate(text!, FIELDS_LENGTH_MAX)}`)),
    ];
  }

  /** @param step the events of the step that belong to the same task */
  #linesOf(event: StepEvent, step: readonly StepEvent[]): readonly Line[] {
    switch (event.kind) {
      case "edit":
        // The requests of a sample's edit say the same as its name.
        return this.#disturbance(event.name).filter(() => this.#ownEdits.includes(event.name));
      case "fault":
        if (RESTARTS.includes(event.fault)) this.#sightings.delete(event.who);
        return this.#disturbance(`${FAULT_LABEL} ${event.fault}: ${phrases.describeFault(event.fault, event.subject)}`);
      case "start":
        return [["starts again, with an empty memory", WEIGHT.change]];
      case "begin":
        return [];
      case "end":
        return [...memoryLines(event), ...this.#ending(event, isWholeReconcile(step) ? readsIn(step) : "")];
      case "read":
        return [...this.#versions(event, step), ...this.#reading(event)];
      case "request": {
        const { handled, isLate } = event;
        const isPlain = !handled.hasEffect && "value" in handled.answer && event.request.kind !== "call";
        // A reconcile that has changed something is new, even if it reads and decides as an earlier one did.
        if (handled.hasEffect) this.#told.clear();
        if (isPlain && event.request.kind === "read" && event.who !== USER)
          return this.#once(phrases.describeRequest(event), WEIGHT.detail, event.who);
        const what = `${isLate ? "the late request arrives: " : ""}${phrases.describeRequest(event)}`;
        return [
          [what, isLate || event.who === USER ? WEIGHT.turn : isPlain ? WEIGHT.plumbing : WEIGHT.change],
          ...this.#unwatched(event.who, handled.changes),
        ];
      }
      case "reaction": {
        const { what, isNotable } = phrases.describeReaction(event.before, event.changes);
        return [[what, isNotable ? WEIGHT.detail : WEIGHT.plumbing], ...this.#unwatched(CLUSTER, event.changes)];
      }
      case "catchUp":
        return catchUpLines(event, step);
      case "withheld":
        return event.isLost
          ? this.#once(`misses the events of ${phrases.namesIn(event.changes)}`, WEIGHT.turn, event.who)
          : [];
      case "ignored": {
        const { type, object } = event.event;
        const noun = { create: "creation", update: "update", delete: "deletion" }[type];
        return this.#once(`the ${noun} of ${nameOf(object)} queues no key: ${event.reason}`, WEIGHT.change, event.who);
      }
      case "output":
        return event.lines.map((line) => [`${PRINTS}${line}`, WEIGHT.change]);
      case "wait":
        return [[`waits for ${formatMicros(event.us)}`, WEIGHT.change]];
      default:
        return unreachable(event);
    }
  }

  #disturbance(what: string): readonly Line[] {
    this.#reconciled = new Set();
    this.#told.clear();
    this.#toldUnwatched.clear();
    return [[what, WEIGHT.turn]];
  }

  #once(what: string, weight: Weight, who: string): readonly Line[] {
    const isNew = !this.#told.has(who + what);
    this.#told.add(who + what);
    return [[what, isNew ? weight : WEIGHT.plumbing, who]];
  }

  /** Names the versions that a step has read from the cache, at its first read. */
  #versions(event: Event<"read">, step: readonly StepEvent[]): readonly Line[] {
    if (step.find(({ kind }) => kind === "read") !== event || isWholeReconcile(step) || event.who === USER) return [];
    const key = step.find((one) => one.kind === "begin")?.key;
    const clauses = [key === undefined ? "" : `reconciles ${phrases.quoteKey(key)}`, readsIn(step)].filter(Boolean);
    return clauses.length === 0 ? [] : this.#once(clauses.join(", and "), WEIGHT.detail, event.who);
  }

  #reading({ who, read, seen, stored }: Event<"read">): readonly Line[] {
    this.#read.getOrInsert(who, new Set()).add(read.resource);
    const lines = phrases.describeStaleRead(read, seen, stored);
    const sightings = this.#sightings.getOrInsert(who, new Sightings());
    const replaced = sightings
      .take(read, seen)
      .map((object): Line => [`reads a new ${nameOf(object)}, but never saw that the old one was gone`, WEIGHT.turn]);
    return [...replaced, ...lines.flatMap((line) => this.#once(line, WEIGHT.turn, who))];
  }

  /** @param reads the reads of the reconcile that no line has told */
  #ending({ who, task, ending, memory }: Event<"end">, reads: string): readonly Line[] {
    const key = phrases.quoteKey(task.key);
    const followsOwnChange = this.#changedFor.get(who) === task.key;
    const isFirst = this.#reconciled?.has(`${who} ${key}`) === false;
    this.#reconciled?.add(`${who} ${key}`);
    if (task.hasEffect) this.#changedFor.set(who, task.key);
    else this.#changedFor.delete(who);
    if (ending.kind === "exception") return [[`the reconcile of ${key} throws ${ending.message}`, WEIGHT.turn]];
    if (ending.kind === "error") {
      // The line of the failed request or the fault has this message already.
      const isTold = task.calls.some(
        ({ answer }) => answer && "error" in answer && answer.error.message === ending.message,
      );
      return this.#once(
        `will retry ${key} after ${isTold ? "that error" : `the error: ${ending.message}`}`,
        WEIGHT.change,
        who,
      );
    }
    const requeue = ending.kind === "requeue" ? "asks for a requeue" : "no requeue";
    const hasFailure = task.calls.some(({ answer }) => answer !== null && "error" in answer);
    if (hasFailure) return [[`ends the reconcile of ${key} without an error; ${requeue}`, WEIGHT.change]];
    if (task.hasEffect) return [];
    // To do nothing about an edit or a fault may be the bug.
    const weight = isFirst ? WEIGHT.change : WEIGHT.detail;
    const reconcile = `${followsOwnChange ? "the next" : "a"} reconcile of ${key}`;
    const effect = memory.before === memory.after ? "changes nothing" : "changes only the memory";
    return this.#once(`${reconcile} ${effect}; ${requeue}${reads && ` (it ${reads})`}`, weight, who);
  }

  /** Tells the first change of each resource that a reconciler reads, but does not watch. */
  #unwatched(writer: string, changes: readonly Change[]): readonly Line[] {
    const lines: Line[] = [];
    for (const [who, watched] of Object.entries(this.#watched))
      for (const { resource, object } of changes) {
        const isMissed = who !== writer && this.#read.get(who)?.has(resource) && !watched.includes(resource);
        if (!isMissed || this.#toldUnwatched.has(`${who} ${resource}`)) continue;
        this.#toldUnwatched.add(`${who} ${resource}`);
        lines.push([`the change of ${nameOf(object)} queues no key: it is not watched`, WEIGHT.change, who]);
      }
    return lines;
  }
}

/** Whether a reconcile begins and ends in one step without an error, so that one line can tell all of it. */
function isWholeReconcile(step: readonly StepEvent[]): boolean {
  const isEnd = (event: StepEvent) => event.kind === "end" && ["done", "requeue"].includes(event.ending.kind);
  return step.some(({ kind }) => kind === "begin") && step.some(isEnd);
}

/** Lists the cached reads of a step. An outdated one has a line of its own. */
function readsIn(step: readonly StepEvent[]): string {
  const reads = step
    .filter((event) => event.kind === "read")
    .filter(({ read, seen, stored }) => phrases.describeStaleRead(read, seen, stored).length === 0);
  const texts = new Set(reads.flatMap(({ read, seen }) => phrases.describeResult(read, seen)));
  return texts.size === 0 ? "" : `reads ${joinNames([...texts], 4)}`;
}

function memoryLines({ memory: { before, after } }: Event<"end">): readonly Line[] {
  const { text } = describeStateChanges(textOfFields(before), textOfFields(after));
  return text === "" ? [] : [[`memory: ${text}`, WEIGHT.change]];
}

/** A cache may catch up in several parts within one step, of which only the first gets a line. */
function catchUpLines(event: Event<"catchUp">, step: readonly StepEvent[]): readonly Line[] {
  const { who, resource, isList, events } = event;
  const first = step.find((one) => one.kind === "catchUp" && one.who === who && one.resource === resource);
  const replaced = events
    .filter(({ old, object }) => isReplaced(old, object))
    .map(
      ({ object }): Line => [`gets the deletion and the new creation of ${nameOf(object)} as one update`, WEIGHT.turn],
    );
  if (first !== event && !isList) return replaced;
  return [[isList ? `lists ${resource} again` : `gets late events of ${resource}`, WEIGHT.change], ...replaced];
}

/** For a page: the line of the user's code that has made a request, and the part that gets it. */
function pageFieldsOf(event: StepEvent): Pick<NarratedLine, "source" | "target"> {
  if (callers.places === null || (event.kind !== "request" && event.kind !== "read")) return {};
  const request = event.kind === "read" ? event.read : event.request;
  const [, file, line] = /^(.*?):(\d+)/.exec(callers.places.get(request) ?? "") ?? [];
  return {
    ...(file !== undefined && { source: { name: "", file, line: Number(line) } }),
    ...(event.kind === "request" && { target: request.kind === "call" ? request.service : CLUSTER }),
  };
}

/** Returns the queue and the memory of each reconciler, the cluster's objects, and the services. */
const userViewOf = memoized(({ store, services, processes }: State) => {
  const reconcilers = Object.entries(processes).map(([who, { status, task, queue, requeues, memory, lags }]) => {
    const lists = { queue, requeues: requeues.map(({ key }) => key), staleCaches: Object.keys(lags) };
    const filled = Object.entries({ ...lists, memory }).filter(([, value]) => Object.keys(value).length > 0);
    return [who, { status, ...(task && { reconciles: task.key }), ...Object.fromEntries(filled) }];
  });
  return { ...Object.fromEntries(reconcilers), [CLUSTER]: { tables: store.tables }, ...services };
});

/** Says what each reconciler does once nothing changes any more. */
function restOf({ state }: Playback, access: Access): readonly NarratedLine[] {
  return Object.entries(state.processes).map(([who, { requeues, task }]) => {
    const failing = requeues.find(({ error }) => error !== null);
    const key = failing?.key ?? requeues[0]?.key ?? task?.key;
    const effect = requeues[0]?.isRegular ? "only renews timestamps" : "changes nothing";
    const repeating = failing ? `keeps failing: ${failing.error}` : `is repeated, and ${effect}`;
    const what =
      key === undefined ? "is idle: no key is queued" : `the reconcile of ${phrases.quoteKey(key)} ${repeating}`;
    return { who, what, weight: WEIGHT.turn, about: [], access };
  });
}
