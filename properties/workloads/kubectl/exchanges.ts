import type { Stage } from "../../../models/kubectl/types.ts";
import type { ApiRequest, ApiResponse } from "../../../models/machinery/api.ts";
import type { Json, KubeObject } from "../../../models/machinery/kinds/index.ts";
import { mergePatch, strategicMergePatch } from "../../../models/machinery/patch.ts";

/** A request of a command that has been answered. */
export interface Exchange {
  readonly stage: Stage;
  readonly request: ApiRequest;
  readonly response: ApiResponse;
}

export function objectIn(exchange: Exchange | undefined): KubeObject | undefined {
  return exchange?.response.kind === "object" ? exchange.response.object : undefined;
}

export function itemsIn(exchange: Exchange | undefined): readonly KubeObject[] | undefined {
  return exchange?.response.kind === "list" ? exchange.response.items : undefined;
}

/** Returns the reason for which the API has refused a request, or null if it has not. */
export function refusalIn({ response }: Exchange): string | null {
  return response.kind === "status" && response.status.status !== "Success" ? response.status.reason : null;
}

/**
 * Reconstructs the edit that a kubectl command has made from its API requests. Returns the object that the command read
 * last, and the result of applying its last request to that object, without the server's own changes.
 */
export function editOf<O extends KubeObject>(exchanges: readonly Exchange[]): { read?: O; result?: O } {
  const read = objectIn(exchanges.findLast(({ request }) => request.verb === "get")) as O | undefined;
  const { request } = exchanges.at(-1)!;
  if (request.verb === "create") return { result: request.object as O };
  if (read === undefined) return {};
  if (request.verb === "update") return { read, result: request.object as O };
  if (request.verb !== "patch") return { read, result: read };
  const apply = request.type === "strategic" ? strategicMergePatch : mergePatch;
  return { read, result: apply(read as unknown as Json, request.patch) as unknown as O };
}
