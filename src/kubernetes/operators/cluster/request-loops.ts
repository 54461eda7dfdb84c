/**
 * Ends a run in which a program repeats a request without a pause. Only the network's latency would limit such a loop,
 * so that a virtual minute would take minutes of CPU time.
 */
import type { Micros, ProcessId } from "../../../../models/kernel/index.ts";
import type { MonitorContext } from "../../../engine/checkers/property.ts";
import { SharedMonitor, sharedByRun } from "../../../engine/checkers/shared-monitor.ts";
import { formatCount } from "../../../engine/narration/numbers.ts";
import { printable, truncate } from "../../../engine/narration/text.ts";
import { hashTexts } from "../../../engine/simulator/hash.ts";
import { isPacket, isProgram, type OperatorTypes } from "./system.ts";

/** A loop has this many repeats within {@link WINDOW_US}. A program that pauses for 5 ms never reaches that. */
const LOOP_REQUESTS = 1000;
const WINDOW_US = 5_000_000;
/**
 * A loop also has this many repeats for each distinct request in that time. A correct operator may work through many
 * objects at once, and read the same ConfigMap for each.
 */
const REPEATS_PER_DISTINCT = 10;
const REQUEST_LENGTH_MAX = 200;

const REQUEST_LINE = /^([A-Z]+ \/\S*) HTTP\/1\.1\r\n/;
const STATUS_LINE = /^HTTP\/1\.1 (\d{3})/;
/** Matches the values that clients change from one attempt to the next. */
const VARYING_VALUE = /(?<=[?&](?:resourceVersion|timeout|timeoutSeconds)=)[^&]+/g;
/** The statuses that follow from the objects, the roles or a fault. Any other may mean that the simulation lacks an API. */
const MODELLED_STATUSES = [200, 201, 202, 403, 409, 410, 422, 429, 500, 503, 504];

export interface RequestLoop {
  readonly text: string;
  /** Whether a real cluster would give the same answer, as far as its status tells. */
  readonly hasModelledAnswer: boolean;
}

/** Counts the requests of one program. */
export class RequestCounter {
  /** The request that waits for its answer, by connection. */
  readonly #waiting = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  #sinceUs: Micros = 0;

  onSent(connection: string, data: string): void {
    const request = REQUEST_LINE.exec(data)?.[1];
    if (request !== undefined) this.#waiting.set(connection, request.replace(VARYING_VALUE, "*"));
  }

  /** Takes data for the program. Returns a loop if this answer completes one. */
  onReceived(connection: string, data: string, nowUs: Micros): RequestLoop | null {
    const request = this.#waiting.get(connection);
    const status = Number(STATUS_LINE.exec(data)?.[1]);
    if (request === undefined || Number.isNaN(status)) return null;
    this.#waiting.delete(connection);
    if (nowUs - this.#sinceUs > WINDOW_US) {
      this.#counts.clear();
      this.#sinceUs = nowUs;
    }
    // Writes that change an object have different answers. The property comes-to-rest judges those.
    const isAcceptedWrite = status < 300 && !request.startsWith("GET ");
    const key = `${request} ${isAcceptedWrite ? hashTexts([data]) : status}`;
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    if (count < Math.max(LOOP_REQUESTS, REPEATS_PER_DISTINCT * this.#counts.size)) return null;
    // A 404 names the object if only that is missing, in JSON and in protobuf.
    const hasModelledAnswer = MODELLED_STATUSES.includes(status) || (status === 404 && data.includes('" not found'));
    const shown = printable(truncate(request, REQUEST_LENGTH_MAX));
    const text = `the operator repeats "${shown}" ${formatCount(count)} times within 5 s, and gets the status ${status}`;
    const doubt = ": the simulated cluster may lack that API, or its CustomResourceDefinition";
    return { text: hasModelledAnswer ? text : text + doubt, hasModelledAnswer };
  }
}

/** Watches the requests of all programs in a run. A loop leaves the run undecided, unless a listener violates a property. */
export const requestLoopsOf = sharedByRun(({ now, abandon }: MonitorContext<OperatorTypes>) => {
  const counters = new Map<ProcessId, RequestCounter>();
  const counterOf = (program: ProcessId) => counters.getOrInsertComputed(program, () => new RequestCounter());
  const listeners: ((loop: RequestLoop) => void)[] = [];
  const monitor = new SharedMonitor<OperatorTypes>({
    concerns: { messages: ["data"] },
    onSend({ id, state }, to, message) {
      if (!isPacket(message)) return;
      const { connection = "", text = "" } = message;
      if (isProgram(state)) {
        counterOf(id).onSent(connection, text);
        return;
      }
      const loop = counterOf(to).onReceived(connection, text, now());
      if (loop === null) return;
      for (const listener of listeners) listener(loop);
      abandon?.(loop.text);
    },
  });
  return { monitor, onLoop: (listener: (loop: RequestLoop) => void) => void listeners.push(listener) };
});
