/** FlowSchemas and PriorityLevelConfigurations (kubernetes pkg/apis/flowcontrol). They are stored, and have no effect. */
import { type KindRules, specChanged, withMetaForStatus } from "./base.ts";
import type { Errors } from "./fields.ts";
import { type Fields, filled, mappedAt } from "./fill.ts";
import { dnsLabel, dnsSubdomain } from "./names.ts";
import { type Place, top } from "./place.ts";

/** Returns a function that applies `defaults` to the numeric fields that are missing or zero. */
function withNumbers(defaults: Readonly<Record<string, number>>): (fields: Fields) => Fields {
  return (fields) => {
    const missing = Object.entries(defaults).filter(([name]) => !fields[name]);
    return missing.length === 0 ? fields : { ...fields, ...Object.fromEntries(missing) };
  };
}

function validateStatus(object: object, _old: object, errors: Errors): void {
  const conditions = top(object, errors).at("status").at("conditions");
  conditions.unique("type");
  for (const condition of conditions.items) condition.at("type").require();
}

const COMMON: KindRules = { generation: specChanged, updateStatus: withMetaForStatus, validateStatus };

export const FLOW_SCHEMA: KindRules = {
  ...COMMON,
  defaults: (schema) => mappedAt(schema, "spec", withNumbers({ matchingPrecedence: 1000 })),
  validate(schema, errors) {
    const spec = top(schema, errors).at("spec");
    const precedence = spec.at("matchingPrecedence");
    precedence.positive("must be a positive value");
    if (precedence.number > 10_000) precedence.invalid("must not be greater than 10000");
    if (precedence.number === 1 && schema.metadata.name !== "exempt")
      precedence.invalid("only the schema named 'exempt' may have matchingPrecedence 1");
    const method = spec.at("distinguisherMethod");
    if (method.isSet && !["ByNamespace", "ByUser"].includes(method.at("type").text))
      method.at("type").unsupported(["ByNamespace", "ByUser"]);
    spec.at("priorityLevelConfiguration").at("name").requireValid(dnsSubdomain, "must reference a priority level");
    spec.at("rules").items.forEach(validateRule);
  },
};

/**
 * Validates a rule of a FlowSchema, which needs subjects and at least one resource or non-resource rule
 * (ValidateFlowSchemaPolicyRulesWithSubjects).
 */
function validateRule(rule: Place): void {
  const resources = rule.at("resourceRules");
  const others = rule.at("nonResourceRules");
  rule.at("subjects").require("subjects must contain at least one value");
  rule.at("subjects").items.forEach(validateSubject);
  if (resources.isEmpty && others.isEmpty)
    rule.missing("at least one of resourceRules and nonResourceRules has to be non-empty");
  for (const one of [...resources.items, ...others.items]) {
    const verbs = one.at("verbs");
    if (
      namesSome(verbs, "verbs", "verbs must contain at least one value") &&
      verbs.texts.some((verb) => !VERBS.includes(verb))
    )
      verbs.unsupported(VERBS);
  }
  for (const one of resources.items) {
    namesSome(one.at("apiGroups"), "api groups", "resource rules must supply at least one api group");
    namesSome(one.at("resources"), "resources", "resource rules must supply at least one resource");
    const namespaces = one.at("namespaces");
    if (namespaces.isEmpty && one.at("clusterScope").value === true) continue;
    if (
      !namesSome(
        namespaces,
        "namespaces",
        "resource rules that are not cluster scoped must supply at least one namespace",
      )
    )
      continue;
    for (const name of namespaces.items)
      name.check((text) =>
        dnsLabel(text).map((error) => `each member of this list must be '*' or a DNS-1123 label; ${error}`),
      );
  }
  for (const urls of others.items.map((one) => one.at("nonResourceURLs")))
    if (namesSome(urls, "non-resource URLs", "nonResourceURLs must contain at least one value"))
      for (const url of urls.items) url.check(urlPath);
}

const VERBS = ["create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"];

/**
 * Checks that a list contains either names or the single wildcard `*`. Returns true if it contains names and no
 * wildcard.
 */
function namesSome(list: Place, what: string, whenEmpty: string): boolean {
  if (!list.require(whenEmpty)) return false;
  if (!list.texts.includes("*")) return true;
  if (list.texts.length > 1) list.invalid(`if '*' is present, must not specify other ${what}`);
  return false;
}

/**
 * Returns the validation messages for a non-resource URL. It must start with a slash, and may have a wildcard only as
 * its last segment (ValidateNonResourceURLPath).
 */
function urlPath(path: string): readonly string[] {
  if (path === "") return ["must not be empty"];
  if (!path.startsWith("/")) return ["must start with slash"];
  if (path.includes(" ")) return ["must not contain white-space"];
  if (path.includes("//")) return ["must not contain double slash"];
  return path.replace(/\/\*$/, "").includes("*") ? ["wildcard can only do suffix matching"] : [];
}

