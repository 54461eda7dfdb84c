import type { ConnectionMessage } from "../../../models/kernel/index.ts";
import type { StoreMessage } from "../../../models/store/types.ts";

/**
 * Returns the `connectionRefused` message that a client gets for a message to a store member that is down. Returns null
 * for messages from other members, which notice the failure through their own timeouts.
 */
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
