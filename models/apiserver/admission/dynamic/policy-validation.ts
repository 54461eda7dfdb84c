/** Validation of policies and their bindings (kubernetes pkg/apis/admissionregistration/validation). */

import { utf8Length } from "../../../machinery/base64.ts";
import { parseApiVersion } from "../../../machinery/resources.ts";
import { validateConditions, validateSelectorAt } from "../../kinds/common.ts";
import { kindError } from "../../kinds/custom/name-checks.ts";
import { dns1035Label, dnsSubdomain, pathSegment, qualifiedName } from "../../kinds/names.ts";
import { Place } from "../../kinds/place.ts";
import { scopeOf } from "./evaluation.ts";
import { type Expressions, RESERVED_WORDS, type Role, type Scope } from "./expressions.ts";
import {
  FAILURE_POLICIES,
  REINVOCATION_POLICIES,
  validateExpression,
  validateMatchConditions,
  validateRule,
  validateSelectors,
} from "./match-validation.ts";
import type { Phase, Policy } from "./types.ts";

type Compile = (place: Place, role: Role, missing?: string, scope?: Scope) => void;

const ANNOTATIONS_MAX = 20;
const ANNOTATION_BYTES_MAX = 5 * 1024;
const UNSPECIFIED = "expression is not specified";
const NOT_BLANK = "must be non-empty if specified";

export function validatePolicy(phase: Phase, policy: Policy, spec: Place, expressions: Expressions): void {
  const whole = scopeOf(policy);
  const compile: Compile = (place, role, missing, scope = whole) =>
    validateExpression(place, role, scope, expressions, missing);
  spec.at("failurePolicy").oneOf(FAILURE_POLICIES);
  if (whole.hasParams) validateParamKind(spec.at("paramKind"));
  const constraints = spec.at("matchConstraints");
  if (!constraints.isSet) constraints.missing();
  else {
    validateMatch(phase, constraints);
    constraints.at("resourceRules").require();
  }
  validateMatchConditions(spec.at("matchConditions"), whole.hasParams, expressions);
  for (const [i, variable] of spec.at("variables").items.entries()) {
    const name = variable.at("name");
    if (name.text.trim() === "") name.missing("name is not specified");
    else if (!/^[a-zA-Z_]\w*$/.test(name.text) || RESERVED_WORDS.has(name.text))
      name.invalid("must be a valid CEL identifier");
    compile(variable.at("expression"), "variable", UNSPECIFIED, { ...whole, variables: whole.variables.slice(0, i) });
  }
  if (phase === "mutating") {
    spec.at("mutations").require("mutations must contain at least one item");
    for (const mutation of spec.at("mutations").items) validateMutation(mutation, compile);
    spec.at("reinvocationPolicy").requireOneOf(REINVOCATION_POLICIES);
    return;
  }
  const validations = spec.at("validations");
  const annotations = spec.at("auditAnnotations");
  if (validations.isEmpty && annotations.isEmpty)
    for (const list of [validations, annotations])
      list.missing("validations or auditAnnotations must contain at least one item");
  for (const validation of validations.items) validateValidation(validation, compile);
  validateAnnotations(annotations, policy.metadata.name, compile);
}

function validateParamKind(paramKind: Place): void {
  const apiVersion = paramKind.at("apiVersion");
  const kind = paramKind.at("kind");
  const { group, version } = parseApiVersion(apiVersion.text);
  const report = (shown: string, messages: readonly string[]) => {
    if (messages.length > 0) apiVersion.invalid(messages.join(","), shown);
  };
  if (apiVersion.text.split("/").length > 2) apiVersion.invalid(`unexpected GroupVersion string: ${apiVersion.text}`);
  else if (apiVersion.require()) {
    if (group !== "") report(group, dnsSubdomain(group));
    if (version === "") apiVersion.invalid("version must be specified");
    else report(version, dns1035Label(version));
  }
  const error = kind.require() ? kindError(kind.text) : null;
  if (error !== null) kind.invalid(error);
}

