/** Formats of strings in schemas, with examples (kube-openapi strfmt; apiextensions/v1 JSONSchemaProps, Format). */
import { isAddress, isDnsLabel, isSubdomain, long } from "./values.ts";

function isDate(text: string): boolean {
  const [year = 0, month = 0, day = 0] = /^\d{4}-\d\d-\d\d$/.test(text) ? text.split("-").map(Number) : [];
  const isLeap = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  return day >= 1 && day <= ([31, isLeap ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1] ?? 0);
}

const matches = (pattern: RegExp) => (text: string) => pattern.test(text);
const sum = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b, 0);

function isIsbn(text: string, length: 10 | 13): boolean {
  const plain = text.replace(/[\s-]/g, "");
  const digits = [...plain].map((digit) => (digit === "X" ? 10 : Number(digit)));
  return length === 10
    ? /^\d{9}[\dX]$/.test(plain) && sum(digits.map((digit, i) => digit * (10 - i))) % 11 === 0
    : /^\d{13}$/.test(plain) && sum(digits.map((digit, i) => (i % 2 ? 3 * digit : digit))) % 10 === 0;
}

const CARD =
  /^(4\d{12}(\d{3})?|5[1-5]\d{14}|6(011|5\d\d)\d{12}|3[47]\d{13}|3(0[0-5]|[68]\d)\d{11}|(2131|1800|35\d{3})\d{11})$/;
const LUHN_DOUBLES = [0, 2, 4, 6, 8, 1, 3, 5, 7, 9];

function isCard(text: string): boolean {
  const plain = text.replace(/\D/g, "");
  const digits = [...plain].reverse().map(Number);
  return CARD.test(plain) && sum(digits.map((digit, i) => (i % 2 ? LUHN_DOUBLES[digit]! : digit))) % 10 === 0;
}

function isCidr(text: string): boolean {
  const [, address = "", bits] = /^(.*)\/(\d+)$/.exec(text) ?? [];
  return isAddress(address) && Number(bits) <= (address.includes(":") ? 128 : 32);
}

const isHostname = (text: string) =>
  text.length <= 255 && /^([a-z\d]-?[a-z\d]{0,62}|([a-z\d]([-a-z\d]{0,61}[a-z\d])?\.)+[a-z]{2,63})$/i.test(text);
const isMac = (text: string) =>
  /^(\w\w(:\w\w)+|\w\w(-\w\w)+|\w{4}(\.\w{4})+)$/.test(text) &&
  /^([\da-f]{12}|[\da-f]{16}|[\da-f]{40})$/i.test(text.replace(/\W/g, ""));
const isRgb = (text: string) =>
  /^rgb\((\s*(0|[1-9]\d*)\s*(,|\)$)){3}$/.test(text) && text.match(/\d+/g)!.every((part) => Number(part) <= 255);

const id = (version: string, variant: string) => `01234567-89ab-${version}def-${variant}123-456789abcdef`;

function uuid(version: string, variants: string): Format {
  const pattern = new RegExp(
    `^[\\da-f]{8}-?[\\da-f]{4}-?${version}[\\da-f]{3}-?${variants}[\\da-f]{3}-?[\\da-f]{12}$`,
    "i",
  );
  return [matches(pattern), id(version, "8"), id(version, "0"), id("1", "8")];
}

type Format = readonly [isValid: (text: string) => boolean, ...examples: string[]];

/**
 * The string formats, each with its check and its examples. The checks for addresses, URIs, email addresses and
 * durations cover only the usual notations, and the examples use only those.
 */
