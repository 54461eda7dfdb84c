import { describe, expect, test } from "vitest";
import type { ApiRequest } from "../../../models/machinery/api.ts";
import { base64 } from "../../../models/machinery/base64.ts";
import { createRequest, patchRequest } from "../../../models/machinery/client/requests.ts";
import { resourceOfKind } from "../../../models/machinery/resources.ts";
import { failure, statusResponse } from "../../../models/machinery/status.ts";
import { impersonating } from "../../../models/machinery/users.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { ClusterHarness, type Loose, objectOf, withMeta } from "../../cluster/testing.ts";
import { merged } from "../kinds/evaluate.ts";
import { certificatesNeedPermission } from "./certificates-need-permission.ts";
import { claimsGrowOnlyIfAllowed } from "./claims-grow-only-if-allowed.ts";
import { definitionsGetFreeNames } from "./definitions-get-free-names.ts";
import { ingressesGetTheDefaultClass } from "./ingresses-get-the-default-class.ts";
import { mutatingPoliciesAreApplied } from "./mutating-policies-are-applied.ts";
import { parametersNeedReadAccess } from "./parameters-need-read-access.ts";
import { permissionsDoNotEscalate } from "./permissions-do-not-escalate.ts";
import { podsFollowTheirAccounts } from "./pods-follow-their-accounts.ts";
import { podsFollowTheirRuntimeClasses } from "./pods-follow-their-runtime-classes.ts";
import { podsGetTheirTopology } from "./pods-get-their-topology.ts";
import { preemptionPoliciesFollowClasses } from "./preemption-policies-follow-classes.ts";
import { requestsAreAuthorized } from "./requests-are-authorized.ts";
import { resizesFitTheirNodes } from "./resizes-fit-their-nodes.ts";
import { schemasAreRatcheted } from "./schemas-are-ratcheted.ts";
import { validatingPoliciesAreEnforced } from "./validating-policies-are-enforced.ts";
import { validationRulesAreEnforced } from "./validation-rules-are-enforced.ts";

/** A server with the default plugins, whose caches show these objects. */
function serverWith(property: ClusterProperty, objects: readonly Loose[]): ClusterHarness {
  const run = new ClusterHarness(property).put(objectOf("Namespace", "default"));
  Object.assign(run.process("api-1").config, { disableAdmissionPlugins: [] });
  for (const object of objects) run.put(object);
  return run.step("api-1", { reflector: { revision: run.revision } });
}

/** A request of the user `ann`, and the object that it asks for. */
type Asked = readonly [ApiRequest, Loose];

const creating = (object: Loose): Asked => [impersonating("ann", createRequest(object)), object];

function patching(old: Loose, patch: Loose, subresource: Loose = ""): Asked {
  const { name, namespace = "" } = old.metadata;
  const request = patchRequest(resourceOfKind(old.apiVersion, old.kind).name, namespace, name, patch, { subresource });
  return [impersonating("ann", request), merged(old, patch)];
}

function admitting(run: ClusterHarness, [request, object]: Asked, changes: Loose = {}, warnings: string[] = []) {
  return run.answer(run.call("kubectl", request), { kind: "object", object: merged(object, changes), warnings })
    .violated;
}

function refusing(run: ClusterHarness, [request]: Asked, message: string) {
  return run.answer(run.call("kubectl", request), statusResponse(failure("Forbidden", 403, message))).violated;
}

/** Says which answers to a request a property accepts: "admit", "refuse", or both. */
function answersOf(property: ClusterProperty, refusal: string) {
  return (objects: readonly Loose[], asked: Asked, changes?: Loose) =>
    [
      ...(admitting(serverWith(property, objects), asked, changes) === null ? ["admit"] : []),
      ...(refusing(serverWith(property, objects), asked, refusal) === null ? ["refuse"] : []),
    ].join();
}

const rbac = (kind: string, name: string, more: Loose) => objectOf(kind, name, more, "rbac.authorization.k8s.io/v1");
const rule = (verb: string, resource: string, more: Loose = {}) => ({
  verbs: [verb],
  apiGroups: ["*"],
  resources: [resource],
  ...more,
});
const bindingTo = (name: string, kind = "RoleBinding", subject: Loose = { kind: "User", name: "ann" }) =>
  rbac(kind, name, { roleRef: { kind: "ClusterRole", name }, subjects: [subject] });
