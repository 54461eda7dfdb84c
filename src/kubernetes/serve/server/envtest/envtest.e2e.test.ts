import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { KeyObject, webcrypto } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { json } from "node:stream/consumers";
import { Integer, Utf8String } from "asn1js";
import { AttributeTypeAndValue, BasicConstraints, Certificate, Extension } from "pkijs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { inProcess, Reports } from "../../../../../test/cli.ts";
import { createTlsIdentity } from "../certificates.ts";
import { parseApiServerFlags } from "./api-server-flags.ts";
import { claimEtcd, startEtcd } from "./etcd.ts";

const reports = new Reports();
const children: ChildProcess[] = [];
const WAIT = { timeout: 100_000, interval: 100 };
let assets = "";

function folder(name: string): string {
  mkdirSync(reports.at(name), { recursive: true });
  return reports.at(name);
}

beforeAll(async () => {
  vi.stubEnv("XDG_CACHE_HOME", reports.at("user's cache"));
  assets = (await inProcess(["envtest"], folder("project"))).stdout.trimEnd();
});

afterAll(() => {
  for (const child of children) child.kill("SIGKILL");
  vi.unstubAllEnvs();
  reports.remove();
});

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

interface Signer {
  readonly certificate: Certificate;
  readonly privateKey: webcrypto.CryptoKey;
}

/** The certificate of a user, or without an issuer that of an authority. */
async function certify(name: string, groups: readonly string[], issuer?: Signer) {
  const algorithm = { name: "ECDSA", namedCurve: "P-256" };
  const { publicKey, privateKey } = await webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const part = (type: string, value: string) => new AttributeTypeAndValue({ type, value: new Utf8String({ value }) });
  const certificate = new Certificate({ version: 2, serialNumber: new Integer({ value: 1 }) });
  certificate.subject.typesAndValues = [part("2.5.4.3", name), ...groups.map((group) => part("2.5.4.10", group))];
  certificate.issuer = (issuer?.certificate ?? certificate).subject;
  certificate.notBefore.value = new Date(Date.now() - 60_000);
  certificate.notAfter.value = new Date(Date.now() + 3_600_000);
  const extnValue = new BasicConstraints({ cA: issuer === undefined }).toSchema().toBER();
  certificate.extensions = [new Extension({ extnID: "2.5.29.19", critical: true, extnValue })];
  await certificate.subjectPublicKeyInfo.importKey(publicKey);
  await certificate.sign(issuer?.privateKey ?? privateKey, "SHA-256");
  const der = Buffer.from(certificate.toSchema(true).toBER()).toString("base64");
  const cert = `-----BEGIN CERTIFICATE-----\n${der.replace(/.{1,64}/g, "$&\n")}-----END CERTIFICATE-----\n`;
  const key = KeyObject.from(privateKey).export({ type: "pkcs8", format: "pem" }) as string;
  return { certificate, privateKey, pem: { cert, key } };
}

/** The flags of controller-runtime (pkg/internal/testing/controlplane/apiserver.go, defaultArgs). */
function usualFlags(certs = "/certs", port = 6443, etcdPort = 2379): string[] {
  return [
    "--allow-privileged=true",
    "--authorization-mode=RBAC",
    "--bind-address=127.0.0.1",
    `--cert-dir=${certs}`,
    `--client-ca-file=${certs}/client-cert-auth-ca.crt`,
    "--disable-admission-plugins=ServiceAccount",
    `--etcd-servers=http://127.0.0.1:${etcdPort}`,
    `--secure-port=${port}`,
    `--service-account-issuer=https://127.0.0.1:${port}/`,
    `--service-account-key-file=${certs}/sa-signer.crt`,
    `--service-account-signing-key-file=${certs}/sa-signer.key`,
    "--service-cluster-ip-range=10.0.0.0/24",
  ];
}

function start(name: string, flags: readonly string[]): ChildProcess {
  children.push(spawn(join(assets, name), flags, { cwd: folder("project"), stdio: "ignore" }));
  return children.at(-1)!;
}

