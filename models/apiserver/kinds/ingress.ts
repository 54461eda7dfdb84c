/** The rules for Ingresses (networking/validation ValidateIngress). */

import type { KubeObject } from "../../machinery/kinds/index.ts";
import { legacyIpErrors } from "../../machinery/net/index.ts";
import { INGRESS_CLASS_ANNOTATION } from "../../machinery/well-known.ts";
import { type KindRules, specChanged } from "./base.ts";
import { type Errors, invalid, invalidAll, notSupported, required } from "./fields.ts";
import { dnsLabel, dnsSubdomain, ipAddress, pathSegment, portName, portNumber, wildcardSubdomain } from "./names.ts";
import { Place, top } from "./place.ts";

interface Backend {
  readonly service?: { readonly name?: string; readonly port?: { readonly name?: string; readonly number?: number } };
  readonly resource?: { readonly kind?: string; readonly name?: string };
}

interface Path {
  readonly path?: string;
  readonly pathType?: string;
  readonly backend?: Backend;
}

interface Ingress extends KubeObject {
  readonly spec?: {
    readonly ingressClassName?: string;
    readonly defaultBackend?: Backend;
    readonly tls?: readonly { readonly hosts?: readonly string[] }[];
    readonly rules?: readonly { readonly host?: string; readonly http?: { readonly paths?: readonly Path[] } }[];
  };
}

const PATH_TYPES = ["Exact", "ImplementationSpecific", "Prefix"];
const NOT_IN_PATH = ["//", "/./", "/../", "%2f", "%2F"];
const NOT_AT_END = ["/..", "/."];

export const INGRESS: KindRules<Ingress> = {
  generation: specChanged,
  create: (ingress) => ({ ...ingress, status: { loadBalancer: {} } }),
  validate({ spec = {} }, errors) {
    const { ingressClassName, defaultBackend, tls = [], rules = [] } = spec;
    if (rules.length === 0 && defaultBackend === undefined)
      errors.push(invalid("spec", spec.rules, "either `defaultBackend` or `rules` must be specified"));
    if (defaultBackend !== undefined) validateBackend(defaultBackend, "spec.defaultBackend", errors);
    rules.forEach(({ host = "", http }, i) => {
      const at = `spec.rules[${i}]`;
      if (host !== "") validateHost(host, `${at}.host`, errors);
      if (http === undefined) return;
      if ((http.paths ?? []).length === 0) errors.push(required(`${at}.http.paths`));
      for (const [j, path] of (http.paths ?? []).entries()) validatePath(path, `${at}.http.paths[${j}]`, errors);
    });
    tls.forEach(({ hosts = [] }, i) => {
      for (const [j, host] of hosts.entries()) validateName(host, `spec.tls[${i}].hosts[${j}]`, errors);
    });
    for (const one of new Place(tls, "spec.tls", errors).items) one.at("secretName").checkUnlessEmpty(dnsSubdomain);
    if (ingressClassName !== undefined)
      invalidAll(errors, "spec.ingressClassName", ingressClassName, dnsSubdomain(ingressClassName));
  },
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
  if (legacyIpErrors(host.text, false).length === 0) host.invalid("must be a DNS name, not an IP address");
}

/** Checks a reference to an object of any kind (validateIngressTypedLocalObjectReference). */
export function validateReference(reference: Place): void {
  reference.at("apiGroup").checkIfSet(dnsSubdomain);
  reference.at("kind").requireValid(pathSegment);
  reference.at("name").requireValid(pathSegment);
}

function validateHost(host: string, at: string, errors: Errors): void {
  if (legacyIpErrors(host, false).length === 0) errors.push(invalid(at, host, "must be a DNS name, not an IP address"));
  validateName(host, at, errors);
}

function validateName(host: string, at: string, errors: Errors): void {
  invalidAll(errors, at, host, host.includes("*") ? wildcardSubdomain(host) : dnsSubdomain(host));
}

/** Validates an HTTP path of an Ingress: its path type, path and backend (validateHTTPIngressPath). */
function validatePath({ path = "", pathType, backend = {} }: Path, at: string, errors: Errors): void {
  if (pathType === undefined) {
    errors.push(required(`${at}.pathType`, "pathType must be specified"));
    return;
  }
  if (!PATH_TYPES.includes(pathType)) errors.push(notSupported(`${at}.pathType`, pathType, PATH_TYPES));
  else if (pathType === "ImplementationSpecific") {
    if (path !== "" && !path.startsWith("/")) errors.push(invalid(`${at}.path`, path, "must be an absolute path"));
  } else {
    if (!path.startsWith("/")) errors.push(invalid(`${at}.path`, path, "must be an absolute path"));
    if (path !== "") {
      for (const part of NOT_IN_PATH)
        if (path.includes(part)) errors.push(invalid(`${at}.path`, path, `must not contain '${part}'`));
      for (const end of NOT_AT_END)
        if (path.endsWith(end)) errors.push(invalid(`${at}.path`, path, `cannot end with '${end}'`));
    }
  }
  validateBackend(backend, `${at}.backend`, errors);
}

/** Validates an Ingress backend, which is either a service with a port or a resource (validateIngressBackend). */
function validateBackend({ service, resource }: Backend, at: string, errors: Errors): void {
  if (service !== undefined && resource !== undefined)
    errors.push(invalid(at, "", "cannot set both resource and service backends"));
  else if (resource !== undefined) validateReference(new Place(resource, `${at}.resource`, errors));
  else if (service !== undefined) {
    const { name = "", port: { name: portOf = "", number = 0 } = {} } = service;
    if (name === "") errors.push(required(`${at}.service.name`));
    else invalidAll(errors, `${at}.service.name`, name, dnsLabel(name));
    if (portOf !== "" && number !== 0) errors.push(invalid(at, "", "cannot set both port name & port number"));
    else if (portOf !== "") invalidAll(errors, `${at}.service.port.name`, portOf, portName(portOf));
    else if (number !== 0) invalidAll(errors, `${at}.service.port.number`, number, portNumber(number));
    else errors.push(required(at, "port name or number is required"));
  } else errors.push(invalid(at, "", "resource or service backend is required"));
}
