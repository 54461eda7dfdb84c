import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import type { ResourceInfo } from "../../../../models/machinery/resources.ts";
import { fromAutoscalerV1, toAutoscalerV1 } from "./autoscalers.ts";

/**
 * Converts objects between the versions of a resource. The API server of the models has a built-in resource in one
 * version only, and converts custom resources itself.
 */

type Loose = { readonly [key: string]: unknown };

/** Maps the field names of an Event in events.k8s.io/v1 to those in core v1 (apis/events/v1/conversion.go). */
const OF_EVENTS: Readonly<Record<string, string>> = {
  regarding: "involvedObject",
  note: "message",
  reportingController: "reportingComponent",
  deprecatedSource: "source",
  deprecatedFirstTimestamp: "firstTimestamp",
  deprecatedLastTimestamp: "lastTimestamp",
  deprecatedCount: "count",
};
const FROM_EVENTS = Object.fromEntries(Object.entries(OF_EVENTS).map(([one, two]) => [two, one]));

const EVENTS = "events.k8s.io/v1";
const AUTOSCALERS = "autoscaling/v1";

/** The version in which the API server has the objects of a resource. */
export function storedVersion(resource: Versioned): string {
  if (resource.apiVersion === EVENTS) return "v1";
  if (resource.apiVersion === AUTOSCALERS && resource.kind === "HorizontalPodAutoscaler") return "autoscaling/v2";
  return resource.defined?.storedVersion ?? resource.apiVersion;
}

type Versioned = ResourceInfo & { readonly defined?: { readonly storedVersion: string } };

/**
 * Returns the `apiVersion` field to pass with a request to the modelled API server. It is set only for custom
 * resources, which that server converts itself, and for their definitions.
 */
export function versionOfRequest({ apiVersion, defined }: Versioned): { readonly apiVersion?: string } {
  return defined !== undefined || apiVersion === "apiextensions.k8s.io/v1" ? { apiVersion } : {};
}

/** An object, or a patch of one, in the version that the API server takes. */
export function toStoredVersion<T>(resource: Versioned, object: T): T {
  const stored = storedVersion(resource);
  if (stored === resource.apiVersion || resource.defined !== undefined) return object;
  return converted(resource, object, stored);
}

/** An object in the version for which the client has asked. */
export function toRequestedVersion(resource: Versioned, object: KubeObject): KubeObject {
  if (object.apiVersion === resource.apiVersion || object.apiVersion !== storedVersion(resource)) return object;
  return converted(resource, object, resource.apiVersion);
}

/** A field selector, with the fields as the API server names them. */
export function toStoredFields({ apiVersion }: Versioned, selector: string): string {
  if (apiVersion !== EVENTS) return selector;
  return selector.replace(/(^|,)(\w+)/g, (_all, comma: string, name: string) => comma + (OF_EVENTS[name] ?? name));
}

/** Converts an object to the version `to`, which is either the stored version or that of the resource. */
function converted<T>({ apiVersion }: Versioned, object: T, to: string): T {
  let result = object as Loose;
  if (apiVersion === EVENTS) result = renamed(result, to === EVENTS ? FROM_EVENTS : OF_EVENTS);
  if (apiVersion === AUTOSCALERS) result = to === AUTOSCALERS ? toAutoscalerV1(result) : fromAutoscalerV1(result);
  return (result["apiVersion"] === undefined ? result : { ...result, apiVersion: to }) as T;
}

function renamed(object: Loose, names: Readonly<Record<string, string>>): Loose {
  return Object.fromEntries(Object.entries(object).map(([name, value]) => [names[name] ?? name, value]));
}