/** Gives `ann` rules in the namespace `default`, or in the cluster. */
const holding = (rules: readonly Loose[], kind?: string) => [
  rbac("ClusterRole", "held", { rules }),
  bindingTo("held", kind),
];
const pod = (spec: Loose = {}, metadata: Loose = {}) =>
  objectOf("Pod", "a", { metadata, spec: { containers: [{ name: "main" }], ...spec } });

describe("requests-are-authorized", () => {
  const CANNOT = 'User "ann" cannot create resource "pods"';
  const answers = answersOf(requestsAreAuthorized, CANNOT);
  const [role, binding] = holding([rule("create", "pods")]);

  test("a binding counts for its subjects, in its namespace", () => {
    expect(answers([role, binding], creating(pod()))).toBe("admit");
    expect(answers([binding], creating(pod()))).toBe("refuse");
    expect(answers([role, binding], creating(pod({}, { namespace: "other" })))).toBe("refuse");
    const toGroup = (name: string) => [role, bindingTo("held", "ClusterRoleBinding", { kind: "Group", name })];
    expect(answers(toGroup("system:authenticated"), creating(pod()))).toBe("admit");
    expect(answers(toGroup("ann"), creating(pod()))).toBe("refuse");
  });

  test("a node needs no binding to write events", () => {
    const ofNodes = rbac("ClusterRole", "system:node", { rules: [rule("create", "events")] });
    const creates = (user: string, object: Loose) =>
      answers([ofNodes], [impersonating(user, createRequest(object)), object]);
    expect(creates("system:node:n", objectOf("Event", "a"))).toBe("admit");
    expect(creates("system:node:n", objectOf("Secret", "a"))).toBe("refuse");
    expect(creates("ann", objectOf("Event", "a"))).toBe("refuse");
  });

  test("a rule counts for its names and subresources", () => {
    const patches = (one: Loose) => answers([pod(), ...holding([one])], patching(pod(), {}, "status"));
    expect(["pods/status", "*/status", "pods", "pods/*"].map((name) => patches(rule("patch", name)))).toEqual([
      "admit",
      "admit",
      "refuse",
      "refuse",
    ]);
    const named = rule("*", "*", { resourceNames: ["a"] });
    expect(patches(named)).toBe("admit");
    expect(answers(holding([named]), creating(pod()))).toBe("refuse");
  });

  test("a server may decide by a stale cache, but not by what it has since seen replaced", () => {
    const revoked = () => serverWith(requestsAreAuthorized, [role, binding]).remove(binding);
    expect(admitting(revoked(), creating(pod()))).toBeNull();
    expect(refusing(revoked(), creating(pod()), CANNOT)).toBeNull();
    const run = revoked();
    expect(admitting(run.step("api-1", { reflector: { revision: run.revision } }), creating(pod()))).toBe(
      "api-1 admits a create of pods default/a by ann, although no role lets that user create pods in default",
    );
  });

  test("a late request may meet a binding that came and went, but no role and binding that never existed together", () => {
    const late = (change: (run: ClusterHarness) => unknown) => {
      const run = serverWith(requestsAreAuthorized, [role]);
      const id = run.call("kubectl", creating(pod())[0]);
      change(run);
      return run.done(id, pod()).violated;
    };
    expect(late((run) => run.put(binding).remove(binding))).toBeNull();
    expect(late((run) => run.remove(role).put(binding))).toMatch(/no role lets/);
  });
});

test("permissions-do-not-escalate", () => {
  const answers = answersOf(permissionsDoNotEscalate, "is attempting to grant RBAC permissions");
  const reader = rbac("Role", "reader", { rules: [rule("get", "pods")] });
  expect(answers(holding([rule("*", "pods")]), creating(reader))).toBe("admit");
  expect(answers(holding([rule("get", "pods", { resourceNames: ["a"] })]), creating(reader))).toBe("refuse");
  expect(answers(holding([rule("escalate", "roles")]), creating(reader))).toBe("admit");
  expect(answers([reader], patching(reader, { metadata: { finalizers: ["hold"] } }))).toBe("admit");
  expect(answers([reader], patching(reader, { metadata: { labels: { a: "b" } } }))).toBe("refuse");
  const lent = rbac("ClusterRole", "lent", { rules: reader.rules });
  const binds = (name: string) =>
    answers([lent, ...holding([rule("bind", "clusterroles", { resourceNames: [name] })])], creating(bindingTo("lent")));
  expect([binds("lent"), binds("other")]).toEqual(["admit", "refuse"]);
  const gathering = rbac("ClusterRole", "gathering", { aggregationRule: { clusterRoleSelectors: [{}] } });
  expect(answers(holding([rule("get", "*")], "ClusterRoleBinding"), creating(gathering))).toBe("refuse");
});

