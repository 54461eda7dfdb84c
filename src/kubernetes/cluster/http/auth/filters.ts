import { accessRefusal } from "../../../../../models/apiserver/authorization/authorizer.ts";
import type { Access } from "../../../../../models/apiserver/authorization/rules.ts";
import { unauthorized } from "../../../../../models/machinery/status.ts";
import { ANONYMOUS, type UserInfo } from "../../../../../models/machinery/users.ts";
import { type HttpRequest, headerOf } from "../http.ts";
import { StatusError } from "../status-errors.ts";
import type { AuthContext, Caller } from "./context.ts";
import { impersonatedUser } from "./impersonation.ts";
import { authenticateToken } from "./tokens.ts";

/**
 * Authentication, impersonation and authorisation, in the order of the real server (apiserver server/config.go,
 * DefaultBuildHandlerChain).
 *
 * @throws StatusError 401 or 403
 */
export function authorizedCaller(auth: AuthContext, http: HttpRequest, access: Access): Caller {
  const user = impersonatedUser(auth.objects, senderOf(auth, http), http, access);
  const refusal = accessRefusal(auth.objects, user, access);
  if (refusal === null) return { user, auth };
  auth.onForbidden?.(user, refusal);
  throw new StatusError(refusal);
}

/** The bearer token of a request, or empty. */
export function bearerTokenOf(http: Pick<HttpRequest, "headers">): string {
  return /^\s*bearer (\S+)/i.exec(headerOf(http, "authorization"))?.[1] ?? "";
}

function senderOf(auth: AuthContext, http: HttpRequest): UserInfo {
  const token = bearerTokenOf(http);
  if (token === "") return ANONYMOUS;
  const found = authenticateToken(auth, token);
  if (found.kind === "rejected") throw new StatusError(unauthorized());
  return found.user;
}