test("the programs start as envtest starts them, know users by their certificates, and stop", async () => {
  for (const name of ["etcd", "kube-apiserver"]) {
    const { status, stdout } = spawnSync(join(assets, name), ["--help"], { encoding: "utf8" });
    expect([status, /^\s*--insecure-port/m.test(stdout)]).toEqual([0, false]);
  }
  const etcdPort = await freePort();
  const etcdUrl = `http://127.0.0.1:${etcdPort}`;
  const etcd = start("etcd", [`--listen-client-urls=${etcdUrl}`, `--data-dir=${folder("k8s_test_framework_1")}`]);
  await vi.waitFor(async () => expect((await fetch(`${etcdUrl}/health`)).status).toBe(200), WAIT);

  const certs = folder("certs");
  const port = await freePort();
  const { ca, cert, key } = await createTlsIdentity();
  const authority = await certify("envtest", []);
  const files = { "apiserver.crt": cert, "apiserver.key": key, "client-cert-auth-ca.crt": authority.pem.cert };
  for (const [name, pem] of Object.entries(files)) writeFileSync(join(certs, name), pem);
  const server = start("kube-apiserver", [
    ...usualFlags(certs, port, etcdPort),
    "--disable-admission-plugins=Priority",
  ]);
  const send = async (user: object, path: string, body?: object) => {
    const options = { ...user, ca, method: body ? "POST" : "GET", headers: { "content-type": "application/json" } };
    const sent = request(`https://127.0.0.1:${port}${path}`, options).end(body && JSON.stringify(body));
    return ((await once(sent, "response")) as [IncomingMessage])[0];
  };
  const statusOf = async (...args: Parameters<typeof send>) => (await send(...args)).resume().statusCode;
  await vi.waitFor(async () => expect(await statusOf({}, "/healthz")).toBe(200), WAIT);

  const admin = (await certify("default", ["system:masters"], authority)).pem;
  // The name of serve's administrator gives no rights.
  const user = (await certify("admin", ["dev", "ops"], authority)).pem;
  const stranger = (await certify("default", ["system:masters"], await certify("other", []))).pem;
  const pods = "/api/v1/namespaces/default/pods";
  expect(await Promise.all([admin, user, {}, stranger].map((one) => statusOf(one, pods)))).toEqual([
    200, 403, 403, 401,
  ]);
  expect(await json(await send(user, "/apis/authentication.k8s.io/v1/selfsubjectreviews", {}))).toMatchObject({
    status: { userInfo: { username: "admin", groups: ["dev", "ops", "system:authenticated"] } },
  });
  const rbac = "/apis/rbac.authorization.k8s.io/v1";
  const metadata = { name: "one" };
  await statusOf(admin, `${rbac}/clusterroles`, {
    metadata,
    rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["list"] }],
  });
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "one" };
  await statusOf(admin, `${rbac}/clusterrolebindings`, {
    metadata,
    roleRef,
    subjects: [{ kind: "Group", name: "ops" }],
  });
  await vi.waitFor(async () => expect(await statusOf(user, pods)).toBe(200), 10_000);

  const spec = { serviceAccountName: "missing", priorityClassName: "missing", containers: [{ name: "a", image: "a" }] };
  expect(await statusOf(admin, pods, { metadata, spec })).toBe(201);
  expect(await json(await send(admin, "/api/v1/services"))).toMatchObject({
    items: [{ spec: { clusterIP: "10.0.0.1" } }],
  });
  for (const path of ["/api/v1/nodes", "/apis/storage.k8s.io/v1/storageclasses"])
    expect(await json(await send(admin, path))).toMatchObject({ items: [] });

  await expect(claimEtcd(etcdPort)).rejects.toThrow("another API server has used this etcd");
  for (const child of [server, etcd]) {
    child.kill("SIGTERM");
    expect(await once(child, "exit")).toEqual([0, null]);
  }
  expect(readdirSync(folder("project"))).toEqual([]);
}, 240_000);

