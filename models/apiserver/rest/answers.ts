import type { ApiResponse, ResourceName, Status } from "../../machinery/api.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { failure, internalError, statusResponse, success, timeout, tooManyRequests } from "../../machinery/status.ts";
import type { CallOutcome } from "../storage/calls.ts";
import type { Next } from "../types.ts";

type Answer = Extract<Next, { readonly kind: "answer" }>;

export function answer(response: ApiResponse): Answer {
  return { kind: "answer", response };
}

export function refusal(status: Status): Answer {
  return answer(statusResponse(status));
}

/** Returns the error status for a request whose store call has failed or has an unknown outcome. */
export function storeFailure(outcome: CallOutcome): Status {
  const code = outcome?.kind === "error" ? outcome.code : null;
  switch (code) {
    case null:
    case "timeout":
      return timeout("request did not complete within requested timeout - context deadline exceeded");
    case "tooManyRequests":
      return tooManyRequests("etcdserver: too many requests", 1);
    case "leaderChanged":
      return internalError("etcdserver: leader changed");
    case "noLeader":
    case "notLeader":
      return internalError("etcdserver: no leader");
    default:
      return internalError(`etcdserver: ${code}`);
  }
}

/** The answer to a deletion that has removed the object (registry/store.go, finalizeDelete). */
export function deleted(resource: ResourceName, object: KubeObject): ApiResponse {
  const { name, uid } = object.metadata;
  const details = { name, kind: resource, ...(uid === undefined ? {} : { uid }) };
  return statusResponse(success(details));
}

/** Returns the response to a successful binding or eviction of a pod: a success Status with the code 201. */
export function createdStatus(): ApiResponse {
  return statusResponse({ ...success(), code: 201 });
}

/**
 * Returns the status 500 without a `reason`, which is how the registry's InterpretUpdateError reports an error that is
 * not an API error.
 */
export function plainFailure(message: string): Status {
  return failure("", 500, message);
}
