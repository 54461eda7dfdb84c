import type { Status } from "../../../../models/machinery/api.ts";
import { type ResourceInfo, resourceNamed } from "../../../../models/machinery/resources.ts";

/** A request as it came over http. */
export interface HttpRequest {
  readonly method: string;
  /** Path and query. */
  readonly url: string;
  /** The request headers, keyed by lower-case name. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** The raw request body, with one character per byte. */
  readonly body: string;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export function headerOf({ headers }: Pick<HttpRequest, "headers">, name: string): string {
  const value = headers[name];
  return (typeof value === "string" ? value : value?.[0]) ?? "";
}

/** JSON with the escapes of Go's `json.Marshal`. */
export function toGoJson(value: unknown): string {
  const escaped = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return JSON.stringify(value).replace(/[<>&\u2028\u2029]/g, escaped);
}

/**
 * Serialises a response about objects of `kind` as one line of JSON. Only ControllerRevisions get Go's escapes, because
 * clients compare their bytes.
 */
export function jsonLine(content: unknown, kind: unknown): string {
  const isRevision = kind === "ControllerRevision" || kind === "ControllerRevisionList";
  return `${isRevision ? toGoJson(content) : JSON.stringify(content)}\n`;
}

export function jsonResponse(status: number, content: unknown, headers: HttpResponse["headers"] = {}): HttpResponse {
  const body = jsonLine(content, (content as { readonly kind?: unknown } | null | undefined)?.kind);
  return { status, headers: { ...JSON_HEADERS, ...headers }, body };
}

export function textResponse(status: number, text: string): HttpResponse {
  return { status, headers: { "content-type": "text/plain; charset=utf-8" }, body: text };
}

export const JSON_HEADERS = { "content-type": "application/json", "cache-control": "no-cache, private" };

/**
 * A status as the answer to a request.
 *
 * @param of the resource that the request was about
 */
export function toStatusResponse(status: Status, of?: ResourceInfo): HttpResponse {
  const seconds = status.details?.retryAfterSeconds ?? 0;
  return jsonResponse(status.code, statusObject(status, of), seconds > 0 ? { "retry-after": String(seconds) } : {});
}

/** A status as the API writes it: without empty fields, and with the group of the resource in a field of its own. */
export function statusObject({ status, message, reason, details, code }: Status, of?: ResourceInfo): object {
  return {
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status,
    ...(message === "" ? {} : { message }),
    ...(reason === "" ? {} : { reason }),
    ...(details === undefined ? {} : { details: detailsOf(details, of) }),
    code,
  };
}

function detailsOf(details: NonNullable<Status["details"]>, of: ResourceInfo | undefined): object {
  const { name, kind = "", ...rest } = details;
  const group =
    of !== undefined && (of.kind === kind || of.name.startsWith(`${kind}.`))
      ? { kind, group: of.group }
      : groupOf(kind);
  return Object.fromEntries(Object.entries({ name, ...group, ...rest }).filter(([, value]) => value !== ""));
}

/** Splits the group `example.com` off a resource, `widgets.example.com`, or a kind, `Widget.example.com`. */
function groupOf(kind: string): { readonly kind: string; readonly group: string } {
  const { group } = resourceNamed(kind);
  return { group, kind: kind.endsWith(`.${group}`) ? kind.slice(0, -group.length - 1) : kind };
}
