/** NetworkPolicies, IngressClasses, IPAddresses and ServiceCIDRs (kubernetes pkg/apis/networking). */

import type { IntOrString } from "../../machinery/kinds/index.ts";
import {
  cidrContains,
  cidrErrors,
  firstAddress,
  ipErrors,
  legacyCidrErrors,
  parseCidrSloppy,
} from "../../machinery/net/index.ts";
import { type KindRules, specChanged, withMetaForStatus } from "./base.ts";
import { validatePort, validateSelectorAt } from "./common.ts";
import { IMMUTABLE } from "./fields.ts";
import { type Fields, filled, mappedAt } from "./fill.ts";
import { validateReference } from "./ingress.ts";
import { dnsLabel, dnsSubdomain, domainPrefixedPath, pathSegment } from "./names.ts";
import { immutableFields, type Place, top } from "./place.ts";

/** The two directions of a NetworkPolicy, each with the name of the field that lists its peers. */
const DIRECTIONS = [
  ["ingress", "from"],
  ["egress", "to"],
] as const;

export const NETWORK_POLICY: KindRules = {
  generation: specChanged,
  defaults: (policy) => mappedAt(policy, "spec", policyDefaults),
  validate(policy, errors) {
    const spec = top(policy, errors).at("spec");
    validateSelectorAt(spec.at("podSelector"));
    for (const [direction, peers] of DIRECTIONS)
      for (const rule of spec.at(direction).items) {
        rule.at("ports").items.forEach(validatePolicyPort);
        rule.at(peers).items.forEach(validatePeer);
      }
    const types = spec.at("policyTypes");
    if (types.texts.length > 2) types.invalid("may not specify more than two policyTypes");
    else for (const type of types.items) type.oneOf(["Ingress", "Egress"]);
  },
};

/**
 * Applies the defaults of a NetworkPolicy. `policyTypes` defaults to Ingress, plus Egress if the policy has egress
 * rules, and ports default to TCP (SetDefaults_NetworkPolicy).
 */
function policyDefaults(spec: Fields): Fields {
  const policyTypes = top(spec).at("egress").isEmpty ? ["Ingress"] : ["Ingress", "Egress"];
  return DIRECTIONS.reduce(
    (result, [direction]) => mappedAt(result, `${direction}.*.ports.*`, (port) => filled(port, { protocol: "TCP" })),
    top(spec).at("policyTypes").isEmpty ? { ...spec, policyTypes } : spec,
  );
}

/**
 * Validates a port of a NetworkPolicy rule. `endPort` is allowed only if `port` is a number
 * (ValidateNetworkPolicyPort).
 */
function validatePolicyPort(rule: Place): void {
  const port = rule.at("port");
  const end = rule.at("endPort");
  rule.at("protocol").oneOf(["TCP", "UDP", "SCTP"]);
  if (port.isSet) validatePort(port.value as IntOrString, port.path, port.errors);
  if (!end.isSet) return;
  if (typeof port.value !== "number") {
    end.invalid(`may not be specified when \`port\` is ${port.isSet ? "non-numeric" : "not specified"}`);
    return;
  }
  if (end.number < port.number) end.invalid("must be greater than or equal to `port`", port.number);
  validatePort(end.number, end.path, end.errors);
}

/**
 * Validates a peer in a NetworkPolicy rule, which is either an `ipBlock` or selectors for pods and namespaces
 * (ValidateNetworkPolicyPeer, ValidateIPBlock).
 */
function validatePeer(peer: Place): void {
  const given = peer.present("podSelector", "namespaceSelector", "ipBlock");
  validateSelectorAt(peer.at("podSelector"));
  validateSelectorAt(peer.at("namespaceSelector"));
  if (given.length === 0) peer.missing("must specify a peer");
  if (!given.includes("ipBlock")) return;
  const cidr = peer.at("ipBlock").at("cidr");
  cidr.requireValid(legacyCidrErrors);
  const whole = parseCidrSloppy(cidr.text)?.cidr;
  for (const except of whole === undefined ? [] : peer.at("ipBlock").at("except").items) {
    except.check(legacyCidrErrors);
    const part = parseCidrSloppy(except.text)?.cidr;
    if (part !== undefined && !(cidrContains(whole!, firstAddress(part)) && part.prefix > whole!.prefix))
      except.invalid("must be a strict subset of `cidr`");
  }
  if (given.length > 1) peer.forbid("may not specify both ipBlock and another peer");
}

export const INGRESS_CLASS: KindRules = {
  generation: specChanged,
  defaults: (object) => mappedAt(object, "spec.parameters", (parameters) => filled(parameters, { scope: "Cluster" })),
  validate(object, errors) {
    const spec = top(object, errors).at("spec");
    spec.at("controller").maxBytes(250);
    spec.at("controller").requireValid(domainPrefixedPath);
    const parameters = spec.at("parameters");
    if (!parameters.isSet) return;
    validateReference(parameters);
    const scope = parameters.at("scope");
    const namespace = parameters.at("namespace");
    scope.oneOf(["Cluster", "Namespace"]);
    const why = `\`parameters.scope\` is set to '${scope.text}'`;
    if (scope.text === "Cluster" && namespace.isSet) namespace.forbid(why);
    if (scope.text !== "Namespace") return;
    if (namespace.isSet) namespace.check(dnsLabel);
    else namespace.missing(why);
  },
  validateUpdate: immutableFields("spec.controller"),
};

export const IP_ADDRESS: KindRules = {
  name: ipErrors,
  validateCreate(object, errors) {
    const parent = top(object, errors).at("spec").at("parentRef");
    if (!parent.isSet) {
      parent.missing();
      return;
    }
    parent.at("group").checkUnlessEmpty(dnsSubdomain);
    parent.at("resource").requireValid(pathSegment);
    parent.at("name").requireValid(pathSegment);
    parent.at("namespace").check(pathSegment);
  },
  validateUpdate: immutableFields("spec.parentRef"),
};

export const SERVICE_CIDR: KindRules = {
  updateStatus: withMetaForStatus,
  validate(object, errors) {
    const cidrs = top(object, errors).at("spec").at("cidrs");
    if (!cidrs.require("at least one CIDR required")) return;
    if (cidrs.texts.length > 2) cidrs.invalid("may only hold up to 2 values");
    else for (const cidr of cidrs.items) cidr.check(cidrErrors);
    const [one, two] = cidrs.texts.map((text) => parseCidrSloppy(text)?.cidr.family);
    if (cidrs.texts.length === 2 && one !== undefined && one === two)
      cidrs.invalid("may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64");
  },
  // A block of the other family can be added.
  validateUpdate(object, old, errors) {
    const cidrs = top(object, errors).at("spec").at("cidrs");
    const before = top(old).at("spec").at("cidrs").items;
    if (cidrs.texts.length < before.length || cidrs.texts.length > 2) cidrs.invalid(IMMUTABLE, cidrs.value ?? null);
    else before.forEach((cidr, index) => void cidrs.items[index]!.immutable(cidr));
  },
};
