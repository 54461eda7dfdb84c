/** Features in which users write with the permissions that roles give them. */

import { base64 } from "../../../../../../models/machinery/base64.ts";
import { type PolicyRule, RBAC_GROUP } from "../../../../../../models/machinery/rbac.ts";
import { API_CLIENT_SIGNER } from "../../../../../../models/machinery/well-known.ts";
import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { listOf, mixture, some } from "../../draws.ts";
import { disruptionBudget, manifest, namespaceManifest } from "../../workloads.ts";
import type { ClusterPart, Command, FeatureContext } from "../feature.ts";
import { bindingOf, policyOf } from "./policies.ts";
import { changeOf, changing, command, inRounds } from "./rounds.ts";

const RBAC = `${RBAC_GROUP}/v1`;
const NAMESPACES = ["east", "west"];
const namespace = fc.constantFrom(...NAMESPACES);
const ROBOT = "system:serviceaccount:east:robot";

const user = (name: string) => ({ kind: "User", apiGroup: RBAC_GROUP, name });
const group = (name: string) => ({ kind: "Group", apiGroup: RBAC_GROUP, name });

/** Returns a Role in the namespace `home`, or a ClusterRole if `home` is empty. */
function role(home: string, name: string, content: object): ManifestSpec {
  return manifest(RBAC, home === "" ? "ClusterRole" : "Role", home, name, content);
}

function binding(home: string, kind: string, name: string, subjects: readonly object[], prefix = "to"): ManifestSpec {
  const content = { roleRef: { apiGroup: RBAC_GROUP, kind, name }, subjects };
  const own = home === "" ? "ClusterRoleBinding" : "RoleBinding";
  return manifest(RBAC, own, home, `${prefix}-${kind.toLowerCase()}-${name}`, content);
}

/** Returns a ClusterRole with these rules, and a ClusterRoleBinding that grants it to the user `to`. */
function granted(name: string, to: string, rules: readonly PolicyRule[]): readonly ManifestSpec[] {
  return [role("", name, { rules }), binding("", "ClusterRole", name, [user(to)])];
}

function withNames({ names, ...rest }: PolicyRule & { readonly names: readonly string[] }): PolicyRule {
  return names.length === 0 ? rest : { ...rest, resourceNames: names };
}

/**
 * Generates an RBAC rule for the objects of {@link TARGETS}. A star after a resource, as in `namespaces/*`, is not a
 * wildcard.
 */
const rule: Arbitrary<PolicyRule> = fc
  .record({
    verbs: weighted([2, ["create"]], [2, ["patch"]], [2, ["create", "patch"]], [1, ["get"]], [2, ["*"]]),
    apiGroups: weighted([5, [""]], [1, ["policy"]], [1, ["", "policy"]], [2, ["*"]]),
    resources: some(
      ["secrets", "namespaces", "namespaces/status", "namespaces/*", "*/status", "poddisruptionbudgets", "*"],
      1,
      3,
    ),
    names: weighted([3, []], [1, ["one"]], [1, ["one", "east"]]),
  })
  .map(withNames);

const rules = listOf(rule, 1, 3);

const secret = (home: string, name: string) => manifest("v1", "Secret", home, name);
const budget = (home: string, name: string) => disruptionBudget(home, name, { minAvailable: 1 });
const TARGETS = NAMESPACES.flatMap((home) => [secret(home, "one"), secret(home, "two"), budget(home, "one")]);
const MARK = { metadata: { annotations: { "example.com/mark": "set" } } };