export const FORMATS: Readonly<Record<string, Format>> = {
  ipv4: [(text) => isAddress(text) && text.includes("."), "192.0.2.1", "a", "2001:db8::1"],
  ipv6: [(text) => isAddress(text) && text.includes(":"), "2001:db8::1", "192.0.2.1"],
  cidr: [isCidr, "192.0.2.1/32", "192.0.2.0/33", "192.0.2.0", "2001:db8::/128", "2001:db8::/129"],
  mac: [isMac, "00:00:5e:00:53:01", "00-00-5E-00-53-01-02-03", "0000.5e00.5301", "00:00:5e:00:53", "00:00-5e:00:53:01"],
  hostname: [
    isHostname,
    ...["a", "a-b", "ab-c", "a-1.example", "-a.example", "a.b", "a.b1", `${long(63)}.example`, `${long(64)}.example`],
    ...[60, 61].map((length) => `${`${long(63)}.`.repeat(3)}${long(length)}.ab`),
  ],
  uri: [
    matches(/^(\/|[a-z][-+.a-z\d]*:\/\/([\w:]+@)?([\w.-]*|\[[\da-f:]+\])(:\d*)?(\/|$))([^%]|%[\da-f]{2})*$/i),
    ...["/a%20b", "/a%2", "a", "", ":a", "https://u:p@a.example:1/b?c", "https://a.example:b", "https://a b"],
    ...["https://[2001:db8::1]:1/", "https://[2001:db8::1"],
  ],
  email: [
    matches(/^(\w+(\.\w+)*@[\w.]+|[\w ]*<\w+@[\w.]+>)$/),
    "a.b@c.example",
    "A <a@c.example>",
    "a",
    "a..b@c.example",
  ],
  date: [isDate, "2024-02-29", "2026-02-29", "2000-02-29", "1900-02-29", "2026-12-31", "2026-13-01", "2026-01-00"],
  "date-time": [
    (text) =>
      isDate(text.slice(0, 10)) && /^T([01]\d|2[0-3])(:[0-5]\d){2}(\.\d+)?(Z|[+-]\d\d:\d\d)$/i.test(text.slice(10)),
    ...["23:59:59Z", "24:00:00Z", "00:60:00Z", "00:00:60Z", "00:00:00.5+01:00", "00:00:00"].map(
      (time) => `2026-01-01T${time}`,
    ),
    "2026-04-31T00:00:00Z",
  ],
  duration: [
    matches(/^0$|\d\s*(ns|us|ms|s|m|h|d|w|(sec|min|hour|day|week)[a-z]*)(?![a-z])/),
    "1h30m",
    "0",
    "3 days",
    "1",
    "3 years",
  ],
  uuid: [matches(/^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i), id("c", "0"), "01234567"],
  uuid3: uuid("3", "[\\da-f]"),
  uuid4: uuid("4", "[89ab]"),
  uuid5: uuid("5", "[89ab]"),
  bsonobjectid: [matches(/^[\da-f]{24}$/i), long(24), long(23)],
  isbn10: [(text) => isIsbn(text, 10), "0-8044-2957-X", "0321751043", "0321751044"],
  isbn13: [(text) => isIsbn(text, 13), "978-0321751041", "978-0321751042"],
  isbn: [(text) => isIsbn(text, 10) || isIsbn(text, 13), "0321751043", "9780321751041", "1"],
  // The examples are the card issuers' published test numbers, one number with a wrong check digit, and two that belong
  // to no issuer.
  creditcard: [
    isCard,
    ...["4111 1111 1111 1111", "4222222222222", "5555555555554444", "378282246310005", "30569309025904"],
    ...["4111111111111112", "0000000000000000", "42"],
  ],
  ssn: [matches(/^\d{3}[- ]\d\d[- ]\d{4}$/), "000-00-0000", "000-00-000"],
  hexcolor: [matches(/^#?([\da-f]{3}|[\da-f]{6})$/i), "#fff", "A0b1C2", "#ffff"],
  rgbcolor: [isRgb, "rgb(0, 99,255)", "rgb(0,0,256)", "rgb(0,0)"],
  byte: [matches(/^([a-z\d+/]{4})*[a-z\d+/]{2}([a-z\d+/]{2}|[a-z\d+/]=|==)$/i), "YQ==", "YWJj", "YQ=", "Y Q="],
  password: [() => true, "a b"],
  "k8s-short-name": [isDnsLabel, long(63), long(64), "a.b"],
  "k8s-long-name": [isSubdomain, `a.${long(251)}`, `a.${long(252)}`, "A"],
};
