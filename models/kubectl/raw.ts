/** Commands that send one request of the API as it is given. */
import { currentServer, nextId } from "../machinery/client/calls.ts";
import { ask, type CommandRules, DONE, finished } from "./outcome.ts";
import type { Command } from "./types.ts";

/** The suffix of the ID of a watch that a `raw` command has started. No informer reads such a watch. */
const PRINTED = "/printed";

/**
 * The rules of the `raw` command, which sends one API request unchanged. A watch runs in the background until the
 * server ends it, so its command completes at once.
 */
export const raw: CommandRules<Extract<Command, { readonly kind: "raw" }>> = {
  begin({ request }, turn) {
    if (request.verb !== "watch") return ask(request, { kind: "writing" });
    const watchId = `${nextId(turn.api)}${PRINTED}`;
    turn.send(currentServer(turn.api), { kind: "apiWatch", watchId, user: turn.config.api.user, request });
    return DONE;
  },
  answered: (_, __, response) => finished(response),
};

/**
 * Whether a message belongs to a watch that a `raw` command has started. The API client does not know such a watch, and
 * would stop it if it got the message.
 */
export function isPrinted(message: object): boolean {
  return "watchId" in message && String(message.watchId).endsWith(PRINTED);
}
