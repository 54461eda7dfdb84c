/** The rules for Ingresses (networking/validation ValidateIngress). */

import type { KubeObject } from "../../machinery/kinds/index.ts";
import { legacyIpErrors } from "../../machinery/net/index.ts";
import { INGRESS_CLASS_ANNOTATION } from "../../machinery/well-known.ts";
import { type KindRules, specChanged } from "./base.ts";
import { validatePort } from "./common.ts";
import { invalid } from "./fields.ts";
import { dnsLabel, dnsSubdomain, ipAddress, pathSegment, portName, wildcardSubdomain } from "./names.ts";
import { type Place, top } from "./place.ts";

const PATH_TYPES = ["Exact", "ImplementationSpecific", "Prefix"];
const NOT_IN_PATH = ["//", "/./", "/../", "%2f", "%2F"];
const NOT_AT_END = ["/..", "/."];

export const INGRESS: KindRules<KubeObject & { readonly spec?: { readonly ingressClassName?: string } }> = {
  generation: specChanged,
  create: (ingress) => ({ ...ingress, status: { loadBalancer: {} } }),
  validate: (ingress, errors) => validateSpec(top(ingress, errors).at("spec")),
  validateCreate({ metadata, spec }, errors) {
    const annotated = metadata.annotations?.[INGRESS_CLASS_ANNOTATION];
    if (annotated !== undefined && annotated !== (spec?.ingressClassName ?? annotated))
      errors.push(
        invalid(
          `annotations.${INGRESS_CLASS_ANNOTATION}`,
          annotated,
          "must match `ingressClassName` when both are specified",
        ),
      );
  },
  validateSentStatus: (ingress, _old, errors) =>
    top(ingress, errors).at("status").at("loadBalancer").at("ingress").items.forEach(validateBalancer),
  warnings: ({ metadata, spec }, old) =>
    old === null &&
    metadata.annotations?.[INGRESS_CLASS_ANNOTATION] !== undefined &&
    spec?.ingressClassName === undefined
      ? [`annotation "${INGRESS_CLASS_ANNOTATION}" is deprecated, please use 'spec.ingressClassName' instead`]
      : [],
};

/** Checks the address or the name of a load balancer in a status (ValidateIngressLoadBalancerStatus). */
export function validateBalancer(balancer: Place): void {
  balancer.at("ip").checkUnlessEmpty(ipAddress);
  const host = balancer.at("hostname");
  host.checkUnlessEmpty(dnsSubdomain);
  host.check(notAnAddress);
}

/** Checks a reference to an object of any kind (validateIngressTypedLocalObjectReference). */
export function validateReference(reference: Place): void {
  reference.at("apiGroup").checkIfSet(dnsSubdomain);
  reference.at("kind").requireValid(pathSegment);
  reference.at("name").requireValid(pathSegment);
}

function notAnAddress(host: string): readonly string[] {
  return legacyIpErrors(host, false).length === 0 ? ["must be a DNS name, not an IP address"] : [];
}

function hostName(host: string): readonly string[] {
  return host.includes("*") ? wildcardSubdomain(host) : dnsSubdomain(host);
}

function validateSpec(spec: Place): void {
  const rules = spec.at("rules");
  if (spec.at("defaultBackend").isSet) validateBackend(spec.at("defaultBackend"));
  else if (rules.isEmpty) spec.invalid("either `defaultBackend` or `rules` must be specified", rules.value ?? null);
  for (const rule of rules.items) {
    rule.at("host").checkUnlessEmpty((host) => [...notAnAddress(host), ...hostName(host)]);
    const paths = rule.at("http").at("paths");
    if (rule.at("http").isSet && paths.require()) paths.items.forEach(validatePath);
  }
  const tls = spec.at("tls").items;
  for (const host of tls.flatMap((one) => one.at("hosts").items)) host.check(hostName);
  for (const one of tls) one.at("secretName").checkUnlessEmpty(dnsSubdomain);
  spec.at("ingressClassName").checkIfSet(dnsSubdomain);
}

/** Validates an HTTP path of an Ingress: its path type, path and backend (validateHTTPIngressPath). */
function validatePath(route: Place): void {
  const type = route.at("pathType");
  const path = route.at("path");
  if (!type.isSet) {
    type.missing("pathType must be specified");
    return;
  }
  type.oneOf(PATH_TYPES);
  const isStrict = type.text === "Exact" || type.text === "Prefix";
  const mustBeAbsolute = isStrict || (type.text === "ImplementationSpecific" && !path.isEmpty);
  if (mustBeAbsolute && !path.text.startsWith("/")) path.invalid("must be an absolute path");
  if (isStrict) {
    for (const part of NOT_IN_PATH) if (path.text.includes(part)) path.invalid(`must not contain '${part}'`);
    for (const end of NOT_AT_END) if (path.text.endsWith(end)) path.invalid(`cannot end with '${end}'`);
  }
  validateBackend(route.at("backend"));
}

/** Validates an Ingress backend, which is either a service with a port or a resource (validateIngressBackend). */
function validateBackend(backend: Place): void {
  const service = backend.at("service");
  const resource = backend.at("resource");
  if (service.isSet && resource.isSet) backend.invalid("cannot set both resource and service backends", "");
  else if (resource.isSet) validateReference(resource);
  else if (service.isSet) {
    service.at("name").requireValid(dnsLabel);
    const name = service.at("port").at("name");
    const { number, path } = service.at("port").at("number");
    if (!name.isEmpty && number !== 0) backend.invalid("cannot set both port name & port number", "");
    else if (!name.isEmpty) name.check(portName);
    else if (number !== 0) validatePort(number, path, backend.errors);
    else backend.missing("port name or number is required");
  } else backend.invalid("resource or service backend is required", "");
}
