import { randomBytes } from "node:crypto";
import { performance } from "node:perf_hooks";
import process from "node:process";
import type { KubeObject } from "../../../models/machinery/kinds/index.ts";
import { timeOf, wallOf } from "../../../models/machinery/time.ts";
import { displayPath } from "../../cluster/manifests/files.ts";
import { formatDiagnostics, readManifests } from "../../cluster/manifests/index.ts";
import { filesBelow, loadManifestFile } from "../../loader/manifests.ts";
import { loadNodes } from "../../loader/nodes.ts";
import { UsageError } from "../../loader/usage-error.ts";
import { assertWritable } from "../../loader/writing.ts";
import { pageListener } from "../../runner/pages/served.ts";
import { interactiveClusterSpec } from "../../tools/outages/cluster.ts";
import {
  bareFaults,
  ClockPacer,
  type ServedCluster,
  type Speed,
  servedScenario,
  startServedCluster,
  withNamespaceDefaults,
} from "../../tools/serve/index.ts";
import { createTlsIdentity } from "../../tools/serve/server/certificates.ts";
import { assertOwnKubeconfig, writeKubeconfig } from "../../tools/serve/server/kubeconfig.ts";
import { RecordingWriter } from "../../tools/serve/server/recording.ts";
import { apiListener, type Listener, LocalServer } from "../../tools/serve/server/server.ts";
import { Ticker } from "../../tools/serve/server/ticker.ts";
import { callWebhook } from "../../tools/serve/server/webhooks.ts";
import { EXIT, type ExitStatus } from "../exit.ts";
import { catchInterrupts } from "../interrupt.ts";

/** The options of `serve`, as commander gives them. */
export interface ServeCommandOptions {
  readonly kubeconfig: string;
  readonly manifests?: readonly string[];
  readonly nodes?: readonly string[];
  /** Only the API, without what acts on objects. */
  readonly bare?: boolean;
  readonly port: number;
  readonly speed: Speed;
  readonly record: string;
  readonly open?: boolean;
}

/** Serves the API of a simulated cluster until it is interrupted. */
export async function serveCommand(options: ServeCommandOptions): Promise<ExitStatus> {
  assertWritable({ "--kubeconfig": options.kubeconfig, "--record": options.record });
  assertOwnKubeconfig(options.kubeconfig);
  const objects = objectsIn(options.manifests ?? []);
  const identity = await createTlsIdentity();
  const isBare = options.bare === true;
  const whole = interactiveClusterSpec(objects, loadNodes(options.nodes ?? []));
  const scenario = servedScenario(withNamespaceDefaults(isBare ? { ...whole, nodes: 0 } : whole, identity.ca));
  const first = isBare ? [...objects, ...bareFaults()] : objects;
  let answer: Listener = () => {};
  const server = new LocalServer(identity, (request, response) => answer(request, response));
  // A taken port shows before the cluster starts.
  const port = await server.listen(options.port);
  const recording = new RecordingWriter(options.record, scenario);
  const clockUs = () => Math.round(performance.now() * 1000);
  const cluster = startServedCluster(scenario, (event) => recording.add(event), clockUs, beginning(), first);
  cluster.reviewer = callWebhook;
  cluster.clientsWallUs = () => wallOf(new Date().toISOString());
  for (const line of cluster.refusals) process.stderr.write(`warning: ${line}\n`);
  const token = randomBytes(16).toString("hex");
  const pace = new ClockPacer(cluster, options.speed, clockUs());
  const heart = new Ticker(() => pace.step(clockUs()));
  const api = apiListener(cluster, token, pageListener(cluster, pace.control));
  answer = (request, response) => {
    api(request, response);
    heart.wake();
  };
  writeKubeconfig(options.kubeconfig, port, identity.ca, token);
  const page = `http://127.0.0.1:${port}/${token}/page`;
  const interrupts = catchInterrupts(() => heart.stop());
  process.stdout.write(`See it: ${page}\n${greeting(cluster, options)}\n`);
  if (options.open === true) await (await import("open")).default(page);
  try {
    await heart.beats();
  } finally {
    interrupts.release();
    server.close();
    cluster.checkpoint();
    await recording.end();
  }
  process.stdout.write(`Recorded: seatrial replay ${displayPath(options.record)}\n`);
  return EXIT.holds;
}

/** How far the cluster's clock is behind at first, so that little of what runs ahead is in the future. */
const BEHIND_US = 15_000_000;

/** The calendar time at which the cluster begins, as the API writes it. */
function beginning(): string {
  return timeOf(wallOf(new Date().toISOString()) - BEHIND_US);
}

function greeting(cluster: ServedCluster, { kubeconfig }: ServeCommandOptions): string {
  const nodes = cluster.objects("nodes").length;
  return `Ready: ${nodes} nodes. Try: KUBECONFIG=${displayPath(kubeconfig)} kubectl get pods -A`;
}

function objectsIn(paths: readonly string[]): readonly KubeObject[] {
  if (paths.length === 0) return [];
  const { objects, warnings, flaws } = readManifests(paths.flatMap(filesBelow).map(loadManifestFile));
  for (const line of formatDiagnostics(warnings)) process.stderr.write(`warning: ${line}\n`);
  if (flaws.length > 0) throw new UsageError(...formatDiagnostics(flaws));
  return objects.map(({ object }) => object);
}
