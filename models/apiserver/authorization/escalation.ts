/** Finds permissions that a user does not hold (component-helpers auth/rbac/validation, Covers). */
import type { PolicyRule } from "../../machinery/rbac.ts";
import type { UserInfo } from "../../machinery/users.ts";
import { type ObjectReader, rulesOf } from "./authorizer.ts";
import { type Access, ruleAllows } from "./rules.ts";

/** Why a user may not grant these rules in a namespace, or null (pkg/registry/rbac/validation, ConfirmNoEscalation). */
export function escalationOf(
  objects: ObjectReader,
  user: UserInfo,
  namespace: string,
  granted: readonly PolicyRule[],
): string | null {
  const { rules, errors } = rulesOf(objects, user, namespace);
  const missing = granted.flatMap(accessesOf).filter((access) => !rules.some((rule) => ruleAllows(rule, access)));
  if (missing.length === 0) return null;
  const who = `user ${JSON.stringify(user.username)} (groups=${listed(user.groups)})`;
  const unresolved =
    errors === ""
      ? ""
      : `; resolution errors: ${errors.startsWith("[") ? errors.replaceAll(", ", " ") : `[${errors}]`}`;
  return `${who} is attempting to grant RBAC permissions not currently held:\n${describe(missing)}${unresolved}`;
}

/**
 * Expands a policy rule into the individual accesses that it allows. A `*` is not expanded, so only another `*` covers
 * it.
 */
function accessesOf(rule: PolicyRule): readonly Access[] {
  const { verbs = [], apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [] } = rule;
  const names = resourceNames.length === 0 ? [""] : resourceNames;
  const ofResources = apiGroups.flatMap((group) =>
    resources.flatMap((path) => {
      const [resource = "", ...parts] = path.split("/");
      return verbs.flatMap((verb) =>
        names.map((name) => ({ verb, group, resource, subresource: parts.join("/"), name })),
      );
    }),
  );
  return [...ofResources, ...nonResourceURLs.flatMap((path) => verbs.map((verb) => ({ verb, path })))];
}

/** Formats accesses for an error message, with one line for each resource and name that lists all its verbs. */
function describe(accesses: readonly Access[]): string {
  const lines: string[] = [];
  const verbs = new Map<string, readonly string[]>();
  for (const access of accesses) {
    if ("path" in access) {
      lines.push(`{NonResourceURLs:${listed([access.path])}, Verbs:${listed([access.verb])}}`);
      continue;
    }
    const { group, resource, subresource, name } = access;
    const names = name ? `, ResourceNames:${listed([name])}` : "";
    const what = `APIGroups:${listed([group])}, Resources:${listed([subresource ? `${resource}/${subresource}` : resource])}${names}`;
    verbs.set(what, [...(verbs.get(what) ?? []), access.verb]);
  }
  for (const [what, all] of verbs) lines.push(`{${what}, Verbs:${listed(all)}}`);
  return [...new Set(lines)].sort().join("\n");
}

/** A list of texts as Go prints it with %q. */
export function listed(texts: readonly string[]): string {
  return `[${texts.map((text) => JSON.stringify(text)).join(" ")}]`;
}
