import type { ApiRequest, ApiResponse } from "../../machinery/api.ts";
import { getRequest, updateRequest } from "../../machinery/client/requests.ts";
import type { KubeObject } from "../../machinery/kinds/index.ts";
import { resourceOfKind } from "../../machinery/resources.ts";
import { objectOf } from "../../machinery/status.ts";
import { errorOf, hasFailed } from "./answers.ts";

/**
 * A status update in progress, as plain data. The first attempt uses the cached object. If it fails, up to `retries`
 * more attempts each reread the object from the API first (kubernetes pkg/controller/replicaset/replica_set_utils.go,
 * updateReplicaSetStatus; daemon_controller.go and stateful_set_status_updater.go have the same loop).
 */
export interface StatusWrite<O extends KubeObject = KubeObject> {
  readonly object: O;
  /** The object of the first attempt, if it has been read again since. The later one may be its successor. */
  readonly first?: O;
  readonly status: unknown;
  readonly retries: number;
  readonly reading: boolean;
}

export type StatusWritten<O extends KubeObject> =
  | { readonly kind: "next"; readonly write: StatusWrite<O> }
  | { readonly kind: "written"; readonly object: O }
  | { readonly kind: "failed"; readonly error: string };

export function statusWrite<O extends KubeObject>(object: O, status: unknown, retries = 1): StatusWrite<O> {
  return { object, status, retries, reading: false };
}

export function statusRequest({ object, status, reading }: StatusWrite): ApiRequest {
  const { namespace = "", name } = object.metadata;
  if (reading) return getRequest(resourceOfKind(object.apiVersion, object.kind).name, namespace, name);
  return updateRequest({ ...object, status } as KubeObject, "status");
}

/**
 * Advances a status update with the response to its last request ({@link statusRequest}). After a failed write, the
 * object is reread and written again while retries remain. UIDs are not compared, as in the real controllers, so the
 * status of a deleted object may be written to a new one with the same name.
 */
export function statusAnswered<O extends KubeObject>(
  write: StatusWrite<O>,
  response: ApiResponse | null,
): StatusWritten<O> {
  const answered = objectOf<O>(response);
  const { first = write.object } = write;
  if (write.reading) {
    if (answered === null) return { kind: "failed", error: errorOf(response) };
    return { kind: "next", write: { ...write, first, object: answered, retries: write.retries - 1, reading: false } };
  }
  if (!hasFailed(response)) return { kind: "written", object: answered ?? write.object };
  if (write.retries === 0) return { kind: "failed", error: errorOf(response) };
  return { kind: "next", write: { ...write, reading: true } };
}
