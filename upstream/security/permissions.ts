/** Requests about users, tokens and roles. */
import {
  as,
  CORE,
  create,
  grant,
  type Headers,
  type Loose,
  namespace,
  RBAC,
  rule,
  type Step,
  type Steps,
} from "./steps.ts";

const TEAM = `${CORE}/namespaces/team`;
const ROLES = `${RBAC}/namespaces/team/roles`;
const BINDINGS = `${RBAC}/namespaces/team/rolebindings`;
const AUTHENTICATION = "/apis/authentication.k8s.io/v1";
const AUTHORIZATION = "/apis/authorization.k8s.io/v1";
const GROUP = "rbac.authorization.k8s.io";
const ROBOT = "system:serviceaccount:team:robot";

const status = (body: Loose) => body.status;
const whoAmI = (headers: Headers): Step => ({
  method: "POST",
  path: `${AUTHENTICATION}/selfsubjectreviews`,
  body: {},
  headers,
  show: status,
});
const pod = (serviceAccountName: string) => ({
  spec: { serviceAccountName, nodeName: "n1", containers: [{ name: "c", image: "i" }] },
});

export function* permissions(): Steps {
  yield* namespace("team");
  yield create(`${TEAM}/serviceaccounts`, "robot");
  yield* builtIn();
  yield* kinds();
  yield* access();
  yield* reviews();
  yield* escalation();
  yield* impersonation();
  yield* tokens();
}

function* builtIn(): Steps {
  const names = (list: Loose) => list.items.map(({ metadata }: Loose) => metadata.name).join(" ");
  for (const resource of ["clusterroles", "clusterrolebindings", "roles", "rolebindings"])
    yield { method: "GET", path: `${RBAC}/${resource}`, show: names };
  const content = ({ metadata: { labels, annotations }, ...rest }: Loose) => ({ labels, annotations, ...rest });
  for (const path of [
    `${RBAC}/clusterroles/system:discovery`,
    `${RBAC}/clusterrolebindings/system:node`,
    `${CORE}/namespaces/default/services/kubernetes`,
    "/apis/networking.k8s.io/v1/ipaddresses/10.96.0.1",
    "/apis/networking.k8s.io/v1/servicecidrs/kubernetes",
  ])
    yield { method: "GET", path, show: content };
}

function* kinds(): Steps {
  const dry = (path: string, fields: object, name = "r") =>
    create(`${path}?dryRun=All`, name, fields, { show: ({ metadata, ...rest }) => [metadata.generation, rest] });
  const urls = { verbs: ["get"], nonResourceURLs: ["/x"] };
  for (const path of [ROLES, `${RBAC}/clusterroles`]) {
    for (const one of [{}, urls, { ...urls, resourceNames: ["a"] }, rule("get", "", "pods")])
      yield dry(path, { rules: [one] });
    yield dry(path, {}, "a:B");
    yield dry(path, {}, "a%b");
  }
  yield dry(`${RBAC}/clusterroles`, { aggregationRule: {} });
  yield dry(`${RBAC}/clusterroles`, {
    aggregationRule: { clusterRoleSelectors: [{ matchExpressions: [{ key: "a", operator: "Near" }] }] },
  });
  const subjects = [
    { kind: "User", name: "u" },
    { kind: "Group", name: "g" },
    { kind: "ServiceAccount", name: "s" },
  ];
  const wrong = [
    { kind: "Robot" },
    { kind: "User", apiGroup: "v1", name: "u" },
    { kind: "ServiceAccount", apiGroup: GROUP, name: "S", namespace: "n" },
  ];
  for (const path of [BINDINGS, `${RBAC}/clusterrolebindings`]) {
    yield dry(path, {});
    yield dry(path, { roleRef: { kind: "Role", name: "r" }, subjects });
    yield dry(path, { roleRef: { apiGroup: "x", kind: "ClusterRole", name: ".." }, subjects: wrong });
  }
  yield {
    method: "PUT",
    path: `${BINDINGS}/put`,
    body: { metadata: { name: "put" }, roleRef: { kind: "Role", name: "a" } },
  };
  yield { method: "merge", path: `${BINDINGS}/put`, body: { roleRef: { name: "b" } } };
  yield dry(`${TEAM}/serviceaccounts`, { secrets: [{ name: "a", namespace: "b" }] });
}

