/** Requests that admission plugins change or refuse. */
import { readFileSync } from "node:fs";
import { fc, sampleArbitrary } from "../../src/engine/harness/suite/fast-check.ts";
import { as, CORE, create, grant, type Loose, namespace, rule, type Step, type Steps } from "./steps.ts";

const PODS = `${CORE}/namespaces/apps/pods`;
const SECURITY = "pod-security.kubernetes.io";
const container = { name: "c", image: "i" };

function dryPod(spec: object, show: (spec: Loose) => unknown, metadata = {}): Step {
  const pod = { metadata, spec: { containers: [container], ...spec } };
  return create(`${PODS}?dryRun=All`, "p", pod, { show: (body) => show(body.spec) });
}

export function* admission(): Steps {
  yield* namespace("apps");
  yield* accounts();
  yield* runtimeClasses();
  yield* classes();
  yield* certificates();
  yield* podSecurity();
}

function* accounts(): Steps {
  const at = `${CORE}/namespaces/apps/serviceaccounts`;
  yield create(at, "quiet", { automountServiceAccountToken: false, imagePullSecrets: [{ name: "pull" }] });
  yield create(at, "strict", {
    metadata: { annotations: { "kubernetes.io/enforce-mountable-secrets": "true" } },
    secrets: [{ name: "own" }],
  });
  const show = ({
    volumes,
    containers,
    initContainers = [],
    imagePullSecrets,
    serviceAccount,
    serviceAccountName,
  }: Loose) => [
    [volumes, imagePullSecrets, serviceAccount, serviceAccountName],
    [...initContainers, ...containers].map(({ volumeMounts }) => volumeMounts),
  ];
  const volumeMounts = [{ name: "v", mountPath: "/var/run/secrets/kubernetes.io/serviceaccount" }];
  const mounting = { volumes: [{ name: "v", emptyDir: {} }], containers: [{ ...container, volumeMounts }] };
  const secrets = [
    { volumes: [{ name: "v", secret: { secretName: "other" } }] },
    { initContainers: [{ name: "i", image: "i", envFrom: [{ secretRef: { name: "other" } }] }] },
    { containers: [{ ...container, env: [{ name: "E", valueFrom: { secretKeyRef: { name: "other", key: "k" } } }] }] },
    { imagePullSecrets: [{ name: "own" }] },
  ];
  for (const spec of [
    {},
    mounting,
    { ...mounting, initContainers: [{ name: "i", image: "i" }] },
    { serviceAccountName: "missing" },
    { serviceAccountName: "quiet" },
    { serviceAccountName: "quiet", automountServiceAccountToken: true, imagePullSecrets: [{ name: "own" }] },
    ...secrets.map((one) => ({ ...one, serviceAccountName: "strict" })),
  ])
    yield dryPod(spec, show);
  for (const spec of [{}, { serviceAccountName: "quiet" }, secrets[0]])
    yield dryPod({ ...spec, nodeName: "n" }, show, { annotations: { "kubernetes.io/config.mirror": "1" } });
}

function* runtimeClasses(): Steps {
  const tolerations = [
    { key: "a", operator: "Exists" },
    { key: "b", operator: "Equal", value: "1", effect: "NoSchedule" },
  ];
  const scheduling = { nodeSelector: { runtime: "kata" }, tolerations };
  yield create("/apis/node.k8s.io/v1/runtimeclasses", "kata", {
    handler: "kata",
    overhead: { podFixed: { cpu: "100m" } },
    scheduling,
  });
  const kata = { runtimeClassName: "kata" };
  for (const spec of [
    kata,
    { runtimeClassName: "missing" },
    { overhead: { cpu: "1" } },
    {
      ...kata,
      overhead: { cpu: "0.1" },
      nodeSelector: { zone: "a" },
      tolerations: [
        { key: "a", operator: "Equal", value: "1" },
        { key: "b", operator: "Exists" },
      ],
    },
    { ...kata, overhead: { cpu: "1" } },
    { ...kata, nodeSelector: { runtime: "runc" } },
  ])
    yield dryPod(spec, ({ overhead, nodeSelector, tolerations }) => [overhead, nodeSelector, tolerations]);
}

