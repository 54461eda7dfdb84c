// Calls released functions with the arguments of 366bd7d. That release recorded kubelet-step.json and printed calls.txt.
import { readFileSync } from "node:fs";
import { apiServerConfig } from "seatrial/models/apiserver/config.ts";
import { API_RULES } from "seatrial/models/apiserver/index.ts";
import { askWebhook } from "seatrial/models/apiserver/rest/reviews.ts";
import * as server from "seatrial/models/apiserver/step.ts";
import { type FlightDraft, ServerTurn } from "seatrial/models/apiserver/turn.ts";
import type { ControllerTurn } from "seatrial/models/controllers/controller.ts";
import { itemAnswered, ownerAnswered } from "seatrial/models/controllers/garbage-collector/collect.ts";
import { EMPTY_GRAPH, identityOf, withNode } from "seatrial/models/controllers/garbage-collector/graph.ts";
import { unseenListed } from "seatrial/models/controllers/garbage-collector/orphan.ts";
import { JOB_DEFAULTS, jobController } from "seatrial/models/controllers/job/index.ts";
import { observe } from "seatrial/models/controllers/job/observe.ts";
import { STATEFULSET_DEFAULTS, statefulset } from "seatrial/models/controllers/statefulset/index.ts";
import { answered } from "seatrial/models/controllers/statefulset/sync.ts";
import { statefulSet } from "seatrial/models/controllers/testing/objects.ts";
import { ManagerTurn, SlotTurn } from "seatrial/models/controllers/turn.ts";
import type { ControllerManagerState } from "seatrial/models/controllers/types.ts";
import { deepFreeze, mapEntries, mapGet } from "seatrial/models/kernel/index.ts";
import { podActions } from "seatrial/models/kubelet/actions.ts";
import { step } from "seatrial/models/kubelet/step.ts";
import { syncPod } from "seatrial/models/kubelet/sync.ts";
import { KubeletTurn } from "seatrial/models/kubelet/turn.ts";
import type { KubeletState, PodWorker } from "seatrial/models/kubelet/types.ts";
import { workerWith } from "seatrial/models/kubelet/worker-with.ts";
import type { ApiResponse } from "seatrial/models/machinery/api.ts";
import type { ControllerRevision } from "seatrial/models/machinery/kinds/index.ts";
import { changesFor } from "seatrial/src/check/fix/changes.ts";
import { unitsOf } from "seatrial/src/check/fix/unit.ts";
import { Violations } from "seatrial/src/cli/violations.ts";
import { addRun, addSums, joinBatches, Tally } from "seatrial/src/harness/campaign.ts";
import { addedUp } from "seatrial/src/harness/parts.ts";
import type { CampaignResult, SuiteResult } from "seatrial/src/harness/result.ts";
import type { RunResult } from "seatrial/src/harness/run.ts";
import { readManifests } from "seatrial/src/manifests/index.ts";
import { REPORTERS } from "seatrial/src/reporters/index.ts";
import { render } from "seatrial/src/reporters/text.ts";
import { startCluster } from "seatrial/src/suites/cluster/index.ts";

async function print(name: string, call: () => unknown): Promise<void> {
  try {
    console.log(name, JSON.stringify(await call()));
  } catch (error) {
    console.log(name, "throws", String(error));
  }
}

const read = (file: string) => deepFreeze(JSON.parse(readFileSync(file, "utf8")));

/** Removes fields that 366bd7d did not have from a value that today's code has made. */
function without<T extends object, Field extends string>(value: T, ...fields: Field[]): Omit<T, Field> {
  return Object.fromEntries(Object.entries(value).filter(([field]) => !fields.includes(field as Field))) as never;
}

function controllerTurn<S, C>(state: S, config: C): ControllerTurn<S, C> {
  const ignore = () => {};
  const view = () => ({ byIndex: () => [], get: () => null }) as never;
  return { state, config, now: 0, wall: 60_000_000, view, enqueue: ignore, enqueueAfter: ignore, note: ignore };
}

