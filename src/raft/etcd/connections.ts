import type { ConnectionMessage } from "../../../models/kernel/index.ts";
import type { StoreMessage } from "../../../models/store/types.ts";

/** The answer to a client if the store member is down. Members get none, and notice by their own timeouts. */
export function storeRefusal(message: StoreMessage): ConnectionMessage | null {
  switch (message.kind) {
    case "call":
      return { kind: "connectionRefused", id: message.id };
    case "watchCreate":
    case "watchProgress":
    case "watchAck":
      return { kind: "connectionRefused", id: message.watchId };
    default:
      return null;
  }
}

/** The message to a client when the process at the other end of its connection ends. */
export const CONNECTION_RESET: ConnectionMessage = { kind: "connectionReset" };
