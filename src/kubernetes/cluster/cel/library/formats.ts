/** Named formats, such as `format.dns1123Label().validate(name)` (apiserver cel/library/format.go). */
import {
  asPrefix,
  dns1035Label,
  dnsLabel,
  dnsSubdomain,
  labelValue,
  qualifiedName,
} from "../../../../../models/apiserver/kinds/names.ts";
import { formatCheck } from "../../../../../models/machinery/formats.ts";
import { parseRequestUri } from "../../../../../models/machinery/net/url.ts";
import { type Cost, type Overload, overload, reading } from "../language/functions.ts";
import { NONE, Opaque, Optional, sizeOf } from "../language/values.ts";
import { matchingCost } from "./costs.ts";

type Check = (text: string) => readonly string[];

/** A named format: its validation function, and the length of a regular expression that would cost as much to match. */
type Format = readonly [check: Check, patternSize: number];

const TYPE = "kubernetes.NamedFormat";

const ofPrefix =
  (check: Check): Check =>
  (text) =>
    check(asPrefix(text));
const ofSchemas =
  (name: string, message: string): Check =>
  (text) =>
    formatCheck(name)!(text) ? [] : [message];

const FORMATS: Readonly<Record<string, Format>> = {
  dns1123Label: [dnsLabel, 30],
  dns1123Subdomain: [dnsSubdomain, 60],
  dns1035Label: [dns1035Label, 30],
  qualifiedName: [qualifiedName, 60],
  dns1123LabelPrefix: [ofPrefix(dnsLabel), 30],
  dns1123SubdomainPrefix: [ofPrefix(dnsSubdomain), 60],
  dns1035LabelPrefix: [ofPrefix(dns1035Label), 30],
  labelValue: [labelValue, 40],
  uri: [(text) => [parseRequestUri(text)].filter((result) => typeof result === "string"), 1103],
  uuid: [ofSchemas("uuid", "does not match the UUID format"), 72],
  byte: [ofSchemas("byte", "invalid base64"), 84],
  date: [ofSchemas("date", "invalid date"), 72],
  datetime: [ofSchemas("datetime", "invalid datetime"), 72],
};

const VALIDATING: Cost = {
  estimate: ([, text]) => ({ cost: reading(text!.size.max) * 32 }),
  actual: ([format, text]) => matchingCost(sizeOf(text!), (format as Opaque<Format>).content[1]),
};

export function formats(): Overload[] {
  const named = new Map(Object.entries(FORMATS).map(([name, format]) => [name, new Opaque(TYPE, format, name)]));
  const validate = ({ content: [check] }: Opaque<Format>, text: string) => {
    const messages = check(text);
    return messages.length === 0 ? NONE : new Optional(messages);
  };
  return [
    ...[...named].map(([name, format]) => overload(`'format.${name}'(): ${TYPE}`, () => format)),
    overload(`'format.named'(string): optional(${TYPE})`, (name: string) => new Optional(named.get(name))),
    overload(`${TYPE}.validate(string): optional(list(string))`, validate, VALIDATING),
  ];
}
