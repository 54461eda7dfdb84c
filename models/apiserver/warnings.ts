/** Warnings that a client gets beside its answer (apiserver pkg/warning, endpoints/filters/warning.go). */
import type { Draft } from "../kernel/index.ts";
import type { ApiResponse } from "../machinery/api.ts";
import type { Flight } from "./types.ts";

/**
 * Adds a warning to a request. Duplicates are ignored, so a handler that runs again may repeat its warning. `flight`
 * must be the mutable copy that this step works on.
 */
export function warn(flight: Flight, text: string): void {
  const { warnings = [] } = flight;
  if (text !== "" && !warnings.includes(text)) (flight as Draft<Flight>).warnings = [...warnings, text];
}

/** The answer to a request, with the warnings that the request has collected. */
export function withWarnings({ warnings }: Flight, response: ApiResponse): ApiResponse {
  if (warnings === undefined || response.kind === "list") return response;
  return { ...response, warnings: [...new Set([...warnings, ...(response.warnings ?? [])])] };
}
