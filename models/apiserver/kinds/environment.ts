/**
 * Validates a container's environment variables, and the pod fields that it reads through the downward API
 * (core/validation, ValidateEnv).
 */
import { canonicalQuantity, milliValue } from "../../machinery/quantity.ts";
import { asPrefix, configKey, dnsLabel, dnsSubdomain, environmentName, noBacksteps, qualifiedName } from "./names.ts";
import type { Place } from "./place.ts";

const SOURCES = ["fieldRef", "resourceFieldRef", "configMapKeyRef", "secretKeyRef", "fileKeyRef"];

/** The pod fields that the downward API can expose as environment variables. */
const OF_VARIABLES = [
  "metadata.name",
  "metadata.namespace",
  "metadata.uid",
  "spec.nodeName",
  "spec.serviceAccountName",
  "status.hostIP",
  "status.hostIPs",
  "status.podIP",
  "status.podIPs",
];

/** The pod fields that the downward API can expose as files in a volume. */
export const OF_FILES = [
  "metadata.annotations",
  "metadata.labels",
  "metadata.name",
  "metadata.namespace",
  "metadata.uid",
];

export function validateEnvironment(variables: Place): void {
  for (const variable of variables.items) {
    variable.at("name").requireValid(environmentName);
    const from = variable.at("valueFrom");
    if (from.isSet) validateValueFrom(from, !variable.at("value").isEmpty);
  }
}

function validateValueFrom(from: Place, hasValue: boolean): void {
  const sources = from.present(...SOURCES);
  for (const name of sources) {
    const source = from.at(name);
    if (name === "fieldRef") validateFieldSelector(source, OF_VARIABLES);
    else if (name === "resourceFieldRef") validateResourceSelector(source, false);
    else if (name === "fileKeyRef") {
      source.at("key").requireValid(environmentName);
      source.at("volumeName").requireValid(dnsLabel);
      source.at("path").requireValid(noBacksteps);
    } else {
      source.at("name").check(dnsSubdomain);
      source.at("key").requireValid(configKey);
    }
  }
  if (sources.length === 0)
    from.invalid(
      "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`",
      "",
    );
  else if (hasValue) from.invalid("may not be specified when `value` is not empty", "");
  else if (sources.length > 1) from.invalid("may not have more than one field specified at a time", "");
}

/** Checks ConfigMaps and Secrets that provide all their keys as variables (ValidateEnvFrom). */
export function validateEnvironmentSources(sources: Place): void {
  for (const source of sources.items) {
    source.at("prefix").checkUnlessEmpty(environmentName);
    const given = source.present("configMapRef", "secretRef");
    for (const name of given)
      source
        .at(name)
        .at("name")
        .requireValid((text) => dnsSubdomain(asPrefix(text)));
    if (given.length === 0) sources.invalid("must specify one of: `configMapRef` or `secretRef`", "");
    if (given.length > 1) sources.invalid("may not have more than one field specified at a time", "");
  }
}

/**
 * Checks that a downward API `fieldRef` names one of the `supported` fields, or a single label or annotation
 * (validateObjectFieldSelector).
 */
export function validateFieldSelector(selector: Place, supported: readonly string[]): void {
  const path = selector.at("fieldPath");
  if (!path.require()) return;
  const version = selector.at("apiVersion").text || "v1";
  const [, map, key = ""] = /^(.+?)\['(.*)'\]$/.exec(path.text) ?? [];
  const refuse = (why: string) => path.invalid(`error converting fieldPath: ${why}`);
  const field = path.text === "spec.host" ? "spec.nodeName" : path.text;
  const known = [...OF_VARIABLES, ...OF_FILES, "spec.restartPolicy", "spec.schedulerName", "status.phase"];
  if (version !== "v1") refuse(`unsupported pod version: ${version}`);
  else if (map === "metadata.labels" || map === "metadata.annotations")
    for (const message of qualifiedName(map === "metadata.labels" ? key : key.toLowerCase()))
      selector.invalid(message, key);
  else if (map !== undefined) refuse(`field label does not support subscript: ${path.text}`);
  else if (!known.includes(field)) refuse(`field label not supported: ${field}`);
  else if (!supported.includes(field)) path.unsupported(supported);
}

const AMOUNTS = ["limits", "requests"].flatMap((list) =>
  ["cpu", "ephemeral-storage", "memory"].map((name) => `${list}.${name}`),
);
const BYTE_UNITS = ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"];

/**
 * Checks that a `resourceFieldRef` names a request or a limit, and has a divisor that fits that resource
 * (validateContainerResourceFieldSelector).
 */
export function validateResourceSelector(selector: Place, needsContainer: boolean): void {
  const resource = selector.at("resource");
  const isPages = /^(limits|requests)\.hugepages-/.test(resource.text);
  const hasContainer = !needsContainer || selector.at("containerName").require();
  if (hasContainer && resource.require() && !isPages) resource.oneOf(AMOUNTS);
  const divisor = selector.at("divisor");
  if (milliValue(divisor.text) === 0 || !(isPages || AMOUNTS.includes(resource.text))) return;
  const name = isPages ? "hugepages" : resource.text.split(".")[1]!.replace("ephemeral-", "local ephemeral ");
  if ((name === "cpu" ? ["1m", "1"] : BYTE_UNITS).includes(canonicalQuantity(divisor.text))) return;
  const units = name === "cpu" ? "1m and 1" : BYTE_UNITS.join(", ");
  divisor.invalid(`only divisor's values ${units} are supported with the ${name} resource`, resource.text);
}