/** Roles and bindings of all scopes change, while users and accounts write in two namespaces and in the cluster. */
export function authorization(context: FeatureContext): Arbitrary<ClusterPart> {
  const ofAnyScope = [
    ...["ann", "bob"].map(user),
    ...["system:serviceaccounts:east", "system:serviceaccounts:west", "ann"].map(group),
    ...NAMESPACES.map((home) => ({ kind: "ServiceAccount", name: "robot", namespace: home })),
  ];
  const bindingTo = (home: string, kind: string, name: string) =>
    some(home === "" ? ofAnyScope : [...ofAnyScope, { kind: "ServiceAccount", name: "robot" }], 1, 3).map((subjects) =>
      binding(home, kind, name, subjects),
    );
  // A Role and a ClusterRole have the same name.
  const roleIn = (home: string, name = "writer") => rules.map((drawn) => role(home, name, { rules: drawn }));
  const parts = [
    ...["", ...NAMESPACES].map((home) => roleIn(home)),
    roleIn("", "visitor"),
    bindingTo("", "ClusterRole", "visitor"),
    bindingTo("east", "ClusterRole", "writer"),
    bindingTo("east", "Role", "visitor"),
    ...NAMESPACES.map((home) => bindingTo(home, "Role", "writer")),
  ];
  const request = fc
    .tuple(fc.constantFrom("ann", "bob", ROBOT), namespace, fc.constantFrom("one", "two"))
    .chain(([as, home, name]) =>
      fc.constantFrom(
        command.create(secret(home, name), { as }),
        command.create(budget(home, name), { as }),
        command.create(namespaceManifest("north"), { as }),
        command.patch(secret(home, name), MARK, { as }),
        command.patch(budget(home, "one"), MARK, { as }),
        command.patch(budget(home, "one"), MARK, { as, subresource: "status" }),
        command.patch(namespaceManifest(home), MARK, { as }),
        command.patch(namespaceManifest(home), MARK, { as, subresource: "status" }),
      ),
    );
  const ofNodes = role("", "system:node", { rules: [{ verbs: ["create"], apiGroups: [""], resources: ["events"] }] });
  const event = manifest("v1", "Event", "east", "one", {
    involvedObject: { kind: "Secret", namespace: "east", name: "one" },
  });
  const asNode = `system:node:${context.cast.nodes[0]}`;
  const nearNodes = fc.constantFrom(
    ...[asNode, "system:nodes"].map((as) => command.create(event, { as })),
    command.create(secret("east", "one"), { as: asNode }),
  );
  const fixed = [...NAMESPACES.map((home) => namespaceManifest(home)), ...TARGETS, ofNodes];
  return inRounds(context, { ...changing(parts, fixed), request: mixture([10, request], [1, nearNodes]), count: 11 });
}

const WRITE_ROLES: PolicyRule = { verbs: ["create", "patch"], apiGroups: [RBAC_GROUP], resources: ["*"] };
const AGGREGATION = { aggregationRule: { clusterRoleSelectors: [{ matchLabels: { into: "gathered" } }] } };

/** Generates an RBAC rule from a small set of values, so that one rule often just covers another, or just fails to. */
const grant: Arbitrary<PolicyRule> = fc
  .record({
    verbs: weighted([3, ["get"]], [2, ["get", "list"]], [1, ["*"]]),
    apiGroups: weighted([5, [""]], [1, ["*"]]),
    resources: weighted([4, ["pods"]], [1, ["pods", "pods/log"]], [1, ["*/log"]], [1, ["pods/log"]], [1, ["*"]]),
    names: weighted([4, []], [1, ["one"]], [1, ["one", "two"]]),
  })
  .map(withNames);

const pathGrant = fc
  .constantFrom("/logs/kernel", "/logs/*", "*")
  .map((url): PolicyRule => ({ verbs: ["get"], nonResourceURLs: [url] }));

/**
 * Generates a rule with the verb `bind` or `escalate`, which lifts the privilege escalation check for all roles or for
 * one.
 */
const exemption: Arbitrary<PolicyRule> = fc
  .tuple(
    fc.constantFrom("bind", "escalate"),
    some(["roles", "clusterroles"], 1),
    fc.constantFrom({}, { resourceNames: ["lent"] }),
  )
  .map(([verb, resources, names]) => ({ verbs: [verb], apiGroups: [RBAC_GROUP], resources, ...names }));

