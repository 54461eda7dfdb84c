/** Calls of conversion webhooks. They go the way of admission webhooks: another process makes them. */
import { emptyOrderedMap, mapSet } from "../kernel/index.ts";
import type { ApiRequest, ApiWatchRequest, ReviewCall, Status } from "../machinery/api.ts";
import { uidFrom } from "../machinery/hash.ts";
import type { KubeObject } from "../machinery/kinds/index.ts";
import { failure } from "../machinery/status.ts";
import type { Conversion } from "./conversions.ts";
import { type ConversionTask, conversionReview, convertedBy } from "./kinds/custom/conversion.ts";
import type { Definition } from "./kinds/custom/schema.ts";
import type { ServerTurn } from "./turn.ts";

/** apiserver pkg/util/webhook, defaultRequestTimeout. */
const TIMEOUT_SECONDS = 30;

/** The definition by which the objects of a request are converted. Undefined: the request takes them as they are stored. */
export function definitionFor(turn: ServerTurn, request: ApiRequest | ApiWatchRequest): KubeObject | undefined {
  return request.apiVersion === undefined ? undefined : turn.definitionOf(request.resource);
}

export function conversionFailure(message: string): Status {
  return failure("", 500, message);
}

/** How the webhook of a task is called, or the answer to a request that needs it if it cannot be. */
export function callFor(turn: ServerTurn, task: ConversionTask): ReviewCall | Status {
  const { metadata, spec } = task.definition as Definition;
  const { url, caBundle } = spec.conversion?.webhook?.clientConfig ?? {};
  const call =
    turn.state.config.webhooks === undefined || url === undefined
      ? "this cluster calls no webhooks"
      : { name: metadata.name, url, timeoutSeconds: TIMEOUT_SECONDS, ...(caBundle === undefined ? {} : { caBundle }) };
  if (typeof call !== "string") return call;
  return conversionFailure(convertedBy(task, "", { kind: "failed", message: call }) as string);
}

/** Calls a webhook for something that is no part of a request in flight. Returns null, or why it cannot be called. */
export function startConversion(turn: ServerTurn, conversion: Conversion): Status | null {
  const call = callFor(turn, conversion);
  if ("code" in call) return call;
  const { state } = turn;
  const id = turn.newId();
  state.conversions = mapSet(state.conversions ?? emptyOrderedMap(), id, conversion);
  const review = conversionReview(conversion, uidFrom(id));
  turn.send(state.config.webhooks!, { kind: "apiReview", id, flight: "", call, review });
  return null;
}
