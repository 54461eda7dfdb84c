/** Requests of all verbs with varied parameters, about a few ConfigMaps, pods, a Deployment and a budget. */

import { weighted } from "../../../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../../../cluster/scenario/schema.ts";
import { listOf, mixture, some, someOf } from "../../draws.ts";
import { episodeStart, type ObjectRef, session } from "../../episode.ts";
import { disruptionBudget, manifest, namespaceManifest } from "../../workloads.ts";
import { type ClusterPart, type Command, type FeatureContext, joinParts } from "../feature.ts";
import {
  content,
  jsonPatch,
  LABEL_KEYS,
  LABEL_VALUES,
  labelChanges,
  labels,
  mergePatch,
  strategicPatch,
} from "./patches.ts";
import { faultsOf } from "./rounds.ts";

/**
 * Two namespaces, of which one name is a prefix of the other, so that their keys in the store share that prefix too.
 */
export const NAMESPACES = ["verbs", "verbs-2"] as const;
export const NAMES = ["a", "ab", "b"];
const ROUNDS = 3;
const REQUESTS = 45;

const name = fc.constantFrom(...NAMES);
const namespace = weighted<string>([3, NAMESPACES[0]], [1, NAMESPACES[1]]);
const targetOf = (resource: string): Arbitrary<ObjectRef> =>
  fc.record({ resource: fc.constant(resource), namespace, name });
export const lookup = (field: string, target: ObjectRef) =>
  `${field}Of/${target.resource}/${target.namespace}/${target.name}`;

function request(verb: string, ...parts: readonly Arbitrary<object>[]): Arbitrary<Command> {
  return fc.tuple(...parts).map((drawn) => Object.assign({ kind: "raw", verb }, ...drawn));
}

function selectorOf(term: Arbitrary<string>): Arbitrary<string> {
  return listOf(term, 1, 2).map((terms) => terms.join(","));
}

const labelTerm = fc
  .tuple(fc.constantFrom(...LABEL_KEYS), some(LABEL_VALUES, 2, 3), fc.constantFrom(1, 2, 10))
  .chain(([key, [one, ...more], bound]) =>
    mixture(
      [4, fc.constantFrom(`${key}=${one}`, `${key}==${one}`, `${key}!=${one}`, ` ${key} != ${one}`)],
      [4, fc.constantFrom(`${key} in (${one},${more})`, `${key} notin (${one}, ${more})`, `${key} in(${more})`)],
      [4, fc.constantFrom(key, `!${key}`)],
      [3, fc.constantFrom(`${key}>${bound}`, `${key} < ${bound}`)],
      [1, fc.constantFrom(`${key}>a`, `!${key}=a`, `${key} in a`, "=a", `${key}=a b`)],
    ),
  );

const POD_FIELDS = {
  "spec.nodeName": ["node-1", "node-2", ""],
  "status.phase": ["Pending", "Running"],
  "spec.restartPolicy": ["Always", "OnFailure"],
  "spec.schedulerName": ["default-scheduler"],
  "spec.serviceAccountName": ["default"],
  "spec.hostNetwork": ["false"],
  "status.podIP": [""],
  "status.nominatedNodeName": [""],
};

function fieldTerm(resource: string): Arbitrary<string> {
  const among = (fields: Readonly<Record<string, readonly string[]>>) =>
    fc.constantFrom(
      ...Object.entries(fields).flatMap(([field, values]) =>
        values.flatMap((value) => ["=", "==", "!=", "!="].map((operator) => `${field}${operator}${value}`)),
      ),
    );
  return mixture(
    [16, among({ "metadata.name": NAMES, "metadata.namespace": NAMESPACES })],
    [resource === "pods" ? 24 : 1, among(POD_FIELDS)],
    [1, fc.constant("metadata.name")],
  );
}

export function selection(resource: string, namespaces: Arbitrary<string>): Arbitrary<object> {
  return fc
    .tuple(namespaces, someOf({ labelSelector: selectorOf(labelTerm), fieldSelector: selectorOf(fieldTerm(resource)) }))
    .map(([drawn, selectors]) => ({ resource, namespace: drawn, ...selectors }));
}

