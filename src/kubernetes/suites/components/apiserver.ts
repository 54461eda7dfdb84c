/** The API server on one store member, with kubectl as its only client. */
import { defaultTolerationSeconds } from "../../../../models/apiserver/admission/pods.ts";
import { API_RULES } from "../../../../models/apiserver/index.ts";
import { storeKey } from "../../../../models/apiserver/storage/keys.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import type { Machine } from "../../../../models/kernel/index.ts";
import { createRequest } from "../../../../models/machinery/client/requests.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { keyOf } from "../../../../models/machinery/meta.ts";
import { resourceOfKind } from "../../../../models/machinery/resources.ts";
import { ELECTION_TIMER } from "../../../../models/raft/timers.ts";
import { applyCommand } from "../../../../models/store/apply.ts";
import { type Command, INITIAL_STORE, type MemberTypes } from "../../../../models/store/index.ts";
import { STORED_OBJECTS } from "../../../../properties/cluster/stored-objects.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { onSend, outage } from "../../../engine/generators/episode.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { Fault } from "../../../engine/simulator/faults.ts";
import type { ClusterOperation } from "../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { MEMBER } from "../../cluster/system/member-machine.ts";
import { topologyOf } from "../../cluster/system/process-ids.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { asStoredWith } from "../../cluster/system/stub-api.ts";
import { listOf, mixture, some } from "../shared/draws.ts";
import { laggingServer } from "../shared/episodes/watch-delays.ts";
import { NAMES, NAMESPACES, watchCache } from "../shared/features/api/verbs.ts";
import { overlay } from "../shared/overlay.ts";
import { manifest } from "../shared/workloads.ts";
import { KINDS, merged, metadata, optional, terminating } from "./apiserver-objects.ts";
import { requestsAbout, type Subject } from "./apiserver-requests.ts";
import { type Component, type Inputs, oneOf, withProbability } from "./component.ts";

const SIZE = { masters: 1, nodes: 0, etcd: "stacked", etcdMembers: 0 } as const;
const TOPOLOGY = topologyOf(SIZE);

/** The time of the first request. The server is ready by then. */
const START_MS = 100;

/** The resources that govern the requests about others. */
const POLICIES = ["poddisruptionbudgets", "resourcequotas", "limitranges", "namespaces"];

/** An object that requests can be about, and its state at the start of the run unless it is missing. */
type Slot = Subject & { readonly stored: ManifestSpec | null };

/** Generates an object that is live, terminating or missing. */
function slot(resource: string, namespace: string, name: string, share: number): Arbitrary<Slot> {
  const { apiVersion, kind, content, history = oneOf({}), report } = KINDS[resource]!;
  const target = { resource, namespace, name };
  const uid = `${resource}-${namespace}-${name}`;
  const since = weighted([resource === "namespaces" ? 60 : 15, 0], [1, 2], [1, 20], [1, 40]);
  const exists = fc.nat(99).map((percent) => percent < share * 100);
  const reports = report === undefined ? fc.constant([]) : listOf(report, 0, 1);
  return fc
    .tuple(merged(metadata, content), history, reports, exists, since)
    .map(([drawn, past, [complete], isStored, sinceSeconds]) => {
      const seen = overlay(manifest(apiVersion, kind, namespace, name), drawn);
      const known = [past, { metadata: { uid } }].reduce<ManifestSpec>(overlay, seen);
      const live = complete?.(known) ?? known;
      const stored = sinceSeconds > 0 ? terminating(live, sinceSeconds) : live;
      return { target, uid, seen, stored: isStored ? stored : null };
    });
}

/** Generates the objects of a run: a few of one resource, and some that govern the requests about them. */
function slotsFor(resource: string): Arbitrary<readonly Slot[]> {
  const [first, second] = NAMESPACES;
  const policy = (governing: string, ...shares: readonly number[]) =>
    shares.map((share, i) => slot(governing, first, NAMES[i]!, share));
  // A Service gets its addresses from the server, so requests create all of them.
  const share = resource === "services" ? 0 : 0.85;
  return fc.tuple(
    ...NAMES.map((name) => slot(resource, first, name, share)),
    slot(resource, second, NAMES[0]!, share / 2),
    slot("namespaces", "", first, 1),
    slot("namespaces", "", second, 0.8),
    ...policy("resourcequotas", 0.3, 0.3),
    ...(resource === "pods" ? [...policy("poddisruptionbudgets", 0.7, 0.1), ...policy("limitranges", 0.2)] : []),
  );
}

/** Generates the faults of a run: the server's caches lag behind the store, or it is killed while it calls the store. */
const faults: Arbitrary<readonly Fault[]> = mixture(
  [9, fc.constant([])],
  [
    10,
    fc
      .tuple(fc.nat(20), fc.constantFrom(5, 40, 300))
      .map(([afterMs, forMs]) => laggingServer(TOPOLOGY, "api-1", { atMs: START_MS + afterMs }, forMs)),
  ],
  [1, fc.nat(20).map((nth) => [outage("kill", { atMs: START_MS, on: onSend("api", "call", nth + 1) }, "self", 5)])],
);

/** Generates settings of the server with which a few requests reach its limits. */
const limits = merged(
  withProbability(0.2, watchCache),
  withProbability(0.04, oneOf({ writesInFlightMax: 2 }, { readsInFlightMax: 1 })),
  withProbability(0.5, oneOf({ serviceClusterIPRange: "10.96.0.0/30" }, { serviceNodePortRange: "30000-30002" })),
  optional(0.2, "disableAdmissionPlugins", []),
);

