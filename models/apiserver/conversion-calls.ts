/** Calls conversion webhooks. As with admission webhooks, another process performs the call for the server. */
import { emptyOrderedMap, mapSet } from "../kernel/index.ts";
import type { ApiRequest, ApiWatchRequest, ReviewCall, Status } from "../machinery/api.ts";
import { uidFrom } from "../machinery/hash.ts";
import type { KubeObject } from "../machinery/kinds/index.ts";
import { serviceFailure } from "./admission/dynamic/services.ts";
import type { Conversion } from "./conversions.ts";
import { NOT_CONVERTED } from "./kinds/custom/client-config.ts";
import {
  type ConversionTask,
  conversionReview,
  conversionService,
  convertedBy,
  hasWebhook,
} from "./kinds/custom/conversion.ts";
import type { Definition } from "./kinds/custom/schema.ts";
import { plainFailure } from "./rest/answers.ts";
import type { ServerTurn } from "./turn.ts";

/** The timeout of a conversion webhook call (apiserver pkg/util/webhook, defaultRequestTimeout). */
const TIMEOUT_SECONDS = 30;

/**
 * Returns the CustomResourceDefinition that is used to convert the objects of a request, or undefined if the request
 * takes the objects as they are stored.
 */
export function definitionFor(turn: ServerTurn, request: ApiRequest | ApiWatchRequest): KubeObject | undefined {
  return request.apiVersion === undefined ? undefined : turn.definitionOf(request.resource);
}

/**
 * Returns the webhook call that converts a batch of custom resource objects to another API version. If the conversion
 * webhook cannot be called, returns the error status for the request that needs it. A webhook behind a Service reaches
 * this function only if the Service has an external name or leads to a simulated program, because `definitionOf`
 * disables all others.
 */
export function callFor(turn: ServerTurn, task: ConversionTask): ReviewCall | Status {
  if (turn.state.config.webhooks === undefined)
    return plainFailure(convertedBy(task, "", { kind: "failed", message: "this cluster calls no webhooks" }) as string);
  const { metadata, spec } = task.definition as Definition;
  const { url, service, caBundle } = spec.conversion?.webhook?.clientConfig ?? {};
  return {
    name: metadata.name,
    timeoutSeconds: TIMEOUT_SECONDS,
    ...(caBundle === undefined ? {} : { caBundle }),
    url: (service === undefined ? url : turn.urlBehind(service)) ?? "",
  };
}

/**
 * Returns the warnings for a client whose response would have needed a conversion webhook that the server does not
 * call.
 *
 * @param objects the objects of the response, as they are stored
 */
export function skippedConversionWarnings(
  turn: ServerTurn,
  definition: KubeObject,
  objects: readonly KubeObject[],
  apiVersion: string,
): readonly string[] {
  const service = hasWebhook(definition) ? undefined : conversionService(definition);
  if (service === undefined || objects.every((object) => object.apiVersion === apiVersion)) return [];
  const unreachable = serviceFailure(turn.cachedObjects(), service, TIMEOUT_SECONDS);
  const inReality = unreachable === null ? [] : [`seatrial: a real cluster would answer 500: ${unreachable}`];
  return [`seatrial: ${NOT_CONVERTED}`, ...inReality];
}

/**
 * Calls a conversion webhook for objects that are converted outside a request's own processing, such as those of a
 * finished response or of watch events. Records the conversion as pending. Returns null, or an error status if the
 * webhook cannot be called.
 */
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