function* access(): Steps {
  yield create(`${TEAM}/configmaps`, "own");
  yield* grant("ann", "team", "ann", [
    rule("get list patch", "", "configmaps", "own new"),
    rule("get", "apps", "*/scale"),
    rule("get delete", "", "namespaces pods/*"),
    rule("delete", "", "secrets"),
  ]);
  yield* grant("ann", "", "ann-urls", [{ verbs: ["get"], nonResourceURLs: ["/own/*"] }]);
  yield create(BINDINGS, "lost", {
    roleRef: { kind: "Role", name: "lost" },
    subjects: [{ kind: "Group", name: "lost" }],
  });
  const deployment = "/apis/apps/v1/namespaces/team/deployments/web";
  const headers = as("ann");
  for (const path of [
    ...[
      "/configmaps",
      "/configmaps/own",
      "/configmaps/other",
      "/configmaps?fieldSelector=metadata.name%3Down",
      "/configmaps?fieldSelector=metadata.name!%3Down",
      "/configmaps?watch=1",
      "",
      "/status",
      "/pods/p/log",
    ].map((rest) => TEAM + rest),
    `${CORE}/configmaps`,
    `${CORE}/namespaces`,
    `${CORE}/namespaces/default`,
    `${CORE}/nodes/n1`,
    deployment,
    `${deployment}/scale`,
    "/apis/example.com/v1/widgets",
    "/apis",
    "/apis/apps/v1",
    "/version",
    "/metrics",
    "/own",
    "/own/x",
  ])
    yield { method: "GET", path, headers };
  for (const path of [`${TEAM}/secrets`, `${TEAM}/secrets/s`, `${TEAM}/configmaps/own?dryRun=All`])
    yield { method: "DELETE", path, headers };
  for (const name of ["own", "new"]) {
    const body = { apiVersion: "v1", kind: "ConfigMap", metadata: { name } };
    yield { method: "apply", path: `${TEAM}/configmaps/${name}?fieldManager=ann`, body, headers };
  }
  yield { method: "GET", path: `${TEAM}/secrets`, headers: as("bob", ["lost"]) };
  for (const path of ["/version", "/apis", `${TEAM}/pods`])
    yield { method: "GET", path, headers: as("system:anonymous") };
}

function* reviews(): Steps {
  const review = (path: string, spec: object, headers: Headers = {}): Step => ({
    method: "POST",
    path: `${AUTHORIZATION}/${path}`,
    body: { spec },
    headers,
    show: status,
  });
  const resourceAttributes = { verb: "get", resource: "configmaps", namespace: "team", name: "own" };
  const nonResourceAttributes = { verb: "get", path: "/own/x" };
  for (const path of [
    "subjectaccessreviews",
    "namespaces/team/localsubjectaccessreviews",
    "namespaces/default/localsubjectaccessreviews",
  ])
    for (const spec of [
      { user: "ann", resourceAttributes },
      { groups: ["lost"], resourceAttributes },
      { user: "ann", nonResourceAttributes },
      {},
    ])
      yield review(path, spec);
  yield review("subjectaccessreviews", { groups: ["system:masters"], resourceAttributes });
  yield review("subjectaccessreviews", {
    user: "ann",
    resourceAttributes: { labelSelector: {} },
    nonResourceAttributes,
  });
  yield review("subjectaccessreviews", { user: "ann", resourceAttributes }, as("ann"));
  for (const user of ["ann", "bob"]) yield review("selfsubjectaccessreviews", { resourceAttributes }, as(user));
  // The real server lists the bindings in no fixed order.
  const rules = ({ status: { resourceRules, nonResourceRules, ...rest } }: Loose) => [
    [...resourceRules, ...nonResourceRules].map((one) => Object.entries(one).sort().join(";")).sort(),
    rest,
  ];
  for (const spec of [{ namespace: "team" }, {}])
    yield { ...review("selfsubjectrulesreviews", spec, as("ann", ["lost"])), show: rules };
}