// The kubelet, just before it restarts a container that has exited.
const { state, input } = read("kubelet-step.json");
const worker: Omit<PodWorker, "isMounted" | "replaced"> = mapEntries((state as KubeletState).workers)[0]![1];
const snapshot = mapGet((state as KubeletState).runtime.pods, worker.uid)!;
const startsOf = (one: typeof worker) => podActions(one, snapshot).starts.map(({ name }) => name);
await print("podActions", () => startsOf(worker));
await print("workerWith", () => startsOf(workerWith(worker, { dueNow: 1 })));
await print("step", () => step(state, input).effects.filter(({ kind }) => kind === "send"));
await print("KubeletTurn", () => {
  const turn = new KubeletTurn(input, state);
  syncPod(turn, worker.uid);
  return turn.effects.filter(({ kind }) => kind === "send").length;
});
await print("keep", () => {
  const turn = new KubeletTurn(input, state);
  syncPod(turn, turn.keep(worker).uid);
  return turn.effects.filter(({ kind }) => kind === "send").length;
});

const { pod } = worker;
await print("observe", () => {
  const turn = controllerTurn(without(jobController.initial, "retried"), JOB_DEFAULTS);
  observe(turn, { resource: "pods", type: "deleted", key: "default/web", old: pod, object: pod });
  return turn.state.jobs.size;
});

const owner = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web", uid: "uid-owner" };
const status = {
  kind: "Status",
  apiVersion: "v1",
  status: "Failure",
  code: 404,
  reason: "NotFound",
  message: "",
} as const;
const notFound: ApiResponse = { kind: "status", status };
function collectorTurn() {
  const flags = { virtual: false, beingDeleted: false, deletingDependents: false };
  const dependent = withNode(EMPTY_GRAPH, { identity: identityOf(pod), owners: [owner], ...flags });
  return controllerTurn(
    withNode(dependent, { identity: { ...owner, namespace: "default" }, owners: [], ...flags }),
    {},
  );
}
await print("identityOf", () => [pod].map(identityOf));
await print("itemAnswered", () => {
  const turn = collectorTurn();
  const owned = { ...pod, metadata: { ...pod.metadata, ownerReferences: [owner] } };
  const read = { kind: "object", object: owned } as unknown as ApiResponse;
  return [itemAnswered(turn, worker.uid, read).kind, itemAnswered(turn, "gone", notFound).kind];
});
await print("ownerAnswered", () => {
  const turn = collectorTurn();
  const latest = { resourceVersion: "1", ownerReferences: [owner], finalizers: [] };
  const owners = { solid: [], dangling: [], waiting: [] };
  return [ownerAnswered(turn, worker.uid, { step: "owner", latest, at: 0, owners }, notFound).kind, turn.state.absent];
});
await print("unseenListed", () => {
  const items = [{ ...pod, metadata: { ...pod.metadata, ownerReferences: [owner] } }];
  const list = { kind: "list", items, resourceVersion: "1" } as unknown as ApiResponse;
  const outcome = unseenListed(collectorTurn(), owner.uid, { step: "unseen", rest: [] }, list);
  return outcome.kind === "call" && [outcome.request.verb, outcome.request.resource];
});

const revision = { metadata: { name: "db-1", namespace: "default" } } as ControllerRevision;
const set = statefulSet("db", { minReadySeconds: 30 });
const sight = { set, pods: [], revisions: [revision], current: revision, update: revision, collisionCount: 0 };
await print("answered", () => {
  const deleted = { kind: "object", object: revision } as unknown as ApiResponse;
  const turn = controllerTurn(statefulset.initial, STATEFULSET_DEFAULTS);
  return answered(turn, "default/db", { kind: "truncate", sight, left: [revision], error: "" }, deleted);
});

