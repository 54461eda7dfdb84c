import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { sumBy } from "../src/engine/simulator/collections.ts";
import { parseValue } from "../src/kubernetes/cluster/manifests/documents.ts";
import { readProcessStat } from "../src/os/process-stat.ts";
import type { Figure } from "./figures.ts";
import { SEATRIAL, scratchFolder } from "./files.ts";

/** The program that is measured: that of an installed package, or else this checkout, which compiles as it starts. */
export const PACKAGE_PROGRAM = process.env["SEATRIAL_PROGRAM"];
const PROGRAM = PACKAGE_PROGRAM ?? SEATRIAL;
/** How many requests are under way at the same time. */
const CLIENTS = 16;
const PODS = "/api/v1/namespaces/default/pods";

/** A duration on the clock, and in CPU time of the server. Linux tells the latter in steps of 10 ms. */
export interface Taken {
  readonly seconds: number;
  readonly processorSeconds: number;
}

/** An API of Kubernetes that has just become ready, and the processes that serve it. */
export class ServedProcess {
  readonly ready: Taken;
  readonly #pids: readonly number[];
  readonly #stop: () => Promise<void>;
  readonly #server: string;
  readonly #token: string;
  readonly #agent: Agent;

  /** @param seconds how long the start has taken */
  constructor(kubeconfig: string, pids: readonly number[], seconds: number, stop: () => Promise<void>) {
    this.#pids = pids;
    this.#stop = stop;
    this.ready = { seconds, processorSeconds: this.#processorSeconds() };
    const { clusters, users } = parseValue(readFileSync(kubeconfig, "utf8")) as {
      clusters: [
        { cluster: { server: string; "certificate-authority"?: string; "certificate-authority-data": string } },
      ];
      users: [{ user: { token: string } }];
    };
    const { server, "certificate-authority": file, "certificate-authority-data": data } = clusters[0].cluster;
    this.#server = server;
    this.#token = users[0].user.token;
    const ca = file === undefined ? Buffer.from(data, "base64") : readFileSync(file);
    this.#agent = new Agent({ keepAlive: true, maxSockets: CLIENTS, ca });
  }

  /** Starts `seatrial serve` in a process of its own. */
  static async start(...options: readonly string[]): Promise<ServedProcess> {
    const folder = scratchFolder();
    const kubeconfig = join(folder.path, "kubeconfig");
    const files = ["--kubeconfig", kubeconfig, "--record", join(folder.path, "served.json")];
    const from = performance.now();
    const child = spawn(process.execPath, [PROGRAM, "serve", ...files, ...options], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    await new Promise<void>((ready, failed) => {
      let said = "";
      child.once("exit", (status) => failed(new Error(`${PROGRAM} serve ended with status ${status}`)));
      child.stdout.on("data", (text: Buffer) => {
        said += text;
        if (/^Ready/m.test(said)) ready();
      });
    });
    return new ServedProcess(kubeconfig, [child.pid!], (performance.now() - from) / 1000, async () => {
      child.kill("SIGINT");
      await once(child, "exit");
      folder.remove();
    });
  }

  get memoryMiB(): number {
    const kiBOf = (pid: number) => Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
    return this.#pids.reduce((sum, pid) => sum + kiBOf(pid) / 1024, 0);
  }

  async ask(method: string, path: string, body?: object): Promise<Buffer> {
    const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const headers = { authorization: `Bearer ${this.#token}`, "content-type": type };
    const asked = request(`${this.#server}${path}`, { method, headers, agent: this.#agent });
    asked.end(body === undefined ? undefined : JSON.stringify(body));
    const [response] = (await once(asked, "response")) as [IncomingMessage];
    const content = await buffer(response);
    if (response.statusCode! >= 300) throw new Error(`${method} ${path}: ${content}`);
    return content;
  }

  /** Makes so many requests, several at a time. */
  async times(count: number, ask: (index: number) => Promise<unknown>): Promise<Taken> {
    const from = performance.now();
    const processor = this.#processorSeconds();
    let next = 0;
    const client = async () => {
      while (next < count) await ask(next++);
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
    return { seconds: (performance.now() - from) / 1000, processorSeconds: this.#processorSeconds() - processor };
  }

  stop(): Promise<void> {
    this.#agent.destroy();
    return this.#stop();
  }

  /** Of all threads, in user mode and in the kernel. Linux counts hundredths of a second. */
  #processorSeconds(): number {
    const times = this.#pids.flatMap((pid) => readProcessStat(pid, [14, 15])!);
    return sumBy(times, (time) => time / 100);
  }
}

/** No server adds a token's volume to such a pod, so all store the same. */
export function createPods(served: ServedProcess, pods: number, first = 0): Promise<Taken> {
  return served.times(pods, (index) =>
    served.ask("POST", PODS, {
      metadata: { name: `pod-${first + index}`, labels: { app: `app-${index % 100}` } },
      spec: {
        automountServiceAccountToken: false,
        containers: [{ name: "main", image: "registry.example.com/app:1" }],
      },
    }),
  );
}

export function patchPods(served: ServedProcess, pods: number): Promise<Taken> {
  const patch = { metadata: { labels: { tier: "web" } } };
  return served.times(pods, (index) => served.ask("PATCH", `${PODS}/pod-${index}`, patch));
}

/** Starts a whole cluster. Then it creates pods in a bare one, reads each, and lists all of them. */
export async function serveFigures(): Promise<readonly Figure[]> {
  const pods = 10_000;
  const whole = await ServedProcess.start();
  const { ready, memoryMiB } = whole;
  await whole.stop();
  const bare = await ServedProcess.start("--bare");
  const writes = await createPods(bare, pods);
  const reads = await bare.times(pods, (index) => bare.ask("GET", `${PODS}/pod-${index}`));
  let listed = "";
  const list = await bare.times(1, async () => {
    listed = `${pods} pods, ${((await bare.ask("GET", PODS)).length / 2 ** 20).toFixed(1)} MiB`;
  });
  const full = bare.memoryMiB;
  await bare.stop();
  const noteOn = ({ seconds }: Taken, what = "of the server's CPU time") =>
    `${what}; ${seconds.toFixed(1)} s on the clock`;
  return [
    { name: "serve ready", value: ready.processorSeconds, unit: "s", note: noteOn(ready) },
    { name: "serve memory", value: memoryMiB, unit: "MiB", note: "six nodes" },
    { name: "serve writes", value: pods / writes.processorSeconds, unit: "requests/s", note: noteOn(writes) },
    { name: "serve reads", value: pods / reads.processorSeconds, unit: "requests/s", note: noteOn(reads) },
    { name: "serve list", value: list.processorSeconds, unit: "s", note: noteOn(list, listed) },
    { name: "serve memory full", value: full, unit: "MiB", note: `with ${pods} pods` },
  ];
}
