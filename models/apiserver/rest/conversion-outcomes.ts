import { mapDelete, mapGet, type RequestId } from "../../kernel/index.ts";
import type { ReviewOutcome } from "../../machinery/api.ts";
import { uidFrom } from "../../machinery/hash.ts";
import { statusResponse } from "../../machinery/status.ts";
import { eventsConverted, failWatch } from "../cacher/sending.ts";
import { conversionFailure } from "../conversion-calls.ts";
import { convertedBy } from "../kinds/custom/conversion.ts";
import type { ServerTurn } from "../turn.ts";
import { answerConverted, collectionConverted } from "./converted-answers.ts";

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
  if (typeof objects !== "string") {
    if (conversion.kind === "answer") answerConverted(turn, conversion, objects);
    else if (conversion.kind === "events") eventsConverted(turn, conversion, objects);
    else collectionConverted(turn, conversion, objects);
    return true;
  }
  const status = conversionFailure(objects);
  if (conversion.kind === "events") failWatch(turn, conversion.watchId, status);
  else if (conversion.kind === "answer")
    turn.send(conversion.client, { kind: "apiAnswer", id: conversion.id, response: statusResponse(status) });
  else {
    const flight = turn.flight(conversion.id);
    if (flight !== undefined) turn.refuse(flight, status);
  }
  return true;
}
