import { decodeContinue, encodeContinue, LATEST } from "../../../../models/apiserver/rest/continue.ts";
import type { ApiRequest, Status } from "../../../../models/machinery/api.ts";
import { type HttpResponse, jsonResponse, statusObject } from "./http.ts";

/**
 * Returns the response to a list whose continue token has expired, or null for any other failure. The response includes
 * a new token that continues at the same key in the latest state (etcd3/errors.go, handleCompactedErrorForPaging).
 */
export function expiredPageResponse(request: ApiRequest, status: Status): HttpResponse | null {
  const token = request.verb === "list" && status.reason === "Expired" ? decodeContinue(request.continue) : null;
  if (token === null) return null;
  return jsonResponse(status.code, {
    ...statusObject(status),
    metadata: { continue: encodeContinue(LATEST, token.start) },
  });
}
