/** Commands that send one request of the API as it is given. */
import { currentServer, nextId } from "../machinery/client/calls.ts";
import { ask, type CommandRules, DONE, finished } from "./outcome.ts";
import type { Command } from "./types.ts";

/** The end of the id of a watch that no informer reads. */
const PRINTED = "/printed";

/** A watch runs in the background until the server ends it, so its command ends at once. */
export const raw: CommandRules<Extract<Command, { readonly kind: "raw" }>> = {
  begin({ request }, turn) {
    if (request.verb !== "watch") return ask(request, { kind: "writing" });
    const watchId = `${nextId(turn.api)}${PRINTED}`;
    turn.send(currentServer(turn.api), { kind: "apiWatch", watchId, user: turn.config.api.user, request });
    return DONE;
  },
  answered: (_, __, response) => finished(response),
};

/** Whether a message belongs to such a watch. The client of the API would stop it, because it does not know it. */
export function isPrinted(message: object): boolean {
  return "watchId" in message && String(message.watchId).endsWith(PRINTED);
}
