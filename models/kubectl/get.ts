import { listRequest } from "../machinery/client/requests.ts";
import { ask, type CommandRules, finished, type Outcome } from "./outcome.ts";
import type { Command } from "./types.ts";

type Get = Extract<Command, { readonly kind: "get" }>;

/**
 * The rules of `kubectl get`, which lists objects page by page until the last one. The command fails if its continue
 * token expires (cli-runtime resource, FollowContinue).
 */
export const get: CommandRules<Get> = {
  begin: (command) => page(command, ""),
  answered: (command, _work, response) =>
    response.kind === "list" && response.continue !== "" ? page(command, response.continue) : finished(response),
};

function page({ resource, namespace, labelSelector, fieldSelector, chunkSize }: Get, token: string): Outcome {
  const request = listRequest(resource, { namespace, labelSelector, fieldSelector, limit: chunkSize, continue: token });
  return ask(request, { kind: "listing" });
}
