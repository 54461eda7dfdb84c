/** Sends the steps to a server: a real one, or that of `serve --bare`. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { parseValue } from "../../../src/kubernetes/cluster/manifests/documents.ts";
import { startServing } from "../../../src/kubernetes/serve/server/serving.ts";
import { type Asked, until } from "../../control-plane.ts";
import type { Answer } from "../requests.ts";
import { SETUP, type Step } from "./cases.ts";
import type { Loose } from "./examples.ts";
import { edited } from "./mutations.ts";

type Ask = (asked: Asked) => Promise<IncomingMessage>;

async function answerTo(ask: Ask, { method, path, type, body, change }: Omit<Step, "title">): Promise<Answer> {
  let content = body;
  if (change !== undefined) {
    const stored = await answerTo(ask, { method: "GET", path: change.of });
    content = change.edits.reduce(edited, stored.status === 200 ? JSON.parse(stored.body) : {});
  }
  const sent = content === undefined ? "" : JSON.stringify(content);
  const headers = {
    "content-type": type ?? "application/json",
    "content-length": String(Buffer.byteLength(sent)),
    "user-agent": "generated",
  };
  const response = await ask({ method, path, headers, body: sent });
  const { "content-type": given = "", warning = "" } = response.headers;
  return { status: response.statusCode!, type: given, warning, body: await text(response) };
}

export async function answersOf(ask: Ask, steps: readonly Step[]): Promise<readonly Answer[]> {
  const has = async (path: string) => (await answerTo(ask, { method: "GET", path })).status === 200;
  await until("the default namespace", () => has("/api/v1/namespaces/default"));
  for (const step of SETUP) await answerTo(ask, step);
  // kube-apiserver alone has no default class of storage.
  await answerTo(ask, { method: "DELETE", path: "/apis/storage.k8s.io/v1/storageclasses/standard" });
  for (const plural of ["widgets", "gadgets"]) await until(plural, () => has(`/apis/test.example.com/v1/${plural}`));
  const answers: Answer[] = [];
  for (const step of steps) answers.push(await answerTo(ask, step).catch(broken));
  return answers;
}

/** kube-apiserver closes the connection if a request makes it panic. */
function broken(error: NodeJS.ErrnoException): Answer {
  if (error.code !== "ECONNRESET") throw error;
  return { status: 0, type: "", body: JSON.stringify({ kind: "Status", reason: "no answer" }) };
}

export async function ourAnswers(steps: readonly Step[]): Promise<readonly Answer[]> {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-"));
  const kubeconfig = join(folder, "kubeconfig");
  const options = { kubeconfig, record: join(folder, "recording.json"), bare: true, port: 0, speed: "ahead" } as const;
  const { ticker, close } = await startServing(options, () => () => {}, console.warn);
  const { clusters, users } = parseValue(readFileSync(kubeconfig, "utf8")) as Loose;
  const { server, "certificate-authority-data": authority } = clusters[0].cluster;
  const agent = new Agent({ keepAlive: true, ca: Buffer.from(authority, "base64") });
  const ask: Ask = ({ method, path, headers, body }) =>
    new Promise((resolve, reject) => {
      const all = { ...headers, authorization: `Bearer ${users[0].user.token}` };
      request(server + path, { agent, method, headers: all }, resolve)
        .on("error", reject)
        .end(body);
    });
  const ticking = ticker.beats();
  try {
    return await Promise.race([answersOf(ask, steps), ticking.then(() => [])]);
  } finally {
    agent.destroy();
    ticker.stop();
    close();
    rmSync(folder, { recursive: true, force: true });
  }
}
