import { type ChildProcess, spawn } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as after } from "node:timers/promises";
import type { KubeObject } from "../models/machinery/kinds/index.ts";

const LOCAL = "127.0.0.1";

/** A request to the API server. */
export interface Asked {
  readonly method?: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
}

/** etcd and the control plane of Kubernetes on this machine. All sockets are on 127.0.0.1, and all files in a temporary folder. */
export class ControlPlane {
  readonly folder = mkdtempSync(join(tmpdir(), "seatrial-"));
  readonly kubeconfig = join(this.folder, "kubeconfig");
  readonly #binaries: string;
  readonly #running = new Map<string, ChildProcess>();
  readonly #token: string = randomUUID();
  readonly #accountKey = join(this.folder, "accounts.key");
  readonly #certificate = join(this.folder, "apiserver.crt");
  #port = 0;
  #stops = false;

  /** @param binaries the folder with the programs */
  constructor(binaries: string) {
    this.#binaries = binaries;
    for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => this.stop().then(() => process.exit(1)));
  }

  /** Starts or restarts etcd, and returns its client URL once it is healthy. */
  async startEtcd(more: Readonly<Record<string, string>> = {}): Promise<string> {
    const client = `http://${LOCAL}:${await freePort()}`;
    const peer = `http://${LOCAL}:${await freePort()}`;
    this.run("etcd", {
      "data-dir": join(this.folder, "etcd"),
      "listen-client-urls": client,
      "advertise-client-urls": client,
      "listen-peer-urls": peer,
      "initial-advertise-peer-urls": peer,
      "initial-cluster": `default=${peer}`,
      "unsafe-no-fsync": "true",
      "log-level": "warn",
      ...more,
    });
    await until("etcd to be ready", () =>
      fetch(`${client}/health`).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
    return client;
  }

  /** Starts etcd and the API server, which gets these further options. */
  async start(more: Readonly<Record<string, string>> = {}): Promise<void> {
    const client = await this.startEtcd();
    this.#port = await freePort();
    const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
    const tokens = join(this.folder, "tokens.csv");
    const cluster = { server: `https://${LOCAL}:${this.#port}`, "certificate-authority": this.#certificate };
    const parts = {
      clusters: [{ name: "local", cluster }],
      users: [{ name: "admin", user: { token: this.#token } }],
      contexts: [{ name: "local", context: { cluster: "local", user: "admin" } }],
    };
    const files = {
      [this.#accountKey]: privateKey.export({ type: "pkcs1", format: "pem" }).toString(),
      [tokens]: `${this.#token},admin,admin,system:masters\n`,
      [this.kubeconfig]: JSON.stringify({ apiVersion: "v1", kind: "Config", "current-context": "local", ...parts }),
    };
    for (const [file, content] of Object.entries(files)) writeFileSync(file, content, { mode: 0o600 });
    this.run("kube-apiserver", {
      "etcd-servers": client,
      "bind-address": LOCAL,
      // Without a network it finds no address of its own.
      "advertise-address": LOCAL,
      "secure-port": String(this.#port),
      "cert-dir": this.folder,
      "token-auth-file": tokens,
      "authorization-mode": "RBAC",
      "service-cluster-ip-range": "10.96.0.0/16",
      // Otherwise it dials the cluster IP of a Service that a webhook names, which may exist in the machine's network.
      "enable-aggregator-routing": "true",
      "endpoint-reconciler-type": "none",
      "external-hostname": "localhost",
      "service-account-issuer": "https://kubernetes.default.svc",
      "service-account-key-file": this.#accountKey,
      "service-account-signing-key-file": this.#accountKey,
      ...more,
    });
    await until("the API server to be ready", () => existsSync(this.#certificate) && this.#isReady());
  }

  async startControllers(): Promise<void> {
    const options = {
      kubeconfig: this.kubeconfig,
      "leader-elect": "false",
      "bind-address": LOCAL,
      "secure-port": "0",
      // Several pairs share the cluster; none of them is to wait for the requests of the others.
      "kube-api-qps": "500",
      "kube-api-burst": "1000",
    };
    this.run("kube-controller-manager", { ...options, "service-account-private-key-file": this.#accountKey });
    this.run("kube-scheduler", options);
  }

  /** Starts a program under a name, by which {@link signal} knows it. */
  run(program: string, options: Readonly<Record<string, string>>, name = program): void {
    const log = openSync(join(this.folder, `${name}.log`), "a");
    const args = Object.entries(options).map(([option, value]) => `--${option}=${value}`);
    this.#running.set(name, spawn(join(this.#binaries, program), args, { stdio: ["ignore", log, log] }));
  }

  pidOf(name: string): number {
    return this.#running.get(name)!.pid!;
  }

  /** SIGKILL is a loss of power, SIGSTOP a cut network, which SIGCONT heals. */
  signal(name: string, signal: "SIGKILL" | "SIGSTOP" | "SIGCONT"): void {
    this.#running.get(name)?.kill(signal);
  }

  /** Runs kubectl, and gives what it prints. */
  async kubectl(args: readonly string[], input = ""): Promise<string> {
    const kubectl = spawn(join(this.#binaries, "kubectl"), [`--kubeconfig=${this.kubeconfig}`, ...args]);
    kubectl.stdin.end(input);
    const ended = once(kubectl, "close");
    const [output, errors] = await Promise.all([text(kubectl.stdout), text(kubectl.stderr)]);
    const [code] = await ended;
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")}: ${errors}`);
    return output;
  }

  /** Makes a request to the API server. */
  ask({ method = "GET", path, headers = {}, body }: Asked): Promise<IncomingMessage> {
    const options = {
      host: LOCAL,
      port: this.#port,
      ca: readFileSync(this.#certificate),
      method,
      path,
      headers: { authorization: `Bearer ${this.#token}`, ...headers },
    };
    return new Promise((resolve, reject) => request(options, resolve).on("error", reject).end(body));
  }

  /** Sends an object, or a strategic merge patch, and waits for the answer. */
  async send(method: string, path: string, body?: object): Promise<void> {
    const type = method === "PATCH" ? "application/strategic-merge-patch+json" : "application/json";
    const headers = { "content-type": type };
    await text(await this.ask({ method, path, headers, body: body ? JSON.stringify(body) : "" }));
  }

  async get<T>(path: string): Promise<T> {
    return JSON.parse(await text(await this.ask({ path })));
  }

  /** Keeps the objects of a resource up to date, by their UIDs, and tells of each change. */
  async watch<O extends KubeObject>(path: string, onChange: (object: O) => void): Promise<ReadonlyMap<string, O>> {
    const list = await this.get<{ items: readonly O[]; metadata: { resourceVersion: string } }>(path);
    const objects = new Map(list.items.map((object) => [object.metadata.uid!, object]));
    const response = await this.ask({ path: `${path}?watch=1&resourceVersion=${list.metadata.resourceVersion}` });
    const lines = createInterface({ input: response });
    lines.on("error", (error) => {
      if (!this.#stops) throw error;
    });
    lines.on("line", (line) => {
      const { type, object } = JSON.parse(line);
      if (type === "ERROR") throw new Error(`the watch of ${path} ends: ${line}`);
      if (type === "DELETED") objects.delete(object.metadata.uid);
      else objects.set(object.metadata.uid, object);
      onChange(object);
    });
    return objects;
  }

  /** Ends all programs, and removes their files. */
  async stop(): Promise<void> {
    this.#stops = true;
    const isRunning = ({ exitCode, signalCode }: ChildProcess) => exitCode === null && signalCode === null;
    const processes = [...this.#running.values()].filter(isRunning);
    const ends = processes.map((process) => once(process, "exit"));
    for (const process of processes) process.kill("SIGKILL");
    await Promise.all(ends);
    rmSync(this.folder, { recursive: true, force: true });
  }

  async #isReady(): Promise<boolean> {
    const response = await this.ask({ path: "/readyz" }).catch((error) => {
      if (error.code === "ECONNREFUSED") return null;
      throw error;
    });
    return response?.resume().statusCode === 200;
  }
}

const LIMIT_MS = 180_000;

/** Waits until something holds. */
export async function until(what: string, holds: () => boolean | Promise<boolean>, everyMs = 200): Promise<void> {
  for (const end = performance.now() + LIMIT_MS; !(await holds()); await after(everyMs))
    if (performance.now() > end) throw new Error(`waited too long for ${what}`);
}

export async function freePort(): Promise<number> {
  const server = createServer().listen(0, LOCAL);
  await once(server, "listening");
  const { port } = server.address() as { port: number };
  server.close();
  await once(server, "close");
  return port;
}
