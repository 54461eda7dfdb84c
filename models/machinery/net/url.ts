/** URLs, parsed as in Go (net/url). Go accepts and refuses other texts than a browser does. */
import { parseAddress } from "./address.ts";

/** The parts of a URL, as they are written: escapes are checked, but not replaced. */
export interface Url {
  /** The scheme, in lower case. */
  readonly scheme: string;
  /** The text after the scheme if it is not a path, such as `a@b` in `mailto:a@b`. */
  readonly opaque: string;
  /** The user and the password; null: there is no `@`. */
  readonly user: string | null;
  /** The host, including its port. */
  readonly host: string;
  readonly path: string;
  readonly query: string;
  readonly fragment: string;
}

/** A URL, which may be relative, or Go's error message (url.Parse). */
export function parseUrl(text: string): Url | string {
  const [rest, fragment = ""] = cut(text, "#");
  const url = parse(rest, false);
  if (typeof url === "string") return failure(rest, url);
  const error = escapeError(fragment);
  return error === null ? { ...url, fragment } : failure(text, error);
}

/** An absolute URL or an absolute path, without a fragment, or Go's error message (url.ParseRequestURI). */
export function parseRequestUri(text: string): Url | string {
  const url = parse(text, true);
  return typeof url === "string" ? failure(text, url) : url;
}

function failure(text: string, cause: string): string {
  return `parse ${JSON.stringify(text)}: ${cause}`;
}

function cut(text: string, separator: string): readonly [string, string?] {
  const at = text.indexOf(separator);
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

const NOTHING: Url = { scheme: "", opaque: "", user: null, host: "", path: "", query: "", fragment: "" };

function parse(text: string, isOfRequest: boolean): Url | string {
  if (/[^ -~\u0080-\uffff]/.test(text)) return "net/url: invalid control character in URL";
  if (text === "" && isOfRequest) return "empty url";
  if (text === "*") return { ...NOTHING, path: text };
  if (text.startsWith(":")) return "missing protocol scheme";
  const [prefix = "", name = ""] = /^([a-z][a-z\d+.-]*):/i.exec(text) ?? [];
  const scheme = name.toLowerCase();
  const [rest, query = ""] = cut(text.slice(prefix.length), "?");
  if (!rest.startsWith("/")) {
    if (scheme !== "") return { ...NOTHING, scheme, opaque: rest, query };
    if (isOfRequest) return "invalid URI for request";
    if (cut(rest, "/")[0].includes(":")) return "first path segment in URL cannot contain colon";
  }
  const hasAuthority = rest.startsWith("//") && (scheme !== "" || (!isOfRequest && !rest.startsWith("///")));
  if (!hasAuthority) return escapeError(rest) ?? { ...NOTHING, scheme, path: rest, query };
  const [authority] = cut(rest.slice(2), "/");
  const path = rest.slice(2 + authority.length);
  const at = authority.lastIndexOf("@");
  const host = authority.slice(at + 1);
  const user = at < 0 ? null : authority.slice(0, at);
  return (
    hostError(scheme, host) ??
    userError(user ?? "") ??
    escapeError(path) ?? { ...NOTHING, scheme, user, host, path, query }
  );
}

function escapeError(text: string): string | null {
  const at = text.search(/%(?![\da-f]{2})/i);
  return at < 0 ? null : `invalid URL escape ${JSON.stringify(text.slice(at, at + 3))}`;
}

function userError(user: string): string | null {
  return /^[\w\-.:~!$&'()*+,;=%@]*$/.test(user) ? escapeError(user) : "net/url: invalid userinfo";
}

function hostError(scheme: string, host: string): string | null {
  const isLiteral = host.startsWith("[");
  if (host.lastIndexOf("[") > 0) return "invalid IP-literal";
  const colon = scheme === "http" || scheme === "https" ? host.indexOf(":") : host.lastIndexOf(":");
  const end = isLiteral ? host.lastIndexOf("]") + 1 : colon;
  if (isLiteral && end === 0) return "missing ']' in host";
  const port = end < 0 ? "" : host.slice(end);
  if (!/^(:\d*)?$/.test(port)) return `invalid port ${JSON.stringify(port)} after host`;
  if (isLiteral) return parseAddress(cut(host.slice(1, end - 1), "%")[0])?.family === 6 ? null : "invalid IP-literal";
  // Only bytes outside ASCII may be escaped in a host.
  const escaped = /%(?!25)[0-7][\da-f]/i.exec(host);
  if (escaped !== null) return `invalid URL escape ${JSON.stringify(escaped[0])}`;
  const wrong = /[^\w\-.~!$&'()*+,;=:[\]<>"%\u0080-\uffff]/.exec(host);
  return escapeError(host) ?? (wrong === null ? null : `invalid character ${JSON.stringify(wrong[0])} in host name`);
}
