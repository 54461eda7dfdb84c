import { deepEqual } from "../../machinery/equality.ts";
import type { Service, ServicePort, ServiceSpec } from "../../machinery/kinds/index.ts";
import { legacyCidrErrors } from "../../machinery/net/index.ts";
import { isExternallyAccessible, needsHealthCheck, withAllocated, withoutTypeDependent } from "../allocation/index.ts";
import type { KindRules } from "./base.ts";
import { validateChoice, validateOneOf, validatePort } from "./common.ts";
import { endpointAddress } from "./endpoints.ts";
import { duplicate, type Errors, forbidden, invalid, invalidAll, required } from "./fields.ts";
import { filled, mapped, mappedList } from "./fill.ts";
import { validateLabels } from "./meta.ts";
import { dnsLabel, dnsSubdomain, ipAddress } from "./names.ts";
import { top } from "./place.ts";
import {
  serviceWarnings,
  validateBalancers,
  validateSentService,
  withBalancerDefaults,
  withSentDefaults,
} from "./service-options.ts";

export const SERVICE: KindRules<Service> = {
  name: dnsLabel,
  defaults: (service) => withBalancerDefaults(mapped(service, "spec", serviceDefaults)),
  create: (service) => ({ ...withoutUnusedPolicy(service), status: { loadBalancer: {} } }),
  update: (service, old) => withoutUnusedPolicy(keepAllocated(service, old)),
  validate: validateService,
  validateUpdate: validateServiceUpdate,
  validateVersion: (_version, service, old, errors) => validateSentService(top(service, errors), old),
  validateStatus: (service, _old, errors) => validateBalancers(top(service, errors)),
  createsOnUpdate: true,
  stamp: withSentDefaults,
  warnings: serviceWarnings,
  fields: ({ spec }) => ({ "spec.clusterIP": spec?.clusterIP ?? "", "spec.type": spec?.type ?? "" }),
};

/**
 * The defaults of a service, except its addresses and node ports, which the server allocates (core/v1
 * SetDefaults_Service).
 */
function serviceDefaults(spec: ServiceSpec): ServiceSpec {
  let result = filled(spec, { type: "ClusterIP", sessionAffinity: "None" });
  const isAccessible = isExternallyAccessible(result);
  if (result.sessionAffinity === "None" && result.sessionAffinityConfig !== undefined) {
    const { sessionAffinityConfig: _, ...rest } = result;
    result = rest;
  }
  if (result.sessionAffinity === "ClientIP" && result.sessionAffinityConfig?.clientIP?.timeoutSeconds === undefined)
    result = { ...result, sessionAffinityConfig: { clientIP: { timeoutSeconds: 10_800 } } };
  if (isAccessible) result = filled(result, { externalTrafficPolicy: "Cluster" });
  if (result.type !== "ExternalName") result = filled(result, { internalTrafficPolicy: "Cluster" });
  if (result.type === "LoadBalancer") result = filled(result, { allocateLoadBalancerNodePorts: true });
  if (result.clusterIP) result = filled(result, { clusterIPs: [result.clusterIP] });
  return mapped(result, "ports", (ports) => mappedList(ports, portDefaults));
}

function portDefaults(port: ServicePort): ServicePort {
  const target = port.targetPort === 0 || port.targetPort === "" ? { ...port, targetPort: port.port ?? 0 } : port;
  return filled(target, { protocol: "TCP", targetPort: port.port ?? 0 });
}

/**
 * An update keeps the allocated address and ports, unless the new type of the service has none (core/service storage
 * patchAllocatedValues; strategy.go dropTypeDependentFields).
 */
function keepAllocated(service: Service, old: Service): Service {
  if (service.spec === undefined || old.spec === undefined) return service;
  // A client that knows only the first address changes the list with it (normalizeClusterIPs).
  const { clusterIP, clusterIPs } = service.spec;
  const isMoved = Boolean(clusterIP) && clusterIP !== old.spec.clusterIP && deepEqual(clusterIPs, old.spec.clusterIPs);
  const listed = isMoved ? { ...service, spec: { ...service.spec, clusterIPs: [clusterIP!] } } : service;
  // An alias loses the list and the families even if its client has cleared only the first address.
  const isCleared = service.spec.type === "ExternalName" && !clusterIP && deepEqual(clusterIPs, old.spec.clusterIPs);
  const whole =
    isCleared && old.spec.clusterIP ? { ...service, spec: { ...service.spec, clusterIP: old.spec.clusterIP } } : listed;
  return withoutTypeDependent(withAllocated(whole, old), old);
}

/** Upstream drops a valid internal traffic policy whenever it reads an alias (service/storage, defaultOnRead). */
function withoutUnusedPolicy(service: Service): Service {
  if (service.spec?.type !== "ExternalName") return service;
  const { internalTrafficPolicy: policy, ...spec } = service.spec;
  return policy === "Cluster" || policy === "Local" ? { ...service, spec } : service;
}

const TYPES = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];

