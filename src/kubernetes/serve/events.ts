import { LruMap } from "toad-cache";
import type { ApiServerState } from "../../../models/apiserver/types.ts";
import type { ApiMessage } from "../../../models/machinery/api.ts";
import { findCondition, isConditionTrue } from "../../../models/machinery/conditions.ts";
import type { Event, Job, KubeObject, Node, Pod, ReplicaSet, Time } from "../../../models/machinery/kinds/index.ts";
import { controllerOf } from "../../../models/machinery/meta.ts";
import { isAlreadyExists, isNamespaceTerminating } from "../../../models/machinery/status.ts";
import { isNodeReady } from "../cluster/driver/nodes.ts";
import { ChangeReader } from "./changes.ts";

/** The user name under which the controllers make their requests. */
export const MANAGER = "system:kube-controller-manager";

/**
 * The content of a Kubernetes Event that is to be generated: the object concerned, the reporting component, the reason
 * and the message.
 */
interface Report {
  readonly about: Event["involvedObject"];
  readonly by: string;
  readonly reason: string;
  readonly message: string;
  readonly isWarning?: boolean;
}

/** For each resource that has Events, the function that derives them from a change to an object. */
const REPORTERS: Readonly<Record<string, (now: KubeObject, before: KubeObject | null) => readonly Report[]>> = {
  pods: (now, before) => [...ofOwner(now, before), ...ofPod(now as Pod, before as Pod | null)],
  replicasets: (now, before) => ofReplicaSet(now as ReplicaSet, before as ReplicaSet | null),
  jobs: (now, before) => ofJob(now as Job, before as Job | null),
  nodes: (now, before) => ofNode(now as Node, before as Node | null),
};

/**
 * Derives the Events that kubelets, the scheduler and controllers write from the changes in the API. The models leave
 * them out, because nothing depends on them.
 */
export class EventWriter {
  readonly #changes = new ChangeReader();
  #events = 0;
  /** The pods that controllers are creating, by the id of the request. */
  readonly #creations = new Map<string, { readonly namespace: string; readonly pod: KubeObject }>();
  readonly #refusals = new LruMap<true>(2000);

