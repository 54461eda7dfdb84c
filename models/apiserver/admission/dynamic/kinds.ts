/** Defaults and validation of webhook configurations, policies and bindings (kubernetes pkg/apis/admissionregistration). */
import type { ResourceName } from "../../../machinery/api.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import type { KubeObject } from "../../../machinery/kinds/index.ts";
import { resourceNamed } from "../../../machinery/resources.ts";
import { type KindRules, kindStrategy, specChanged, withMetaForStatus } from "../../kinds/base.ts";
import { filled, mapped, mappedList } from "../../kinds/fill.ts";
import { top } from "../../kinds/place.ts";
import type { Strategy } from "../../strategy.ts";
import type { Expressions } from "./expressions.ts";
import { validateBinding, validatePolicy, validatePolicyStatus } from "./policy-validation.ts";
import {
  GROUP,
  type MatchResources,
  type Phase,
  type Policy,
  type PolicyBinding,
  REGISTERED,
  type Rule,
  type Selectors,
  type Webhook,
  type WebhookConfiguration,
} from "./types.ts";
import { isPlainHttp, validateWebhooks } from "./webhook-validation.ts";

const SELECTORS: Selectors = { matchPolicy: "Equivalent", namespaceSelector: {}, objectSelector: {} };

function withScopes(rules: readonly Rule[]): readonly Rule[] {
  return mappedList(rules, (rule) => filled(rule, { scope: "*" }));
}

function completeMatch(match: MatchResources): MatchResources {
  return mapped(
    mapped(filled<MatchResources>(match, SELECTORS), "resourceRules", withScopes),
    "excludeResourceRules",
    withScopes,
  );
}

function configurationRules(
  phase: Phase,
  expressions: Expressions,
  allowsHttp: boolean,
): KindRules<WebhookConfiguration> {
  const own = phase === "mutating" ? ({ reinvocationPolicy: "Never" } as const) : {};
  const complete = (webhook: Webhook) => {
    const whole = filled<Webhook>(webhook, { failurePolicy: "Fail", ...SELECTORS, timeoutSeconds: 10, ...own });
    return mapped(mapped(whole, "rules", withScopes), "clientConfig", (config) =>
      mapped(config, "service", (service) => filled(service, { port: 443 })),
    );
  };
  return {
    generation: (configuration, old) => !deepEqual(configuration.webhooks, old.webhooks),
    defaults: (configuration) => mapped(configuration, "webhooks", (webhooks) => mappedList(webhooks, complete)),
    validate: (configuration, errors) =>
      validateWebhooks(top(configuration, errors).at("webhooks"), expressions, allowsHttp),
    warnings: ({ webhooks = [] }) =>
      webhooks.flatMap((webhook, i) => {
        if (isPlainHttp(webhook)) return `seatrial: webhooks[${i}].clientConfig.url: a real cluster allows only https`;
        return webhook.clientConfig.service === undefined
          ? []
          : `seatrial: webhooks[${i}].clientConfig.service: ${NOT_CALLED}`;
      }),
  };
}

const NOT_CALLED = "containers run no code here, so this webhook is not called; give it a url instead";
const NO_AUDIT = "has no effect here: there is no audit log";

function policyRules(phase: Phase, expressions: Expressions): KindRules<Policy> {
  return {
    generation: specChanged,
    defaults: (policy) => ({
      ...policy,
      spec: mapped(
        filled<Policy["spec"]>(policy.spec ?? {}, { failurePolicy: "Fail" }),
        "matchConstraints",
        completeMatch,
      ),
    }),
    validate: (policy, errors) => validatePolicy(phase, policy, top(policy, errors).at("spec"), expressions),
    updateStatus: withMetaForStatus,
    validateStatus: (policy, _old, errors) => validatePolicyStatus(top(policy, errors).at("status")),
    warnings: ({ spec }) => (spec.auditAnnotations?.length ? [`seatrial: spec.auditAnnotations ${NO_AUDIT}`] : []),
  };
}

function bindingRules(phase: Phase): KindRules<PolicyBinding> {
  return {
    generation: specChanged,
    defaults: (binding) => mapped(binding, "spec", (spec) => mapped(spec, "matchResources", completeMatch)),
    validate: (binding, errors) => validateBinding(phase, top(binding, errors).at("spec")),
    warnings: ({ spec }) =>
      spec.validationActions?.includes("Audit") ? [`seatrial: spec.validationActions: Audit ${NO_AUDIT}`] : [],
  };
}

/**
 * Returns the strategy for one of the six admissionregistration resources, or undefined for any other resource.
 *
 * @param allowsHttp whether webhooks may have a URL without TLS
 */
export function registrationStrategy(
  name: ResourceName,
  expressions: Expressions,
  allowsHttp: boolean,
): Strategy | undefined {
  const phase = name.startsWith("mutating") ? "mutating" : "validating";
  const of = <O extends KubeObject>(noun: string, rules: KindRules<O>) => {
    const kind = `${phase === "mutating" ? "Mutating" : "Validating"}${noun}`;
    const hasStatus = name === REGISTERED.validating.policies;
    const resource = { ...resourceNamed(name), apiVersion: `${GROUP}/v1`, kind, hasStatus };
    return kindStrategy(resource, { ...rules, hasPlainFinalizers: true });
  };
  const { webhooks, policies, bindings } = REGISTERED[phase];
  if (name === webhooks) return of("WebhookConfiguration", configurationRules(phase, expressions, allowsHttp));
  if (name === policies) return of("AdmissionPolicy", policyRules(phase, expressions));
  return name === bindings ? of("AdmissionPolicyBinding", bindingRules(phase)) : undefined;
}