/** A user who may write roles and bindings tries to grant more or less than they hold, also to themselves. */
export function escalation(context: FeatureContext): Arbitrary<ClusterPart> {
  const as = "eve";
  const grantsIn = (home: string) => listOf(home === "" ? fc.oneof(grant, grant, pathGrant) : grant, 1, 2);
  const held = (home: string) =>
    fc
      .tuple(grantsIn(home), fc.option(exemption, { freq: 2 }))
      .map(([drawn, more]) => role(home, "held", { rules: more === null ? drawn : [...drawn, more] }));
  const lent = (home: string, name: string) => grantsIn(home).map((drawn) => role(home, name, { rules: drawn }));
  const versions = [
    held(""),
    held("east"),
    ...["", "east"].flatMap((home) => [lent(home, "lent"), lent(home, "other")]),
  ];
  const gathering = role("", "gathering", AGGREGATION);
  const fixed = [
    namespaceManifest("east"),
    ...granted("role-writer", as, [WRITE_ROLES]),
    binding("", "ClusterRole", "held", [user(as)]),
    binding("east", "Role", "held", [user(as)]),
    binding("east", "Role", "lent", [user("zoe")]),
    gathering,
  ];
  const scope = fc.constantFrom("", "east", "east");
  const dryRun = weighted([4, true], [1, false]);
  const request: Arbitrary<Command> = fc
    .tuple(scope, fc.constantFrom("lent", "other"), fc.constantFrom("Role", "ClusterRole"), dryRun)
    .chain(([home, name, kind, dryRun]) => {
      const own = binding(home, home === "" ? "ClusterRole" : kind, name, [user(as)], "own");
      return grantsIn(home).chain((drawn) =>
        weighted(
          [3, command.create(role(home, name, { rules: drawn }), { as })],
          [3, command.patch(role(home, name, {}), { rules: drawn }, { as, dryRun })],
          [4, command.create(own, { as, dryRun })],
          [1, command.patch(binding("east", "Role", "lent", []), { subjects: [user(as)] }, { as })],
          [1, command.patch(role(home, name, {}), { metadata: { finalizers: ["example.com/hold"] } }, { as })],
          [1, command.create(role("", name, AGGREGATION), { as })],
          [1, command.patch(gathering, { aggregationRule: null }, { as })],
        ),
      );
    });
  // No role is deleted, because kubectl would repeat the create of its binding.
  const change = fc.oneof(...versions).map((one) => [command.apply(one)]);
  return inRounds(context, { ...changing(versions, fixed), change, request, count: 10 });
}

/** A user who may write admission policies names parameters that they may or may not read. */
export function parameterAccess(context: FeatureContext): Arbitrary<ClusterPart> {
  const as = "pat";
  const reader = (home: string) =>
    fc
      .tuple(
        some(["get", "list"], 1),
        fc.constantFrom("configmaps", "configmaps", "secrets", "*"),
        fc.constantFrom("", "*"),
        fc.constantFrom({}, {}, { resourceNames: ["one"] }),
      )
      .map(([verbs, resource, apiGroup, names]) =>
        role(home, "reader", { rules: [{ verbs, apiGroups: [apiGroup], resources: [resource], ...names }] }),
      );
  const spec = { validations: [{ expression: "true" }] };
  const fixed = [
    namespaceManifest("east"),
    ...granted("policy-writer", as, [
      { verbs: ["create"], apiGroups: ["admissionregistration.k8s.io"], resources: ["*"] },
    ]),
    binding("", "ClusterRole", "reader", [user(as)]),
    binding("east", "Role", "reader", [user(as)]),
    policyOf("Validating", "unbound", true, spec),
  ];
  const request = fc
    .tuple(
      fc.constantFrom("unbound", "unbound", "absent"),
      fc.constantFrom({ name: "one" }, { name: "two" }, { selector: {} }),
      namespace,
      fc.boolean(),
    )
    .chain(([policy, ref, home, hasParams]) => {
      const paramRef = { ...ref, namespace: home, parameterNotFoundAction: "Allow" };
      const bound = bindingOf("Validating", "tried", policy, { paramRef, validationActions: ["Deny"] });
      return weighted([3, bound], [1, policyOf("Validating", "tried", hasParams, spec)]);
    })
    .map((object) => command.create(object, { as }));
  return inRounds(context, { ...changing([reader(""), reader("east")], fixed), request, count: 4 });
}

