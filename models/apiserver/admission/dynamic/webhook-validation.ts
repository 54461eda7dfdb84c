/** Validation of webhook configurations (kubernetes pkg/apis/admissionregistration/validation). */
import { validateClientService, validateClientUrl } from "../../kinds/custom/client-config.ts";
import type { ServiceReference } from "../../kinds/custom/schema.ts";
import { dns1035Label, dnsSubdomain } from "../../kinds/names.ts";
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

export const REVIEW_VERSIONS: readonly string[] = ["v1", "v1beta1"];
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
    if (!versions.isEmpty || !isPlain) validateVersions(versions);
    if (!name.isEmpty) name.addTo(names);
  }
}

function validateClientConfig(config: Place, isPlain: boolean): void {
  const url = config.at("url");
  const service = config.at("service");
  if (url.isSet === service.isSet) config.missing("exactly one of url or service is required");
  else if (url.isSet) validateClientUrl(isPlain ? url.text.replace("http", "https") : url.text, url.path, url.errors);
  else validateClientService(service.value as ServiceReference, service.path, service.errors);
}

function validateVersions(versions: Place): void {
  const accepted = REVIEW_VERSIONS.join(", ");
  if (!versions.require(`must specify one of ${accepted}`)) return;
  for (const [i, version] of versions.items.entries())
    if (versions.texts.indexOf(version.text) < i) version.invalid("duplicate version");
    else version.check(dns1035Label);
  if (!versions.texts.some((version) => REVIEW_VERSIONS.includes(version)))
    versions.invalid(`must include at least one of ${accepted}`);
}
