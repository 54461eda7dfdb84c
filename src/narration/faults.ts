import type { MachineTypes, Micros } from "../../models/kernel/index.ts";
import type { Fault } from "../simulator/faults.ts";
import type { TraceEntry, TraceEvent } from "../simulator/trace.ts";
import { type NarratedLine, WEIGHT } from "./narrator.ts";
import { formatMicros, joinNames } from "./text.ts";

/** The actor of lines about faults and the phases of a run, which no process causes. */
export const SCENARIO_ACTOR = "";

/** The first word of a line about a fault. */
export const FAULT_LABEL = "FAULT";

/** The first word of the line about a violation. */
export const VIOLATED_LABEL = "VIOLATED";

type FaultTold = Extract<TraceEvent<MachineTypes>, { readonly kind: "fault" | "faultEnds" }>;

/** Describes what the simulator does: faults, starts and deaths of processes, and the phases of a run. */
export function narrateWorldEvent({ what, process, text, atUs }: TraceEntry): NarratedLine | null {
  switch (what.kind) {
    case "fault":
      return { ...ofFault(what, strikes(what)), ...togetherWith(what, atUs) };
    case "faultEnds": {
      const words = ends(what);
      return words === null ? null : ofFault(what, words);
    }
    case "words": {
      const words = text().trim();
      const verdict = /^violated (.*)$/s.exec(words)?.[1];
      if (verdict !== undefined)
        return { who: SCENARIO_ACTOR, what: `${VIOLATED_LABEL} ${verdict}`, weight: WEIGHT.turn, about: [] };
      const missed = /^fault (\w+ finds nothing to strike)$/.exec(words)?.[1];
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

/** Whether a process ends here, and loses its memory. */
export function isProcessExit({ what, process, text }: TraceEntry): boolean {
  return what.kind === "words" && process?.status === "down" && /^(power lost|killed$|stops: )/.test(text().trim());
}

/** Whether a process starts here. */
export function isProcessStart({ what, text }: TraceEntry): boolean {
  return what.kind === "words" && text().trim() === "boot";
}

/** A fault of the network is often many at once, one for each link. */
function togetherWith({ fault: { kind } }: FaultTold, atUs: Micros): Pick<NarratedLine, "alike"> {
  return kind === "link" || kind === "clog" || kind === "refuse" ? { alike: `${FAULT_LABEL} ${kind} ${atUs}` } : {};
}

function weightOf(words: string): NarratedLine["weight"] {
  // Every message to a process that is down gives such a line.
  if (/ finds it (down|dead)$/.test(words)) return WEIGHT.plumbing;
  if (words === "heal") return WEIGHT.change;
  // The line of the fault already says this.
  if (/^(paused$|killed$|power lost)/.test(words)) return WEIGHT.detail;
  return /^operation /.test(words) ? WEIGHT.detail : WEIGHT.turn;
}

function ofFault({ targets, others }: FaultTold, what: string): NarratedLine {
  const weight = what.startsWith(FAULT_LABEL) ? WEIGHT.turn : WEIGHT.change;
  return { who: SCENARIO_ACTOR, what, weight, about: others.length > 3 ? targets : [...targets, ...others] };
}

function strikes({ fault, targets, others }: FaultTold): string {
  const whom = joinNames(targets, 4);
  switch (fault.kind) {
    case "crash":
      return `${FAULT_LABEL} power failure on ${whom}'s host for ${lasting(fault.downMs)}${fault.torn ? ", in the middle of a write" : ""}`;
    case "kill":
      return `${FAULT_LABEL} ${whom} is killed, and stays down for ${lasting(fault.downMs)}`;
    case "pause":
      return `${FAULT_LABEL} ${whom} is paused for ${lasting(fault.durationMs)}`;
    case "slow":
      return `${FAULT_LABEL} ${whom} is slow for ${lasting(fault.durationMs)}: each step takes ${formatMicros(fault.stepUs)}`;
    case "partition": {
      const how = { both: "cut off from", in: "cannot hear", out: "cannot be heard by" }[fault.direction];
      return `${FAULT_LABEL} network: ${whom} ${how} ${joinNames(others, 4)} for ${lasting(fault.durationMs)}`;
    }
    case "partial": {
      const groups = fault.groups.map((group) => group.join(" and ")).join("; ");
      return `${FAULT_LABEL} network: messages pass only within groups for ${lasting(fault.durationMs)}: ${groups}`;
    }
    case "refuse":
      return `${FAULT_LABEL} network: connections from ${whom} to ${joinNames(others, 4)} are refused for ${lasting(fault.durationMs)}`;
    case "link":
      return `${FAULT_LABEL} network from ${whom} to ${joinNames(others, 4)}: ${noiseOf(fault)} for ${lasting(fault.durationMs)}`;
    case "clog": {
      const held = fault.messages === undefined ? "all messages are" : `${fault.messages.join(", ")} is`;
      return `${FAULT_LABEL} network from ${whom} to ${joinNames(others, 4)}: ${held} held up for ${lasting(fault.durationMs)}`;
    }
    case "storm":
      return `${FAULT_LABEL} the whole network: ${noiseOf(fault)} for ${lasting(fault.durationMs)}`;
    case "slowDisk":
      return `${FAULT_LABEL} ${whom}'s disk is slow for ${lasting(fault.durationMs)}: each fsync takes ${fault.syncMs} ms longer`;
    case "hungDisk":
      return `${FAULT_LABEL} no fsync of ${whom} returns for ${lasting(fault.durationMs)}`;
    case "crashByFile":
      return `${FAULT_LABEL} power failure on ${whom}'s host for ${lasting(fault.downMs)}; each file loses some of its unsynced writes`;
    case "fullDisk":
      return `${FAULT_LABEL} ${whom}'s disk is full for ${lasting(fault.durationMs)}`;
    case "corrupt":
      return `${FAULT_LABEL} a record on ${whom}'s disk is corrupted`;
    case "clockRate":
      return `${FAULT_LABEL} ${whom}'s clock runs at ${fault.rate} times its normal speed for ${lasting(fault.durationMs)}`;
    case "clockJump":
      return `${FAULT_LABEL} ${whom}'s clock jumps by ${fault.byMs} ms`;
  }
}

/** Describes the end of a fault. Null if the processes have a line of their own for it, such as `starts`. */
function ends({ fault, targets, others }: FaultTold): string | null {
  switch (fault.kind) {
    case "crash":
    case "crashByFile":
    case "kill":
    case "pause":
    case "corrupt":
    case "clockJump":
      return null;
    case "partition":
      return `${joinNames(targets, 4)} and ${joinNames(others, 4)} are connected again`;
    case "link":
    case "clog":
    case "refuse":
      return `the network from ${joinNames(targets, 4)} to ${joinNames(others, 4)} is normal again`;
    case "partial":
      return `messages pass between all of ${joinNames(targets, 4)} again`;
    case "storm":
      return "the network is normal again";
    case "slow":
    case "slowDisk":
    case "hungDisk":
    case "fullDisk":
    case "clockRate":
      return `${joinNames(targets, 4)} works normally again`;
  }
}

function lasting(ms: number): string {
  if (ms === 0) return "a moment";
  return formatMicros(ms * 1000);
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
