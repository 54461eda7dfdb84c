/**
 * Runs admission policies and calls admission webhooks during a request. When a handler needs a webhook response that
 * has not arrived, it returns the call to make. Once the response arrives, the handler runs again from the start and
 * finds it.
 */
import { deepEqual } from "../../machinery/equality.ts";
import type { KubeObject, Scale } from "../../machinery/kinds/index.ts";
import { mutateByPolicies } from "../admission/dynamic/mutating-policies.ts";
import { paramRefusal } from "../admission/dynamic/param-access.ts";
import { Reinvocation } from "../admission/dynamic/reinvocation.ts";
import { hasOwnKind } from "../admission/dynamic/request.ts";
import {
  type Change,
  type Halt,
  type Host,
  isRegistration,
  type Operation,
  type Outcome,
  type Phase,
  PLUGINS,
  passed,
  REGISTERED,
  refused,
} from "../admission/dynamic/types.ts";
import { validateByPolicies } from "../admission/dynamic/validating-policies.ts";
import { askWebhooks } from "../admission/webhooks.ts";
import { note } from "../notes.ts";
import type { FlightDraft, ServerTurn } from "../turn.ts";
import type { Flight, Next, Reviewing } from "../types.ts";
import { hostOf } from "./admission-host.ts";
import { refusal } from "./answers.ts";
import { admit, contextOf } from "./chain.ts";
import { halted, type Outcome as ObjectOutcome } from "./outcome.ts";
import { scaled, scaleOf } from "./scale.ts";

/** Runs the policies and webhooks of one admission phase on a change, and returns the resulting object. */
export function reviewed(
  turn: ServerTurn,
  flight: Flight,
  phase: Phase,
  operation: Operation,
  object: KubeObject | null,
  old: KubeObject | null,
): Outcome<KubeObject | null> {
  const { request } = flight;
  // No hook can get in the way of its own removal (webhook/predicates/rules, IsExemptAdmissionConfigurationResource).
  if (isRegistration(request.resource)) {
    const isChecked = phase === "validating" && turn.state.config.disableAdmissionPlugins !== undefined;
    const status = isChecked ? paramRefusal(contextOf(turn, flight), { operation, request, object, old }) : null;
    return status === null ? passed(object) : refused(status);
  }
  if (!runs(turn, phase, "policies") && !runs(turn, phase, "webhooks")) return passed(object);
  // A real cluster creates its own namespaces and priority classes before any hook exists, but a simulated one may not.
  if (flight.client === "" && (request.resource === "namespaces" || request.resource === "priorityclasses"))
    return passed(object);
  const isScale = "subresource" in request && request.subresource === "scale";
  const paths = isScale ? turn.strategyFor(request.resource, old!).scale : null;
  const shown = (one: KubeObject | null) => (isScale ? scaleOf(one!, paths) : one);
  const change: Change = { operation, request, object: shown(object), old: shown(old) };
  const host = hostOf(turn, flight, change);
  const outcome = phase === "mutating" ? mutated(turn, flight, host, change) : validated(turn, host, change);
  if (outcome.kind !== "passed") return outcome;
  if (outcome.value === change.object) return passed(object);
  return isScale ? passed(scaled(object!, outcome.value as Scale, paths)) : outcome;
}

/**
 * Runs mutating and validating admission back to back, for a change that has no validation between the phases: a
 * deletion, an eviction or a binding.
 */
export function reviewedAtOnce(
  turn: ServerTurn,
  flight: Flight,
  object: KubeObject | null,
  old: KubeObject | null,
): Outcome<KubeObject | null> {
  const operation = object === null ? "DELETE" : "CREATE";
  const changed = reviewed(turn, flight, "mutating", operation, object, old);
  return changed.kind === "passed" ? reviewed(turn, flight, "validating", operation, changed.value, old) : changed;
}

