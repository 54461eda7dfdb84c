/** Endpoints and EndpointSlices (kubernetes pkg/apis/core/validation, pkg/apis/discovery/validation). */
import { deepEqual } from "../../machinery/equality.ts";
import type { EndpointSlice } from "../../machinery/kinds/index.ts";
import { cidrContains, cidrOf, ipErrors, parseAddressSloppy } from "../../machinery/net/index.ts";
import type { KindRules } from "./base.ts";
import { filled, mappedAt } from "./fill.ts";
import { dnsLabel, dnsSubdomain, ipAddress, labelValue, portNumber, qualifiedName } from "./names.ts";
import { immutableFields, type Place, top } from "./place.ts";

const PROTOCOLS = ["SCTP", "TCP", "UDP"];

/** The IP ranges that must not contain an endpoint address, each with its error message. */
const SPECIAL = [
  ["loopback range", "127.0.0.0/8", "::1/128"],
  ["link-local range", "169.254.0.0/16", "fe80::/10"],
  ["link-local multicast range", "224.0.0.0/24", "ff02::/16"],
].map(([name, ...blocks]) => ({
  message: `may not be in the ${name} (${blocks.join(", ").replace("ff02::/16", "ff02::/10")})`,
  blocks: blocks.map(cidrOf),
}));

/**
 * Returns the validation messages for an endpoint's IP, which must be an address that can receive a service's traffic
 * (ValidateEndpointIP).
 */
export function endpointAddress(text: string): readonly string[] {
  const address = parseAddressSloppy(text);
  if (address === null) return ["must be a valid IP address"];
  if (address.bits === 0n) return [`may not be unspecified (${text})`];
  return SPECIAL.filter(({ blocks }) => blocks.some((block) => cidrContains(block, address))).map(
    ({ message }) => message,
  );
}

export const ENDPOINTS: KindRules = {
  createsOnUpdate: true,
  defaults: (endpoints) => mappedAt(endpoints, "subsets.*.ports.*", (port) => filled(port, { protocol: "TCP" })),
  validate(endpoints, errors) {
    for (const subset of top(endpoints, errors).at("subsets").items) validateSubset(subset);
  },
};

/** Validates one subset of an Endpoints object, which needs at least one address (validateEndpointSubsets). */
function validateSubset(subset: Place): void {
  const addresses = [...subset.at("addresses").items, ...subset.at("notReadyAddresses").items];
  if (addresses.length === 0) subset.missing("must specify `addresses` or `notReadyAddresses`");
  for (const address of addresses) {
    address.at("ip").check(ipAddress);
    address.at("hostname").checkUnlessEmpty(dnsLabel);
    address.at("nodeName").checkIfSet(dnsSubdomain);
    address.at("ip").check(endpointAddress);
  }
  const ports = subset.at("ports").items;
  for (const port of ports) {
    if (ports.length > 1) port.at("name").require();
    port.at("name").checkUnlessEmpty(dnsLabel);
    const number = port.at("port");
    for (const message of portNumber(number.number)) number.invalid(message, number.number);
    port.at("protocol").oneOf(PROTOCOLS);
    port.at("appProtocol").checkIfSet(qualifiedName);
  }
}

export const ENDPOINT_SLICE: KindRules<EndpointSlice> = {
  // Every change increases the generation, except one of metadata other than labels (discovery/endpointslice strategy
  // PrepareForUpdate).
  generation: (slice, old) =>
    !deepEqual(slice.endpoints, old.endpoints) ||
    !deepEqual(slice.ports, old.ports) ||
    !deepEqual(slice.metadata.labels ?? {}, old.metadata.labels ?? {}),
  // The default protocol is TCP (discovery/v1 SetDefaults_EndpointPort).
  defaults: (slice) => mappedAt(slice, "ports.*", (port) => filled(port, { protocol: "TCP" })),
  validate: (slice, errors) => validateSlice(top(slice, errors)),
  validateUpdate: immutableFields("addressType"),
  warnings: ({ addressType }, old) =>
    old === null && addressType === "FQDN" ? ["spec.addressType: FQDN endpoints are deprecated"] : [],
};

/** Checks the endpoints and the ports, and limits their number (ValidateEndpointSlice). */
function validateSlice(slice: Place): void {
  const type = slice.at("addressType");
  const ports = slice.at("ports");
  const endpoints = slice.at("endpoints");
  type.requireOneOf(["FQDN", "IPv4", "IPv6"]);
  if (ports.maxItems(20_000)) ports.unique("name");
  for (const port of ports.items) {
    port.at("name").checkUnlessEmpty(dnsLabel);
    port.at("protocol").oneOf(PROTOCOLS);
    port.at("appProtocol").checkIfSet(qualifiedName);
  }
  if (!endpoints.maxItems(1000)) return;
  for (const endpoint of endpoints.items) {
    const addresses = endpoint.at("addresses");
    if (addresses.require("must contain at least 1 address")) addresses.maxItems(100);
    for (const address of addresses.items) validateAddress(address, addresses, type.text);
    endpoint.at("nodeName").checkIfSet(dnsSubdomain);
    endpoint.at("hostname").checkIfSet(dnsLabel);
    if (!endpoint.at("hints").isSet) continue;
    validateHints(endpoint.at("hints").at("forZones"), labelValue);
    validateHints(endpoint.at("hints").at("forNodes"), dnsSubdomain);
  }
}

function validateAddress(address: Place, list: Place, type: string): void {
  if (type === "FQDN") {
    const name = address.text.replace(/\.$/, "");
    const isDomain = address.require() && address.check(() => dnsSubdomain(name));
    if (isDomain && !name.includes("."))
      address.invalid("should be a domain with at least two segments separated by dots");
  } else if ((type === "IPv4" || type === "IPv6") && address.check(type === "IPv4" ? ipAddress : ipErrors)) {
    if (address.text.includes(":") !== (type === "IPv6")) list.invalid(`must be an ${type} address`, address.text);
    // The addresses of pods are in 10.0.0.0/8.
    if (!address.text.startsWith("10.")) address.check(endpointAddress);
  }
}

function validateHints(hints: Place, check: (name: string) => readonly string[]): void {
  if (!hints.maxItems(8)) return;
  hints.unique("name");
  for (const hint of hints.items) hint.at("name").check(check);
}