/** Checks a service. Its type decides which other fields it may have (core/validation ValidateService). */
function validateService(service: Service, errors: Errors): void {
  const spec: Partial<ServiceSpec> = service.spec ?? {};
  const type = spec.type ?? "ClusterIP";
  validateOneOf(type, TYPES, "spec.type", errors);
  const isHeadless = spec.clusterIP === "None";
  const ports = spec.ports ?? [];
  if (ports.length === 0 && !isHeadless && type !== "ExternalName") errors.push(required("spec.ports"));
  if (isHeadless && (type === "NodePort" || type === "LoadBalancer"))
    errors.push(invalid("spec.clusterIPs[0]", "None", `may not be set to 'None' for ${type} services`));
  if (spec.clusterIP && !isHeadless) {
    if (type === "ExternalName") errors.push(forbidden("spec.clusterIPs", "may not be set for ExternalName services"));
    else invalidAll(errors, "spec.clusterIPs[0]", spec.clusterIP, ipAddress(spec.clusterIP));
  }
  if (type === "ExternalName") validateExternalName(spec.externalName, errors);
  validatePorts(ports, type, errors);
  validateLabels(spec.selector, "spec.selector", errors);
  validateChoice(spec.sessionAffinity, ["ClientIP", "None"], "spec.sessionAffinity", errors);
  validateAffinityConfig(spec, errors);
  validateOneOf(spec.internalTrafficPolicy, ["Cluster", "Local"], "spec.internalTrafficPolicy", errors);
  validateExternalTraffic(spec, errors);
  (spec.externalIPs ?? []).forEach((address, index) => {
    const problems = ipAddress(address);
    invalidAll(
      errors,
      `spec.externalIPs[${index}]`,
      address,
      problems.length > 0 ? problems : endpointAddress(address),
    );
  });
  validateSourceRanges(spec, type, errors);
}

const AFFINITY_SECONDS_MAX = 86_400;

/**
 * Checks that the timeout of a service's ClientIP session affinity is positive and at most one day (core/validation
 * validateClientIPAffinityConfig).
 */
function validateAffinityConfig(
  { sessionAffinity, sessionAffinityConfig }: Partial<ServiceSpec>,
  errors: Errors,
): void {
  const seconds = sessionAffinityConfig?.clientIP?.timeoutSeconds;
  if (sessionAffinity !== "ClientIP" || seconds === undefined) return;
  if (seconds <= 0 || seconds > AFFINITY_SECONDS_MAX)
    errors.push(
      invalid(
        "spec.sessionAffinityConfig.clientIP.timeoutSeconds",
        seconds,
        `must be greater than 0 and less than ${AFFINITY_SECONDS_MAX}`,
      ),
    );
}

/**
 * Validates the `loadBalancerSourceRanges` of a service. Spaces around a CIDR are allowed, because the equivalent
 * annotation also allows them.
 */
function validateSourceRanges(
  { loadBalancerSourceRanges: blocks = [] }: Partial<ServiceSpec>,
  type: string,
  errors: Errors,
) {
  if (blocks.length > 0 && type !== "LoadBalancer")
    errors.push(forbidden("spec.LoadBalancerSourceRanges", "may only be used when `type` is 'LoadBalancer'"));
  blocks.forEach((block, index) => {
    invalidAll(errors, `spec.LoadBalancerSourceRanges[${index}]`, block.trim(), legacyCidrErrors(block.trim()));
  });
}

function validateExternalName(name: string | undefined, errors: Errors): void {
  if (!name) errors.push(required("spec.externalName"));
  else invalidAll(errors, "spec.externalName", name, dnsSubdomain(name.replace(/\.$/, "")));
}

function validateExternalTraffic(spec: Partial<ServiceSpec>, errors: Errors): void {
  const policy = spec.externalTrafficPolicy;
  if (policy === undefined) return;
  if (!isExternallyAccessible(spec))
    errors.push(invalid("spec.externalTrafficPolicy", policy, "may only be set for externally-accessible services"));
  else validateOneOf(policy, ["Cluster", "Local"], "spec.externalTrafficPolicy", errors);
}

/**
 * Checks the ports. Their names must be unique, and so must number and protocol together (core/validation
 * validateServicePort).
 */
function validatePorts(ports: readonly ServicePort[], type: string, errors: Errors): void {
  const names = new Set<string>();
  const numbers = new Set<string>();
  ports.forEach((port, index) => {
    const at = `spec.ports[${index}]`;
    if (!port.name) {
      if (ports.length > 1) errors.push(required(`${at}.name`));
    } else {
      invalidAll(errors, `${at}.name`, port.name, dnsLabel(port.name));
      if (names.has(port.name)) errors.push(duplicate(`${at}.name`, port.name));
      names.add(port.name);
    }
    validatePort(port.port ?? 0, `${at}.port`, errors);
    validateChoice(port.protocol, ["SCTP", "TCP", "UDP"], `${at}.protocol`, errors);
    if (port.targetPort !== undefined) validatePort(port.targetPort, `${at}.targetPort`, errors);
    if (port.nodePort && type === "ClusterIP")
      errors.push(forbidden(`${at}.nodePort`, `may not be used when \`type\` is '${type}'`));
    const key = `${port.protocol}/${port.port}`;
    if (numbers.has(key)) errors.push(duplicate(at, { protocol: port.protocol, port: port.port }));
    numbers.add(key);
  });
}

/** The address of a service cannot change (core/validation ValidateServiceClusterIPsRelatedFields). */
function validateServiceUpdate(service: Service, old: Service, errors: Errors): void {
  const before = old.spec?.clusterIP;
  const after = service.spec?.clusterIP;
  const isExternal = service.spec?.type === "ExternalName" || old.spec?.type === "ExternalName";
  if (before && !isExternal && after !== before)
    errors.push(invalid("spec.clusterIPs[0]", after ?? "", "may not change once set"));
  // The port of the health check cannot change either (core/validation validateServiceExternalTrafficFieldsUpdate).
  if (
    needsHealthCheck(old.spec ?? {}) &&
    needsHealthCheck(service.spec ?? {}) &&
    service.spec?.healthCheckNodePort !== old.spec?.healthCheckNodePort
  )
    errors.push(forbidden("spec.healthCheckNodePort", "field is immutable"));
}
