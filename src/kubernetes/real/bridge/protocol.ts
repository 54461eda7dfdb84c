/**
 * The messages between the simulator and a program that uses the Go package `link`. Each is a line whose fields are
 * separated by tabs. Texts have one character per byte.
 */

import { encoded } from "../../../../models/apiserver/kinds/stored/forms.ts";
import type { Micros } from "../../../../models/kernel/index.ts";
import type { ApiRequest, ApiResponse, ResourceName } from "../../../../models/machinery/api.ts";
import type { InformerEvent } from "../../../../models/machinery/client/types.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { SyncName } from "../../../../properties/controllers/events.ts";
import { fixSwitches } from "../../../programs/sandbox/go/fixes.ts";
import { jsonLine } from "../../cluster/http/http.ts";
import { type ApiCall, customResources, parseApiRequest, toHttpResponse } from "../../cluster/http/index.ts";
import { fromGo, withGoTemplate } from "./forms.ts";

/** A message of the program. */
export type Report =
  /** The first worker of a controller waits for a key. */
  | { readonly kind: "started"; readonly controller: string }
  /** An operation of a work queue. `failed` counts a retry of the key, and `forgotten` resets that count. */
  | ({ readonly kind: "enqueued" | "began" | "ended" | "failed" | "forgotten" } & SyncName)
  | ({ readonly kind: "delayed"; readonly us: Micros } & SyncName)
  /** The key is empty for a request of an event handler. */
  | ({ readonly kind: "request"; readonly id: string; readonly call: ApiCall } & SyncName)
  /** A report of the scheduler, in JSON. */
  | { readonly kind: "scheduler"; readonly json: string }
  /** The program has logged an error. */
  | { readonly kind: "error"; readonly text: string }
  /** The program has come to a point at which the fix of a known finding would act. */
  | { readonly kind: "reached"; readonly finding: string };

const CUSTOM_PATH = /^\/apis\/([^/.]+\.[^/]+)\/([^/]+)(\/namespaces\/[^/]+)?\/([^/?]+)/;

export function parseReport(line: string): Report {
  const [kind, controller = "", key = "", ...rest] = line.split("\t");
  switch (kind) {
    case "started":
      return { kind, controller };
    case "enqueued":
    case "began":
    case "ended":
    case "failed":
    case "forgotten":
      return { kind, controller, key };
    case "delayed":
      return { kind, controller, key, us: Number(rest[0]) };
    case "request": {
      const [id = "", method = "", url = "", contentType, body = ""] = rest;
      return { kind, controller, key, id, call: callOf(method, url, contentType, body) };
    }
    case "error":
      return { kind, text: controller.slice(1, -1).replaceAll('\\"', '"') };
    case "scheduler":
      return { kind, json: Buffer.from(controller, "latin1").toString() };
    case "reached":
      return { kind, finding: controller };
    default:
      throw new Error(`a real component has sent an unknown message: ${line}`);
  }
}

function callOf(method: string, url: string, contentType: string | undefined, body: string): ApiCall {
  const parsed = parseApiRequest({ method, url, headers: { "content-type": contentType }, body }, customIn(url));
  if (parsed.kind !== "call") {
    const why = parsed.kind === "answered" ? parsed.response.body.trim() : "it is a watch";
    throw new Error(`the request ${method} ${url} of a real component cannot be simulated: ${why}`);
  }
  // The API server derives the field manager from the user, as it does for the models.
  const { fieldManager: _, ...request } = parsed.request as ApiRequest & { readonly fieldManager?: string };
  const object = "object" in request && { object: fromGo(request.object as KubeObject) };
  return { ...parsed, request: { ...request, ...object } as ApiRequest };
}

/** The simulated API server stores objects of any custom kind, so the one that a URL names counts as defined. */
function customIn(url: string) {
  const [, group, version, inNamespace, plural] = CUSTOM_PATH.exec(url) ?? [];
  if (group === undefined) return [];
  const scope = inNamespace === undefined ? "Cluster" : "Namespaced";
  const spec = { group, scope, names: { plural, kind: "Custom" }, versions: [{ name: version, served: true }] };
  return customResources([{ metadata: { name: `${plural}.${group}` }, spec } as unknown as KubeObject]);
}

export function line(...fields: readonly string[]): string {
  return `${Buffer.from(fields.join("\t")).toString("latin1")}\n`;
}

function jsonOf(object: KubeObject): string {
  return jsonLine(encoded(withGoTemplate(object)), object.kind).trimEnd();
}

/** Starts the components that have settings. */
export function startMessage(settings: object): string {
  return line("start", JSON.stringify(settings));
}

export function fixesMessage(all: readonly string[], applied: readonly string[]): string {
  return line("fixes", fixSwitches(all, applied));
}

export function listMessage(resource: ResourceName, version: string, items: readonly KubeObject[]): string {
  return line("listed", resource, version, `[${items.map(jsonOf).join(",")}]`);
}

export function eventMessage({ type, resource, object }: InformerEvent): string {
  return line(type, resource, jsonOf(object));
}

export function bookmarkMessage(resource: ResourceName, version: string): string {
  return line("bookmark", resource, version);
}

/** Gives an empty list to each informer that has not got one. */
export const NOTHING_ELSE = line("unlisted");

/** Lets the event handlers run, which the messages about caches have held back. */
export const RELEASE_HANDLERS = line("release", "handlers");
/** Between these two messages, no sync begins. */
export const HOLD_WORKERS = line("hold", "workers");
export const RELEASE_WORKERS = line("release", "workers");

/** @param response null if the request got no answer */
export function responseMessage(id: string, call: ApiCall, response: ApiResponse | null): string {
  if (response === null) return line("response", id, "0", "");
  const converted = response.kind === "object" ? { ...response, object: withGoTemplate(response.object) } : response;
  const { status, body } = toHttpResponse(call, converted, 0);
  return line("response", id, String(status), body.trimEnd());
}
