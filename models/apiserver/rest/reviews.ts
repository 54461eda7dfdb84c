/**
 * Asks admission webhooks while a request is in progress. A rule that needs an answer which is not there yet ends with what to ask. When it
 * has come, the rule begins again, and finds it.
 */
import { mapGet } from "../../kernel/index.ts";
import type { ReviewCall, ReviewOutcome, Status } from "../../machinery/api.ts";
import type { Json, KubeObject } from "../../machinery/kinds/index.ts";
import {
  callOf,
  decisionOf,
  meetsConditions,
  type Operation,
  type Phase,
  reviewOf,
  webhooksFor,
} from "../admission/webhooks.ts";
import { note } from "../notes.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Flight, Review, Reviewing } from "../types.ts";
import { contextOf } from "./chain.ts";

/** What the webhooks of a phase say to a change. */
export type Reviewed =
  | { readonly kind: "passed"; readonly object: KubeObject | null }
  | { readonly kind: "refused"; readonly status: Status }
  /** This one has to be asked first. */
  | { readonly kind: "ask"; readonly ask: Asking };

/** A webhook that has to be asked about a change. */
export interface Asking {
  readonly key: string;
  readonly call: ReviewCall;
  review(id: string): Json;
}

export function reviewed(
  turn: ServerTurn,
  flight: Flight,
  phase: Phase,
  operation: Operation,
  object: KubeObject | null,
  old: KubeObject | null,
): Reviewed {
  // Without anybody who calls them, webhooks are only stored.
  if (turn.state.config.webhooks === undefined) return { kind: "passed", object };
  const context = contextOf(turn, flight);
  let current = object;
  const { request } = flight;
  const { holds } = turn.rules;
  for (const webhook of webhooksFor(context, phase, { operation, request, object, old })) {
    const change = { operation, request, object: current, old };
    if (holds !== undefined && !meetsConditions(webhook, context, change, holds)) continue;
    // An answer counts only for the version of the object for which it was given.
    const key = `${phase} ${webhook.name} ${old?.metadata.resourceVersion ?? ""}`;
    const review = flight.reviews?.find((one) => one.key === key);
    if (review === undefined)
      return { kind: "ask", ask: { key, call: callOf(webhook), review: (id) => reviewOf(context, id, change) } };
    const decision = decisionOf(webhook, phase, review.outcome, current);
    if (decision.kind === "refused") {
      turn.note(note.refusedByWebhook);
      return decision;
    }
    current = decision.object;
  }
  return { kind: "passed", object: current };
}

/** Asks a webhook. `then` is where the request goes on. */
export function askWebhook(
  turn: ServerTurn,
  flight: FlightDraft,
  { key, call, review }: Asking,
  after: Reviewing["after"],
): null {
  turn.note(note.webhookCalled);
  const id = turn.newId();
  flight.stage = { kind: "review", id, key, after };
  turn.keep(flight);
  turn.send(turn.state.config.webhooks!, { kind: "apiReview", id, flight: flight.id, call, review: review(id) });
  return null;
}

/** The request that waits for this answer of a webhook, with the answer; null: nobody waits for it any more. */
export function reviewAnswered(
  turn: ServerTurn,
  flightId: string,
  id: string,
  outcome: ReviewOutcome,
): { readonly flight: FlightDraft; readonly after: Reviewing["after"] } | null {
  if (mapGet(turn.state.flights, flightId) === undefined) return null;
  const flight = turn.flight(flightId)!;
  const { stage } = flight;
  if (stage.kind !== "review" || stage.id !== id) return null;
  const review: Review = { key: stage.key, outcome };
  flight.reviews = [...(flight.reviews ?? []), review];
  return { flight, after: stage.after };
}
