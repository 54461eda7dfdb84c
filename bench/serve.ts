import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { parseValue } from "../src/cluster/manifests/documents.ts";

const SEATRIAL = fileURLToPath(new URL("../src/cli/seatrial.mjs", import.meta.url));
/** How many requests are under way at the same time. */
const CLIENTS = 16;
const PODS = "/api/v1/namespaces/default/pods";

/** A duration on the clock, and in CPU time of the server. Linux tells the latter in steps of 10 ms. */
export interface Taken {
  readonly seconds: number;
  readonly processorSeconds: number;
}

/** A served cluster in a process of its own. */
export class ServedProcess {
  readonly ready: Taken;
  readonly #child: ChildProcess;
  readonly #folder: string;
  readonly #server: string;
  readonly #token: string;
  readonly #agent: Agent;

  private constructor(child: ChildProcess, folder: string, seconds: number) {
    this.#child = child;
    this.#folder = folder;
    const { clusters, users } = parseValue(readFileSync(join(folder, "kubeconfig"), "utf8")) as {
      clusters: [{ cluster: { server: string; "certificate-authority-data": string } }];
      users: [{ user: { token: string } }];
    };
    const { server, "certificate-authority-data": authority } = clusters[0].cluster;
    this.#server = server;
    this.#token = users[0].user.token;
    this.#agent = new Agent({ keepAlive: true, maxSockets: CLIENTS, ca: Buffer.from(authority, "base64") });
    this.ready = { seconds, processorSeconds: this.#processorSeconds() };
  }

  static async start(...options: readonly string[]): Promise<ServedProcess> {
    const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
    const files = ["--kubeconfig", join(folder, "kubeconfig"), "--record", join(folder, "served.json")];
    const from = performance.now();
    const child = spawn(process.execPath, [SEATRIAL, "serve", ...files, ...options], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    await new Promise<void>((ready) => {
      let said = "";
      child.stdout!.on("data", (text: Buffer) => {
        said += text;
        if (/^Ready/m.test(said)) ready();
      });
    });
    return new ServedProcess(child, folder, (performance.now() - from) / 1000);
  }

  get memoryMiB(): number {
    const [, kiB] = /VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${this.#child.pid}/status`, "utf8")) ?? [];
    return Number(kiB) / 1024;
  }

  async ask(method: string, path: string, body?: object): Promise<Buffer> {
    const headers = { authorization: `Bearer ${this.#token}`, "content-type": "application/json" };
    const asked = request(`${this.#server}${path}`, { method, headers, agent: this.#agent });
    asked.end(body === undefined ? undefined : JSON.stringify(body));
    const [response] = (await once(asked, "response")) as [IncomingMessage];
    const content = await buffer(response);
    if (response.statusCode! >= 300) throw new Error(`${method} ${path}: ${content}`);
    return content;
  }

  /** Makes so many requests, several at a time. */
  async times(count: number, ask: (index: number) => Promise<unknown>): Promise<Taken> {
    const [from, processor] = [performance.now(), this.#processorSeconds()];
    let next = 0;
    const client = async () => {
      while (next < count) await ask(next++);
    };
    await Promise.all(Array.from({ length: CLIENTS }, client));
    return { seconds: (performance.now() - from) / 1000, processorSeconds: this.#processorSeconds() - processor };
  }

  async stop(): Promise<void> {
    this.#agent.destroy();
    this.#child.kill("SIGINT");
    await once(this.#child, "exit");
    rmSync(this.#folder, { recursive: true });
  }

  /** Fields 14 and 15 of /proc/PID/stat, in hundredths of a second. */
  #processorSeconds(): number {
    const fields = readFileSync(`/proc/${this.#child.pid}/stat`, "utf8")
      .replace(/^.*\) /, "")
      .split(" ");
    return (Number(fields[11]) + Number(fields[12])) / 100;
  }
}

export interface ServeFigures {
  readonly pods: number;
  readonly writes: Taken;
  readonly reads: Taken;
  readonly list: Taken;
  readonly listMiB: number;
}

/** Creates pods, reads each, and lists all of them. */
export async function servePods(served: ServedProcess, pods: number): Promise<ServeFigures> {
  const pod = (index: number) => ({
    metadata: { name: `pod-${index}`, labels: { app: `app-${index % 100}` } },
    spec: { containers: [{ name: "main", image: "registry.example.com/app:1" }] },
  });
  const writes = await served.times(pods, (index) => served.ask("POST", PODS, pod(index)));
  const reads = await served.times(pods, (index) => served.ask("GET", `${PODS}/pod-${index}`));
  let listMiB = 0;
  const list = await served.times(1, async () => {
    listMiB = (await served.ask("GET", PODS)).length / 2 ** 20;
  });
  return { pods, writes, reads, list, listMiB };
}
