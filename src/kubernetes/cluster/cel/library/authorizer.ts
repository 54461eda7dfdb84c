/** The variable `authorizer`, which asks what a user may do (apiserver cel/library/authz.go). */

import type { Access } from "../../../../../models/apiserver/authorization/rules.ts";
import { dnsLabel, dnsSubdomain } from "../../../../../models/apiserver/kinds/names.ts";
import { accountUserName, type UserInfo, userNamed } from "../../../../../models/machinery/users.ts";
import { LIST_COST, type Overload, overload, reading, STRUCT_COST, scaled } from "../language/functions.ts";
import { structType, type Type } from "../language/types.ts";
import { fail, Opaque } from "../language/values.ts";
import { bySizes } from "./costs.ts";

interface Decision {
  readonly allowed: boolean;
  readonly reason: string;
}

/** An authorization check that an expression is building through chained calls. */
interface Question {
  readonly decide: (user: UserInfo, access: Access) => Decision;
  readonly user: UserInfo;
  readonly about: Readonly<Record<string, string>>;
}

const [AUTHORIZER, PATH, GROUP, RESOURCE, DECISION] = [
  "Authorizer",
  "PathCheck",
  "GroupCheck",
  "ResourceCheck",
  "Decision",
].map((name) => `kubernetes.authorization.${name}`) as [string, string, string, string, string];

export const AUTHORIZER_TYPES: ReadonlyMap<string, Type> = new Map([
  ["authorizer", structType(AUTHORIZER, () => undefined)],
  ["authorizer.requestResource", structType(RESOURCE, () => undefined)],
]);

/** The value of a variable of {@link AUTHORIZER_TYPES}. `about` has the group, resource and names of the request. */
export function authorizerValue(variable: string, { decide, user, about }: Question): Opaque {
  return variable === "authorizer"
    ? new Opaque(AUTHORIZER, { decide, user, about: {} }, "")
    : new Opaque(RESOURCE, { decide, user, about }, "");
}

function narrowing(from: string, part: string, to: string): Overload {
  return overload(`${from}.${part}(string): ${to}`, ({ content }: Opaque<Question>, value: string) => {
    if ((part === "path" || part === "resource") && value.trim() === "") fail(`${part} must not be empty`);
    return new Opaque(to, { ...content, about: { ...content.about, [part]: value } }, "");
  });
}

function asAccount({ content }: Opaque<Question>, namespace: string, name: string): Opaque {
  if (dnsSubdomain(name).length > 0) fail("Invalid service account name");
  if (dnsLabel(namespace).length > 0) fail("Invalid service account namespace");
  const { username, groups } = userNamed(accountUserName({ namespace, name }));
  // No request has authenticated the account, so it has only its own groups.
  const user = { username, groups: groups.filter((group) => group.startsWith("system:serviceaccounts")) };
  return new Opaque(AUTHORIZER, { ...content, user }, "");
}

export function authorizer(): Overload[] {
  const check = ({ content: { decide, user, about } }: Opaque<Question>, verb: string) =>
    new Opaque(DECISION, decide(user, { ...about, verb } as Access), "");
  // Two checks fit into the limit of an expression.
  const checking = bySizes(() => 350_000);
  const selecting = bySizes((_, size) => LIST_COST + reading(size) + scaled(size, 0.5) * (LIST_COST + STRUCT_COST));
  return [
    narrowing(AUTHORIZER, "path", PATH),
    narrowing(AUTHORIZER, "group", GROUP),
    narrowing(GROUP, "resource", RESOURCE),
    ...["subresource", "namespace", "name"].map((part) => narrowing(RESOURCE, part, RESOURCE)),
    // RBAC decides without selectors, and never fails.
    ...["fieldSelector", "labelSelector"].map((name) =>
      overload(`${RESOURCE}.${name}(string): ${RESOURCE}`, (question: Opaque) => question, selecting),
    ),
    overload(`${DECISION}.errored(): bool`, () => false),
    overload(`${DECISION}.error(): string`, () => ""),
    overload(`${AUTHORIZER}.serviceAccount(string, string): ${AUTHORIZER}`, asAccount),
    overload(`${PATH}.check(string): ${DECISION}`, check, checking),
    overload(`${RESOURCE}.check(string): ${DECISION}`, check, checking),
    overload(`${DECISION}.allowed(): bool`, ({ content }: Opaque<Decision>) => content.allowed),
    overload(`${DECISION}.reason(): string`, ({ content }: Opaque<Decision>) => content.reason),
  ];
}
