/** Classifies an operator's requests: leader election, writes, and calls to other services. */

import type { ApiMessage, ApiRequest, ResourceName } from "../../../../models/machinery/api.ts";
import { keyFor, valueAt } from "../../../../models/machinery/meta.ts";
import { LEADER_ANNOTATION } from "../../../../models/machinery/well-known.ts";
import { printable } from "../../../engine/narration/text.ts";
import type { ServiceCall } from "../cluster/pods/calls.ts";
import type { Write } from "./faults.ts";
import { isEvents, masked, nameOf } from "./objects.ts";

export type Call = Extract<ApiMessage, { readonly kind: "apiCall" }>;

/** Identifies a stored object by its resource and key. */
export interface Place {
  readonly resource: ResourceName;
  readonly key: string;
}

/** The default lease duration of client-go. */
const LEASE_SECONDS = 15;

/**
 * Returns the duration of the lock that a request acquires or renews, or null if the request is not a leader election
 * write.
 */
export function leaseSecondsIn(request: ApiRequest): number | null {
  if (request.verb !== "create" && request.verb !== "update" && request.verb !== "patch") return null;
  const sent = request.verb === "patch" ? (request.patch as object) : request.object;
  if (request.resource === "leases") return Number(valueAt(sent, ".spec.leaseDurationSeconds")) || LEASE_SECONDS;
  // Older releases of client-go keep the lock in an annotation of a ConfigMap or of Endpoints.
  const record = request.verb === "patch" ? undefined : request.object.metadata?.annotations?.[LEADER_ANNOTATION];
  return record === undefined ? null : Number(/"leaseDurationSeconds":(\d+)/.exec(record)?.[1]) || LEASE_SECONDS;
}

/**
 * Returns the verb, resource and object key of a write request. Returns null if the request is a read, a dry run, or
 * changes an Event. New Events share one key, because their names often contain a time or a random number.
 */
export function writeOf(request: ApiRequest): Write | null {
  if (request.verb === "get" || request.verb === "list") return null;
  if ("dryRun" in request && request.dryRun) return null;
  const { verb, resource, namespace } = request;
  if (isEvents(resource)) return verb === "create" ? { verb, resource, key: keyFor(namespace, "*") } : null;
  if (verb === "deletecollection") return { verb, resource, key: keyFor(namespace, "*") };
  const subresource = verb === "delete" ? "" : request.subresource;
  const name = verb === "create" && subresource === "" ? nameOf(request.object) : request.name;
  return { verb, resource: subresource === "" ? resource : `${resource}/${subresource}`, key: keyFor(namespace, name) };
}

/** Returns the write that stands for a call to another service. Its key is the same in runs with other UIDs and times. */
export function writeOfCall({ service, request }: ServiceCall): Write {
  return { verb: "call", resource: service, key: printable(masked(request)) };
}