/**
 * Runs admission policies and webhooks for a deletion. Returns a rejection or a pending webhook call, or null if the
 * deletion can continue. The deletion within an eviction is skipped, because the eviction itself has been reviewed.
 */
export function deletionHalt(turn: ServerTurn, flight: Flight, existing: KubeObject | null): ObjectOutcome | null {
  if (existing === null || flight.request.verb === "create") return null;
  const said = reviewedAtOnce(turn, flight, null, existing);
  return said.kind === "passed" ? null : halted(said);
}

/**
 * Whether the policies or webhooks of a phase run: their plugin is enabled, and at least one is registered. If the
 * cluster has no process that calls webhooks, their configurations are only stored.
 */
function runs(turn: ServerTurn, phase: Phase, part: "policies" | "webhooks"): boolean {
  const { webhooks, checksWebhookServices = false, disableAdmissionPlugins: disabled } = turn.state.config;
  const isPossible =
    part === "webhooks"
      ? webhooks !== undefined || checksWebhookServices
      : disabled !== undefined && turn.rules.dynamicAdmission !== undefined;
  if (!isPossible || disabled?.includes(PLUGINS[phase][part])) return false;
  return (turn.cacheOf(REGISTERED[phase][part])?.objects.size ?? 0) > 0;
}

function byWebhooks(
  turn: ServerTurn,
  host: Host,
  phase: Phase,
  change: Change,
  reinvocation: Reinvocation,
): Outcome<Change> {
  if (!runs(turn, phase, "webhooks")) return passed(change);
  const outcome = askWebhooks(host, phase, change, reinvocation);
  if (outcome.kind === "refused") turn.note(note.refusedByWebhook);
  return outcome;
}

function validated(turn: ServerTurn, host: Host, change: Change): Outcome<KubeObject | null> {
  const halt = runs(turn, "validating", "policies") ? validateByPolicies(host, change) : null;
  if (halt?.kind === "refused") turn.note(note.refusedByAdmission);
  const outcome = halt ?? byWebhooks(turn, host, "validating", change, new Reinvocation());
  return outcome.kind === "passed" ? passed(change.object) : outcome;
}

/**
 * Runs the mutating policies and then the mutating webhooks. If either changes the object, the built-in plugins run
 * again, followed by a second round.
 */
function mutated(turn: ServerTurn, flight: Flight, host: Host, change: Change): Outcome<KubeObject | null> {
  const reinvocation = new Reinvocation();
  const round = (object: KubeObject | null): Outcome<KubeObject | null> => {
    const first = { ...change, object };
    const patched = runs(turn, "mutating", "policies") ? mutateByPolicies(host, first, reinvocation) : passed(first);
    const last = patched.kind === "passed" ? byWebhooks(turn, host, "mutating", patched.value, reinvocation) : patched;
    if (last.kind !== "passed") return last;
    if (object === null) return passed(null);
    return host.convert(flight.request.resource, last.value.object!, object.apiVersion);
  };
  const once = round(change.object);
  if (once.kind !== "passed" || !reinvocation.isNeeded) return once;
  const admitted = hasOwnKind(flight.request) ? once.value : admit(turn, flight, once.value!, change.old);
  if (!deepEqual(admitted, once.value)) reinvocation.changed();
  reinvocation.round++;
  return round(admitted);
}

/**
 * Ends a request that admission has rejected, or calls a webhook and makes the request wait for the response. `after`
 * says where the request then continues.
 */
export function haltRequest(turn: ServerTurn, flight: FlightDraft, halt: Halt, after: Reviewing["after"]): Next | null {
  if (halt.kind === "refused") return refusal(halt.status);
  const { key, call, review } = halt.ask;
  turn.note(note.webhookCalled);
  const id = turn.newId();
  flight.stage = { kind: "review", id, key, after };
  turn.keep(flight);
  turn.send(turn.state.config.webhooks!, { kind: "apiReview", id, flight: flight.id, call, review: review(id) });
  return null;
}