const CERTIFICATES = "certificates.k8s.io";
const SIGNERS = ["example.com/one", "example.com/two", API_CLIENT_SIGNER];

function signingRequest(name: string, signerName: string, request: string, more: object = {}): ManifestSpec {
  const spec = { signerName, request, usages: ["client auth"], ...more };
  return manifest(`${CERTIFICATES}/v1`, "CertificateSigningRequest", "", name, { spec });
}

/**
 * Sample certificate requests for the user `ann` in the organizations `system:masters` and `tenants`. Their private
 * keys were discarded.
 */
const CERTIFICATE_REQUESTS: readonly string[] = [
  [
    "MIGmMFoCAQAwJzEXMBUGA1UECgwOc3lzdGVtOm1hc3RlcnMxDDAKBgNVBAMMA2Fu",
    "bjAqMAUGAytlcAMhAJ61u9RlGcpvynz4mKmHxm8+LdhBzxUiB7sINjcNphGPoAAw",
    "BQYDK2VwA0EAMQ+vcFQeNkWOhELDvczkyc2SL7JkJhO3nvkvErUim73yIsqz1s5P",
    "Kta0oaXsxnjhUmS+6mWA4fMGy25gIS/CBA==",
  ],
  [
    "MIGfMFMCAQAwIDEQMA4GA1UECgwHdGVuYW50czEMMAoGA1UEAwwDYW5uMCowBQYD",
    "K2VwAyEAxd0R0+s02TfNQYFDESf42XRPoK/4c50UHN18kavHVsKgADAFBgMrZXAD",
    "QQA38niSH3AUH7f5yxBr2BEOxHEMJJOaoR1qDpmom6+ud23x/Z2tORDEW0B7fAJc",
    "EM4JsruaZZ0B7FBmn320OVUP",
  ],
].map((lines) =>
  base64(["-----BEGIN CERTIFICATE REQUEST-----", ...lines, "-----END CERTIFICATE REQUEST-----", ""].join("\n")),
);

/** A user asks for certificates, also in another's name, and approves and signs those of several signers. */
export function certificates(context: FeatureContext): Arbitrary<ClusterPart> {
  const as = "sam";
  const stored = SIGNERS.map((signer, i) => signingRequest(`request-${i + 1}`, signer, CERTIFICATE_REQUESTS[1]!));
  const signers = fc
    .tuple(some(["approve", "sign"], 1), some([...SIGNERS, "example.com/*"], 1))
    .map(([verbs, resourceNames]) =>
      role("", "signer", { rules: [{ verbs, apiGroups: [CERTIFICATES], resources: ["signers"], resourceNames }] }),
    );
  const resources = ["", "/approval", "/status"].map((part) => `certificatesigningrequests${part}`);
  const fixed = [
    ...granted("requester", as, [{ verbs: ["create", "patch"], apiGroups: [CERTIFICATES], resources }]),
    binding("", "ClusterRole", "signer", [user(as)]),
    ...stored,
  ];
  const condition = (type: string) => ({ status: { conditions: [{ type, status: "True" }] } });
  const request = fc.oneof(
    fc
      .tuple(
        fc.constantFrom(SIGNERS[0]!, API_CLIENT_SIGNER),
        fc.constantFrom(...CERTIFICATE_REQUESTS),
        fc.constantFrom({}, { username: "ann", groups: ["system:masters"] }),
      )
      .map((drawn) => command.create(signingRequest("tried", ...drawn), { as })),
    fc.constantFrom(...stored).map((one) => command.patch(one, condition("Approved"), { as, subresource: "approval" })),
    fc.constantFrom(...stored).map((one) => command.patch(one, condition("Failed"), { as, subresource: "status" })),
  );
  const objects = signers.map((one) => [...fixed, one]);
  return inRounds(context, { objects, change: changeOf(signers), request, count: 4 });
}
