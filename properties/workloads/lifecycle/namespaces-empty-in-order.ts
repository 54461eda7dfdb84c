import type { Micros } from "../../../models/kernel/index.ts";
import type { ApiRequest, ResourceName } from "../../../models/machinery/api.ts";
import type { KubeObject, Namespace, Pod } from "../../../models/machinery/kinds/index.ts";
import { RESOURCES } from "../../../models/machinery/resources.ts";
import { isSuccess } from "../../../models/machinery/status.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { conditionOf, isDeleting, isTrue, keyOf, same, uidOf } from "../../cluster/objects.ts";
import type { LeaderSession } from "../../controllers/leader-session.ts";
import { eachSession } from "../../controllers/leaders.ts";
import type { Sync } from "../../controllers/sync.ts";
import { type ExpectedAction, expectInTime } from "./expected-actions.ts";

const CONTROLLER = "namespace";
const FINALIZER = "kubernetes";
const BUILT_IN: readonly ResourceName[] = RESOURCES.filter(({ namespaced }) => namespaced).map(({ name }) => name);

export const namespacesEmptyInOrder: ClusterProperty = {
  id: "workloads/lifecycle/namespaces-empty-in-order",
  kind: "always",
  components: ["namespace"],
  summary:
    "A deleted namespace is emptied after its grace period, pods first; it says what remains, and is finalized when nothing does.",
  source:
    "kubernetes pkg/controller/namespace: namespaceDeletionGracePeriod; deletion/namespaced_resources_deleter.go, Delete, deleteAllContent; KEP-5080, Ordered Namespace Deletion",
  monitor: eachSession((session) => {
    const graceUs = session.setting(CONTROLLER, "gracePeriodUs", 5_000_000);
    const resources = [...BUILT_IN, ...session.setting<readonly ResourceName[]>(CONTROLLER, "customResources", [])];
    /** When each namespace was first seen being deleted. The key is its name, as in the controller's work queue. */
    const deletedAt = new Map<string, Micros>();
    session.onSeen("namespaces", (name, before, after) => {
      // A namespace that is gone or replaced also counts, because one batch of events may contain both the start and
      // the end of its deletion.
      const mayBeDeleted = after === undefined || isDeleting(after) || (before && uidOf(before) !== uidOf(after));
      if (mayBeDeleted && !deletedAt.has(name)) deletedAt.set(name, session.nowUs);
    });
    session.checkRequests(CONTROLLER, (request, sync) => {
      if (request.verb === "update") return whyUntrue(request, sync, resources);
      if (request.verb !== "deletecollection") return null;
      const { resource, namespace: name } = request;
      const namespace = sync.told<Namespace>("namespaces", name);
      if (namespace === undefined || !isDeleting(namespace) || namespace.status?.phase !== "Terminating")
        return `deletes the ${resource} of namespace ${name}, which is not terminating`;
      const passedUs = session.nowUs - (deletedAt.get(name) ?? Number.NEGATIVE_INFINITY);
      if (passedUs < graceUs) return `empties namespace ${name} ${Math.round(passedUs / 1_000)} ms after its deletion`;
      const hasAsked = sync.exchanges.some(({ request: { verb, resource } }) => verb === "list" && resource === "pods");
      if (resource === "pods" || (hasAsked && (sync.listed("pods") ?? []).length === 0)) return null;
      return `deletes the ${resource} of namespace ${name} before its pods are gone`;
    });
    /**
     * The longest time that any object in a namespace may take to be deleted. The controller syncs again after half of
     * this time.
     */
    let longestSeconds = session.setting(CONTROLLER, "finalizerEstimateSeconds", 15);
    session.onSeen<Pod>("pods", (_key, _before, pod) => {
      longestSeconds = Math.max(longestSeconds, pod?.spec.terminationGracePeriodSeconds ?? 0);
    });
    expectInTime(session, CONTROLLER, ["namespaces"], function* (): Iterable<ExpectedAction> {
      const withinUs = Math.max(graceUs, (longestSeconds / 2 + 1) * 1_000_000);
      for (const namespace of session.view.all<Namespace>("namespaces")) {
        const isHeld = isDeleting(namespace) && namespace.spec?.finalizers?.includes(FINALIZER) === true;
        const action = isHeld ? nextStep(session, namespace, resources) : null;
        if (action !== null) yield { what: action.what, version: `${uidOf(namespace)} ${action.version}`, withinUs };
      }
    });
  }),
};

/**
 * Returns the next action that is expected for a terminating namespace, or null if the controller only waits for
 * objects that are being deleted.
 */
