/**
 * The validation and defaulting rules for roles and their bindings (kubernetes pkg/apis/rbac/validation,
 * v1/defaults.go).
 */

import { briefly, extended, type KindRules, list, object, required, rule, type Shape, withDefault } from "./shape.ts";
import {
  immutable,
  isSubdomain,
  manifest,
  needing,
  notEmpty,
  oneOf,
  pathSegment,
  sizeOf,
  someSelector,
  text,
} from "./values.ts";

const GROUP = "rbac.authorization.k8s.io";
const apiVersion = `${GROUP}/v1`;
const words = list(text("a"));
const ofUrls = { apiGroups: null, resources: null, nonResourceURLs: ["/a"] };

function policyRules(isNamespaced: boolean): Shape {
  const one = object(
    { verbs: ["get"], apiGroups: ["a"], resources: ["a"] },
    {
      verbs: required(list(text("get"), notEmpty)),
      apiGroups: words,
      resources: words,
      resourceNames: words,
      nonResourceURLs: words,
    },
    rule(
      "must be about resources of groups, or outside a namespace only about URLs",
      ({ apiGroups, resources, resourceNames, nonResourceURLs }) =>
        sizeOf(nonResourceURLs) > 0
          ? !isNamespaced && sizeOf(apiGroups) + sizeOf(resources) + sizeOf(resourceNames) === 0
          : sizeOf(apiGroups) > 0 && sizeOf(resources) > 0,
      ofUrls,
      ...["apiGroups", "resources", "resourceNames"].map((name) => ({ ...ofUrls, [name]: ["a"] })),
    ),
  );
  // The server writes null for a role without rules.
  return extended(list(isNamespaced ? briefly(one, ofUrls, { verbs: null }) : one));
}

function bindingShape(...kinds: readonly string[]): Shape {
  const roleRef = needing(
    { kind: "ClusterRole", name: "unused" },
    { apiGroup: withDefault(oneOf(GROUP), GROUP), kind: briefly(oneOf(...kinds), "Role", "Other"), name: pathSegment },
  );
  const account = { kind: "ServiceAccount", namespace: "a" };
  const subject = needing(
    { kind: "User", name: "a" },
    {
      kind: oneOf("User", "Group", "ServiceAccount"),
      name: text("A b"),
      namespace: text("a"),
      apiGroup: extended(withDefault(text(GROUP), ({ kind }) => (kind === "ServiceAccount" ? undefined : GROUP))),
    },
    rule(
      "must be an account without a group, or have the group of RBAC",
      (one) => (one.kind === "ServiceAccount" ? !one.apiGroup && isSubdomain(one.name) : one.apiGroup === GROUP),
      ...[
        account,
        { ...account, name: "A" },
        { ...account, apiGroup: GROUP },
        { apiGroup: "a" },
        { kind: "Group", apiGroup: "a" },
      ],
    ),
    rule(
      "must name the namespace of an account, unless the binding has one",
      (one) => one.kind !== "ServiceAccount" || kinds.includes("Role") || Boolean(one.namespace),
    ),
  );
  return manifest(pathSegment, { roleRef: roleRef.sample }, { roleRef: required(roleRef), subjects: list(subject) });
}

const aggregationRule = needing(
  { clusterRoleSelectors: [someSelector.sample] },
  { clusterRoleSelectors: list(someSelector, notEmpty) },
);

export const RBAC_KINDS: readonly KindRules[] = [
  { apiVersion, kind: "Role", shape: manifest(pathSegment, {}, { rules: policyRules(true) }) },
  { apiVersion, kind: "ClusterRole", shape: manifest(pathSegment, {}, { rules: policyRules(false), aggregationRule }) },
  {
    apiVersion,
    kind: "RoleBinding",
    shape: bindingShape("Role", "ClusterRole"),
    subject: {},
    changes: [immutable("roleRef", { name: "b" }, { kind: "Role" }, { apiGroup: null })],
  },
  { apiVersion, kind: "ClusterRoleBinding", shape: bindingShape("ClusterRole") },
];