  /** Returns the Events for the changes that one step of an API server reveals. */
  about(before: ApiServerState, after: ApiServerState, time: Time): readonly Event[] {
    const events: Event[] = [];
    for (const [resource, { type, object, old }] of this.#changes.read(before, after))
      if (type !== "deleted")
        for (const report of REPORTERS[resource]?.(object, old) ?? []) events.push(this.#eventOf(report, time));
    return events;
  }

  /**
   * Returns an Event if a message tells a controller that its pod was rejected, and otherwise null. Each reason is
   * reported only once.
   */
  aboutMessage(message: ApiMessage, time: () => Time): Event | null {
    if (message.kind === "apiCall") {
      const { id, user, request } = message;
      const isPod = request.verb === "create" && request.resource === "pods" && request.subresource === "";
      if (isPod && user === MANAGER) this.#creations.set(id, { namespace: request.namespace, pod: request.object });
      return null;
    }
    const creation = message.kind === "apiAnswer" ? this.#creations.get(message.id) : undefined;
    if (message.kind !== "apiAnswer" || creation === undefined) return null;
    this.#creations.delete(message.id);
    const { response } = message;
    const owner = controllerOf(creation.pod);
    const by = MAKERS[owner?.kind ?? ""];
    if (response.kind !== "status" || owner === null || by === undefined) return null;
    // A pod that exists already, or a namespace that is being deleted, is no news (controller_utils.go, createPods).
    if (isAlreadyExists(response) || isNamespaceTerminating(response)) return null;
    const text = response.status.message;
    // Remove the pod's name from the key, because each attempt has a different generated name.
    const key = `${owner.uid} ${text.replace(/"[^"]*"/, "")}`;
    if (this.#refusals.get(key) === true) return null;
    this.#refusals.set(key, true);
    const { apiVersion, kind, name, uid } = owner;
    const about = { apiVersion, kind, namespace: creation.namespace, name, uid };
    const report = { about, by, reason: "FailedCreate", message: `Error creating: ${text}`, isWarning: true };
    return this.#eventOf(report, time());
  }

  #eventOf({ about, by, reason, message, isWarning = false }: Report, time: Time): Event {
    const { namespace = "default", name = "" } = about;
    const suffix = (++this.#events).toString(16).padStart(16, "0");
    return {
      apiVersion: "v1",
      kind: "Event",
      metadata: { namespace, name: `${name}.${suffix}` },
      involvedObject: about,
      reason,
      message,
      type: isWarning ? "Warning" : "Normal",
      count: 1,
      firstTimestamp: time,
      lastTimestamp: time,
      source: { component: by },
    };
  }
}

function referenceTo({ apiVersion, kind, metadata }: KubeObject, fieldPath?: string): Event["involvedObject"] {
  const { namespace, name, uid = "" } = metadata;
  const place = namespace === undefined ? {} : { namespace };
  return { apiVersion, kind, ...place, name, uid, ...(fieldPath === undefined ? {} : { fieldPath }) };
}

/** The names of the controllers that create pods, by the kind of the pod's owner. */
const MAKERS: Readonly<Record<string, string>> = {
  ReplicaSet: "replicaset-controller",
  ReplicationController: "replication-controller",
  DaemonSet: "daemonset-controller",
  Job: "job-controller",
  StatefulSet: "statefulset-controller",
};

function ofOwner(pod: KubeObject, before: KubeObject | null): readonly Report[] {
  const owner = controllerOf(pod);
  const by = MAKERS[owner?.kind ?? ""];
  if (before !== null || owner === null || by === undefined) return [];
  const { namespace = "", name } = pod.metadata;
  const about = { apiVersion: owner.apiVersion, kind: owner.kind, namespace, name: owner.name, uid: owner.uid };
  const isSet = owner.kind === "StatefulSet";
  const message = isSet ? `create Pod ${name} in StatefulSet ${owner.name} successful` : `Created pod: ${name}`;
  return [{ about, by, reason: "SuccessfulCreate", message }];
}

function ofPod(pod: Pod, before: Pod | null): readonly Report[] {
  const about = referenceTo(pod);
  const { namespace, name, deletionTimestamp } = pod.metadata;
  const node = pod.spec.nodeName;
  const reports: Report[] = [];
  const by = pod.spec.schedulerName ?? "default-scheduler";
  if (before !== null && before.spec.nodeName === undefined && node !== undefined)
    reports.push({ about, by, reason: "Scheduled", message: `Successfully assigned ${namespace}/${name} to ${node}` });
  const scheduled = findCondition(pod.status?.conditions, "PodScheduled");
  const { message = "" } = scheduled ?? {};
  if (scheduled?.status === "False" && message !== findCondition(before?.status?.conditions, "PodScheduled")?.message)
    reports.push({ about, by, reason: "FailedScheduling", message, isWarning: true });
  const isEnding = deletionTimestamp !== undefined && before?.metadata.deletionTimestamp === undefined;
  for (const status of pod.status?.containerStatuses ?? []) {
    const old = before?.status?.containerStatuses?.find((one) => one.name === status.name);
    const say = (reason: string, text: string, isWarning = false) =>
      reports.push({
        about: referenceTo(pod, `spec.containers{${status.name}}`),
        by: "kubelet",
        reason,
        message: text,
        isWarning,
      });
    const { running, waiting } = status.state ?? {};
    if (running !== undefined && status.containerID !== old?.containerID) {
      say("Pulled", `Successfully pulled image "${status.image}"`);
      say("Created", "Container created");
      say("Started", "Container started");
    }
    const reason = waiting?.reason ?? "";
    if (reason !== old?.state?.waiting?.reason && /BackOff|^Err/.test(reason))
      say(reason.startsWith("Err") ? "Failed" : "BackOff", waiting?.message ?? reason, true);
    if (isEnding && running !== undefined) say("Killing", `Stopping container ${status.name}`);
  }
  return reports;
}

function ofReplicaSet(set: ReplicaSet, before: ReplicaSet | null): readonly Report[] {
  const owner = controllerOf(set);
  const from = before?.spec.replicas ?? 0;
  const to = set.spec.replicas ?? 0;
  if (owner?.kind !== "Deployment" || from === to) return [];
  const { apiVersion, kind, name, uid } = owner;
  const { namespace = "" } = set.metadata;
  const message = `Scaled ${to > from ? "up" : "down"} replica set ${set.metadata.name} from ${from} to ${to}`;
  const about = { apiVersion, kind, namespace, name, uid };
  return [{ about, by: "deployment-controller", reason: "ScalingReplicaSet", message }];
}

function ofJob(job: Job, before: Job | null): readonly Report[] {
  const isComplete = (one: Job | null) => isConditionTrue(one?.status?.conditions, "Complete");
  if (!isComplete(job) || isComplete(before)) return [];
  return [{ about: referenceTo(job), by: "job-controller", reason: "Completed", message: "Job completed" }];
}

function ofNode(node: Node, before: Node | null): readonly Report[] {
  const isReady = isNodeReady(node);
  if (isReady === (before !== null && isNodeReady(before))) return [];
  const reason = isReady ? "NodeReady" : "NodeNotReady";
  const message = `Node ${node.metadata.name} status is now: ${reason}`;
  return [{ about: referenceTo(node), by: isReady ? "kubelet" : "node-controller", reason, message }];
}