test("a create whose name is taken has passed the checks", () => {
  const [request] = creating(rbac("Role", "reader", { rules: [rule("get", "pods")] }));
  const takenWith = (held: Loose) => {
    const run = serverWith(permissionsDoNotEscalate, holding([held]));
    return run.answer(run.call("kubectl", request), statusResponse(failure("AlreadyExists", 409, "taken"))).violated;
  };
  expect(takenWith(rule("get", "pods"))).toBeNull();
  expect(takenWith(rule("list", "pods"))).toMatch(/^api-1 admits a create of roles/);
});

const registration = (kind: string, spec: Loose) => objectOf(kind, "p", { spec }, "admissionregistration.k8s.io/v1");
const paramKind = { apiVersion: "v1", kind: "ConfigMap" };

test("parameters-need-read-access", () => {
  const answers = answersOf(parametersNeedReadAccess, "permission on the object referenced by paramRef");
  const policy = registration("ValidatingAdmissionPolicy", { paramKind });
  const binding = registration("ValidatingAdmissionPolicyBinding", {
    policyName: "p",
    paramRef: { namespace: "default", name: "a" },
  });
  const reader = holding([rule("get", "configmaps")]);
  expect(answers([policy, ...reader], creating(binding))).toBe("admit");
  expect(answers(reader, creating(binding))).toBe("refuse");
  expect(answers(reader, creating(policy))).toBe("refuse");
});

