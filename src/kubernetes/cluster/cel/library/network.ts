/** IP addresses, CIDR blocks and URLs (apiserver cel/library: ip.go, cidr.go, urls.go). */
import {
  type Address,
  formatAddress,
  isIPv4Mapped,
  parseAddress,
} from "../../../../../models/machinery/net/address.ts";
import {
  cidrContains,
  cidrOf,
  firstAddress,
  parsePrefix,
  type WrittenCidr,
} from "../../../../../models/machinery/net/cidr.ts";
import { parseRequestUri, parseUrl, type Url } from "../../../../../models/machinery/net/url.ts";
import { type Cost, type Overload, overload, reading, scaled } from "../language/functions.ts";
import { BuiltMap, fail, Opaque, sizeOf } from "../language/values.ts";
import { bySizes, COPYING, PARSING } from "./costs.ts";

type Ip = Opaque<Address>;
type Cidr = Opaque<WrittenCidr>;

const CONVERSION = "parse error during conversion from string";
const ipOf = (address: Address): Ip => new Opaque("net.IP", address, formatAddress(address));
const blockOf = (block: WrittenCidr): Cidr =>
  new Opaque("net.CIDR", block, `${formatAddress(block.address)}/${block.cidr.prefix}`);
const parsed = <T>(result: T | string): T => (typeof result === "string" ? fail(result) : result);

function parseIp(text: string): Ip | string {
  const [plain = "", zone = ""] = text.split("%");
  const address = parseAddress(zone === "" ? text : plain);
  const shown = JSON.stringify(text);
  if (address === null) return `IP Address ${shown} ${CONVERSION}: ParseAddr(${shown}): unable to parse IP`;
  if (zone !== "") return `IP address ${shown} with zone value is not allowed`;
  return isIPv4Mapped(address) ? `IPv4-mapped IPv6 address ${shown} is not allowed` : ipOf(address);
}

function parseBlock(text: string): Cidr | string {
  const block = parsePrefix(text);
  const shown = JSON.stringify(text);
  if (block === null) return `network address ${CONVERSION}: netip.ParsePrefix(${shown}): unable to parse prefix`;
  if (isIPv4Mapped(block.address))
    return `network address ${CONVERSION}: IPv4-mapped IPv6 address ${shown} is not allowed`;
  return blockOf(block);
}

function isIn(...blocks: string[]): (ip: Ip) => boolean {
  const cidrs = blocks.map(cidrOf);
  return ({ content }) => cidrs.some((cidr) => cidrContains(cidr, content));
}

/**
 * The cost of `containsIP` (2 passes) or `containsCIDR` (3 passes), where a pass reads the bytes of the prefix once. A
 * string argument adds the cost of parsing it.
 */
function containing(passes: 2 | 3): Cost {
  const cost = (bytes: number) => reading(2 * bytes) + (passes === 3 ? reading(bytes) + 1 : 0);
  return {
    estimate: ([, other]) => ({
      cost: cost(16) + (["string", "dyn"].includes(other!.type.name) ? reading(other!.size.max) : 0),
    }),
    actual: ([block, other]) =>
      cost(Math.ceil((block as Cidr).content.cidr.prefix / 8)) +
      (typeof other === "string" ? reading(sizeOf(other)) : 0),
  };
}