function validateMatch(phase: Phase, match: Place): void {
  validateSelectors(match);
  const rules = match.at("resourceRules");
  for (const rule of [...rules.items, ...match.at("excludeResourceRules").items]) validateRule(rule);
  // A deletion has no object that a policy could change.
  for (const operation of phase === "mutating" ? rules.items.flatMap((rule) => rule.at("operations").items) : [])
    operation.shownAt(`${rules.path}.operations`).oneOf(["*", "CONNECT", "CREATE", "UPDATE"]);
}

function validateValidation(validation: Place, compile: Compile): void {
  const message = validation.at("message");
  const messageExpression = validation.at("messageExpression");
  compile(validation.at("expression"), "condition", UNSPECIFIED);
  if (messageExpression.text.trim() !== "") compile(messageExpression, "message");
  else if (!messageExpression.isEmpty) messageExpression.invalid(NOT_BLANK);
  if (!message.isEmpty && message.text.trim() === "") message.invalid(NOT_BLANK);
  else if (/[\n\r]/.test(message.text.trim())) message.invalid("must not contain line breaks");
  validation.at("reason").oneOf(["Forbidden", "Invalid", "RequestEntityTooLarge"]);
}

function validateAnnotations(annotations: Place, policyName: string, compile: Compile): void {
  if (annotations.items.length > ANNOTATIONS_MAX)
    annotations.invalid(`must not have more than ${ANNOTATIONS_MAX} auditAnnotations`);
  const keys = new Set<string>();
  for (const annotation of annotations.items) {
    const key = annotation.at("key");
    const value = annotation.at("valueExpression");
    new Place(`${policyName}/${key.text}`, key.path, key.errors).check(qualifiedName);
    if (utf8Length(value.text.trim()) > ANNOTATION_BYTES_MAX)
      value.missing(`must not exceed ${ANNOTATION_BYTES_MAX} bytes in length`);
    else compile(value, "annotation", "valueExpression is not specified");
    key.addTo(keys);
  }
}

function validateMutation(mutation: Place, compile: Compile): void {
  const type = mutation.at("patchType");
  const types = ["ApplyConfiguration", "JSONPatch"];
  type.requireOneOf(types);
  if (!types.includes(type.text)) return;
  const [own, other] =
    type.text === "JSONPatch"
      ? (["jsonPatch", "applyConfiguration"] as const)
      : (["applyConfiguration", "jsonPatch"] as const);
  if (mutation.at(own).isSet) compile(mutation.at(own).at("expression"), own);
  else mutation.at(own).missing(`must be specified when patchType is ${type.text}`);
  if (mutation.at(other).isSet)
    mutation.at(other).invalid(`must not be specified when patchType is ${type.text}`, `{${other}}`);
}

export function validatePolicyStatus(status: Place): void {
  for (const warning of status.at("typeChecking").at("expressionWarnings").items) {
    warning.at("warning").require();
    warning.at("fieldRef").require();
  }
  validateConditions(status.at("conditions"));
}

export function validateBinding(phase: Phase, spec: Place): void {
  spec.at("policyName").requireValid(dnsSubdomain);
  if (spec.at("paramRef").isSet) validateParamRef(spec.at("paramRef"));
  validateMatch(phase, spec.at("matchResources"));
  if (phase === "mutating") return;
  const actions = spec.at("validationActions");
  for (const action of actions.items) action.oneOf(["Audit", "Deny", "Warn"]);
  actions.unique();
  if (actions.texts.includes("Deny") && actions.texts.includes("Warn")) {
    const why = "repeating the same validation failure information in the API response and headers serves no purpose";
    actions.invalid(`must not contain both Deny and Warn (${why})`);
  }
  actions.require("at least one validation action is required");
}

function validateParamRef(paramRef: Place): void {
  const name = paramRef.at("name");
  const selector = paramRef.at("selector");
  name.checkUnlessEmpty(pathSegment);
  validateSelectorAt(selector);
  if (!name.isEmpty && selector.isSet)
    for (const place of [name, selector]) place.forbid("name and selector are mutually exclusive");
  if (name.isEmpty && !selector.isSet) paramRef.missing("one of name or selector must be specified");
  paramRef.at("parameterNotFoundAction").requireOneOf(["Deny", "Allow"]);
}
