/** Issues the tokens of service accounts (kubernetes pkg/registry/core/serviceaccount/storage/token.go). */
import * as field from "../../../../../models/apiserver/kinds/fields.ts";
import { uidFrom } from "../../../../../models/machinery/hash.ts";
import type { KubeObject, Pod } from "../../../../../models/machinery/kinds/index.ts";
import { parseApiVersion } from "../../../../../models/machinery/resources.ts";
import { badRequest, conflict, invalid, notFound } from "../../../../../models/machinery/status.ts";
import { timeOf } from "../../../../../models/machinery/time.ts";
import { signedToken } from "../../../../../models/machinery/tokens.ts";
import { accountUserName } from "../../../../../models/machinery/users.ts";
import { StatusError } from "../status-errors.ts";
import type { AuthContext } from "./context.ts";
import { API_AUDIENCE, type BoundObjects, type Claims, type ObjectRef, unixSeconds } from "./tokens.ts";

interface TokenRequest extends KubeObject {
  readonly spec?: {
    readonly audiences?: readonly string[] | null;
    readonly expirationSeconds?: number | null;
    readonly boundObjectRef?: BoundObjectRef | null;
  };
  readonly status?: { readonly token: string; readonly expirationTimestamp: string };
}

interface BoundObjectRef {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly name?: string;
  readonly uid?: string;
}

const KIND = "TokenRequest.authentication.k8s.io";
const SECONDS_DEFAULT = 3600;
const SECONDS_MIN = 600;
const SECONDS_MAX = 2 ** 32;

/**
 * Issues a token for a service account. Returns the TokenRequest with its defaults and the token filled in.
 *
 * @throws StatusError if the request is rejected
 */
export function issueToken(auth: AuthContext, account: KubeObject, request: TokenRequest): TokenRequest {
  const { namespace = "", name, uid = "" } = account.metadata;
  const audiences = request.spec?.audiences?.length ? request.spec.audiences : [API_AUDIENCE];
  const expirationSeconds = request.spec?.expirationSeconds ?? SECONDS_DEFAULT;
  const boundObjectRef = request.spec?.boundObjectRef ?? null;
  checkRequest(account, request, expirationSeconds);
  const bound = boundObjectRef === null ? {} : boundObjects(auth, account, boundObjectRef);
  const now = unixSeconds(auth.wallUs);
  const claims: Claims = {
    aud: audiences,
    exp: now + expirationSeconds,
    iat: now,
    iss: API_AUDIENCE,
    jti: uidFrom(`${uid} ${auth.wallUs} ${JSON.stringify(request.spec)}`),
    "kubernetes.io": { namespace, ...bound, serviceaccount: { name, uid } },
    nbf: now,
    sub: accountUserName({ namespace, name }),
  };
  const expirationTimestamp = timeOf(auth.wallUs + expirationSeconds * 1e6);
  return {
    ...request,
    metadata: { ...request.metadata, name, namespace, uid, creationTimestamp: timeOf(auth.wallUs) },
    spec: { audiences, expirationSeconds, boundObjectRef },
    status: { token: signedToken(claims, auth.key), expirationTimestamp },
  };
}

function checkRequest({ metadata: account }: KubeObject, { metadata }: TokenRequest, seconds: number): void {
  const refuse = (name: string, path: string, value: unknown, detail: string) => {
    throw new StatusError(invalid("", KIND, name, [field.invalid(path, value, detail)]));
  };
  for (const key of ["name", "namespace"] as const)
    if (metadata[key] && metadata[key] !== account[key])
      refuse(account.name, `metadata.${key}`, metadata[key], `must match the service account ${key} if specified`);
  if (metadata.uid && metadata.uid !== account.uid) {
    const why = `the UID in the token request (${metadata.uid}) does not match the UID of the service account (${account.uid})`;
    throw new StatusError(conflict(KIND, account.name, why));
  }
  const path = "spec.expirationSeconds";
  if (seconds < SECONDS_MIN) refuse("", path, seconds, "may not specify a duration less than 10 minutes");
  if (seconds > SECONDS_MAX) refuse("", path, seconds, "may not specify a duration larger than 2^32 seconds");
}

function boundObjects({ objects }: AuthContext, { metadata: account }: KubeObject, ref: BoundObjectRef): BoundObjects {
  const { apiVersion = "", kind = "", name = "", uid = "" } = ref;
  const { group, version } = parseApiVersion(apiVersion);
  if (group !== "" || !["Pod", "Secret", "Node"].includes(kind))
    throw new StatusError(badRequest(`cannot bind token to object of type ${group}/${version}, Kind=${kind}`));
  const resource = `${kind.toLowerCase()}s`;
  const object = objects.get(resource, kind === "Node" ? "" : (account.namespace ?? ""), name);
  if (object === null) throw new StatusError(notFound(resource, name));
  if (kind === "Pod" && (object as Pod).spec.serviceAccountName !== account.name) {
    const why = `cannot bind token for serviceaccount "${account.name}" to pod running with different serviceaccount name.`;
    throw new StatusError(badRequest(why));
  }
  if (uid !== "" && uid !== object.metadata.uid) {
    const why = `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`;
    throw new StatusError(conflict(kind, name, why));
  }
  const nodeName = kind === "Pod" ? (object as Pod).spec.nodeName : undefined;
  const node = nodeName ? { node: refOf(nodeName, objects.get("nodes", "", nodeName)) } : {};
  return { ...node, [kind.toLowerCase()]: refOf(name, object) };
}

function refOf(name: string, object: KubeObject | null): ObjectRef {
  const uid = object?.metadata.uid;
  return uid === undefined ? { name } : { name, uid };
}
