import type { Micros, Note } from "../kernel/index.ts";
import type { ApiRequest, ApiResponse, Status } from "../machinery/api.ts";
import { failureOf } from "../machinery/status.ts";
import type { KubectlTurn } from "./turn.ts";
import type { Command, Stage, Work } from "./types.ts";

/** The next action of a command: send a request, retry the last one, succeed or fail. */
export type Outcome =
  /** Send a request after `afterUs`. */
  | { readonly kind: "ask"; readonly request: ApiRequest; readonly stage: Stage; readonly afterUs: Micros }
  /** Repeat the last request after `config.retryUs`. */
  | { readonly kind: "again"; readonly note: Note }
  | { readonly kind: "done" }
  | { readonly kind: "failed"; readonly status: Status };

export const DONE: Outcome = { kind: "done" };

export function ask(request: ApiRequest, stage: Stage, afterUs: Micros = 0): Outcome {
  return { kind: "ask", request, stage, afterUs };
}

/** The rules for one kind of command: its first request, and what follows each answer. */
export interface CommandRules<C extends Command = Command> {
  begin(command: C, turn: KubectlTurn): Outcome;

  answered(command: C, work: Work, response: ApiResponse, turn: KubectlTurn): Outcome;
}

/** Ends the command: it has succeeded or failed, as the response says. */
export function finished(response: ApiResponse): Outcome {
  const status = failureOf(response);
  return status === null ? DONE : { kind: "failed", status };
}

/**
 * Whether to repeat a request after this error: the server was unable to handle it (client-go rest/request.go;
 * apimachinery api/errors, SuggestsClientDelay).
 */
export function isTransient(status: Status): boolean {
  switch (status.reason) {
    case "Timeout":
    case "ServerTimeout":
    case "TooManyRequests":
    case "ServiceUnavailable":
    case "InternalError":
      return true;
    default:
      return status.code >= 500;
  }
}
