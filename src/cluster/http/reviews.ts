import { authorize } from "../../../models/apiserver/admission/authorize.ts";
import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest, UserName } from "../../../models/machinery/api.ts";
import type { Json, KubeObject } from "../../../models/machinery/kinds/index.ts";
import { timeOf, UNIX_EPOCH_US } from "../../../models/machinery/time.ts";
import type { ResponseFormat } from "./content-types.ts";
import { type HttpResponse, jsonResponse } from "./http.ts";

/** Questions about users and their rights. They are sent like objects, and answered at once; nothing is stored. */

type Loose = { readonly [key: string]: unknown };

interface Attributes {
  readonly namespace?: string;
  readonly verb?: string;
  readonly group?: string;
  readonly resource?: string;
  readonly subresource?: string;
  readonly name?: string;
}

/** The answer to a review, or null if the kind is not one. `user` is whoever asks. */
export function answerAuthReview(kind: string, object: KubeObject, user: UserName): HttpResponse | null {
  const { spec = {} } = object as KubeObject & { readonly spec?: Loose };
  const { name, ...metadata } = object.metadata;
  const own = name === "" ? metadata : object.metadata;
  const answer = (status: object) => jsonResponse(201, { ...object, metadata: own, status });
  switch (kind) {
    case "SelfSubjectAccessReview":
      return answer(access(user, spec));
    case "SubjectAccessReview":
    case "LocalSubjectAccessReview":
      return answer(access(String(spec["user"] ?? ""), spec));
    case "SelfSubjectRulesReview": {
      const mayAll = access(user, { resourceAttributes: { verb: "create", resource: "pods" } }).allowed;
      const rules = mayAll ? [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"] }] : [];
      const others = mayAll ? [{ verbs: ["*"], nonResourceURLs: ["*"] }] : [];
      return answer({ resourceRules: rules, nonResourceRules: others, incomplete: !mayAll });
    }
    case "SelfSubjectReview":
      return answer({ userInfo: infoOf(user) });
    case "TokenReview": {
      const subject = subjectOf(String(spec["token"] ?? ""));
      return answer(
        subject === null ? { error: "invalid bearer token" } : { authenticated: true, user: infoOf(subject) },
      );
    }
    default:
      return null;
  }
}

function access(user: UserName, spec: Loose): { readonly allowed: boolean; readonly reason?: string } {
  const { verb = "", group = "", resource = "", ...at } = (spec["resourceAttributes"] ?? {}) as Attributes;
  const name = group === "" || !group.includes(".") ? resource : `${resource}.${group}`;
  const asked = { verb, resource: name, subresource: "", namespace: "", name: "", ...at };
  const refused = authorize(user, asked as unknown as ApiRequest);
  return refused === null ? { allowed: true } : { allowed: false, reason: refused.message };
}

function infoOf(user: UserName): object {
  const [, , namespace] = user.split(":");
  const groups = user.startsWith("system:serviceaccount:")
    ? ["system:serviceaccounts", `system:serviceaccounts:${namespace}`]
    : ["system:masters"];
  return { username: user, groups: [...groups, "system:authenticated"] };
}

// ---- Tokens of service accounts

/** The answer to a TokenRequest. The token says whose it is, and is not signed. */
export function answerTokenRequest(
  { metadata }: KubeObject,
  { request }: Extract<ResponseFormat, { readonly kind: "token" }>,
  wallUs: Micros,
): HttpResponse {
  const object = request as unknown as KubeObject & { readonly spec?: { readonly expirationSeconds?: number } };
  const seconds = object.spec?.expirationSeconds ?? 3600;
  const payload = {
    sub: `system:serviceaccount:${metadata.namespace}:${metadata.name}`,
    iat: Math.floor((wallUs - UNIX_EPOCH_US) / 1e6),
  };
  const token = [{ alg: "none" }, payload]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  const status = { token: `${token}.`, expirationTimestamp: timeOf(wallUs + seconds * 1_000_000) };
  return jsonResponse(201, { ...object, status });
}

function subjectOf(token: string): UserName | null {
  try {
    const { sub } = JSON.parse(Buffer.from(token.split(".")[1] ?? "", "base64url").toString()) as { sub?: Json };
    return typeof sub === "string" ? sub : null;
  } catch {
    return null;
  }
}
