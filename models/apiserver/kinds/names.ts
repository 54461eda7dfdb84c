/**
 * Checks of names, labels and similar texts, with the messages of the API (apimachinery util/validation). Each check
 * returns its messages; an empty list means that the text is valid.
 */
import { legacyIpFlaws } from "../../machinery/net/index.ts";

const NONE: readonly string[] = [];

/** The message for a text that does not match a pattern (util/validation RegexError). */
function regexMessage(message: string, format: string, examples: readonly string[]): string {
  const shown = examples.map((example) => `'${example}', `).join(" or ");
  return `${message} (e.g. ${shown}regex used for validation is '${format}')`;
}

/**
 * The message for a text that is too long. util/validation counts characters; api/validate/content, for keys and values
 * of labels, counts bytes (MaxLenError).
 */
function maxLength(most: number, unit: "bytes" | "characters"): string {
  return `must be no more than ${most} ${unit}`;
}

const LABEL_FORMAT = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const SUBDOMAIN_FORMAT = `${LABEL_FORMAT}(\\.${LABEL_FORMAT})*`;
const LABEL = new RegExp(`^${LABEL_FORMAT}$`);
const SUBDOMAIN = new RegExp(`^${SUBDOMAIN_FORMAT}$`);
const QUALIFIED_FORMAT = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
const QUALIFIED = new RegExp(`^${QUALIFIED_FORMAT}$`);
const LABEL_VALUE = new RegExp(`^(${QUALIFIED_FORMAT})?$`);

const LABEL_MESSAGE = regexMessage(
  "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character",
  LABEL_FORMAT,
  ["my-name", "123-abc"],
);
const SUBDOMAIN_MESSAGE = regexMessage(
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character",
  SUBDOMAIN_FORMAT,
  ["example.com"],
);
const WILDCARD_FORMAT = `\\*\\.${SUBDOMAIN_FORMAT}`;
const WILDCARD = new RegExp(`^${WILDCARD_FORMAT}$`);
const WILDCARD_MESSAGE = regexMessage(
  "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character",
  WILDCARD_FORMAT,
  ["*.example.com"],
);
const QUALIFIED_WORDS =
  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character";
const QUALIFIED_EXAMPLES = ["MyName", "my.name", "123-abc"];
const LABEL_VALUE_MESSAGE = regexMessage(
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
  `(${QUALIFIED_FORMAT})?`,
  ["MyValue", "my_value", "12345"],
);

function check(
  value: string,
  pattern: RegExp,
  message: string,
  most: number,
  unit: "bytes" | "characters" = "characters",
): readonly string[] {
  if (value.length <= most && pattern.test(value)) return NONE;
  const messages = value.length > most ? [maxLength(most, unit)] : [];
  return pattern.test(value) ? messages : [...messages, message];
}

/** Lowercase letters, digits and `-`, at most 63 characters (IsDNS1123Label). */
export function dnsLabel(value: string): readonly string[] {
  const isDotted = value.includes(".") && SUBDOMAIN.test(value);
  return check(value, LABEL, isDotted ? "must not contain dots" : LABEL_MESSAGE, 63);
}

/** DNS labels with dots between them, at most 253 characters (IsDNS1123Subdomain). */
export function dnsSubdomain(value: string): readonly string[] {
  return check(value, SUBDOMAIN, SUBDOMAIN_MESSAGE, 253);
}

const LETTER_LABEL_FORMAT = "[a-z]([-a-z0-9]*[a-z0-9])?";
const LETTER_LABEL = new RegExp(`^${LETTER_LABEL_FORMAT}$`);
const LETTER_LABEL_MESSAGE = regexMessage(
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character",
  LETTER_LABEL_FORMAT,
  ["my-name", "abc-123"],
);

/** A DNS label that begins with a letter (IsDNS1035Label). */
export function dns1035Label(value: string): readonly string[] {
  return check(value, LETTER_LABEL, LETTER_LABEL_MESSAGE, 63);
}

/** A DNS subdomain whose first label is `*` (IsWildcardDNS1123Subdomain). */
export function wildcardSubdomain(value: string): readonly string[] {
  return check(value, WILDCARD, WILDCARD_MESSAGE, 253);
}

