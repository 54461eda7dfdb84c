/** Checks the parts of a pod that few pods have: DNS, host aliases, claims, and resources of the whole pod (core/validation). */
import type { PodSpec } from "../../machinery/kinds/index.ts";
import { compareQuantities } from "../../machinery/quantity.ts";
import { resourceName } from "./common.ts";
import { validateResources } from "./containers.ts";
import { notFound, notSupported } from "./fields.ts";
import { dnsLabel, dnsSubdomain, ipAddress, matching } from "./names.ts";
import type { Place } from "./place.ts";
import { isOfWholePod, ofAllContainers } from "./pod-totals.ts";
import { containersAt, isOfWindows } from "./security.ts";

export function validatePodOptions(spec: Place): void {
  validateDns(spec.at("dnsConfig"), spec.at("dnsPolicy").text === "None");
  for (const alias of spec.at("hostAliases").items) {
    alias.at("ip").check(ipAddress);
    for (const name of alias.at("hostnames").items) name.check(dnsSubdomain);
  }
  spec.at("runtimeClassName").checkIfSet(dnsSubdomain);
  validateHostname(spec);
  validateClaims(spec.at("resourceClaims"));
  if (spec.at("resources").isSet) validatePodResources(spec);
}

const SEARCH_LABEL = "_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
const searchDomain = matching(
  `${SEARCH_LABEL}(\\.${SEARCH_LABEL})*`,
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start and end with an alphanumeric character",
  ["example.com"],
);

/**
 * Validates a pod's `dnsConfig`. The limits on nameservers and search domains are those of libc (validatePodDNSConfig).
 */
function validateDns(config: Place, isNeeded: boolean): void {
  if (!config.isSet) {
    if (isNeeded) config.missing("must provide `dnsConfig` when `dnsPolicy` is None");
    return;
  }
  const servers = config.at("nameservers");
  const searches = config.at("searches");
  if (isNeeded && !servers.require("must provide at least one DNS nameserver when `dnsPolicy` is None")) return;
  if (servers.texts.length > 3) servers.invalid("must not have more than 3 nameservers");
  for (const server of servers.items) server.check(ipAddress);
  if (searches.texts.length > 32) searches.invalid("must not have more than 32 search paths");
  if (searches.texts.join(" ").length > 2048)
    searches.invalid("must not have more than 2048 characters (including spaces) in the search list");
  for (const search of searches.items) {
    const domain = search.text.replace(/\.$/, "");
    if (domain.length > 253) search.invalid("must be no more than 253 characters");
    if (search.text !== ".") search.check(() => searchDomain(domain));
  }
  for (const option of config.at("options").items) option.at("name").shownAt(option.path).require("must not be empty");
}

/**
 * Validates a pod's `hostnameOverride`, which cannot be combined with `setHostnameAsFQDN` or `hostNetwork`
 * (validatePodHostName).
 */
function validateHostname(spec: Place): void {
  const override = spec.at("hostnameOverride");
  if (!override.isSet) return;
  for (const name of ["setHostnameAsFQDN", "hostNetwork"])
    if (spec.at(name).value === true) override.forbid(`may not be specified when ${name} is true`);
  override.maxBytes(64);
  override.check(dnsSubdomain);
}

/**
 * Validates a pod's resource claims. Each names either an existing ResourceClaim or a template to create one from
 * (validatePodResourceClaim).
 */
function validateClaims(claims: Place): void {
  const names = new Set<string>();
  for (const claim of claims.items) {
    if (claim.at("name").requireValid(dnsLabel)) claim.at("name").addTo(names);
    const sources = claim.present("resourceClaimName", "resourceClaimTemplateName");
    if (sources.length > 1)
      claim.invalid("at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified");
    if (sources.length === 0) claim.invalid("must specify one of: `resourceClaimName`, `resourceClaimTemplateName`");
    for (const source of sources) claim.at(source).check(dnsSubdomain);
  }
}

/**
 * Checks that every environment variable with a `fileKeyRef` reads from an `emptyDir` volume of the pod
 * (validateFileKeyRefVolumes).
 */
export function validateFileVariables(spec: Place): void {
  for (const variable of containersAt(spec).flatMap((container) => container.at("env").items)) {
    const source = variable.at("valueFrom").at("fileKeyRef");
    if (!source.isSet) continue;
    const name = source.at("volumeName");
    const volume = spec.at("volumes").items.findLast((one) => one.at("name").text === name.text);
    if (volume === undefined) name.errors.push(notFound(name.path, name.text));
    else if (!volume.at("emptyDir").isSet) name.invalid("referenced volume must be of type emptyDir");
  }
}

/**
 * Validates pod-level resources. The pod's requests must cover its containers' total requests, and no container's limit
 * may exceed the pod's (validatePodResources).
 */
function validatePodResources(spec: Place): void {
  const resources = spec.at("resources");
  if (isOfWindows(spec.value as PodSpec)) {
    resources.forbid("may not be set for a windows pod");
    return;
  }
  const pod = spec.value as PodSpec;
  const { path, errors } = resources;
  if (resources.at("claims").isSet) resources.at("claims").forbid("claims may not be set for Resources at pod-level");
  validateResources(pod.resources, path, errors);
  for (const list of ["requests", "limits"] as const) {
    const needed = ofAllContainers(pod, list);
    for (const [name, amount] of resources.at(list).entries) {
      if (!isOfWholePod(name) && resourceName(name).length === 0)
        errors.push(notSupported(amount.path, name, ["cpu", "hugepages-", "memory"]));
      const least = list === "requests" || name.startsWith("hugepages-") ? needed[name] : undefined;
      if (least !== undefined && compareQuantities(least, amount.text) > 0)
        amount.invalid(`must be greater than or equal to aggregate container ${list} of ${least}`);
    }
  }
  (pod.containers ?? []).forEach((container, index) => {
    for (const [name, limit] of Object.entries(container.resources?.limits ?? {})) {
      const most = pod.resources?.limits?.[name];
      if (most !== undefined && compareQuantities(limit, most) > 0)
        resources
          .shownAt(`${path}.containers[${index}][${name}].limits`)
          .invalid(`must be less than or equal to pod limits of ${most}`, limit);
    }
  });
}
