/** The formats of strings in OpenAPI schemas (kube-openapi pkg/validation/strfmt). */

import { parseDuration } from "../kernel/duration.ts";
import { utf8Length } from "./base64.ts";
import { parseAddress, parseAddressSloppy } from "./net/address.ts";
import { parseCidrSloppy } from "./net/cidr.ts";
import { parseRequestUri } from "./net/url.ts";

type Check = (text: string) => boolean;

/**
 * Returns the function that validates strings of an OpenAPI format, such as `date-time`, or undefined if Kubernetes
 * ignores the format. Dashes in the format's name do not count.
 */
export function formatCheck(format: string): Check | undefined {
  return FORMATS.get(format.replaceAll("-", ""));
}

function matching(pattern: RegExp, lengthMax = Number.POSITIVE_INFINITY): Check {
  return (text) => text.length <= lengthMax && pattern.test(text);
}

/**
 * Creates a check for the UUID format. `version` and `variant` are patterns for the first digits of the third and the
 * fourth group.
 */
function uuid(version = "H", variant = "H"): Check {
  const pattern = `^H{8}-?H{4}-?${version}H{3}-?${variant}H{3}-?H{12}$`;
  return matching(new RegExp(pattern.replaceAll("H", "[\\da-f]"), "i"));
}

const LABEL = "[a-z\\d](?:[-a-z\\d]*[a-z\\d])?";
const CHANNEL = "[ \\t\\n\\f\\r]*(?:0|[1-9]\\d?|1\\d\\d|2[0-4]\\d|25[0-5])[ \\t\\n\\f\\r]*";

const FORMATS: ReadonlyMap<string, Check> = new Map(
  Object.entries<Check>({
    bsonobjectid: matching(/^[\da-f]{24}$/i),
    uri: (text) => typeof parseRequestUri(text) !== "string",
    email: isEmail,
    hostname: isHostname,
    ipv4: (text) => text.includes(".") && parseAddressSloppy(text) !== null,
    ipv6: (text) => text.includes(":") && parseAddress(text) !== null,
    cidr: (text) => parseCidrSloppy(text) !== null,
    mac: isMac,
    uuid: uuid(),
    uuid3: uuid("3"),
    uuid4: uuid("4", "[89ab]"),
    uuid5: uuid("5", "[89ab]"),
    isbn: (text) => isIsbn10(text) || isIsbn13(text),
    isbn10: isIsbn10,
    isbn13: isIsbn13,
    creditcard: isCardNumber,
    ssn: matching(/^\d{3}[- ]\d\d[- ]\d{4}$/),
    hexcolor: matching(/^#?(?:[\da-f]{3}){1,2}$/i),
    rgbcolor: matching(new RegExp(`^rgb\\(${CHANNEL},${CHANNEL},${CHANNEL}\\)$`)),
    byte: (text) => text.length % 4 === 0 && /^[A-Za-z\d+/]+={0,2}$/.test(text),
    password: () => true,
    date: isDate,
    duration: (text) => parseLooseDuration(text) !== null,
    datetime: isDateTime,
    k8sshortname: matching(new RegExp(`^${LABEL}$`), 63),
    k8slongname: matching(new RegExp(`^${LABEL}(?:\\.${LABEL})*$`), 253),
  }),
);

// ---- Times

function isDate(text: string): boolean {
  const [, year = 0, month = 0, day = 0] = (/^(\d{4})-(\d\d)-(\d\d)$/.exec(text) ?? []).map(Number);
  return day >= 1 && day <= daysInMonth(year, month);
}

/** Returns the number of days in a month, where January is 1. Returns 0 for a month that does not exist. */
export function daysInMonth(year: number, month: number): number {
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return [31, isLeap ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1] ?? 0;
}

/**
 * Whether a string has the `date-time` format. As in upstream, any character may start the fraction, and anything after
 * a second `T` is ignored.
 */
function isDateTime(text: string): boolean {
  const [date = "", time = ""] = text.toLowerCase().split("t");
  return isDate(date) && /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:[^\n]\d+)?(?:z|[+-]\d\d:\d\d)$/.test(time);
}

/**
 * The duration units, each with its length in seconds. A unit matches one of its short names exactly, or begins with
 * its long name.
 */
const UNITS: readonly (readonly [names: RegExp, seconds: number])[] = [
  [/^(?:ns$|nano)/, 1e-9],
  [/^(?:[u\u00b5]s$|micro)/, 1e-6],
  [/^(?:ms$|milli)/, 1e-3],
  [/^(?:s$|sec)/, 1],
  [/^(?:m$|min)/, 60],
  [/^(?:hr?$|hour)/, 3600],
  [/^(?:d$|day)/, 86_400],
  [/^(?:wk?$|week)/, 604_800],
];