function* classes(): Steps {
  const claims = `${CORE}/namespaces/apps/persistentvolumeclaims`;
  const size = (storage: string) => ({ resources: { requests: { storage } } });
  for (const [name, allowVolumeExpansion] of [
    ["fixed", false],
    ["growing", true],
  ] as const) {
    yield create("/apis/storage.k8s.io/v1/storageclasses", name, { provisioner: "a.io/b", allowVolumeExpansion });
    yield create(claims, name, { spec: { accessModes: ["ReadWriteOnce"], storageClassName: name, ...size("1Gi") } });
    yield { method: "merge", path: `${claims}/${name}/status`, body: { status: { phase: "Bound" } } };
    yield { method: "merge", path: `${claims}/${name}`, body: { spec: size("2Gi") } };
  }
  const network = "/apis/networking.k8s.io/v1";
  const isDefault = { annotations: { "ingressclass.kubernetes.io/is-default-class": "true" } };
  yield create(`${network}/ingressclasses`, "nginx", { metadata: isDefault, spec: { controller: "a.io/b" } });
  for (const own of [{}, { ingressClassName: "other" }]) {
    const spec = { ...own, defaultBackend: { service: { name: "s", port: { number: 80 } } } };
    yield create(
      `${network}/namespaces/apps/ingresses?dryRun=All`,
      "i",
      { spec },
      { show: (body) => body.spec.ingressClassName },
    );
  }
  const labels = { "topology.kubernetes.io/zone": "z", other: "o" };
  const show = (body: Loose) => body.metadata.labels;
  yield create(`${CORE}/nodes`, "zoned", { metadata: { labels } });
  yield create(PODS, "placed", { spec: { nodeName: "zoned", containers: [container] } }, { show });
  yield create(PODS, "bound", { spec: { containers: [container] } });
  yield create(`${PODS}/bound/binding`, "bound", { target: { kind: "Node", name: "zoned" } });
  yield { method: "GET", path: `${PODS}/bound`, show };
}

function* certificates(): Steps {
  const at = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
  const pem = (file: string) => readFileSync(new URL(file, import.meta.url)).toString("base64");
  const spec = { request: pem("user.csr"), signerName: "example.com/own", usages: ["client auth"], username: "forged" };
  const show = ({ spec: { request: _, ...rest }, status }: Loose) => [
    rest,
    status.conditions,
    status.certificate !== undefined,
  ];
  const signers = ["", "a", "A/b_", "kubernetes.io/legacy-unknown"].map((signerName) => ({ signerName }));
  const forAdministrator = { request: pem("administrator.csr"), signerName: "kubernetes.io/kube-apiserver-client" };
  for (const wrong of [
    { request: "AAAA" },
    { usages: [] },
    { usages: ["any", "any", "fun"], expirationSeconds: 1 },
    ...signers,
    forAdministrator,
  ])
    yield create(at, "wrong", { spec: { ...spec, ...wrong } });
  yield* grant("ca", "", "ca", [
    rule(
      "*",
      "certificates.k8s.io",
      "certificatesigningrequests certificatesigningrequests/approval certificatesigningrequests/status",
    ),
  ]);
  const headers = as("ca");
  const patch = (part: string, status: object): Step => ({
    method: "merge",
    path: `${at}/csr${part}`,
    body: { spec: { usages: ["any"] }, status },
    headers,
    show,
  });
  const conditions = (...types: string[]) => ({ conditions: types.map((type) => ({ type, status: "True" })) });
  yield create(at, "csr", { spec, status: conditions("Approved") }, { headers, show });
  yield patch("/approval", conditions("Approved"));
  yield patch("/status", conditions("Failed"));
  yield* grant("ca", "", "signers", [rule("approve sign", "certificates.k8s.io", "signers", "example.com/*")]);
  yield patch("", conditions("Approved"));
  yield patch("/status", conditions("Approved"));
  yield patch("/approval", { conditions: [{ type: "Approved", status: "False" }, { type: "" }] });
  yield patch("/approval", conditions("Approved", "Denied"));
  yield patch("/approval", { ...conditions("Approved"), certificate: pem("user.crt") });
  yield patch("/approval", conditions("Other"));
  for (const certificate of ["AAAA", pem("user.csr"), pem("user.crt"), null]) yield patch("/status", { certificate });
  yield {
    method: "GET",
    path: `${at}?fieldSelector=spec.signerName%3Dexample.com/own`,
    show: (list) => list.items.length,
  };
}

