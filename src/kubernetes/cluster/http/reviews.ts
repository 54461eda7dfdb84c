/**
 * Authentication and authorisation reviews, such as TokenReview. Clients create them like objects, but they are
 * answered immediately and never stored.
 */
import { canonical } from "../../../../models/apiserver/kinds/stored/forms.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { badRequest } from "../../../../models/machinery/status.ts";
import { timeOf } from "../../../../models/machinery/time.ts";
import { accessReviewStatus, rulesReviewStatus } from "./auth/access-reviews.ts";
import type { AuthContext, Caller } from "./auth/context.ts";
import { issueToken } from "./auth/token-requests.ts";
import { API_AUDIENCE, authenticateToken } from "./auth/tokens.ts";
import { type HttpResponse, jsonResponse, toStatusResponse } from "./http.ts";
import { StatusError } from "./status-errors.ts";

interface Review extends KubeObject {
  readonly spec?: { readonly namespace?: string; readonly token?: string; readonly audiences?: readonly string[] };
  readonly status?: object;
}

/**
 * The metadata fields that the API server clears before it processes a new object (apiserver registry/rest/meta.go).
 */
const SYSTEM_FIELDS = ["uid", "creationTimestamp", "selfLink", "deletionTimestamp", "deletionGracePeriodSeconds"];

/**
 * Returns the response to an authentication or authorisation review, or null if `kind` is not a review.
 *
 * @param caller the user who sent the review
 * @param namespace the namespace in the request's path
 * @throws StatusError if the review is not valid
 */
export function answerAuthReview(
  kind: string,
  object: KubeObject,
  caller: Caller,
  namespace: string,
): HttpResponse | null {
  const review: Review = canonical(object).object;
  const { name = "", namespace: given, ...stated } = review.metadata;
  const others = Object.fromEntries(Object.entries(stated).filter(([key]) => !SYSTEM_FIELDS.includes(key)));
  if (namespace !== "" && given && given !== namespace)
    throw new StatusError(
      badRequest("the namespace of the provided object does not match the namespace sent on the request"),
    );
  const metadata = { ...(name === "" ? {} : { name }), ...(namespace === "" ? {} : { namespace }), ...others };
  const asked = { ...review, metadata };
  const { apiVersion } = review;
  switch (kind) {
    case "SelfSubjectAccessReview":
    case "SubjectAccessReview":
    case "LocalSubjectAccessReview":
      return jsonResponse(201, { ...asked, status: accessReviewStatus(caller, asked as KubeObject) });
    case "SelfSubjectRulesReview": {
      const status = rulesReviewStatus(caller, review.spec?.namespace ?? "");
      return jsonResponse(201, { kind, apiVersion, metadata: {}, spec: {}, status });
    }
    case "SelfSubjectReview": {
      const metadata = { creationTimestamp: timeOf(caller.auth.wallUs) };
      return jsonResponse(201, { kind, apiVersion, metadata, status: { userInfo: caller.user } });
    }
    case "TokenReview":
      return jsonResponse(201, { ...asked, status: { ...review.status, ...tokenReviewStatus(caller.auth, review) } });
    default:
      return null;
  }
}

/**
 * Authenticates the token in a TokenReview, and returns the review's status (kubernetes
 * pkg/registry/authentication/tokenreview).
 */
function tokenReviewStatus(auth: AuthContext, { spec: { token = "", audiences = [] } = {} }: Review): object {
  if (token === "") throw new StatusError(badRequest("token is required for TokenReview in authentication"));
  const found = authenticateToken(auth, token, audiences.length > 0 ? audiences : [API_AUDIENCE]);
  if (found.kind === "accepted") return { authenticated: true, user: found.user, audiences: found.audiences };
  // A status that the client has sent must not authenticate it.
  return {
    authenticated: undefined,
    user: {},
    error: found.error === "" ? "invalid bearer token" : `[invalid bearer token, ${found.error}]`,
  };
}

/** The answer to a TokenRequest for a service account. */
export function answerTokenRequest(account: KubeObject, request: KubeObject, auth: AuthContext): HttpResponse {
  try {
    return jsonResponse(201, issueToken(auth, account, canonical(request).object));
  } catch (error) {
    if (error instanceof StatusError) return toStatusResponse(error.status);
    throw error;
  }
}
