import { matchedVersion } from "../../models/apiserver/admission/dynamic/matching.ts";
import { admissionRequestOf } from "../../models/apiserver/admission/dynamic/request.ts";
import {
  type Change,
  isRegistration,
  type Phase,
  REGISTERED,
  type Webhook,
  type WebhookConfiguration,
} from "../../models/apiserver/admission/dynamic/types.ts";
import type { AdmissionContext } from "../../models/apiserver/strategy.ts";
import type { Json } from "../../models/machinery/kinds/index.ts";
import { compile } from "../kubernetes/cluster/cel/language/program.ts";
import { DYN } from "../kubernetes/cluster/cel/language/types.ts";
import { fromJson } from "../kubernetes/cluster/cel/language/values.ts";
import { environmentWith } from "../kubernetes/cluster/cel/library/environment.ts";

type Variables = Readonly<Record<string, Json>>;

/**
 * @deprecated Returns the URL-based webhooks that a change must pass. The API server now matches each webhook just
 *   before calling it.
 */
export function webhooksFor(context: AdmissionContext, phase: Phase, change: Change): readonly Webhook[] {
  if (isRegistration(change.request.resource)) return [];
  return (context.list(REGISTERED[phase].webhooks, "") as readonly WebhookConfiguration[])
    .flatMap(({ webhooks = [] }) => webhooks)
    .filter(({ clientConfig }) => clientConfig.url !== undefined)
    .filter(
      (webhook) => matchedVersion(context, [], change, { ...webhook, resourceRules: webhook.rules ?? [] }) !== null,
    );
}

/**
 * @deprecated Whether none of a webhook's match conditions is false. The API server now rejects a request if a
 *   condition cannot be evaluated.
 */
export function meetsConditions(
  { matchConditions = [], failurePolicy }: Webhook,
  context: AdmissionContext,
  change: Change,
  evaluate: typeof holds,
): boolean {
  const variables = { object: change.object, oldObject: change.old, request: admissionRequestOf(context, change) };
  const values = matchConditions.map(({ expression }) => evaluate(expression, variables as Variables));
  return !values.includes(false) && (failurePolicy !== "Ignore" || !values.includes(undefined));
}

/** @deprecated Evaluates a CEL condition. Returns undefined if it does not evaluate to a boolean. */
export function holds(expression: string, variables: Variables): boolean | undefined {
  const program = compile(expression, environmentWith(Object.keys(variables).map((name) => [name, DYN])));
  const result = program.kind === "program" ? program.run((name) => fromJson(variables[name]!)) : undefined;
  return result?.kind === "value" && typeof result.value === "boolean" ? result.value : undefined;
}
