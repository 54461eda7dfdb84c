/** Words the last line of a story, which names one line of the code. It says what happened there, and blames nothing. */
import type { Frame } from "../../engine/narration/frames.ts";
import type { Waiter } from "../../engine/narration/narrator.ts";
import { type FieldRead, overlaps } from "../../engine/narration/state-changes.ts";
import { truncate } from "../../engine/narration/text.ts";
import type { Places } from "./places.ts";
import type { StoryLine } from "./story.ts";
import { originOfChange } from "./value-origin.ts";
import type { StepPart, WorkLog } from "./work-log.ts";

/** A sentence that the file and the line of `frame` complete. */
export interface Conclusion {
  readonly text: string;
  readonly frame: Frame;
}

const VERBS: Readonly<Record<string, string>> = { send: "sends its message", reply: "answers", persist: "writes" };

/** For a model: the origin of a value that the property concerns, or else the step's last rule or effect. */
export function concludeStep(
  part: StepPart,
  concerned: readonly string[],
  work: WorkLog,
  places: Places,
): Conclusion | undefined {
  const { step, span } = part;
  const origin = originOfChange(step, concerned);
  if (origin !== null) {
    const { field, value, frame } = origin;
    // A string might be a secret.
    const change = typeof value === "number" ? `sets ${field} to ${value}, which` : `sets ${field} to the value that`;
    return { text: `The decisive step ${change} ${frame.name} returns at`, frame };
  }
  const rules = [...(work.on(step.process.id, span)?.rules.values() ?? [])];
  const rule = rules.findLast((one) => one.step.number <= step.number);
  const ruleFrame = rule && places.frameOf(rule);
  if (ruleFrame && rule.step === step)
    return { text: "The last rule that the decisive step applies is at", frame: ruleFrame };
  // The effects of a controller are all sent by the same shared code, so its last rule says more.
  if (ruleFrame && span.worker !== "")
    return { text: `Before the decisive step, ${span.worker} last applied the rule at`, frame: ruleFrame };
  for (const [effect, { kind }] of [...step.effects.entries()].reverse()) {
    const frame = kind in VERBS ? places.frameOf({ step, effect }) : undefined;
    if (frame !== undefined) return { text: `The decisive step ${VERBS[kind]} at`, frame };
  }
  return undefined;
}

/** For a liveness property of a model: the last rule of the component that should act. */
export function concludeWaiting(waiter: Waiter, work: WorkLog, places: Places): Conclusion | undefined {
  const rule = [...(work.on(waiter.process, waiter)?.rules.values() ?? [])].at(-1);
  const frame = rule && places.frameOf(rule);
  return frame && { text: `${waiter.worker || waiter.process} last applied a rule to ${waiter.object} at`, frame };
}

/**
 * Concludes from the lines of a story: a change of a field that the property reads in the decisive step, or else that
 * step's last line, or else the last such change. Any other line would be unrelated to the violation.
 */
export function concludeLines(
  story: readonly StoryLine[],
  isProgram: boolean,
  isStall: boolean,
): Conclusion | undefined {
  const lines = story.filter(({ source }) => source !== undefined);
  const decisive = lines.filter(({ isDecisive }) => isDecisive);
  const earlier = decisive.length === 0 && !isProgram ? concludeRestart(story) : undefined;
  if (earlier !== undefined) return earlier;
  const changes = lines.filter(({ read }) => read);
  const lastChange = (isStall ? changes.toSorted((a, b) => (b.rank ?? 0) - (a.rank ?? 0)) : changes).at(-1);
  // A stall may begin with a step that is right, such as the arrival of a request.
  const others = isStall ? (lastChange ?? decisive.at(-1)) : (decisive.at(-1) ?? lastChange);
  const line = decisive.findLast(({ read }) => read) ?? others;
  if (line === undefined) return undefined;
  const field = line.read && truncate(line.read[0] || "its state", 40);
  // Of a program, only the lines that have run are known, and not the one that has assigned a field.
  const text = line.isDecisive
    ? `The decisive ${isProgram ? "step ends at" : field ? `step changes ${field} at` : "event comes from"}`
    : `The last change of ${field} in ${line.who} ${isProgram ? "is in a step that ends at" : "comes from"}`;
  return { text, frame: line.source! };
}

/** A restart changes a field without any line of the user's code, so this names the field's last assignment. */
function concludeRestart(story: readonly StoryLine[]): Conclusion | undefined {
  const lost = story.findLast(({ isDecisive, read }) => isDecisive && read);
  const field = lost?.read?.[0];
  const frame = story.findLast(({ who, read, source }) => who === lost?.who && read?.[0] === field && source)?.source;
  if (!field || frame === undefined) return undefined;
  return {
    text: `The decisive step changes ${truncate(field, 40)} in ${lost.who}, whose earlier value was assigned at`,
    frame,
  };
}

/** Returns the changed fields of a line that the property reads, or undefined if there are none. */
export function readChangesOf({ who, changed = [] }: StoryLine, reads: readonly FieldRead[]): string[] | undefined {
  const paths = changed.filter((one) => reads.some(({ process, path }) => process === who && overlaps(path, one)));
  return paths.length === 0 ? undefined : paths;
}
