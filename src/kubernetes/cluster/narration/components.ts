import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { mapDifference, mapEntries } from "../../../../models/kernel/index.ts";
import type { KubectlTypes } from "../../../../models/kubectl/types.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { keyFor, keyOf } from "../../../../models/machinery/meta.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import type { TrafficResult } from "../../../../models/network/types.ts";
import type { PortRule } from "../../../../models/proxy/types.ts";
import type { RuntimeContainer } from "../../../../models/runtime/types.ts";
import type { ReportingState } from "../../../../properties/controllers/events.ts";
import { type NarratedLine, WEIGHT, type Weight } from "../../../engine/narration/narrator.ts";
import { formatMicros, joinNames } from "../../../engine/narration/text.ts";

type State = ClusterTypes["state"];
type Of<K extends State["kind"]> = Extract<State, { readonly kind: K }>;
type Say = (weight: Weight, what: string, about?: readonly string[], more?: Pick<NarratedLine, "alike">) => void;

const NARRATORS: { readonly [K in State["kind"]]?: readonly ((before: Of<K>, after: Of<K>, say: Say) => void)[] } = {
  controllerManager: [narrateElection],
  scheduler: [narrateElection, narrateDecision, narrateQueue],
  kubelet: [narrateWorkers],
  runtime: [narrateContainers],
  proxy: [narrateRules],
  trafficClient: [narrateResults],
};

/**
 * Returns the trace lines that describe how one step changed a component's state, such as a won election or a
 * scheduling decision. Messages are described separately.
 */
export function narrateComponentStep(id: string, before: State, after: State): NarratedLine[] {
  const lines: NarratedLine[] = [];
  const say: Say = (weight, what, about = [], more = {}) => lines.push({ who: id, what, weight, about, ...more });
  for (const text of (after as ReportingState).errors ?? [])
    say(WEIGHT.detail, `logs an error: ${text}`, text.match(/[\w.-]+\/[\w.-]+/g) ?? []);
  for (const narrate of NARRATORS[after.kind] ?? []) narrate(before as never, after as never, say);
  return lines;
}

interface Elected {
  readonly election: { readonly leading: boolean };
}

function narrateElection({ election: before }: Elected, { election: after }: Elected, say: Say): void {
  if (before.leading === after.leading) return;
  say(
    WEIGHT.turn,
    after.leading ? "becomes the active instance: it holds the leader lease" : "is no longer the active instance",
  );
}

/** Narrates a scheduling decision: the node that the scheduler chose for a pod, or why it found none. */
function narrateDecision(before: Of<"scheduler">, { lastDecision: result }: Of<"scheduler">, say: Say): void {
  if (result === null || result.number === before.lastDecision?.number) return;
  const pod = keyOf(result.pod.pod);
  const about = [pod, ...result.unschedulablePlugins];
  if (result.node !== "") {
    const others = result.scores.length > 1 ? `, one of ${result.scores.length} that fit` : "";
    say(WEIGHT.change, `chooses ${result.node} for Pod ${pod}${others}`, [...about, result.node]);
    return;
  }
  const victims = result.victims.map((victim) => keyOf(victim.pod));
  const room = result.nominated === "" ? "" : `; preempts ${joinNames(victims)} on ${result.nominated}`;
  // The rest of the line already says what is preempted.
  const why = result.message.replace(/\.? (no new claims to deallocate|preemption: ).*$/, "");
  say(WEIGHT.change, `finds no node for Pod ${pod}: ${why}${room}`, [...about, result.nominated, ...victims]);
}

/** Narrates the unschedulable pods that a step has moved back to the scheduler's active queue. */
function narrateQueue({ queue: before }: Of<"scheduler">, { queue: after }: Of<"scheduler">, say: Say): void {
  if (before.unschedulable === after.unschedulable) return;
  mapDifference(before.unschedulable, after.unschedulable, (_, was, is) => {
    if (was === undefined || is !== undefined) return;
    const pod = mapEntries(after.pods).find(([key]) => key === was);
    if (pod !== undefined) say(WEIGHT.detail, `will try Pod ${was} again`, [was]);
  });
}

function narrateWorkers({ workers: before }: Of<"kubelet">, { workers: after }: Of<"kubelet">, say: Say): void {
  if (before === after) return;
  mapDifference(before, after, (uid, was, is) => {
    const worker = is ?? was!;
    const pod = `${worker.namespace}/${worker.name}`;
    if (was !== undefined && is !== undefined && was.phase === is.phase) return;
    if (is === undefined) say(WEIGHT.plumbing, `forgets Pod ${pod}`, [pod, uid]);
    else if (is.phase === "sync") say(WEIGHT.detail, `starts to run Pod ${pod}`, [pod, uid]);
    else if (is.phase === "terminating")
      say(WEIGHT.change, `stops Pod ${pod} ${CAUSES[is.cause ?? "removed"]}`, [pod, uid]);
    else say(WEIGHT.detail, `has stopped all containers of Pod ${pod}`, [pod, uid]);
  });
}

const CAUSES = {
  deleted: "because it is marked for deletion",
  removed: "because it no longer exists",
  finished: "because it has finished",
  evicted: "to free memory",
  preempted: "to make room for a critical pod",
  rejected: "because the node cannot run it",
  orphaned: "because only the runtime knows it",
  terminal: "because its phase is final",
} as const;

