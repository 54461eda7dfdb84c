/** Recognizes programs that answer each other's messages in a loop, which only the network's latency slows down. */
import type { Micros, ProcessId } from "../../models/kernel/index.ts";
import { formatCount } from "../engine/narration/numbers.ts";
import { isNetworkMessage, MESSAGE_GROUP } from "./messages/protocol.ts";
import type { ProgramTypes } from "./sandbox/node/machine.ts";

/** Heartbeats and requests seldom need a fifth of this many messages in a second. */
const RATE_MIN = 1000;
/** A shorter flood costs less than a second of CPU time, and may be a burst of useful work. */
const MESSAGES_MIN = 4000;

/** Counts the messages of one run. It uses only virtual time, so its result is the same on every machine. */
export class MessageFlood {
  /** The current second of the run, and its messages by their description. */
  #second = 0;
  readonly #recent = new Map<string, number>();
  #recentCount = 0;
  /** The messages of all seconds with a flood. */
  readonly #flooding = new Map<string, number>();
  #floodingCount = 0;

  add(from: ProcessId, to: ProcessId, message: ProgramTypes["message"], nowUs: Micros): void {
    const second = Math.floor(nowUs / 1e6);
    if (second !== this.#second) {
      this.#second = second;
      this.#recent.clear();
      this.#recentCount = 0;
    }
    const name = describe(from, to, message);
    this.#recent.set(name, (this.#recent.get(name) ?? 0) + 1);
    if (++this.#recentCount < RATE_MIN) return;
    for (const [one, count] of this.#recent) {
      this.#flooding.set(one, (this.#flooding.get(one) ?? 0) + count);
      this.#floodingCount += count;
    }
    this.#recent.clear();
  }

  /** Describes the flood, or returns null if there has been none. */
  explain(): string | null {
    if (this.#floodingCount < MESSAGES_MIN) return null;
    const [name] = [...this.#flooding].reduce((most, one) => (one[1] > most[1] ? one : most));
    return `the programs send over ${formatCount(RATE_MIN)} messages per simulated second, most often ${name}; they may answer each other in a loop without a timer`;
  }
}

function describe(from: ProcessId, to: ProcessId, message: ProgramTypes["message"]): string {
  const type = isNetworkMessage(message) ? message.kind.slice(MESSAGE_GROUP.length + 1) : "";
  return type || `between ${[from, to].sort().join(" and ")}`;
}