const clock = { now: 0, wall: 0 };
await print("ManagerTurn", () => {
  const cluster = startCluster({ nodes: 1 });
  cluster.run(1000);
  const today = cluster.world.processes.find((one) => one.state?.kind === "controllerManager")!.state;
  const manager = without(today as ControllerManagerState, "customResources");
  const turn = new ManagerTurn(clock, manager, { controllers: [], watching: new Map() });
  return Reflect.get(new SlotTurn(turn, jobController as never, manager.slots[0]!), "discovery") === undefined;
});

await print("askWebhook", () => {
  const config = apiServerConfig("api-1", ["store-1"], { webhooks: "caller" });
  const booted = server.boot(API_RULES, config, { ...clock, hostBoots: 1 } as never).state;
  const turn = new ServerTurn(API_RULES, without(booted, "releaseAt"), clock);
  const request = {
    verb: "create",
    resource: "pods",
    namespace: "default",
    name: "",
    subresource: "",
    dryRun: false,
    object: pod,
  } as const;
  const flight = { id: "1", client: "kubectl", user: "admin", request } as unknown as FlightDraft;
  const webhook = { name: "check", clientConfig: { url: "https://check.example" } };
  const change = { operation: "CREATE", request, object: pod, old: null } as const;
  askWebhook(turn, flight, { key: "key", webhook, change }, { kind: "create" });
  const { call, review } = JSON.parse(JSON.stringify(turn.effects.at(-1))).message;
  return [call, review.request.operation, review.request.object.metadata.name];
});

const newSums = () => ({
  runs: 1,
  events: 2,
  virtualUs: 3,
  reached: {},
  struck: {},
  coverage: {},
  excused: 0,
  excuses: {},
});
const newBatch = () => deepFreeze({ hashes: [], sums: newSums(), violations: [], known: [], unknown: [], faults: [] });
await print("addSums", () => {
  const sums = newSums();
  addSums(sums, deepFreeze(newSums()));
  addRun(sums, {
    events: 5,
    virtualUs: 0,
    reached: ["a"],
    struck: {},
    coverage: {},
    excuse: null,
  } as unknown as RunResult);
  return [sums.runs, sums.events, sums.reached];
});
await print("joinBatches", () => joinBatches([newBatch(), newBatch()]).sums.events);
await print("Tally", () => {
  const tally = new Tally();
  tally.add(newBatch());
  return tally.sums.events;
});

type Result = Omit<CampaignResult, "suites"> & { readonly suites: readonly Omit<SuiteResult, "exemptObjects">[] };
const result: Result = read("result.json");
await print("addedUp", () => addedUp([result]).suites.map(({ suite, verdict, runs }) => [suite, verdict, runs]));
await print("render", () => render(result).includes("my-raft"));
await print("REPORTERS", () => REPORTERS.map((reporter) => reporter.render(result).includes("my-raft")));

await print("Violations", async () => {
  const begun: string[] = [];
  const progress = {
    begin(text: string) {
      begun.push(text.split(":")[0]!);
      throw new Error("the test ends here");
    },
  };
  const never = new Promise(() => {});
  const setting = {
    progress,
    shrink: true,
    failures: "",
    signal: new AbortController().signal,
    work: { finish: () => never },
  };
  const found = { suite: "counter", hash: "0", violation: { property: "counter/small" } };
  const violations = new Violations(setting as never, "counter");
  await violations.finish([{ first: { run: 0 }, occurrences: 1 } as never], () => found as never).catch(() => {});
  return begun;
});

await print("changesFor", () => {
  const { objects } = readManifests([{ path: "web.yaml", text: readFileSync("k8s/web.yaml", "utf8") }]);
  const all = objects.map(({ object }) => object);
  const [unit] = unitsOf(all, [{ subject: "default/web", incident: "rollout", figure: "outageSeconds", aim: 0 }]);
  const changes = changesFor(without(unit!, "majority", "pauseSeconds"), all, false);
  return changes.find(({ kind }) => kind === "preStop")?.patch;
});