/** A name that may have a DNS subdomain and `/` before it (IsQualifiedName). */
export function qualifiedName(value: string): readonly string[] {
  const parts = value.split("/");
  if (parts.length > 2)
    return [
      `${regexMessage(`a valid label key ${QUALIFIED_WORDS}`, QUALIFIED_FORMAT, QUALIFIED_EXAMPLES)} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ];
  const messages: string[] = [];
  if (parts.length === 2) {
    const prefix = parts[0]!;
    if (prefix === "") messages.push("prefix part must be non-empty");
    else
      for (const message of check(prefix, SUBDOMAIN, SUBDOMAIN_MESSAGE, 253, "bytes"))
        messages.push(`prefix part ${message}`);
  }
  const name = parts[parts.length - 1]!;
  if (name === "") messages.push("name part must be non-empty");
  else if (name.length > 63) messages.push(`name part ${maxLength(63, "bytes")}`);
  if (!QUALIFIED.test(name))
    messages.push(`name part ${regexMessage(QUALIFIED_WORDS, QUALIFIED_FORMAT, QUALIFIED_EXAMPLES)}`);
  return messages.length === 0 ? NONE : messages;
}

/** A value of a label; it may be empty (IsValidLabelValue). */
export function labelValue(value: string): readonly string[] {
  return check(value, LABEL_VALUE, LABEL_VALUE_MESSAGE, 63, "bytes");
}

/** A text that can be a part of a path (content.IsPathSegmentName). */
export function pathSegment(value: string): readonly string[] {
  if (value === "." || value === "..") return [`may not be '${value}'`];
  return ["/", "%"].filter((one) => value.includes(one)).map((one) => `may not contain '${one}'`);
}

/** The name of a port, like an IANA service name (IsValidPortName). */
export function portName(value: string): readonly string[] {
  const messages: string[] = [];
  if (value.length > 15) messages.push(maxLength(15, "characters"));
  if (!/^[-a-z0-9]+$/.test(value))
    messages.push("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
  if (!/[a-z]/.test(value)) messages.push("must contain at least one letter (a-z)");
  if (value.includes("--")) messages.push("must not contain consecutive hyphens");
  if (value.startsWith("-") || value.endsWith("-")) messages.push("must not begin or end with a hyphen");
  return messages;
}

/** From 1 to 65535 (IsValidPortNum). */
export function portNumber(value: number): readonly string[] {
  return value >= 1 && value <= 65535 ? NONE : ["must be between 1 and 65535, inclusive"];
}

/** A key of a ConfigMap or a Secret (IsConfigMapKey). */
export function configKey(value: string): readonly string[] {
  const messages: string[] = [];
  if (value.length > 253) messages.push(maxLength(253, "characters"));
  if (!/^[-._a-zA-Z0-9]+$/.test(value))
    messages.push(
      regexMessage("a valid config key must consist of alphanumeric characters, '-', '_' or '.'", "[-._a-zA-Z0-9]+", [
        "key.name",
        "KEY_NAME",
        "key-name",
      ]),
    );
  if (value === ".") messages.push("must not be '.'");
  if (value === "..") messages.push("must not be '..'");
  else if (value.startsWith("..")) messages.push("must not start with '..'");
  return messages;
}

/** Printable ASCII characters except `=` (IsRelaxedEnvVarName). */
export function environmentName(value: string): readonly string[] {
  const printable = /^[ -<>-~]+$/.test(value);
  return printable
    ? NONE
    : ["a valid environment variable name must consist only of printable ASCII characters other than '='"];
}

/** A number with a percent sign (IsValidPercent). */
export function percent(value: string): readonly string[] {
  return /^[0-9]+%$/.test(value)
    ? NONE
    : [
        regexMessage("a valid percent string must be a numeric string followed by an ending '%'", "[0-9]+%", [
          "1%",
          "93%",
        ]),
      ];
}

/** An IPv4 or IPv6 address, with the tolerance of older fields (IsValidIPForLegacyField). */
export function ipAddress(value: string): readonly string[] {
  return legacyIpFlaws(value);
}

/** A check of the whole text by a pattern, with the message of util/validation. */
export function matching(
  format: string,
  message: string,
  examples: readonly string[],
): (value: string) => readonly string[] {
  const pattern = new RegExp(`^${format}$`);
  return (value) => (pattern.test(value) ? NONE : [regexMessage(message, format, examples)]);
}

/** The beginning of a name, which may end with a dash (api/validation, maskTrailingDash). */
export function asPrefix(prefix: string): string {
  return prefix.length > 1 && prefix.endsWith("-") ? `${prefix.slice(0, -2)}a` : prefix;
}

const PATH_FORMAT = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
const PATH = new RegExp(`^${PATH_FORMAT}$`);

/** A DNS subdomain, a slash and a path (IsDomainPrefixedPath). */
export function domainPrefixedPath(value: string): readonly string[] {
  const slash = value.indexOf("/");
  if (slash <= 0 || slash === value.length - 1) return ['must be a domain-prefixed path (such as "acme.io/foo")'];
  const ofPath = PATH.test(value.slice(slash + 1))
    ? []
    : [`Invalid path (regex used for validation is '${PATH_FORMAT}')`];
  return [...dnsSubdomain(value.slice(0, slash)), ...ofPath];
}

/** A path without `..` (core/validation validatePathNoBacksteps). */
export function noBacksteps(path: string): readonly string[] {
  return path.split("/").includes("..") ? ["must not contain '..'"] : NONE;
}

/** A path below a folder (validateLocalDescendingPath). */
export function descendingPath(path: string): readonly string[] {
  return path.startsWith("/") ? ["must be a relative path", ...noBacksteps(path)] : noBacksteps(path);
}

/** The path of a file in a volume. Names that begin with `..` are the kubelet's (ValidateLocalNonReservedPath). */
export function filePath(path: string): readonly string[] {
  const isReserved = path.startsWith("..") && !path.startsWith("../");
  return isReserved ? [...descendingPath(path), "must not start with '..'"] : descendingPath(path);
}