function* escalation(): Steps {
  const manage = rule("create get patch update", GROUP, "roles rolebindings clusterroles clusterrolebindings");
  yield* grant("eve", "", "eve", [
    manage,
    rule("get", "", "pods"),
    rule("bind", GROUP, "clusterroles", "cluster-admin"),
    rule("escalate", GROUP, "roles", "free"),
  ]);
  const headers = as("eve");
  const more = [rule("get list watch", "", "pods secrets pods/log"), rule("*", "apps", "deployments", "a b")];
  yield create(ROLES, "held", { rules: [rule("get", "", "pods", "p")] }, { headers });
  yield create(ROLES, "more", { rules: more }, { headers });
  yield create(ROLES, "free", { rules: more }, { headers });
  yield create(ROLES, "free", {}, { headers });
  for (const name of ["held", "free"])
    yield { method: "merge", path: `${ROLES}/${name}`, body: { rules: more }, headers };
  for (const metadata of [{ finalizers: ["a/b"] }, { labels: { a: "b" } }])
    yield { method: "merge", path: `${ROLES}/ann`, body: { metadata }, headers };
  yield create(
    `${RBAC}/clusterroles`,
    "urls",
    { rules: [{ verbs: ["get"], nonResourceURLs: ["/metrics", "/api/x"] }] },
    { headers },
  );
  yield create(`${RBAC}/clusterroles`, "all", { aggregationRule: { clusterRoleSelectors: [{}] } }, { headers });
  for (const [kind, name] of [
    ["Role", "held"],
    ["Role", "free"],
    ["Role", "missing"],
    ["ClusterRole", "cluster-admin"],
    ["ClusterRole", "missing"],
  ])
    yield create(`${BINDINGS}?dryRun=All`, "b", { roleRef: { kind, name } }, { headers });
}

function* impersonation(): Steps {
  for (const headers of [
    as("ann"),
    as("ann", ["a,b", "c"]),
    as(ROBOT),
    as("system:node:n1"),
    as(ROBOT, ["g"]),
    { ...as("ann"), "impersonate-uid": "7", "impersonate-extra-a.io%2fb": ["1", "2"] },
  ])
    yield whoAmI(headers);
  const { status: issued } = yield { method: "POST", path: `${TEAM}/serviceaccounts/robot/token`, body: {} };
  const robot = { authorization: `Bearer ${issued.token}` };
  yield* grant(ROBOT, "", "robot", [
    rule("impersonate", "", "users", "ann"),
    rule("impersonate:serviceaccount", "authentication.k8s.io", "serviceaccounts"),
    rule("impersonate-on:serviceaccount:create", "authentication.k8s.io", "selfsubjectreviews"),
  ]);
  const other = as("system:serviceaccount:team:default");
  // The real server names the way of impersonation that a user has last succeeded with, so the refusals come first.
  yield { method: "GET", path: `${TEAM}/pods`, headers: { ...robot, ...other } };
  for (const wanted of [as("bob"), as("ann", ["system:masters"]), other, as("ann")])
    yield whoAmI({ ...robot, ...wanted });
}

function* tokens(): Steps {
  const issue = (spec: object, account = "robot"): Step => ({
    method: "POST",
    path: `${TEAM}/serviceaccounts/${account}/token`,
    body: { spec },
    show: (body) => body.spec,
  });
  const review = (token: string, audiences: readonly string[] = []): Step => ({
    method: "POST",
    path: `${AUTHENTICATION}/tokenreviews`,
    body: { spec: { token, audiences } },
    show: status,
  });
  const bound = (kind: string, name: string, more = {}) => ({
    boundObjectRef: { apiVersion: "v1", kind, name, ...more },
  });
  yield create(`${CORE}/nodes`, "n1");
  yield create(`${TEAM}/pods`, "p", pod("robot"));
  yield create(`${TEAM}/pods`, "q", pod("default"));
  yield create(`${TEAM}/secrets`, "s");
  yield issue({}, "missing");
  for (const spec of [
    { expirationSeconds: 599 },
    bound("Pod", "missing"),
    bound("Pod", "q"),
    bound("Pod", "p", { uid: "1" }),
    bound("ConfigMap", "own"),
  ])
    yield issue(spec);
  const { token: forVault } = (yield issue({ audiences: ["vault"], expirationSeconds: 600 })).status;
  yield review(forVault);
  yield review(forVault, ["other", "vault"]);
  yield whoAmI({ authorization: `Bearer ${forVault}` });
  for (const token of ["", "nonsense", `${forVault.slice(0, forVault.lastIndexOf("."))}.AAAA`]) yield review(token);
  for (const [spec, path] of [
    [bound("Pod", "p"), `${TEAM}/pods/p?gracePeriodSeconds=0`],
    [bound("Secret", "s"), `${TEAM}/secrets/s`],
    [bound("Node", "n1"), `${CORE}/nodes/n1`],
    [{}, `${TEAM}/serviceaccounts/robot`],
  ] as const) {
    // The real server remembers a token that it has accepted for ten seconds, so each is used once.
    const first = (yield issue(spec)).status.token;
    const second = (yield issue(spec)).status.token;
    yield whoAmI({ authorization: `Bearer ${first}` });
    yield { method: "DELETE", path };
    yield review(second);
  }
}