function narrateContainers(
  { containers: before }: Of<"runtime">,
  { containers: after }: Of<"runtime">,
  say: Say,
): void {
  if (before === after) return;
  const old = new Map(before.map((container) => [container.id, container]));
  for (const container of after) {
    const was = old.get(container.id);
    old.delete(container.id);
    if (was?.state === container.state) continue;
    const about = [`${container.podNamespace}/${container.podName}`, container.podUid, container.id];
    if (container.state === "running") say(WEIGHT.change, `starts ${containerText(container)}`, about);
    else if (container.state === "exited")
      say(WEIGHT.change, `${containerText(container)} ends with exit code ${container.exitCode}`, about);
    else say(WEIGHT.detail, `creates ${containerText(container)}`, about);
  }
  for (const gone of old.values())
    if (gone.state === "running")
      say(WEIGHT.change, `${containerText(gone)} is gone`, [`${gone.podNamespace}/${gone.podName}`, gone.podUid]);
}

function containerText({ container, podNamespace, podName, attempt }: RuntimeContainer): string {
  const again = attempt === 0 ? "" : ` (restart ${attempt})`;
  return `container ${container} of Pod ${podNamespace}/${podName}${again}`;
}

/**
 * Adds a trace line for each Service whose routing rules a node's proxy has added, removed or pointed at other
 * endpoints.
 */
function narrateRules({ kernel: before }: Of<"proxy">, { kernel: after }: Of<"proxy">, say: Say): void {
  if (before.rules === after.rules) return;
  mapDifference(before.rules, after.rules, (service, was, is) => {
    const endpoints = endpointsOf(is);
    if (was !== undefined && is !== undefined && endpointsOf(was) === endpoints) return;
    const what =
      is === undefined ? `removes the rules of Service ${service}` : `routes Service ${service} to ${endpoints}`;
    // Every node's proxy makes the same change, so mark these lines as alike.
    say(WEIGHT.change, what, [service], { alike: `rules of ${service}` });
  });
}

function endpointsOf(ports: readonly PortRule[] | undefined): string {
  const targets = (ports ?? []).flatMap(({ cluster }) => cluster.map(({ ip, port }) => `${ip}:${port}`));
  return targets.length === 0 ? "no endpoint" : joinNames([...new Set(targets)]);
}

function narrateResults(
  { results: before }: Of<"trafficClient">,
  { results: after }: Of<"trafficClient">,
  say: Say,
): void {
  if (before === after) return;
  const last = before.at(-1)?.number ?? 0;
  for (const result of after.filter(({ number }) => number > last)) {
    const weight = result.outcome === "answered" ? WEIGHT.plumbing : WEIGHT.change;
    say(weight, resultText(result), [
      result.tuple.destination,
      result.plan,
      ...(result.pod === "" ? [] : [result.pod]),
    ]);
  }
}

function resultText({ number, plan, tuple, outcome, sentAt, endedAt }: TrafficResult): string {
  const words = {
    answered: "answered",
    refused: "REFUSED",
    reset: "RESET",
    timedOut: `NO ANSWER after ${formatMicros(endedAt - sentAt)}`,
    noSuchName: "NO SUCH NAME",
  };
  const address = tuple.destination === "" ? "" : ` to ${tuple.destination}:${tuple.destinationPort}`;
  return `request ${number} of ${plan}${address}: ${words[outcome]}`;
}

/** The key of an object in a manifest. The namespace is `default` if the manifest names none. */
function keyIn({ apiVersion, kind, metadata }: KubeObject): string {
  return keyFor(resourceOfKind(apiVersion, kind).namespaced ? (metadata.namespace ?? "default") : "", metadata.name);
}

/** The command line for a kubectl command. */
export function commandText({ command }: KubectlTypes["request"]): CommandText {
  const text = textWithoutUser(command);
  return "as" in command ? { ...text, what: `${text.what} --as=${command.as}` } : text;
}

interface CommandText {
  readonly what: string;
  readonly about: string[];
}

function textWithoutUser(command: KubectlTypes["request"]["command"]): CommandText {
  if (command.kind === "create" && command.dryRun && command.objects.length > 1)
    return { what: `kubectl create --dry-run=server, for ${command.objects.length} objects`, about: [] };
  if (command.kind === "apply" || command.kind === "create") {
    const keys = command.objects.map(keyIn);
    const names = command.objects.map(({ kind }, i) => `${kind} ${keys[i]}`);
    const flag = command.kind === "create" && command.dryRun ? " --dry-run=server" : "";
    return { what: `kubectl ${command.kind}${flag} ${joinNames(names)}`, about: keys };
  }
  if (command.kind === "replace") {
    const key = keyIn(command.object);
    return { what: `kubectl replace ${command.object.kind} ${key}`, about: [key] };
  }
  if (command.kind === "cordon")
    return { what: `kubectl ${command.unschedulable ? "cordon" : "uncordon"} ${command.node}`, about: [command.node] };
  if (command.kind === "drain" || command.kind === "taint")
    return { what: `kubectl ${command.kind} ${command.node}`, about: [command.node] };
  if (command.kind === "get") return { what: `kubectl get ${command.resource}`, about: [] };
  if (command.kind === "raw")
    return { what: `a request to ${command.request.verb} ${command.request.resource}`, about: [] };
  const key = keyFor(command.namespace, command.name);
  const object = `${command.resource} ${key}`;
  const about = [key];
  if (command.kind === "scale") return { what: `kubectl scale ${object} --replicas=${command.replicas}`, about };
  if (command.kind === "setImage") return { what: `kubectl set image ${object} ${command.image}`, about };
  if (command.kind === "rolloutPause")
    return { what: `kubectl rollout ${command.paused ? "pause" : "resume"} ${object}`, about };
  return { what: `kubectl ${VERBS[command.kind] ?? command.kind} ${object}`, about };
}

const VERBS: Readonly<Record<string, string>> = {
  rolloutUndo: "rollout undo",
  rolloutRestart: "rollout restart",
  rewrite: "edit",
};