describe("admission policies", () => {
  const resourceRules = [{ operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"] }];
  const bound = (phase: string, policy: Loose, binding: Loose = {}) => [
    registration(`${phase}AdmissionPolicy`, { matchConstraints: { resourceRules }, ...policy }),
    registration(`${phase}AdmissionPolicyBinding`, { policyName: "p", validationActions: ["Deny"], ...binding }),
  ];
  const withData = (data: Loose) => creating(objectOf("ConfigMap", "a", { data }));
  const validations = [{ expression: "int(object.data.copies) <= 3" }];
  const validates = answersOf(validatingPoliciesAreEnforced, "ValidatingAdmissionPolicy 'p' denied request");
  const verdicts = (policy: Loose, binding?: Loose) =>
    ["3", "4", "many"].map((copies) =>
      validates(bound("Validating", { validations, ...policy }, binding), withData({ copies })),
    );

  test("a validation that cannot be evaluated is broken, unless failures are ignored", () => {
    expect(verdicts({})).toEqual(["admit", "refuse", "refuse"]);
    expect(verdicts({ failurePolicy: "Ignore" })).toEqual(["admit", "refuse", "admit"]);
    expect(verdicts({ matchConditions: validations })).toEqual(["admit", "admit", "refuse"]);
  });

  test("a binding decides what is matched, and what missing parameters mean", () => {
    expect(verdicts({}, { matchResources: { objectSelector: { matchLabels: { a: "b" } } } })).not.toContain("refuse");
    const missing = (parameterNotFoundAction: string) =>
      verdicts({ paramKind }, { paramRef: { name: "b", parameterNotFoundAction } });
    expect([new Set(missing("Allow")), new Set(missing("Deny"))]).toEqual([new Set(["admit"]), new Set(["refuse"])]);
  });

  test("a warning is due", () => {
    const server = () =>
      serverWith(validatingPoliciesAreEnforced, bound("Validating", { validations }, { validationActions: ["Warn"] }));
    expect(admitting(server(), withData({ copies: "4" }), {}, ["Validation failed with binding 'p'"])).toBeNull();
    expect(admitting(server(), withData({ copies: "4" }))).toMatch(/binding p must warn/);
  });

  test("an unknown expression is not judged", () => {
    expect(verdicts({ validations: [{ expression: "false" }] })[0]).toBe("admit,refuse");
  });

  test("a mutation is applied, or denies the write", () => {
    const mutates = answersOf(mutatingPoliciesAreApplied, "policy 'p' with binding 'p' denied request");
    const mutations = [
      { jsonPatch: { expression: "[JSONPatch{op: 'add', path: '/data/rank', value: object.data.tier}]" } },
    ];
    const policy = bound("Mutating", { mutations });
    expect(mutates(policy, withData({ tier: "gold" }), { data: { rank: "gold" } })).toBe("admit");
    expect(mutates(policy, withData({ tier: "gold" }))).toBe("");
    expect(mutates([], withData({ tier: "gold" }), { data: { rank: "gold" } })).toBe("");
    expect(mutates(policy, withData({ copies: "1" }))).toBe("refuse");
  });
});

test("validation-rules-are-enforced", () => {
  const answers = answersOf(validationRulesAreEnforced, "failed rule: some rule");
  const defining = (rule: string) => {
    const openAPIV3Schema = { properties: { spec: { "x-kubernetes-validations": [{ rule }] } } };
    const spec = { versions: [{ subresources: { status: {} }, schema: { openAPIV3Schema } }] };
    return objectOf("CustomResourceDefinition", "gauges.example.com", { spec }, "apiextensions.k8s.io/v1");
  };
  const gauge = (spec: Loose) => objectOf("Gauge", "a", { spec }, "example.com/v1");
  const divides = defining("self.ceiling % self.stride == 0");
  const gauges = [2, 3, 0, undefined].map((stride) => gauge({ ceiling: 4, stride }));
  expect(gauges.map((one) => answers([divides], creating(one)))).toEqual(["admit", "refuse", "refuse", "refuse"]);
  // An unchanged value may break a rule, but the rule must still have a result.
  expect(gauges.map((one) => answers([divides, one], patching(one, {})))).toEqual([
    "admit",
    "admit",
    "refuse",
    "refuse",
  ]);
  const grows = (ceiling: number) =>
    answers([defining("oldSelf.ceiling <= self.ceiling"), gauges[0]], patching(gauges[0], { spec: { ceiling } }));
  expect([grows(5), grows(3)]).toEqual(["admit", "refuse"]);
  const remarksWith = (definition: Loose) => {
    const run = serverWith(validationRulesAreEnforced, [definition]);
    expect(admitting(run, creating(gauges[0]))).toBeNull();
    return run.remarks;
  };
  expect(remarksWith(divides)).toEqual([]);
  expect(remarksWith(defining("self.isUnknown()"))).toEqual([
    expect.stringContaining("cannot check the admission of some writes"),
  ]);
});

describe("pods-follow-their-accounts", () => {
  const MISSING = "error looking up service account";
  const answers = answersOf(podsFollowTheirAccounts, MISSING);
  const account = (more: Loose = {}) =>
    objectOf("ServiceAccount", "robot", { automountServiceAccountToken: false, ...more });
  const ofRobot = (spec: Loose = {}) => creating(pod({ serviceAccountName: "robot", ...spec }));

  test("the account must exist, and may limit Secrets", () => {
    expect(answers([account()], ofRobot())).toBe("admit");
    expect(answers([], ofRobot())).toBe("refuse");
    const metadata = { annotations: { "kubernetes.io/enforce-mountable-secrets": "true" } };
    const mounts = (secretName: string) =>
      answers([account({ metadata, secrets: [{ name: "own" }] })], ofRobot({ volumes: [{ secret: { secretName } }] }));
    expect([mounts("own"), mounts("other")]).toEqual(["admit", "refuse"]);
  });

  test("a stale cache may show a deleted account, but is no reason to refuse", () => {
    expect(admitting(serverWith(podsFollowTheirAccounts, [account()]).remove(account()), ofRobot())).toBeNull();
    expect(refusing(serverWith(podsFollowTheirAccounts, []).put(account()), ofRobot(), MISSING)).toMatch(
      /without a reason/,
    );
  });

  test("the pod's choice of a token wins", () => {
    const volumeMounts = [
      { name: "token", readOnly: true, mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" },
    ];
    const volumes = [{ name: "token", projected: { sources: [{ serviceAccountToken: {} }] } }];
    const mounted = { spec: { volumes, containers: [{ name: "main", volumeMounts }] } };
    expect(answers([account()], ofRobot({ automountServiceAccountToken: true }), mounted)).toBe("admit");
    expect(answers([account()], ofRobot({ automountServiceAccountToken: true }))).toBe("");
    expect(answers([account()], ofRobot(), mounted)).toBe("");
  });
});

test("pods-follow-their-runtime-classes", () => {
  const answers = answersOf(podsFollowTheirRuntimeClasses, "pod rejected: for its class");
  const scheduling = { nodeSelector: { sandbox: "strict" }, tolerations: [{ key: "sandbox", operator: "Exists" }] };
  const sandbox = objectOf(
    "RuntimeClass",
    "sandbox",
    { overhead: { podFixed: { cpu: "500m" } }, scheduling },
    "node.k8s.io/v1",
  );
  const due = { overhead: { cpu: "500m" }, ...scheduling };
  const gets = (own: Loose, given: Loose = {}) =>
    answers([sandbox], creating(pod({ runtimeClassName: "sandbox", ...own })), { spec: { ...due, ...given } });
  expect(gets({ overhead: { cpu: "0.5" }, tolerations: [{ key: "sandbox", value: "strict" }] })).toBe("admit");
  for (const own of [
    { runtimeClassName: "absent" },
    { overhead: { cpu: "1" } },
    { nodeSelector: { sandbox: "loose" } },
  ])
    expect(gets(own)).toBe("refuse");
  for (const given of [
    { overhead: null },
    { nodeSelector: null },
    { tolerations: [] },
    { tolerations: [{ operator: "Exists" }] },
    { tolerations: [...scheduling.tolerations, { key: "sandbox", operator: "Equal", value: "strict" }] },
    { tolerations: [{ key: "sandbox", operator: "Exists", tolerationSeconds: 5 }] },
  ])
    expect(gets({}, given)).toBe("");
});

test("pods-get-their-topology", () => {
  const labels = { "topology.kubernetes.io/zone": "a" };
  const server = () => serverWith(podsGetTheirTopology, [objectOf("Node", "n", { metadata: { labels } })]);
  expect(admitting(server(), creating(pod({ nodeName: "n" })), { metadata: { labels } })).toBeNull();
  expect(admitting(server(), creating(pod({ nodeName: "n" })))).toMatch(
    'label topology.kubernetes.io/zone: expected "a", got nothing',
  );
});

test("preemption-policies-follow-classes", () => {
  const answers = answersOf(preemptionPoliciesFollowClasses, "the string value of PreemptionPolicy");
  const calm = objectOf("PriorityClass", "calm", { preemptionPolicy: "Never" }, "scheduling.k8s.io/v1");
  expect(answers([calm], creating(pod({ preemptionPolicy: "Never", priorityClassName: "calm" })))).toBe("admit");
  expect(answers([calm], creating(pod({ preemptionPolicy: "Never" })))).toBe("refuse");
});

test("resizes-fit-their-nodes", () => {
  const answers = answersOf(resizesFitTheirNodes, "node didn't have enough allocatable resources");
  const node = objectOf("Node", "n", { status: { allocatable: { cpu: "2" } } });
  const placed = pod({ nodeName: "n" });
  const to = (cpu: string) =>
    answers(
      [node, placed],
      patching(placed, { spec: { containers: [{ resources: { requests: { cpu } } }] } }, "resize"),
    );
  expect([to("2"), to("2001m")]).toEqual(["admit", "refuse"]);
});

test("claims-grow-only-if-allowed", () => {
  const answers = answersOf(claimsGrowOnlyIfAllowed, "only dynamically provisioned pvc can be resized");
  const sized = (storage: string) => ({ spec: { storageClassName: "c", resources: { requests: { storage } } } });
  const claim = objectOf("PersistentVolumeClaim", "a", sized("1Gi"));
  const to = (storage: string, allowVolumeExpansion: boolean) =>
    answers(
      [claim, objectOf("StorageClass", "c", { allowVolumeExpansion }, "storage.k8s.io/v1")],
      patching(claim, sized(storage)),
    );
  expect([to("2Gi", true), to("2Gi", false), to("1024Mi", false)]).toEqual(["admit", "refuse", "admit"]);
});

test("ingresses-get-the-default-class", () => {
  const annotations = { "ingressclass.kubernetes.io/is-default-class": "true" };
  const server = () =>
    serverWith(ingressesGetTheDefaultClass, [
      objectOf("IngressClass", "c", { metadata: { annotations } }, "networking.k8s.io/v1"),
    ]);
  const ingress = objectOf("Ingress", "a", {}, "networking.k8s.io/v1");
  const given = { spec: { ingressClassName: "c" } };
  expect(admitting(server(), creating(ingress), given)).toBeNull();
  expect(admitting(server(), creating(ingress))).toMatch('ingressClassName: expected "c", got nothing');
  const annotated = withMeta(ingress, { annotations: { "kubernetes.io/ingress.class": "own" } });
  expect(admitting(server(), creating(annotated), given)).toMatch('ingressClassName: expected nothing, got "c"');
});

test("certificates-need-permission", () => {
  const answers = answersOf(certificatesNeedPermission, "user not permitted to sign requests");
  const request = (signerName: string, organization: string) => {
    const subject = base64(`\x55\x04\x0a\x0c${String.fromCharCode(organization.length)}${organization}`);
    const spec = { signerName, request: base64(`REQUEST-----\n${subject}\n-----END`) };
    return objectOf("CertificateSigningRequest", "a", { spec }, "certificates.k8s.io/v1");
  };
  const own = { spec: { username: "ann", groups: ["system:authenticated"] } };
  const stored = request("example.com/one", "system:masters");
  expect(answers([], creating(stored), own)).toBe("admit");
  expect(answers([], creating(stored), { spec: { username: "bob" } })).toBe("");
  expect(answers([], creating(request("kubernetes.io/kube-apiserver-client", "system:masters")), own)).toBe("refuse");
  const signer = [
    stored,
    ...holding([rule("sign", "signers", { resourceNames: ["example.com/*"] })], "ClusterRoleBinding"),
  ];
  const writes = (subresource: string) =>
    answers(signer, patching(stored, { status: { conditions: [{ type: "Failed" }] } }, subresource));
  expect([writes("status"), writes("approval")]).toEqual(["admit", "refuse"]);
});

const definitionOf = (name: string, more: Loose) =>
  objectOf("CustomResourceDefinition", name, more, "apiextensions.k8s.io/v1");

test("definitions-get-free-names", () => {
  const acceptedNames = { plural: "bolts", kind: "Bolt", listKind: "BoltList" };
  const holder = definitionOf("bolts.a.b", { spec: { group: "a.b" }, status: { acceptedNames } });
  const gets = (names: Loose, isAccepted: boolean, group = "a.b") =>
    admitting(
      serverWith(definitionsGetFreeNames, [holder]),
      creating(definitionOf("nuts.a.b", { spec: { group, names } })),
      {
        status: { conditions: [{ type: "NamesAccepted", status: isAccepted ? "True" : "False" }] },
      },
    );
  expect(gets({ kind: "BoltList" }, false)).toBeNull();
  expect(gets({ kind: "BoltList" }, true)).toMatch(/another definition has its name BoltList/);
  expect(gets({ shortNames: ["bolts"] }, true, "c.d")).toBeNull();
  expect(gets({ kind: "bolts" }, false)).toMatch(/denied names that are free/);
});

test("schemas-are-ratcheted", () => {
  const answers = answersOf(schemasAreRatcheted, 'Dial "a" is invalid: spec.plain');
  const plain = { type: "array", items: { type: "object", properties: { size: { type: "integer", maximum: 2 } } } };
  const spec = { type: "object", properties: { plain, keyed: { ...plain, "x-kubernetes-list-map-keys": ["name"] } } };
  const versions = [{ schema: { openAPIV3Schema: { properties: { spec } } } }];
  const definition = definitionOf("dials.ratchets.seatrial.io", { spec: { versions } });
  const large = { name: "a", size: 3 };
  const small = { name: "b", size: 2 };
  const dial = objectOf("Dial", "a", { spec: { plain: [large], keyed: [large] } }, "ratchets.seatrial.io/v1");
  const changes = [
    { keyed: [small, large] },
    { plain: [small] },
    { plain: [large, small] },
    { keyed: [{ ...large, size: 4 }] },
  ];
  expect(changes.map((spec) => answers([definition, dial], patching(dial, { spec })))).toEqual([
    "admit",
    "admit",
    "refuse",
    "refuse",
  ]);
  expect(answers([definition], creating(dial))).toBe("refuse");
});