export function reads(resource: string): Arbitrary<Command> {
  const selected = selection(resource, fc.oneof(namespace, fc.constant("")));
  const other = weighted([2, "configmaps"], [1, resource]).chain(targetOf);
  const version = mixture(
    [6, other.map((target) => lookup("version", target))],
    [4, fc.constantFrom("", "0")],
    [1, fc.constantFrom("1", "40", "-1", "100000")],
  ).map((resourceVersion) => ({ resourceVersion }));
  const limit = fc.integer({ min: 1, max: 4 });
  const watching = fc.record({
    allowWatchBookmarks: weighted([5, true], [1, false]),
    sendInitialEvents: weighted([5, false], [1, true]),
    timeoutSeconds: fc.integer({ min: 2, max: 5 }),
  });
  const paged = fc
    .tuple(selected, limit)
    .map(
      ([drawn, chunkSize]) => ({ kind: "get", labelSelector: "", fieldSelector: "", ...drawn, chunkSize }) as Command,
    );
  const bounds = someOf({ limit, resourceVersionMatch: fc.constantFrom("Exact", "NotOlderThan") });
  return mixture(
    [1, request("get", targetOf(resource), version)],
    [3, request("list", selected, version, bounds)],
    [1, paged],
    [4, request("watch", selected, version, watching)],
  );
}

/**
 * Generates the preconditions of a request, which are usually empty. Preconditions that are correct when they are
 * looked up may be out of date when the request arrives.
 */
function preconditions(target: ObjectRef): Arbitrary<object> {
  return weighted<object>(
    [6, {}],
    [2, { resourceVersion: lookup("version", target) }],
    [1, { resourceVersion: "0" }],
    [1, { resourceVersion: "1" }],
    [1, { uid: lookup("uid", target) }],
    [1, { uid: "another" }],
  );
}

const dryRun = weighted([6, {}], [1, { dryRun: true }]);

/**
 * Generates the options of a write request. With `fieldValidation`, the server decodes the object as it does over HTTP.
 */
const writing = fc
  .tuple(fc.constantFrom("one", "two", "three"), weighted([2, {}], [1, { fieldValidation: "Strict" }]), dryRun)
  .map(([fieldManager, ...more]) => Object.assign({ fieldManager }, ...more));

function update(target: ObjectRef, objects: Arbitrary<ManifestSpec>, more: object = {}): Arbitrary<Command> {
  const body = fc
    .tuple(objects, preconditions(target))
    .map(([object, named]) => ({ object: { ...object, metadata: { ...(object["metadata"] as object), ...named } } }));
  return request("update", fc.constant({ ...target, ...more }), body, writing);
}

function deletion(target: ObjectRef): Arbitrary<Command> {
  const options = preconditions(target).map((named) => ({ options: { preconditions: named } }));
  return request("delete", fc.constant(target), options, dryRun);
}

function configMap({ namespace, name }: Omit<ObjectRef, "resource">, drawn: object): ManifestSpec {
  return manifest("v1", "ConfigMap", namespace, name, drawn);
}

export const configMapWrites = targetOf("configmaps").chain((target) => {
  const object = content.map((drawn) => configMap(target, drawn));
  const patch = (type: string, body: Arbitrary<unknown>, more: Arbitrary<object> = fc.constant({})) =>
    request("patch", fc.constant({ ...target, type }), fc.record({ patch: body }), writing, more);
  const { name: _, ...collection } = target;
  return mixture(
    [2, request("create", fc.constant(collection), fc.record({ object }), writing)],
    [3, update(target, object)],
    [2, patch("merge", mergePatch)],
    [5, patch("strategic", strategicPatch)],
    [6, patch("json", jsonPatch)],
    [8, patch("apply", object, fc.record({ force: fc.boolean() }))],
    [1, deletion(target)],
    [1, request("deletecollection", selection("configmaps", namespace), fc.record({ labelSelector: labelTerm }))],
  );
});