/**
 * Parses a duration in Go's syntax or in words, such as `3 days`, into seconds. Returns null if the text is not a
 * duration (strfmt.ParseDuration).
 */
export function parseLooseDuration(text: string): number | null {
  const strict = parseDuration(text);
  if (typeof strict === "number") return strict;
  let total: number | null = null;
  for (const [, count, name] of text.matchAll(/(?<!\d)(\d+)[ \t\n\f\r]*([A-Za-z\u00b5]+)/g)) {
    if (Number(count) >= 2 ** 63) return null;
    const unit = UNITS.find(([names]) => names.test(name!.toLowerCase()));
    if (unit !== undefined) total = (total ?? 0) + Number(count) * unit[1];
  }
  return total;
}

// ---- Names and addresses

/**
 * Whether a string has the `hostname` format. A name without a dot may have a dash only as its second character. In a
 * name with dots, the last label must consist of letters.
 */
function isHostname(text: string): boolean {
  const labels = text.split(".");
  if (utf8Length(text) > 255 || labels.some((label) => utf8Length(label) > 63)) return false;
  if (labels.length === 1) return /^[\d\p{S}\p{L}]-?[\d\p{S}\p{L}]*$/u.test(text);
  return /^\p{L}{2,}$/u.test(labels.pop()!) && labels.every((label) => /^(?!-)[-\d\p{S}\p{L}]+(?<!-)$/u.test(label));
}

/** Whether a string is a MAC address of 6, 8 or 20 bytes (net.ParseMAC). */
function isMac(text: string): boolean {
  const isWritten = /^[\da-f]{2}([:-])[\da-f]{2}(?:\1[\da-f]{2})*$|^[\da-f]{4}(?:\.[\da-f]{4})+$|^[\da-f]+$/i;
  return text.length < 60 && isWritten.test(text) && [12, 16, 40].includes(text.replace(/[:.-]/g, "").length);
}

const ATOM = "[\\w!#$%&'*+\\-/=?^`{|}~\\u0080-\\uffff]";
const DOTTED = `${ATOM}+(?:\\.${ATOM}+)*`;
const QUOTED = '"(?:[\\t !#-[\\]-~\\u0080-\\uffff]|\\\\[\\t -~\\u0080-\\uffff])+"';
const ADDRESS = `(?:${DOTTED}|${QUOTED})@[ \\t]*(?:${DOTTED}|\\[([\\da-fA-F:.]+)\\])`;
const NAME = `(?:${ATOM}|[. \\t]|${QUOTED}|"")*`;
const EMAIL = new RegExp(`^(?:[ \\t]*${ADDRESS}|${NAME}<[ \\t]*${ADDRESS}>)(?:[ \\t]|\\([^()]*\\))*$`);

/**
 * Whether a string is an RFC 5322 email address, with or without a display name. Groups are not accepted (net/mail,
 * ParseAddress).
 */
function isEmail(text: string): boolean {
  const match = EMAIL.exec(text);
  const literal = match?.[1] ?? match?.[2];
  return match !== null && (literal === undefined || parseAddress(literal) !== null);
}

// ---- Numbers with a check digit

function checksum(digits: string, term: (digit: number, index: number) => number): number {
  return [...digits].reduce((sum, digit, index) => sum + term(digit === "X" ? 10 : Number(digit), index), 0);
}

function isIsbn10(text: string): boolean {
  const digits = text.replace(/[- \t\n\f\r]/g, "");
  return /^\d{9}[\dX]$/.test(digits) && checksum(digits, (digit, index) => digit * (index + 1)) % 11 === 0;
}

function isIsbn13(text: string): boolean {
  const digits = text.replace(/[- \t\n\f\r]/g, "");
  return /^\d{13}$/.test(digits) && checksum(digits, (digit, index) => digit * (index % 2 === 0 ? 1 : 3)) % 10 === 0;
}

/** The prefix of each credit card issuer's numbers, and their valid lengths. */
const ISSUERS: readonly (readonly [start: RegExp, ...lengths: number[]])[] = [
  [/^4/, 13, 16],
  [/^(?:5[1-5]|6011|65|35)/, 16],
  [/^(?:3[47]|2131|1800)/, 15],
  [/^3(?:0[0-5]|[68])/, 14],
];

/**
 * Whether a string is a credit card number of a known issuer that passes the Luhn check. Characters other than digits
 * are ignored.
 */
function isCardNumber(text: string): boolean {
  const digits = text.replace(/\D/g, "");
  if (!ISSUERS.some(([start, ...lengths]) => start.test(digits) && lengths.includes(digits.length))) return false;
  const term = (digit: number, index: number) =>
    (digits.length - index) % 2 === 1 ? digit : digit * 2 - (digit > 4 ? 9 : 0);
  return checksum(digits, term) % 10 === 0;
}