function addresses(): Overload[] {
  const unspecified = ["0.0.0.0/32", "::/128"];
  const loopback = ["127.0.0.0/8", "::1/128"];
  const linkLocal = ["169.254.0.0/16", "fe80::/10"];
  const isSpecial = isIn(...unspecified, ...loopback, ...linkLocal, "224.0.0.0/4", "ff00::/8", "255.255.255.255/32");
  const isLocalMulticast = isIn("224.0.0.0/24", ...[..."0123456789abcdef"].map((flags) => `ff${flags}2::/16`));
  const hasIp = ({ content }: Cidr, ip: Ip | string) =>
    cidrContains(content.cidr, (typeof ip === "string" ? parsed(parseIp(ip)) : ip).content);
  const hasBlock = ({ content }: Cidr, block: Cidr | string) => {
    const { cidr } = (typeof block === "string" ? parsed(parseBlock(block)) : block).content;
    return content.cidr.prefix <= cidr.prefix && cidrContains(content.cidr, firstAddress(cidr));
  };
  const isCanonical = (text: string) => parsed(parseIp(text)).text === text;
  const readingTwice = bySizes((size) => scaled(size, 0.2));
  return [
    overload("ip(string): net.IP", (text: string) => parsed(parseIp(text)), PARSING),
    overload("isIP(string): bool", (text: string) => typeof parseIp(text) !== "string", PARSING),
    overload("'ip.isCanonical'(string): bool", isCanonical, readingTwice),
    overload("string(net.IP): string", ({ text }: Ip) => text),
    overload("net.IP.family(): int", ({ content }: Ip) => BigInt(content.family)),
    overload("net.IP.isUnspecified(): bool", isIn(...unspecified)),
    overload("net.IP.isLoopback(): bool", isIn(...loopback)),
    overload("net.IP.isLinkLocalUnicast(): bool", isIn(...linkLocal)),
    overload("net.IP.isLinkLocalMulticast(): bool", isLocalMulticast),
    overload("net.IP.isGlobalUnicast(): bool", (ip: Ip) => !isSpecial(ip)),
    overload("cidr(string): net.CIDR", (text: string) => parsed(parseBlock(text)), PARSING),
    overload("isCIDR(string): bool", (text: string) => typeof parseBlock(text) !== "string", PARSING),
    overload("string(net.CIDR): string", ({ text }: Cidr) => text),
    overload("net.CIDR.ip(): net.IP", ({ content }: Cidr) => ipOf(content.address)),
    overload("net.CIDR.prefixLength(): int", ({ content }: Cidr) => BigInt(content.cidr.prefix)),
    overload("net.CIDR.masked(): net.CIDR", ({ content: { cidr } }: Cidr) =>
      blockOf({ address: firstAddress(cidr), cidr }),
    ),
    overload("net.CIDR.containsIP(string): bool", hasIp, containing(2)),
    overload("net.CIDR.containsIP(net.IP): bool", hasIp, containing(2)),
    overload("net.CIDR.containsCIDR(string): bool", hasBlock, containing(3)),
    overload("net.CIDR.containsCIDR(net.CIDR): bool", hasBlock, containing(3)),
  ];
}

function urlOf(text: string): Opaque<Url> {
  const error = parseRequestUri(text);
  const url = typeof error === "string" ? error : parseUrl(text);
  if (typeof url === "string") return fail(`URL ${CONVERSION}: ${url}`);
  return new Opaque("kubernetes.URL", url, JSON.stringify({ ...url, path: escapedPath(url) }));
}

function unescaped(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (escapes) =>
    new TextDecoder().decode(Uint8Array.from(escapes.slice(1).split("%"), (digits) => Number.parseInt(digits, 16))),
  );
}

/** The path as it was written if that is a valid encoding, else in Go's own encoding (URL.EscapedPath). */
function escapedPath({ path }: Url): string {
  if (/^[\w\-.~$&+,/:;=@!'()*[\]%]*$/.test(path)) return path;
  return unescaped(path).replace(/[^\w\-.~$&+,/:;=@]/gu, (character) =>
    [...new TextEncoder().encode(character)]
      .map((byte) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`)
      .join(""),
  );
}

/**
 * Returns the query parameters of a URL. As in Go, a parameter that contains a semicolon or an invalid escape is
 * dropped.
 */
function queryOf({ query }: Url): BuiltMap {
  const valid = query.split("&").filter((part) => !/;|%(?![\da-f]{2})/i.test(part));
  const parameters = new URLSearchParams(`?${valid.join("&")}`);
  return new BuiltMap([...parameters.keys()].map((key) => [key, parameters.getAll(key)]));
}

function urls(): Overload[] {
  const part = (name: string, read: (url: Url) => string) =>
    overload(`kubernetes.URL.${name}(): string`, ({ content }: Opaque<Url>) => read(content));
  return [
    overload("url(string): kubernetes.URL", urlOf, COPYING),
    overload("isURL(string): bool", (text: string) => typeof parseRequestUri(text) !== "string"),
    part("getScheme", ({ scheme }) => scheme),
    part("getHost", ({ host }) => unescaped(host)),
    part("getHostname", ({ host }) => unescaped(host.replace(/:\d*$/, "").replace(/^\[(.*)\]$/, "$1"))),
    part("getPort", ({ host }) => /:(\d*)$/.exec(host)?.[1] ?? ""),
    part("getEscapedPath", escapedPath),
    overload("kubernetes.URL.getQuery(): map(string, list(string))", ({ content }: Opaque<Url>) => queryOf(content)),
  ];
}

export function network(): Overload[] {
  return [...addresses(), ...urls()];
}