test.runIf(process.platform === "linux")(
  "a refusal reaches the test's output, though the program's is discarded",
  () => {
    // Without the subshell, dash would redirect its own output, too.
    const test = '(exec "$0" "$@" >/dev/null 2>&1); echo "status $?"';
    const args = [join(assets, "etcd"), "--listen-client-urls=http://127.0.0.1:1", "--quota-backend-bytes=1"];
    const { stdout } = spawnSync("sh", ["-c", 'sh -c "$@" 2>&1 | cat', "sh", test, ...args], { encoding: "utf8" });
    const message = "seatrial's etcd: cannot start: --quota-backend-bytes=1: seatrial does not support this flag\n";
    expect(stdout).toBe(`${message}status 2\n`);
    expect(readFileSync(join(assets, "../last-error.txt"), "utf8")).toContain(message);
  },
  60_000,
);

test.each([
  "--audit-policy-file=audit.yaml",
  "--authorization-mode=AlwaysAllow",
  "--allow-privileged=false",
  "--bind-address=0.0.0.0",
  "--disable-admission-plugins=Typo",
  "--enable-admission-plugins=OwnerReferencesPermissionEnforcement",
  "--feature-gates=WatchList=false",
  "--feature-gates=AllAlpha=true",
  "--feature-gates=AllBeta=false",
  "--insecure-port=8080",
  "--runtime-config=api/all=true",
  "--runtime-config=batch/v1=false",
  "--runtime-config=storage.k8s.io/v1alpha1",
  "--secure-port=0",
  "--service-account-issuer=https://example.com",
  "--service-cluster-ip-range=10.0.0.0/24,fd00::/108",
])("%s is refused by name", (flag) => {
  expect(() => parseApiServerFlags([...usualFlags(), flag], () => {})).toThrow(`${flag}: `);
});

test("flags are honoured, or accepted if they change nothing", () => {
  const parse = (...more: string[]) => parseApiServerFlags([...usualFlags(), ...more], expect.unreachable).apiServer;
  const same = [
    "",
    "-v",
    "4",
    "--feature-gates=WatchList=true,WatchListClient=true",
    "--runtime-config=batch/v1,api/alpha=false",
  ];
  expect(parse(...same)).toEqual(parse());
  expect(parse().disableAdmissionPlugins).toEqual(["ServiceAccount", "NodeRestriction"]);
  expect(parse("--enable-admission-plugins=NodeRestriction", "--service-node-port-range", "100-200")).toMatchObject({
    disableAdmissionPlugins: ["ServiceAccount"],
    serviceNodePortRange: "100-200",
  });
  expect(() => parse("--enable-admission-plugins=ServiceAccount")).toThrow("both name ServiceAccount");
});

test("etcd says that it has no data", async () => {
  const url = `http://127.0.0.1:${await freePort()}`;
  const warn = vi.fn();
  const stop = await startEtcd([`--listen-client-urls=${url}`, `--data-dir=${folder("data")}`], warn);
  expect((await fetch(`${url}/v3/kv/range`).finally(stop)).status).toBe(501);
  expect(warn.mock.calls.join()).toMatch(/keeps nothing there.*has no data/);
});

test("other programs in a named folder stay, and kubectl runs the user's own", async () => {
  const own = folder("own");
  const real = folder("real");
  const linked = folder("linked");
  const script = '#!/bin/sh\necho "own $1"\n';
  for (const file of [join(own, "kubectl"), join(real, "etcd")]) writeFileSync(file, script, { mode: 0o755 });
  symlinkSync(join(real, "etcd"), join(linked, "etcd"));
  for (const dir of [real, linked]) {
    const { status, stdout, stderr } = await inProcess(["envtest", "--dir", dir]);
    expect([status, stdout, readdirSync(dir)]).toEqual([2, "", ["etcd"]]);
    expect(stderr).toContain(`${dir}/etcd: is not seatrial's`);
  }
  for (const _ of ["writes", "replaces"]) expect((await inProcess(["envtest", "--dir", own])).stdout).toBe(`${own}\n`);
  const env = { PATH: `${assets}:${own}:${process.env["PATH"]}` };
  expect(spawnSync(join(assets, "kubectl"), ["a b"], { env, encoding: "utf8" }).stdout).toBe("own a b\n");
});
