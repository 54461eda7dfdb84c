/** Gives clients the objects of a custom resource in the version that they have asked for. */
import { mapDelete, mapGet, type RequestId } from "../../kernel/index.ts";
import type { ApiRequest, ApiResponse, ReviewOutcome, Selection, Status } from "../../machinery/api.ts";
import { uidFrom } from "../../machinery/hash.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { statusResponse } from "../../machinery/status.ts";
import { isSelectedAfterConversion, needsConversionToSelect } from "../cacher/selection.ts";
import { eventsConverted, failWatch } from "../cacher/sending.ts";
import { definitionFor, skippedConversionWarnings, startConversion } from "../conversion-calls.ts";
import type { Conversion } from "../conversions.ts";
import { convertedAtOnce, convertedBy, fromStorage } from "../kinds/custom/conversion.ts";
import type { CallOutcome } from "../storage/calls.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { plainFailure } from "./answers.ts";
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
  convert(turn, { kind: "answer", definition, apiVersion, objects, client, id, request, response: told });
}

function isOfScale(request: ApiRequest): boolean {
  return "subresource" in request && request.subresource === "scale";
}

function answerConverted(turn: ServerTurn, conversion: Answering, objects: readonly KubeObject[]): void {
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
  convert(turn, { kind: "collection", definition, apiVersion, objects, id, response });
}

function collectionConverted(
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

/** Converts the objects at once if that needs no webhook, and otherwise calls the webhook. */
function convert(turn: ServerTurn, conversion: Conversion): void {
  const ready = convertedAtOnce(conversion.definition, conversion.objects, conversion.apiVersion);
  const refused = ready === null ? startConversion(turn, conversion) : null;
  if (ready !== null) conversionDone(turn, conversion, ready);
  else if (refused !== null) conversionFailed(turn, conversion, refused);
}

/**
 * Handles the outcome of a conversion webhook call for a response, a watch or a collection deletion. Returns false if
 * `id` is not such a call.
 */
export function conversionAnswered(turn: ServerTurn, id: RequestId, outcome: ReviewOutcome): boolean {
  const { conversions } = turn.state;
  const conversion = conversions === undefined ? undefined : mapGet(conversions, id);
  if (conversion === undefined) return false;
  turn.state.conversions = mapDelete(conversions!, id);
  const objects = convertedBy(conversion, uidFrom(id), outcome);
  if (typeof objects === "string") conversionFailed(turn, conversion, plainFailure(objects));
  else conversionDone(turn, conversion, objects);
  return true;
}

function conversionDone(turn: ServerTurn, conversion: Conversion, objects: readonly KubeObject[]): void {
  if (conversion.kind === "answer") answerConverted(turn, conversion, objects);
  else if (conversion.kind === "events") eventsConverted(turn, conversion, objects);
  else collectionConverted(turn, conversion, objects);
}

function conversionFailed(turn: ServerTurn, conversion: Conversion, status: Status): void {
  if (conversion.kind === "events") failWatch(turn, conversion.watchId, status);
  else if (conversion.kind === "answer")
    turn.send(conversion.client, { kind: "apiAnswer", id: conversion.id, response: statusResponse(status) });
  else {
    const flight = turn.flight(conversion.id);
    if (flight !== undefined) turn.refuse(flight, status);
  }
}
