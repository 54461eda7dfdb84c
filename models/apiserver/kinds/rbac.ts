/** Roles and their bindings (kubernetes pkg/apis/rbac, v1/defaults.go and validation). */
import { type PolicyRule, RBAC_GROUP, type Role, type RoleBinding, type Subject } from "../../machinery/rbac.ts";
import type { KindRules } from "./base.ts";
import { validateLabelSelector, validateOneOf } from "./common.ts";
import { type Errors, invalid, invalidAll, required } from "./fields.ts";
import { dnsSubdomain, pathSegment } from "./names.ts";

export const ROLE = roleRules(true);
export const CLUSTER_ROLE = roleRules(false);
export const ROLE_BINDING = bindingRules(true);
export const CLUSTER_ROLE_BINDING = bindingRules(false);

function roleRules(isNamespaced: boolean): KindRules<Role> {
  return {
    name: pathSegment,
    createsOnUpdate: true,
    // Go writes this field even if it is empty.
    defaults: (role) => (role.rules?.length ? role : { ...role, rules: null }),
    validate({ rules, aggregationRule }, errors) {
      for (const [i, rule] of (rules ?? []).entries()) validateRule(rule, isNamespaced, `rules[${i}]`, errors);
      if (isNamespaced || aggregationRule === undefined) return;
      const field = "aggregationRule.clusterRoleSelectors";
      const selectors = aggregationRule.clusterRoleSelectors ?? [];
      if (selectors.length === 0)
        errors.push(required(field, "at least one clusterRoleSelector required if aggregationRule is non-nil"));
      for (const [i, selector] of selectors.entries()) {
        const before = errors.length;
        validateLabelSelector(selector, `${field}[${i}]`, errors);
        if (errors.length > before) errors.push(invalid(`${field}[${i}]`, null, "invalid label selector."));
      }
    },
  };
}

function validateRule(rule: PolicyRule, isNamespaced: boolean, field: string, errors: Errors): void {
  const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } = rule;
  if (!verbs?.length) errors.push(required(`${field}.verbs`, "verbs must contain at least one value"));
  if (nonResourceURLs?.length) {
    const refuse = (detail: string) => errors.push(invalid(`${field}.nonResourceURLs`, nonResourceURLs, detail));
    if (isNamespaced) refuse("namespaced rules cannot apply to non-resource URLs");
    if (apiGroups?.length || resources?.length || resourceNames?.length)
      refuse("rules cannot apply to both regular resources and non-resource URLs");
    return;
  }
  if (!apiGroups?.length)
    errors.push(required(`${field}.apiGroups`, "resource rules must supply at least one api group"));
  if (!resources?.length)
    errors.push(required(`${field}.resources`, "resource rules must supply at least one resource"));
}

function bindingRules(isNamespaced: boolean): KindRules<RoleBinding> {
  return {
    name: pathSegment,
    createsOnUpdate: true,
    defaults(binding) {
      const { subjects, roleRef } = binding;
      return {
        ...binding,
        ...(subjects === undefined ? {} : { subjects: subjects.map(subjectDefaults) }),
        roleRef: { ...roleRef, apiGroup: roleRef?.apiGroup || RBAC_GROUP },
      };
    },
    validate({ roleRef: { apiGroup, kind = "", name = "" }, subjects = [] }, errors) {
      validateOneOf(apiGroup, [RBAC_GROUP], "roleRef.apiGroup", errors);
      validateOneOf(kind, isNamespaced ? ["Role", "ClusterRole"] : ["ClusterRole"], "roleRef.kind", errors);
      if (name === "") errors.push(required("roleRef.name"));
      else invalidAll(errors, "roleRef.name", name, pathSegment(name));
      for (const [i, subject] of subjects.entries()) validateSubject(subject, isNamespaced, `subjects[${i}]`, errors);
    },
    validateUpdate({ roleRef: { apiGroup, kind, name } }, { roleRef: old }, errors) {
      if (apiGroup !== old.apiGroup || kind !== old.kind || name !== old.name)
        errors.push(invalid("roleRef", { APIGroup: apiGroup, Kind: kind, Name: name }, "cannot change roleRef"));
    },
  };
}

function subjectDefaults(subject: Subject): Subject {
  const isOfGroup = subject.kind === "User" || subject.kind === "Group";
  return isOfGroup && !subject.apiGroup ? { ...subject, apiGroup: RBAC_GROUP } : subject;
}

function validateSubject(subject: Subject, isNamespaced: boolean, field: string, errors: Errors): void {
  const { kind = "", apiGroup = "", name = "", namespace = "" } = subject;
  if (name === "") errors.push(required(`${field}.name`));
  validateOneOf(kind, ["ServiceAccount", "User", "Group"], `${field}.kind`, errors);
  if (kind === "User" || kind === "Group") validateOneOf(apiGroup, [RBAC_GROUP], `${field}.apiGroup`, errors);
  if (kind !== "ServiceAccount") return;
  if (name !== "") invalidAll(errors, `${field}.name`, name, dnsSubdomain(name));
  validateOneOf(apiGroup, [""], `${field}.apiGroup`, errors);
  if (!isNamespaced && namespace === "") errors.push(required(`${field}.namespace`));
}