function nextStep(
  { ledger }: LeaderSession,
  { metadata, status }: Namespace,
  resources: readonly ResourceName[],
): ExpectedAction | null {
  const namespace = metadata.name;
  const inside = (resource: ResourceName) =>
    [...ledger.all(resource).values()].filter(({ object }) => object.metadata.namespace === namespace);
  const left = inside("pods").length > 0 ? inside("pods") : resources.flatMap(inside);
  const lastChange = (resource: ResourceName) =>
    [...ledger.lastChanges(resource)].flatMap(([key, { revision }]) =>
      key.startsWith(`${namespace}/`) ? revision : [],
    );
  const version = Math.max(0, ...resources.flatMap(lastChange));
  if (left.length === 0) return { what: `finalized the empty namespace ${namespace}`, version };
  const kept = left.find(({ object }) => !isDeleting(object));
  if (kept !== undefined) return { what: `deleted ${kept.resource} ${kept.key} with its namespace`, version };
  const isReported = isTrue(status?.conditions, "NamespaceContentRemaining");
  return isReported ? null : { what: `reported what remains in namespace ${namespace}`, version };
}

/**
 * Checks a write that finalizes a namespace or sets its conditions against the lists that the sync has made. Returns
 * what is wrong, or null.
 */
function whyUntrue(request: ApiRequest & { verb: "update" }, sync: Sync, all: readonly ResourceName[]): string | null {
  const { spec, status } = request.object as Namespace;
  const { name } = request;
  const lists = sync.exchanges.filter(({ request: r }) => r.verb === "list" && r.namespace === name);
  const left = lists.flatMap(({ response }) => (response?.kind === "list" ? response.items : []));
  if (request.subresource === "finalize") {
    if (left.length > 0) return `finalizes namespace ${name}, which still has ${left[0]!.kind} ${keyOf(left[0]!)}`;
    const unknown = all.find((resource) => sync.listed(resource) === null);
    if (unknown !== undefined) return `finalizes namespace ${name} without having seen that it has no ${unknown}`;
    const others = sync.told<Namespace>("namespaces", name)?.spec?.finalizers?.filter((one) => one !== FINALIZER);
    return same(spec?.finalizers ?? [], others ?? []) ? null : `does not remove exactly its own finalizer of ${name}`;
  }
  if (lists.length === 0) return null;
  const hasFailed = sync.exchanges.some(({ request: r, response }) => r.namespace === name && !isSuccess(response));
  for (const [type, holds, reason] of conditionsFor(left, hasFailed)) {
    const condition = conditionOf(status?.conditions, type);
    const reports = `reports ${type} of namespace ${name}`;
    if (condition?.status !== (holds ? "True" : "False")) return `${reports} as ${condition?.status ?? "absent"}`;
    if (condition.reason !== reason) return `${reports} with the reason ${condition.reason}`;
  }
  const counted = (type: string) =>
    conditionOf(status?.conditions, type)?.message?.match(/\d+(?= resource instances)/g);
  const sumOf = (type: string) => (counted(type) ?? []).reduce((sum: number, count) => sum + Number(count), 0);
  if (sumOf("NamespaceContentRemaining") !== left.length) return `miscounts the objects in namespace ${name}`;
  return sumOf("NamespaceFinalizersRemaining") === finalizersOf(left).length
    ? null
    : `miscounts the finalizers in namespace ${name}`;
}

function finalizersOf(objects: readonly KubeObject[]): readonly string[] {
  return objects.flatMap(({ metadata }) => metadata.finalizers ?? []);
}

/**
 * Returns the conditions that a terminating namespace should have, given the objects left in it and whether a deletion
 * has failed. Each comes as its type, whether it holds, and its reason (deletion/status_condition_utils.go).
 */
function conditionsFor(left: readonly KubeObject[], hasFailed: boolean) {
  const remains = left.length > 0;
  const isHeld = finalizersOf(left).length > 0;
  return [
    ["NamespaceDeletionContentFailure", hasFailed, hasFailed ? "ContentDeletionFailed" : "ContentDeleted"],
    ["NamespaceContentRemaining", remains, remains ? "SomeResourcesRemain" : "ContentRemoved"],
    ["NamespaceFinalizersRemaining", isHeld, isHeld ? "SomeFinalizersRemain" : "ContentHasNoFinalizers"],
    ["NamespaceDeletionDiscoveryFailure", false, "ResourcesDiscovered"],
    ["NamespaceDeletionGroupVersionParsingFailure", false, "ParsedGroupVersions"],
  ] as const;
}