const some = <T>(...values: T[]) =>
  fc.oneof({ weight: 3, arbitrary: fc.constant(undefined) }, fc.constantFrom(...values));

const shared = {
  appArmorProfile: some({ type: "Unconfined" }, { type: "RuntimeDefault" }),
  runAsNonRoot: fc.constantFrom(undefined, true, true, false),
  runAsUser: some(0, 1000),
  seLinuxOptions: some<object>(
    { type: "container_engine_t" },
    { type: "spc_t", user: "u" },
    { role: "r" },
    { level: "s0" },
  ),
  seccompProfile: fc.constantFrom(undefined, { type: "RuntimeDefault" }, { type: "Unconfined" }),
};

const checkedContainer = (name: string, port: number) =>
  fc.record({
    name: fc.constant(name),
    image: fc.constant("i"),
    ports: some([{ containerPort: port, hostPort: port }]),
    readinessProbe: some<object>({ tcpSocket: { host: name, port } }, { httpGet: { port } }),
    securityContext: fc
      .tuple(
        fc.record({
          ...shared,
          capabilities: fc.record({
            add: some(["CHOWN"], ["NET_BIND_SERVICE"], ["NET_RAW", "KILL"]),
            drop: fc.constantFrom(undefined, ["ALL"]),
          }),
        }),
        fc.constantFrom<object>({}, { allowPrivilegeEscalation: false }, { privileged: true }),
      )
      .map(([one, two]) => ({ ...one, ...two })),
  });

/** Valid pods that break some of the controls. */
const checkedSpec = fc
  .tuple(
    fc.record({
      containers: fc
        .tuple(checkedContainer("b", 80), checkedContainer("a", 443))
        .chain((both) => fc.subarray(both, { minLength: 1 })),
      securityContext: fc.record({
        ...shared,
        sysctls: some([{ name: "kernel.msgmax", value: "1" }], [{ name: "kernel.shm_rmid_forced", value: "1" }]),
      }),
      volumes: fc.subarray<object>([
        { name: "h", hostPath: { path: "/" } },
        { name: "n", nfs: { server: "s", path: "/" } },
        { name: "e", emptyDir: {} },
      ]),
    }),
    fc.constantFrom<object>({}, {}, { hostUsers: false }, { hostPID: true }, { hostPID: true, hostNetwork: true }),
  )
  .map(([one, two]) => ({ ...one, ...two }));

const PODS_PER_STANDARD = 5;

function* podSecurity(): Steps {
  for (const labels of [
    { [`${SECURITY}/enforce`]: "strict", [`${SECURITY}/warn-version`]: "1.30" },
    { [`${SECURITY}/audit`]: "" },
  ])
    yield create(`${CORE}/namespaces`, "wrong", { metadata: { labels } });
  let run = 0;
  for (const level of ["baseline", "restricted"])
    for (const version of ["v1.7", "v1.22", "v1.33", "latest"]) {
      const name = `${level}-${version.replace(".", "-")}`;
      yield* namespace(name, { [`${SECURITY}/enforce`]: level, [`${SECURITY}/enforce-version`]: version });
      for (let i = 0; i < PODS_PER_STANDARD; i++)
        yield create(`${CORE}/namespaces/${name}/pods?dryRun=All`, "p", {
          spec: sampleArbitrary(fc.noBias(checkedSpec), 1, ++run),
        });
    }
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [container] } };
  yield create("/apis/apps/v1/namespaces/restricted-latest/deployments", "d", {
    spec: { selector: { matchLabels: { a: "b" } }, template },
  });
  const label = (mode: string, level: string): Step => ({
    method: "merge",
    path: `${CORE}/namespaces/apps`,
    body: { metadata: { labels: { [`${SECURITY}/${mode}`]: level } } },
  });
  yield label("warn", "restricted");
  yield create(PODS, "warned", { spec: { hostIPC: true, containers: [container] } });
  yield label("enforce", "restricted");
  yield { method: "merge", path: `${PODS}/bound`, body: { metadata: { labels: { a: "b" } } } };
  yield {
    method: "json",
    path: `${PODS}/bound`,
    body: [{ op: "replace", path: "/spec/containers/0/image", value: "j" }],
  };
  yield label("enforce", "baseline");
}
