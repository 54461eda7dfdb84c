/** Gives clients the objects of a custom resource in the version that they have asked for. */
import { mapGet, type RequestId } from "../../kernel/index.ts";
import type { ApiRequest, ApiResponse, Selection } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { statusResponse } from "../../machinery/status.ts";
import { isSelectedAfterConversion, needsConversionToSelect } from "../cacher/selection.ts";
import { definitionFor, skippedConversionWarnings, startConversion } from "../conversion-calls.ts";
import type { Conversion } from "../conversions.ts";
import { convertedAtOnce, fromStorage } from "../kinds/custom/conversion.ts";
import type { CallOutcome } from "../storage/calls.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { flightAnswered } from "./handler.ts";
import { scaleOf } from "./scale.ts";

type Answering = Extract<Conversion, { readonly kind: "answer" }>;
type Collecting = Extract<Conversion, { readonly kind: "collection" }>;

/**
 * Sends the response of a finished request to its client. Custom resource objects in it are first converted to the
 * requested API version, so the response may have to wait for a conversion webhook.
 */
export function convertAnswer(turn: ServerTurn, { client, id, request }: Flight, response: ApiResponse): void {
  const definition = definitionFor(turn, request);
  const stored = response.kind === "list" ? response.items : response.kind === "object" ? [response.object] : [];
  if (definition === undefined || (stored[0]?.kind === "Scale" && isOfScale(request))) {
    turn.send(client, { kind: "apiAnswer", id, response });
    return;
  }
  const objects = stored.map((object) => fromStorage(definition, object));
  const apiVersion = request.apiVersion!;
  const skipped = skippedConversionWarnings(turn, definition, objects, apiVersion);
  const told = skipped.length === 0 ? response : { ...response, warnings: [...(response.warnings ?? []), ...skipped] };
  const conversion: Answering = {
    kind: "answer",
    definition,
    apiVersion,
    objects,
    client,
    id,
    request,
    response: told,
  };
  const ready = convertedAtOnce(definition, objects, apiVersion);
  const refused = ready === null ? startConversion(turn, conversion) : null;
  if (ready !== null) answerConverted(turn, conversion, ready);
  else if (refused !== null) turn.send(client, { kind: "apiAnswer", id, response: statusResponse(refused) });
}

function isOfScale(request: ApiRequest): boolean {
  return "subresource" in request && request.subresource === "scale";
}

export function answerConverted(turn: ServerTurn, conversion: Answering, objects: readonly KubeObject[]): void {
  const { definition, client, id, request, response } = conversion;
  const send = (answer: ApiResponse) => turn.send(client, { kind: "apiAnswer", id, response: answer });
  if (response.kind === "list") {
    const selection = request as Selection;
    const isOpen = needsConversionToSelect(definition, selection);
    send({
      ...response,
      items: isOpen ? objects.filter((one) => isSelectedAfterConversion(definition, selection, one)) : objects,
    });
  } else if (response.kind === "object") {
    const object = objects[0]!;
    send({
      ...response,
      object: isOfScale(request) ? scaleOf(object, turn.strategyFor(request.resource, object).scale) : object,
    });
  } else send(response);
}

/**
 * Passes the store's response to the request that waits for it. If the request deletes a collection and its field
 * selector needs the objects in another version, they are converted first.
 */
export function storeAnswered(turn: ServerTurn, id: RequestId, response: CallOutcome): void {
  const flight = mapGet(turn.state.flights, id);
  const definition = flight?.stage.kind === "collect" ? definitionFor(turn, flight.request) : undefined;
  if (
    definition === undefined ||
    response?.kind !== "range" ||
    !needsConversionToSelect(definition, flight!.request as Selection)
  ) {
    flightAnswered(turn, id, response);
    return;
  }
  const objects = response.kvs.map((kv) => fromStorage(definition, turn.decode(kv)));
  const apiVersion = flight!.request.apiVersion!;
  const conversion: Collecting = { kind: "collection", definition, apiVersion, objects, id, response };
  const ready = convertedAtOnce(definition, objects, apiVersion);
  const refused = ready === null ? startConversion(turn, conversion) : null;
  if (ready !== null) collectionConverted(turn, conversion, ready);
  else if (refused !== null) turn.refuse(flight!, refused);
}

export function collectionConverted(
  turn: ServerTurn,
  { definition, id, response }: Collecting,
  objects: readonly KubeObject[],
): void {
  const flight = mapGet(turn.state.flights, id);
  if (flight === undefined || response.kind !== "range") return;
  const kvs = response.kvs.filter((_, i) =>
    isSelectedAfterConversion(definition, flight.request as Selection, objects[i]!),
  );
  flightAnswered(turn, id, { ...response, kvs });
}
