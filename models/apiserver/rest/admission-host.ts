/** Implements the services that the API server provides to admission policies and webhooks during a request. */

import { isObject } from "../../kernel/index.ts";
import type { ReviewCall } from "../../machinery/api.ts";
import { structType } from "../../machinery/apply/index.ts";
import { uidFrom } from "../../machinery/hash.ts";
import type { Json, KubeObject } from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { structNamed, structOfKind } from "../../machinery/types/index.ts";
import type { Expressions } from "../admission/dynamic/expressions.ts";
import { hasOwnKind, jsonOf } from "../admission/dynamic/request.ts";
import { servedBy } from "../admission/dynamic/resources.ts";
import { type Answered, type Change, type Host, type Outcome, passed } from "../admission/dynamic/types.ts";
import type { Definition } from "../kinds/custom/schema.ts";
import { typeErrorsOf } from "../kinds/decoding.ts";
import { canonical, keepingUnchanged, withoutDisabled } from "../kinds/stored/forms.ts";
import type { ServerTurn } from "../turn.ts";
import type { Flight } from "../types.ts";
import { contextOf } from "./chain.ts";
import { converted } from "./versions.ts";

/**
 * Returns a UID that stays the same when the processing of a request restarts. `purpose` distinguishes several UIDs of
 * the same request.
 */
function uidOfFlight({ state }: ServerTurn, { id, deadline }: Flight, purpose: string): string {
  return uidFrom(`${state.config.id}@${state.bootedAt}/${id}@${deadline}/${purpose}`);
}

/**
 * Returns the UID for the object that a create request makes. With the default admission plugins, the UID stays the
 * same when the request's processing restarts, so that webhooks see the UID and the generated name with which the
 * object is then stored.
 */
export function uidFor(turn: ServerTurn, flight: Flight): string {
  const isCounted = turn.state.config.disableAdmissionPlugins === undefined || turn.rules.countsUids === true;
  return isCounted ? turn.newUid() : uidOfFlight(turn, flight, "object");
}

export function hostOf(turn: ServerTurn, flight: Flight, { object, old }: Change): Host {
  const { resource } = flight.request;
  const { dynamicAdmission: libraries } = turn.rules;
  const definition = turn.definitionOf(resource) as Definition | undefined;
  const subject = object ?? old!;

  const ask = (step: string, call: ReviewCall, review: (uid: string) => Json): Outcome<Answered> => {
    // An answer counts only for the version of the object for which it was given.
    const key = `${step} ${old?.metadata.resourceVersion ?? ""}`;
    const uid = uidOfFlight(turn, flight, key);
    const outcome = flight.reviews?.find((one) => one.key === key)?.outcome;
    return outcome === undefined
      ? { kind: "ask", ask: { key, call, review: () => review(uid) } }
      : passed({ uid, outcome });
  };

  const convert: Host["convert"] = (resource, object, apiVersion) => {
    if (object.apiVersion === apiVersion) return passed(object);
    if (turn.definitionOf(resource) === undefined)
      return passed(libraries?.convert(resource, object, apiVersion) ?? object);
    // Parameters are of another resource than the request.
    return converted(turn, { ...flight, request: { ...flight.request, resource } }, object, apiVersion);
  };

  const complete: Host["complete"] = (patched, before) => {
    const next = decodedPatch(patched, before);
    if (typeof next === "string") return next;
    // Of a built-in resource, only the stored version has a strategy.
    const hasDefaults =
      !hasOwnKind(flight.request) && (definition !== undefined || next.apiVersion === subject.apiVersion);
    const whole = withoutDisabled(hasDefaults ? turn.strategyFor(resource, next).defaults(next) : next);
    return keepingUnchanged(whole, before, [jsonOf(whole), jsonOf(before)]);
  };

  return {
    context: contextOf(turn, flight),
    expressions: libraries?.expressions ?? WITHOUT_CEL,
    versions:
      definition === undefined
        ? (libraries?.versionsOf(resource) ?? [])
        : servedBy(definition).map(({ apiVersion }) => apiVersion),
    typeOf(object) {
      const struct = structOfKind(object.apiVersion, object.kind);
      return struct === undefined ? turn.strategyFor(resource, object).type : structType(struct);
    },
    ask,
    convert,
    complete,
  };
}

/** Returns the result of a patch in canonical form, or an error message if Go could not decode it. */
function decodedPatch(patched: Json, { apiVersion, kind }: KubeObject): KubeObject | string {
  if (
    !isObject(patched) ||
    !isObject(patched["metadata"]) ||
    patched["kind"] !== kind ||
    patched["apiVersion"] !== apiVersion
  )
    return `the patched object is no ${kind} of ${apiVersion}`;
  const [error] = typeErrorsOf(structOfKind(apiVersion, kind) ?? structNamed("meta.v1.PartialObjectMetadata"), patched);
  if (error !== undefined) return error.message;
  const { object, unparsed } = canonical(patched as unknown as KubeObject);
  return unparsed[0] ?? withMeta(object, { name: object.metadata.name ?? "" });
}

/** A server without CEL runs no policies, and takes every match condition of a webhook to be true. */
const WITHOUT_CEL: Pick<Expressions, "evaluator"> = { evaluator: () => () => ({ value: true, cost: 0 }) };