const SUBJECTS = [
  ["Group", "group"],
  ["ServiceAccount", "serviceAccount"],
  ["User", "user"],
] as const;

/**
 * Checks that a FlowSchema subject sets the field that matches its `kind`, and no other (ValidateFlowSchemaSubject).
 */
function validateSubject(subject: Place): void {
  const kinds: readonly string[] = SUBJECTS.map(([kind]) => kind);
  if (!kinds.includes(subject.at("kind").text)) {
    subject.at("kind").unsupported(kinds);
    return;
  }
  for (const [kind, field] of SUBJECTS) {
    const part = subject.at(field);
    if (kind !== subject.at("kind").text) {
      if (part.isSet) part.forbid(`${field} is forbidden when subject kind is not '${kind}'`);
    } else if (!part.isSet) part.missing(`${field} is required when subject kind is '${kind}'`);
    else if (kind !== "ServiceAccount") part.at("name").require();
    else {
      part.at("name").requireValid((name) => (name === "*" ? [] : dnsSubdomain(name)));
      part.at("namespace").requireValid(dnsLabel, "must specify namespace for service account");
    }
  }
}

export const PRIORITY_LEVEL: KindRules = {
  ...COMMON,
  defaults(level) {
    const shares = (nominalConcurrencyShares: number) => (fields: Fields) =>
      filled(fields, { nominalConcurrencyShares, lendablePercent: 0 });
    const shared = mappedAt(mappedAt(level, "spec.exempt", shares(0)), "spec.limited", shares(30));
    return mappedAt(
      shared,
      "spec.limited.limitResponse.queuing",
      withNumbers({ handSize: 8, queues: 64, queueLengthLimit: 50 }),
    );
  },
  validate(level, errors) {
    const spec = top(level, errors).at("spec");
    const type = spec.at("type");
    const limited = spec.at("limited");
    const exempt = spec.at("exempt");
    if ((level.metadata.name === "exempt") !== (type.text === "Exempt"))
      type.invalid("must be 'Exempt' if and only if `name` is 'exempt'");
    type.requireOneOf(["Exempt", "Limited"]);
    if (level.metadata.name === "exempt" && (type.text !== "Exempt" || limited.isSet))
      spec.invalid("spec of 'exempt' except the 'spec.exempt' field must equal the fixed value");
    if (type.text === "Exempt") {
      if (limited.isSet) limited.forbid("must be nil if the type is not Limited");
      validateShares(exempt);
    }
    if (type.text !== "Limited") return;
    if (exempt.isSet) exempt.forbid("must be nil if the type is Limited");
    if (limited.isSet) validateLimited(limited);
    else limited.missing("must not be empty when type is Limited");
  },
};

function validateShares(level: Place): void {
  level.at("nominalConcurrencyShares").atLeast(0, "must be a non-negative integer");
  level.at("lendablePercent").between(0, 100);
}

/** The number of hash bits that shuffle sharding can use to pick the queues of a flow (shufflesharding.MaxHashBits). */
const HASH_BITS = 60;

/**
 * Validates the shares, the limit response and the queuing of a Limited priority level
 * (ValidateLimitedPriorityLevelConfiguration).
 */
function validateLimited(limited: Place): void {
  validateShares(limited);
  limited.at("borrowingLimitPercent").atLeast(0, "if specified, must be a non-negative integer");
  const type = limited.at("limitResponse").at("type");
  const queuing = limited.at("limitResponse").at("queuing");
  type.requireOneOf(["Queue", "Reject"]);
  if (type.text === "Reject" && queuing.isSet)
    queuing.forbid("must be nil if limited.limitResponse.type is not Limited");
  if (type.text !== "Queue") return;
  if (!queuing.isSet) {
    queuing.missing("must not be empty if limited.limitResponse.type is Limited");
    return;
  }
  const queues = queuing.at("queues");
  const hand = queuing.at("handSize");
  for (const number of [queuing.at("queueLengthLimit"), queues, hand]) number.positive("must be positive");
  if (queues.number > 10_000_000) queues.invalid("must not be greater than 10000000");
  if (hand.number <= 0) return;
  if (hand.number > queues.number) hand.invalid(`should not be greater than queues (${queues.number})`);
  else if (
    queues.number > 1 &&
    (hand.number > HASH_BITS || BigInt(queues.number) ** BigInt(hand.number) > 2n ** BigInt(HASH_BITS))
  )
    hand.invalid(
      `required entropy bits of deckSize ${queues.number} and handSize ${hand.number} should not be greater than ${HASH_BITS}`,
    );
}
