/** Validation of webhook configurations (kubernetes pkg/apis/admissionregistration/validation). */
import { REVIEW_VERSIONS, validateClientConfig, validateReviewVersions } from "../../kinds/custom/client-config.ts";
import { dnsSubdomain } from "../../kinds/names.ts";
import type { Place } from "../../kinds/place.ts";
import type { Expressions } from "./expressions.ts";
import {
  FAILURE_POLICIES,
  REINVOCATION_POLICIES,
  validateMatchConditions,
  validateRule,
  validateSelectors,
} from "./match-validation.ts";
import type { Webhook } from "./types.ts";

const SIDE_EFFECTS = ["None", "NoneOnDryRun"];

/**
 * Whether a webhook has an `http://` URL. Only simulated programs can serve such a webhook. It need not declare
 * `sideEffects` or `admissionReviewVersions`, nor repeat the version in its responses.
 */
export function isPlainHttp({ clientConfig }: Webhook): boolean {
  return clientConfig?.url?.startsWith("http://") === true;
}

export function validateWebhooks(webhooks: Place, expressions: Expressions, allowsHttp: boolean): void {
  const names = new Set<string>();
  for (const webhook of webhooks.items) {
    const isPlain = allowsHttp && isPlainHttp(webhook.value as Webhook);
    const name = webhook.at("name");
    if (name.requireValid(dnsSubdomain) && name.text.split(".").length < 3)
      name.invalid("should be a domain with at least three segments separated by dots");
    for (const rule of webhook.at("rules").items) validateRule(rule);
    webhook.at("failurePolicy").oneOf(FAILURE_POLICIES);
    const sideEffects = webhook.at("sideEffects");
    if (!sideEffects.isSet && !isPlain) sideEffects.missing(`must specify one of ${SIDE_EFFECTS.join(", ")}`);
    sideEffects.oneOf(SIDE_EFFECTS);
    webhook.at("timeoutSeconds").between(1, 30, "the timeout value must be between 1 and 30 seconds");
    validateSelectors(webhook);
    webhook.at("reinvocationPolicy").oneOf(REINVOCATION_POLICIES);
    validateClientConfig(webhook.at("clientConfig"), isPlain);
    validateMatchConditions(webhook.at("matchConditions"), false, expressions);
    const versions = webhook.at("admissionReviewVersions");
    if (!versions.isEmpty || !isPlain)
      validateReviewVersions(versions, `must specify one of ${REVIEW_VERSIONS.join(", ")}`);
    if (!name.isEmpty) name.addTo(names);
  }
}