const POD_SPEC = { terminationGracePeriodSeconds: 1, containers: [{ name: "app", image: "app:v1" }] };

const podWrites = targetOf("pods").chain((target) => {
  const { name: _, ...collection } = target;
  const object = fc
    .tuple(labels, fc.constantFrom("Always", "OnFailure"))
    .map(([drawn, restartPolicy]) => ({ metadata: { labels: drawn }, spec: { ...POD_SPEC, restartPolicy } }))
    .map((content) => manifest("v1", "Pod", target.namespace, target.name, content));
  const relabelled = labelChanges.map((drawn) => ({ patch: { metadata: { labels: drawn } } }));
  return mixture(
    [4, request("create", fc.constant(collection), fc.record({ object }))],
    [3, request("patch", fc.constant(target), relabelled)],
    [1, deletion(target)],
    [1, request("deletecollection", selection("pods", namespace))],
  );
});

const IDLE = { namespace: NAMESPACES[0], name: "idle" };
const selector = { matchLabels: { app: "idle" } };
const template = { metadata: { labels: selector.matchLabels }, spec: POD_SPEC };
/** A Deployment that is paused, and so has no pods whatever its replica count. */
const DEPLOYMENT = manifest("apps/v1", "Deployment", IDLE.namespace, IDLE.name, {
  spec: { replicas: 0, paused: true, selector, template },
});

/** Returns a PodDisruptionBudget, as an example of a kind that cannot be updated without a resourceVersion. */
function budget(maxUnavailable: number): ManifestSpec {
  return disruptionBudget(IDLE.namespace, IDLE.name, { selector, maxUnavailable });
}

function others(): Arbitrary<Command> {
  const target = { resource: "deployments", ...IDLE };
  const ofScale = fc.constant({ ...target, subresource: "scale" });
  const scale = fc
    .nat(3)
    .map((replicas) => manifest("autoscaling/v1", "Scale", IDLE.namespace, IDLE.name, { spec: { replicas } }));
  const type = fc.constantFrom("merge", "strategic", "apply");
  return mixture(
    [1, request("get", ofScale, fc.record({ resourceVersion: fc.constantFrom("", "0") }))],
    [1, update(target, scale, { subresource: "scale" })],
    [1, request("patch", ofScale, fc.record({ type, patch: scale, force: fc.constant(true) }), writing)],
    [1, update({ resource: "poddisruptionbudgets", ...IDLE }, fc.nat(2).map(budget))],
  );
}

const anyRequest = mixture(
  [14, configMapWrites],
  [5, reads("configmaps")],
  [2, podWrites],
  [3, reads("pods")],
  [2, others()],
);

/** Generates settings for small watch caches, which soon have to grow, shrink and drop events. */
export const watchCache = fc.record({
  ringEventsMin: fc.constantFrom(2, 3, 8),
  ringEventsMax: fc.constantFrom(8, 12, 16, 400),
  historyMs: fc.constantFrom(1000, 5000, 10_000),
});

export function verbs(context: FeatureContext): Arbitrary<ClusterPart> {
  const requests = listOf(fc.tuple(anyRequest, session), REQUESTS);
  const round = episodeStart(context, 2000).chain((atMs) =>
    fc.tuple(requests, fc.constantFrom(1, 10, 40), faultsOf(context, atMs - 1)).map(([drawn, gapMs, faults]) => ({
      faults,
      workload: drawn.map(([one, session], i) => ({ ...one, atMs: atMs + i * gapMs, session })),
    })),
  );
  const first = NAMESPACES.flatMap((namespace) =>
    NAMES.map((name) => labels.map((drawn) => configMap({ namespace, name }, { metadata: { labels: drawn } }))),
  );
  return fc.tuple(fc.tuple(...first), listOf(round, ROUNDS), watchCache).map(([maps, rounds, apiServer]) => ({
    ...joinParts(rounds),
    objects: [...NAMESPACES.map((one) => namespaceManifest(one)), ...maps, DEPLOYMENT, budget(1)],
    system: { config: { apiServer } },
  }));
}