/** The objects that the default admission plugins need for a pod. */
const FOR_PLUGINS = [
  manifest("v1", "ServiceAccount", NAMESPACES[0], "default"),
  manifest("v1", "Node", "", "node-1", { status: { allocatable: { cpu: "1", memory: "1Gi" } } }),
];

function configWith(apiServer: object): object {
  const quick = {
    store: { heartbeatIntervalMs: 5000, electionTimeoutMs: 10_000, electionTimeoutMaxMs: 20_000 },
    apiServer: { freshWaitMs: 30, progressIntervalMs: 10 },
    kubectl: { retryMs: 10 },
  };
  return overlay(quick, { apiServer });
}

/**
 * Generates the requests of a run, each with the position of its object and its session. Most of them are about one
 * resource. A run has only some sorts of request (swarm testing), because deletions would leave little to the others.
 */
function stepsFor(resource: string) {
  const about = (one: string) =>
    requestsAbout(one, KINDS[one]!).map(
      ([weight, sort]) => [weight, sort.map((requests) => ({ resource: one, requests }))] as const,
    );
  const governing = POLICIES.filter((one) => resource === "pods" || one === "resourcequotas" || one === "namespaces");
  const ofPolicies = mixture(...governing.flatMap(about));
  const sorts = about(resource);
  return some(sorts, 2, sorts.length).chain((drawn) =>
    listOf(fc.tuple(mixture([9, mixture(...drawn)], [1, ofPolicies]), fc.nat(99), fc.nat(2)), 10, 26),
  );
}

/** Generates the time between two requests, and among how many objects they choose. Requests about few objects race. */
const pace = fc.record({ gapMs: fc.constantFrom(0, 1, 2, 8), targetsMax: fc.constantFrom(1, 2, 2, 4, 4, 4) });

function inputsFor(resource: string): Arbitrary<Inputs> {
  return fc
    .tuple(slotsFor(resource), stepsFor(resource), pace, faults, limits)
    .map(([slots, steps, { gapMs, targetsMax }, faults, settings]) => {
      const workload = steps.flatMap(([{ resource, requests }, position, session], i) => {
        const candidates = slots.filter(({ target }) => target.resource === resource);
        const commands = requests(candidates[position % Math.min(targetsMax, candidates.length)]!);
        return commands.map((one) => ({ ...one, atMs: START_MS + i * gapMs, session }) as ClusterOperation);
      });
      const stored = slots.flatMap(({ stored }) => (stored === null ? [] : [stored]));
      const objects = "disableAdmissionPlugins" in settings ? [...stored, ...FOR_PLUGINS] : stored;
      return { objects, workload, faults, system: { masters: 1 }, config: configWith(settings) };
    });
}

const generators = new Map<string, Arbitrary<Inputs>>();

const inputs = weighted(
  [12, "pods"],
  [2, "configmaps"],
  [2, "services"],
  ...["deployments", "replicasets", "statefulsets", "jobs"].map((resource) => [1, resource] as const),
).chain((resource) => generators.getOrInsertComputed(resource, inputsFor));

/** Returns a stored object. A pod has the default tolerations, which admission would otherwise add at its next write. */
function asAdmitted(manifest: KubeObject, featureGates: readonly string[]): KubeObject {
  const object = asStoredWith(featureGates, manifest);
  // This plugin does not use its context.
  return defaultTolerationSeconds.admit!(undefined as never, createRequest(object), object, null)!;
}

/**
 * Returns a store member that starts with these objects, and with those that a server would create first. Quotas and
 * limit ranges are written last, because the other objects have not passed their admission.
 */
function memberWith(given: readonly KubeObject[], featureGates: readonly string[] = []): Machine<ClusterTypes> {
  const isLast = ({ kind }: KubeObject) => Number(kind === "ResourceQuota" || kind === "LimitRange");
  const values = new Map(
    [...API_RULES.bootstrap, ...given.toSorted((one, two) => isLast(one) - isLast(two))]
      .map((object) => asAdmitted(object, featureGates))
      .map((object) => {
        const resource = resourceOfKind(object.apiVersion, object.kind).name;
        return [storeKey(resource, keyOf(object)), STORED_OBJECTS.encode(object)] as const;
      }),
  );
  let content = INITIAL_STORE;
  for (const [key, value] of values) {
    const command: Command = { op: { kind: "put", key, value, lease: 0, prevKv: false } } as Command;
    content = applyCommand(content, command, content.revision).state;
  }
  const empty = { ...MEMBER.disk.empty, backend: { consistentIndex: 0, content } };
  const machine: Machine<MemberTypes> = {
    boot(...given) {
      // The only member elects itself at once, as in etcd.
      const { state, effects } = MEMBER.boot(...given);
      return { state, effects: [...effects, { kind: "setTimer", name: ELECTION_TIMER, minUs: 0, maxUs: 0 }] };
    },
    step: MEMBER.step,
    disk: { ...MEMBER.disk, empty },
  };
  return machine as unknown as Machine<ClusterTypes>;
}

export const APISERVER: Component = {
  subject: { name: "an object", is: () => true },
  weight: 3,
  durationMs: 5500,
  takesFaults: true,
  inputs,
  system(scenario, whole) {
    const cluster = whole({ ...scenario, system: { ...scenario.system, ...SIZE, objects: [] } });
    const machine = memberWith(
      scenario.system.objects.map(asKubeObject),
      scenario.system.config.apiServer?.featureGates,
    );
    const processes = cluster.processes
      .filter(({ config }) => ["member", "apiServer", "kubectl"].includes(config.kind))
      .map((process) => (process.config.kind === "member" ? { ...process, machine } : process));
    return { ...cluster, processes };
  },
};
