/**
 * The rules for the fields of a service that the models hardly read (core/validation, validateService). Those of its
 * status apply to every request, and the others only to a service that a client has sent.
 */
import type { Service } from "../../machinery/kinds/index.ts";
import { needsHealthCheck } from "../allocation/index.ts";
import { filled, mapped, mappedAt } from "./fill.ts";
import { validateBalancer } from "./ingress.ts";
import { ipAddress, qualifiedName } from "./names.ts";
import { type Place, top } from "./place.ts";

/** Applies the defaults for a service that a client has sent: the IP families, even if it is headless (initIPFamilies). */
export function withSentDefaults(service: Service): Service {
  const { type, clusterIP, selector } = service.spec;
  if (type === "ExternalName") return service;
  // Without a selector, a headless service may have endpoints of both families.
  const policy =
    service.spec.ipFamilyPolicy ??
    (clusterIP === "None" && selector === undefined ? "RequireDualStack" : "SingleStack");
  const [first = "IPv4"] = service.spec.ipFamilies ?? [];
  const isDual = clusterIP === "None" && selector === undefined && policy !== "SingleStack";
  const spec = filled(service.spec, { ipFamilyPolicy: policy, ipFamilies: [first] });
  const both =
    isDual && spec.ipFamilies?.length === 1
      ? { ...spec, ipFamilies: [first, first === "IPv4" ? "IPv6" : "IPv4"] }
      : spec;
  return mapped(service, "spec", () => both as Service["spec"]);
}

/** Gives each address of a load balancer its default `ipMode` (SetDefaults_Service). */
export function withBalancerDefaults(service: Service): Service {
  if (service.spec?.type !== "LoadBalancer") return service;
  return mappedAt(service, "status.loadBalancer.ingress.*", (one) =>
    one["ip"] ? filled(one, { ipMode: "VIP" }) : one,
  );
}

const ONLY_BALANCERS = "may only be used when `type` is 'LoadBalancer'";

export function validateSentService(service: Place, old: Service | null): void {
  const spec = service.at("spec");
  const type = spec.at("type").text;
  if (type === "ExternalName")
    for (const name of spec.present("clusterIPs", "ipFamilies", "ipFamilyPolicy"))
      spec.at(name).forbid("may not be set for ExternalName services");
  else validateFamilies(spec);
  const nodePorts = new Set<string>();
  for (const port of spec.at("ports").items) {
    port.at("appProtocol").checkIfSet(qualifiedName);
    const { number } = port.at("nodePort");
    if (number !== 0) port.at("nodePort").addTo(nodePorts, `${port.at("protocol").text}/${number}`, number);
  }
  const balancerClass = spec.at("loadBalancerClass");
  if (type !== "LoadBalancer")
    for (const name of spec.present("allocateLoadBalancerNodePorts", "loadBalancerClass"))
      spec.at(name).forbid(ONLY_BALANCERS);
  else if (old?.spec.type === type && balancerClass.value !== old.spec.loadBalancerClass)
    balancerClass.invalid("may not change once set");
  else balancerClass.checkIfSet(qualifiedName);
  if (spec.at("healthCheckNodePort").isSet && !needsHealthCheck(spec.value as Service["spec"]))
    spec
      .at("healthCheckNodePort")
      .invalid("may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'");
  spec.at("trafficDistribution").oneOf(["PreferClose", "PreferSameZone", "PreferSameNode"]);
}

/**
 * Validates the cluster IPs and IP families of a service, for a cluster that has only IPv4 addresses
 * (ValidateServiceClusterIPsRelatedFields; service/storage, initIPFamilies).
 */
function validateFamilies(spec: Place): void {
  const address = spec.at("clusterIP");
  const addresses = spec.at("clusterIPs");
  const families = spec.at("ipFamilies");
  const policy = spec.at("ipFamilyPolicy");
  if (address.isEmpty && !addresses.isEmpty) addresses.invalid("must be empty when `clusterIP` is not specified");
  else if (!addresses.isEmpty && addresses.texts[0] !== address.text)
    addresses.invalid("first value must match `clusterIP`");
  if (address.text === "None" && addresses.texts.length > 1)
    addresses.invalid("'None' must be the first and only value");
  for (const other of addresses.items.slice(1)) other.check(ipAddress);
  for (const family of families.items) family.oneOf(["IPv4", "IPv6"]);
  families.unique();
  policy.oneOf(["PreferDualStack", "RequireDualStack", "SingleStack"]);
  if (policy.text === "SingleStack" && Math.max(families.texts.length, addresses.texts.length) > 1)
    policy.invalid(
      `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${families.texts.length > 1 ? "IP families" : "cluster IPs"} are specified`,
    );
  if (address.text === "None" && !spec.at("selector").isSet) return;
  if (policy.text === "RequireDualStack") policy.invalid("this cluster is not configured for dual-stack services");
  for (const family of families.items) if (family.text === "IPv6") family.invalid("not configured on this cluster");
}

/**
 * Validates `status.loadBalancer.ingress` of a service, which only the type LoadBalancer may set
 * (ValidateLoadBalancerStatus).
 */
export function validateBalancers(service: Place): void {
  const balancers = service.at("status").at("loadBalancer").at("ingress");
  if (service.at("spec").at("type").text !== "LoadBalancer") {
    if (!balancers.isEmpty) balancers.forbid("may only be used when `spec.type` is 'LoadBalancer'");
    return;
  }
  for (const balancer of balancers.items) {
    validateBalancer(balancer);
    const mode = balancer.at("ipMode");
    const hasIP = !balancer.at("ip").isEmpty;
    if (mode.isSet && !hasIP) mode.forbid("may not be specified when `ip` is not set");
    else if (mode.isSet) mode.oneOf(["Proxy", "VIP"]);
    else if (hasIP) mode.missing("must be specified when `ip` is set");
  }
}

/**
 * Returns the warnings about a service, for example about fields that its type ignores (pkg/api/service/warnings.go).
 */
export function serviceWarnings(service: Service): readonly string[] {
  const { type, clusterIP, sessionAffinity, externalName, trafficDistribution } = service.spec;
  const has = (name: string) => !top(service.spec).at(name).isEmpty;
  const isHeadless = type === "ClusterIP" && clusterIP === "None";
  const ignored = isHeadless
    ? "is ignored for headless services"
    : type === "ExternalName"
      ? 'is ignored when spec.type is "ExternalName"'
      : null;
  const warnings = [
    isHeadless && has("loadBalancerIP") && `spec.loadBalancerIP ${ignored}`,
    has("externalIPs") &&
      `spec.externalIPs ${ignored ?? "is deprecated and may no longer be implemented in some clusters"}`,
    isHeadless && sessionAffinity !== "None" && `spec.SessionAffinity ${ignored}`,
    type !== "ExternalName" &&
      Boolean(externalName) &&
      'spec.externalName is ignored when spec.type is not "ExternalName"',
    trafficDistribution === "PreferClose" &&
      'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"',
  ];
  return warnings.filter((warning) => warning !== false);
}
