import type { MachineTypes } from "../../../models/kernel/index.ts";
import { durationMsOf, type Fault } from "../simulator/faults.ts";
import type { TraceEntry, TraceEvent } from "../simulator/trace.ts";
import { type NarratedLine, WEIGHT, type Weight } from "./narrator.ts";
import { formatMicros, joinNames } from "./text.ts";

/** The actor of lines about faults and the phases of a run, which no process causes. */
export const SCENARIO_ACTOR = "";

/** The first word of a line about a fault. */
export const FAULT_LABEL = "FAULT";

/** The first word of the line about a violation. */
export const VIOLATED_LABEL = "VIOLATED";

type FaultEvent = Extract<TraceEvent<MachineTypes>, { readonly kind: "fault" | "faultEnds" }>;

/** Describes what the simulator does: faults, starts and deaths of processes, and the phases of a run. */
export function narrateWorldEvent({ what, process, text, atUs }: TraceEntry): NarratedLine | null {
  switch (what.kind) {
    case "fault": {
      const line = faultLine(what, `${FAULT_LABEL} ${describeFault(what)[0]}`, WEIGHT.turn);
      const { kind } = what.fault;
      // Mark simultaneous faults on links as alike, because one network fault often consists of one fault per link.
      const isOfLink = kind === "link" || kind === "clog" || kind === "refuse";
      return isOfLink ? { ...line, alike: `${FAULT_LABEL} ${kind} ${atUs}` } : line;
    }
    case "faultEnds": {
      const [, end] = describeFault(what);
      return end === undefined ? null : faultLine(what, end, WEIGHT.change);
    }
    case "words": {
      const words = text().trim();
      const verdict = /^violated (.*)$/s.exec(words)?.[1];
      if (verdict !== undefined)
        return { who: SCENARIO_ACTOR, what: `${VIOLATED_LABEL} ${verdict}`, weight: WEIGHT.turn, about: [] };
      const missed = /^fault (\w+ finds no target)$/.exec(words)?.[1];
      if (missed !== undefined)
        return { who: SCENARIO_ACTOR, what: `${FAULT_LABEL} ${missed}`, weight: WEIGHT.detail, about: [] };
      const isBoot = words === "boot";
      return {
        who: process?.id ?? SCENARIO_ACTOR,
        what: isBoot ? "starts" : words === "heal" ? "all faults end, and processes start again" : words,
        weight: isBoot && atUs === 0 ? WEIGHT.detail : weightOf(words),
        about: [],
      };
    }
    default:
      return null;
  }
}

/** Whether a trace entry records that a process exited or crashed, and so lost its memory. */
export function isProcessExit({ what, process, text }: TraceEntry): boolean {
  return (
    what.kind === "words" &&
    process?.status === "down" &&
    /^(power lost|killed$|stops: |exits|gets SIGKILL)/.test(text().trim())
  );
}

/** Whether a trace entry records the start of a process. */
export function isProcessStart({ what, text }: TraceEntry): boolean {
  return what.kind === "words" && text().trim() === "boot";
}

function weightOf(words: string): Weight {
  // Give these lines the lowest weight, because every message to a process that is down produces one.
  if (/ finds it (down|dead)$/.test(words)) return WEIGHT.plumbing;
  if (words === "heal") return WEIGHT.change;
  // Give these lines a low weight, because the line about the fault already says the same.
  if (/^(paused$|killed$|power lost)/.test(words)) return WEIGHT.detail;
  return /^operation /.test(words) ? WEIGHT.detail : WEIGHT.turn;
}

function faultLine({ targets, others }: FaultEvent, what: string, weight: Weight): NarratedLine {
  return { who: SCENARIO_ACTOR, what, weight, about: others.length > 3 ? targets : [...targets, ...others] };
}

/**
 * Returns the texts for the start and the end of a fault. There is no end text if the affected processes get their own
 * line, such as `starts`.
 */
function describeFault({ fault, targets, others }: FaultEvent): readonly [start: string, end?: string] {
  const [target, other] = [joinNames(targets, 4), joinNames(others, 4)];
  const ms = durationMsOf(fault) ?? 0;
  const time = ms === 0 ? "a moment" : formatMicros(ms * 1000);
  const link = `network from ${target} to ${other}`;
  const [linkHealed, healed] = [`the ${link} is normal again`, `${target} works normally again`];
  switch (fault.kind) {
    case "crash":
      return [`power failure on ${target}'s host for ${time}${fault.torn ? ", in the middle of a write" : ""}`];
    case "crashByFile":
      return [`power failure on ${target}'s host for ${time}; each file loses some of its unsynced writes`];
    case "kill":
      return [`${target} is killed, and stays down for ${time}`];
    case "pause":
      return [`${target} is paused for ${time}`];
    case "slow":
      return [`${target} is slow for ${time}: each step takes ${formatMicros(fault.stepUs)}`, healed];
    case "partition": {
      const how = { both: "cut off from", in: "cannot hear", out: "cannot be heard by" }[fault.direction];
      return [`network: ${target} ${how} ${other} for ${time}`, `${target} and ${other} are connected again`];
    }
    case "partial": {
      const groups = fault.groups.map((group) => group.join(" and ")).join("; ");
      const start = `network: messages pass only within groups for ${time}: ${groups}`;
      return [start, `messages pass between all of ${target} again`];
    }
    case "refuse":
      return [`network: connections from ${target} to ${other} are refused for ${time}`, linkHealed];
    case "link":
      return [`${link}: ${noiseOf(fault)} for ${time}`, linkHealed];
    case "clog": {
      const held = fault.messages === undefined ? "all messages are" : `${fault.messages.join(", ")} is`;
      return [`${link}: ${held} held up for ${time}`, linkHealed];
    }
    case "storm":
      return [`the whole network: ${noiseOf(fault)} for ${time}`, "the network is normal again"];
    case "slowDisk":
      return [`${target}'s disk is slow for ${time}: each fsync takes ${fault.syncMs} ms longer`, healed];
    case "hungDisk":
      return [`no fsync of ${target} returns for ${time}`, healed];
    case "fullDisk":
      return [`${target}'s disk is full for ${time}`, healed];
    case "corrupt":
      return [`a record on ${target}'s disk is corrupted`];
    case "clockRate":
      return [`${target}'s clock runs at ${fault.rate} times its normal speed for ${time}`, healed];
    case "clockJump":
      return [`${target}'s clock jumps by ${fault.byMs} ms`];
    case "terminate":
      return [`${target} is restarted, with ${formatMicros(fault.graceMs * 1000)} to shut down`];
    case "rollingRestart":
      return [`rolling restart of ${target}, each with ${formatMicros(fault.graceMs * 1000)} to shut down`];
  }
}

function noiseOf(noise: Omit<Extract<Fault, { kind: "storm" }>, "kind">): string {
  const parts: string[] = [];
  const percent = (rate: number) => `${Number((rate * 100).toFixed(1))} %`;
  if (noise.loss) parts.push(`${percent(noise.loss)} lost`);
  if (noise.duplicate) parts.push(`${percent(noise.duplicate)} duplicated`);
  if (noise.reorder) parts.push(`${percent(noise.reorder)} reordered`);
  if (noise.delayMs) parts.push(`${noise.delayMs} ms late`);
  return parts.length === 0 ? "no change" : parts.join(", ");
}
