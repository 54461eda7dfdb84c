/** Histories that record only the outcomes of their calls, as Elle accepts them for transactions. */
import { type EventStream, isHistoryError } from "./events.ts";

export function hasInvocations(events: EventStream): boolean {
  for (const event of events) if (!isHistoryError(event) && event.type === "invoke") return true;
  return false;
}

/**
 * Puts an invocation before each completion. The calls then seem to have run one after the other, so the caller must
 * draw no conclusion from their order in time.
 */
export function* withInvocations(events: EventStream): EventStream {
  for (const event of events) {
    if (isHistoryError(event)) yield event;
    else {
      yield { ...event, time: null, type: "invoke" };
      yield { ...event, time: null };
    }
  }
}
