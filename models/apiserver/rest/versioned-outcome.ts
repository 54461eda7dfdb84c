import type { KubeObject } from "../../machinery/kinds/index.ts";
import { hasWebhook } from "../kinds/custom/conversion.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { warn } from "../warnings.ts";
import { halted, type Outcome } from "./outcome.ts";
import { toRequested, toStorage } from "./versions.ts";

type Rule = (turn: ServerTurn, flight: Flight, existing: KubeObject | null) => Outcome;

/** Runs `rule` on the stored object after converting it to the request's API version, and returns the outcome. */
export function versionedOutcome(turn: ServerTurn, flight: Flight, existing: KubeObject | null, rule: Rule): Outcome {
  if (flight.request.apiVersion === undefined || existing === null) return rule(turn, flight, existing);
  const seen = toRequested(turn, flight, existing);
  if (seen.kind !== "passed") return halted(seen);
  if (appliesAcrossVersions(turn, flight, existing))
    warn(
      flight,
      "seatrial: the fields that others manage in another version are not converted, so conflicts with them may be missed",
    );
  const outcome = rule(turn, flight, seen.value);
  if (outcome.kind !== "put") return outcome;
  const stored = toStorage(turn, flight, outcome.object);
  return stored.kind === "passed" ? { ...outcome, object: stored.value } : halted(stored);
}

function appliesAcrossVersions(turn: ServerTurn, { request }: Flight, { metadata }: KubeObject): boolean {
  const definition =
    request.verb === "patch" && request.type === "apply" ? turn.definitionOf(request.resource) : undefined;
  if (definition === undefined || !hasWebhook(definition)) return false;
  const managers = (metadata.managedFields ?? []) as readonly { readonly apiVersion?: string }[];
  return managers.some(({ apiVersion }) => apiVersion !== request.apiVersion);
}
