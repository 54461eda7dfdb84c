/**
 * Checks of names, labels and similar texts, with the messages of the API (apimachinery util/validation). Each check
 * returns its messages; an empty list means that the text is valid.
 */
import { legacyIpErrors } from "../../machinery/net/index.ts";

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
const QUALIFIED_WORDS =
  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character";
const QUALIFIED_EXAMPLES = ["MyName", "my.name", "123-abc"];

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

/**
 * Creates a check that the whole string matches the regular expression `format` and is not longer than `most`, with
 * error messages in the style of util/validation.
 */
export function matching(
  format: string,
  message: string,
  examples: readonly string[],
  most = Number.POSITIVE_INFINITY,
  unit?: "bytes",
): (value: string) => readonly string[] {
  const pattern = new RegExp(`^${format}$`);
  const whole = regexMessage(message, format, examples);
  return (value) => check(value, pattern, whole, most, unit);
}

/**
 * Returns the validation messages for a DNS label: lowercase letters, digits and `-`, at most 63 characters
 * (IsDNS1123Label).
 */
export function dnsLabel(value: string): readonly string[] {
  const isDotted = value.includes(".") && SUBDOMAIN.test(value);
  return check(value, LABEL, isDotted ? "must not contain dots" : LABEL_MESSAGE, 63);
}

/**
 * Returns the validation messages for a DNS subdomain: DNS labels separated by dots, at most 253 characters
 * (IsDNS1123Subdomain).
 */
export function dnsSubdomain(value: string): readonly string[] {
  return check(value, SUBDOMAIN, SUBDOMAIN_MESSAGE, 253);
}

/** Returns the validation messages for a DNS label that must begin with a letter (IsDNS1035Label). */
export const dns1035Label = matching(
  "[a-z]([-a-z0-9]*[a-z0-9])?",
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character",
  ["my-name", "abc-123"],
  63,
);

/** Returns the validation messages for a DNS subdomain whose first label must be `*` (IsWildcardDNS1123Subdomain). */
export const wildcardSubdomain = matching(
  `\\*\\.${SUBDOMAIN_FORMAT}`,
  "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character",
  ["*.example.com"],
  253,
);

/**
 * Returns the validation messages for a qualified name: a name with an optional prefix of a DNS subdomain and `/`
 * (IsQualifiedName).
 */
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

/** Returns the validation messages for a label value, which may be empty (IsValidLabelValue). */
export const labelValue = matching(
  `(${QUALIFIED_FORMAT})?`,
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
  ["MyValue", "my_value", "12345"],
  63,
  "bytes",
);

/**
 * Returns the validation messages for a name that must be usable as one segment of a URL path
 * (content.IsPathSegmentName).
 */
export function pathSegment(value: string): readonly string[] {
  if (value === "." || value === "..") return [`may not be '${value}'`];
  return ["/", "%"].filter((one) => value.includes(one)).map((one) => `may not contain '${one}'`);
}

/**
 * Returns the validation messages for a port name, which follows the rules for IANA service names (IsValidPortName).
 */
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

/** Returns the validation messages for a port number, which must be from 1 to 65535 (IsValidPortNum). */
export function portNumber(value: number): readonly string[] {
  return value >= 1 && value <= 65535 ? NONE : ["must be between 1 and 65535, inclusive"];
}

const configKeyCharacters = matching(
  "[-._a-zA-Z0-9]+",
  "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
  ["key.name", "KEY_NAME", "key-name"],
  253,
);

/** Returns the validation messages for a key of a ConfigMap or a Secret (IsConfigMapKey). */
export function configKey(value: string): readonly string[] {
  if (value === "." || value === "..") return [`must not be '${value}'`];
  const messages = configKeyCharacters(value);
  return value.startsWith("..") ? [...messages, "must not start with '..'"] : messages;
}

/**
 * Returns the validation messages for an environment variable name, which may contain any printable ASCII character
 * except `=` (IsRelaxedEnvVarName).
 */
export function environmentName(value: string): readonly string[] {
  const printable = /^[ -<>-~]+$/.test(value);
  return printable
    ? NONE
    : ["a valid environment variable name must consist only of printable ASCII characters other than '='"];
}

/** Returns the validation messages for a percentage: digits followed by `%` (IsValidPercent). */
export const percent = matching(
  "[0-9]+%",
  "a valid percent string must be a numeric string followed by an ending '%'",
  ["1%", "93%"],
);

/**
 * Returns the validation messages for an IPv4 or IPv6 address, by the lenient rules of legacy fields
 * (IsValidIPForLegacyField).
 */
export function ipAddress(value: string): readonly string[] {
  return legacyIpErrors(value);
}

/**
 * Masks the trailing dash of a name prefix such as `generateName`, so that the prefix can be validated as a complete
 * name (api/validation, maskTrailingDash).
 */
export function asPrefix(prefix: string): string {
  return prefix.length > 1 && prefix.endsWith("-") ? `${prefix.slice(0, -2)}a` : prefix;
}

const PATH_FORMAT = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
const PATH = new RegExp(`^${PATH_FORMAT}$`);

/**
 * Returns the validation messages for a domain-prefixed path: a DNS subdomain, a slash and a path
 * (IsDomainPrefixedPath).
 */
export function domainPrefixedPath(value: string): readonly string[] {
  const slash = value.indexOf("/");
  if (slash <= 0 || slash === value.length - 1) return ['must be a domain-prefixed path (such as "acme.io/foo")'];
  const ofPath = PATH.test(value.slice(slash + 1))
    ? []
    : [`Invalid path (regex used for validation is '${PATH_FORMAT}')`];
  return [...dnsSubdomain(value.slice(0, slash)), ...ofPath];
}

/** Returns a validation message if a path has a `..` segment (core/validation validatePathNoBacksteps). */
export function noBacksteps(path: string): readonly string[] {
  return path.split("/").includes("..") ? ["must not contain '..'"] : NONE;
}

/**
 * Returns the validation messages for a path that must be relative and have no `..` segment
 * (validateLocalDescendingPath).
 */
export function descendingPath(path: string): readonly string[] {
  return path.startsWith("/") ? ["must be a relative path", ...noBacksteps(path)] : noBacksteps(path);
}

/**
 * Returns the validation messages for the path of a file in a volume. Names that begin with `..` are reserved for the
 * kubelet (ValidateLocalNonReservedPath).
 */
export function filePath(path: string): readonly string[] {
  const isReserved = path.startsWith("..") && !path.startsWith("../");
  return isReserved ? [...descendingPath(path), "must not start with '..'"] : descendingPath(path);
}
