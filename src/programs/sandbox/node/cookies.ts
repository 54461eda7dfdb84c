import type { HttpHeaders } from "./http.ts";

interface Cookie {
  readonly name: string;
  readonly value: string;
  readonly path: string;
}

/**
 * The cookies of one client (RFC 6265). All hosts count as one secure site, as if behind a load balancer. A cookie does
 * not expire with time, only when the server deletes it, so that a client can test whether the server rejects an old
 * one.
 */
export class CookieJar {
  readonly #cookies = new Map<string, Cookie>();

  /** Keeps the cookies of a response. */
  take(headers: HttpHeaders, requestPath: string): void {
    const nowMs = Date.parse(headers["date"] ?? "") || Date.now();
    for (const line of headers["set-cookie"] ?? []) {
      const [[name, value] = ["", ""], ...rest] = line.split(";").map(splitPair);
      if (name === "") continue;
      const attributes = new Map(rest.map(([key, text]) => [key.toLowerCase(), text]));
      const given = attributes.get("path");
      const path = given?.startsWith("/") ? given : withoutQuery(requestPath).replace(/\/[^/]*$/, "") || "/";
      const maxAge = Number.parseInt(attributes.get("max-age") ?? "", 10);
      const isDeleted = Number.isNaN(maxAge) ? Date.parse(attributes.get("expires") ?? "") <= nowMs : maxAge <= 0;
      if (isDeleted) this.#cookies.delete(`${name};${path}`);
      else this.#cookies.set(`${name};${path}`, { name, value, path });
    }
  }

  /** Returns the value of the `cookie` header for a request path, or an empty string if no cookie applies. */
  headerFor(requestPath: string): string {
    const asked = withoutQuery(requestPath);
    return [...this.#cookies.values()]
      .filter(({ path }) => asked === path || asked.startsWith(path.endsWith("/") ? path : `${path}/`))
      .sort((a, b) => b.path.length - a.path.length)
      .map(({ name, value }) => `${name}=${value}`)
      .join("; ");
  }
}

function splitPair(text: string): readonly [string, string] {
  const [name = "", ...value] = text.split("=");
  return [name.trim(), value.join("=").trim()];
}

function withoutQuery(path: string): string {
  return path.replace(/[?#].*/s, "");
}
