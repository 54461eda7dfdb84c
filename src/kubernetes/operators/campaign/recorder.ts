/** Records one run: the operator's requests and output, and the changes to the objects and to other services. */

import type { ObjectReader } from "../../../../models/apiserver/authorization/authorizer.ts";
import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { isFinished } from "../../../../models/controllers/job/status.ts";
import type { Micros, RequestId } from "../../../../models/kernel/index.ts";
import { FIRST_OBJECTS } from "../../../../models/kubectl/step.ts";
import type { KubectlResponse } from "../../../../models/kubectl/types.ts";
import type { ApiResponse, ApiWatchRequest, ResourceName } from "../../../../models/machinery/api.ts";
import { isConditionTrue } from "../../../../models/machinery/conditions.ts";
import type { Job, KubeObject, Node, Pod } from "../../../../models/machinery/kinds/index.ts";
import { controllerOf, isDeleting, keyFor, keyOf, revisionOf } from "../../../../models/machinery/meta.ts";
import { isPodTerminal } from "../../../../models/machinery/pods.ts";
import { failureOf, objectOf } from "../../../../models/machinery/status.ts";
import { type Change, type ClusterLedger, clusterLedgerOf } from "../../../../properties/cluster/ledger.ts";
import type { Evidence, MonitorContext } from "../../../engine/checkers/property.ts";
import { normalizeMessage } from "../../../engine/harness/run/cause.ts";
import type { Observer, ProcessView } from "../../../engine/simulator/system.ts";
import type { World } from "../../../engine/simulator/world.ts";
import { evidenceOfPanic, exitMessageOf } from "../../../programs/program-output.ts";
import { isConditional } from "../../cluster/api-faults/requests.ts";
import type { ServiceCall } from "../cluster/pods/calls.ts";
import { type ServiceState, STATE_ID } from "../cluster/pods/service-state.ts";
import { answersOf } from "../cluster/pods/unanswered.ts";
import { isPacket, isProgram, type OperatorTypes, PROGRAM_FIELD, SERVICES_FIELD } from "../cluster/system.ts";
import type { Outcome } from "./comparison.ts";
import { Denials } from "./denials.ts";
import { FaultErrors } from "./error-records.ts";
import { errorsIn, panicIn } from "./errors.ts";
import { describeWrite, type Write } from "./faults.ts";
import type { IgnoreRules } from "./ignore.ts";
import {
  type Content,
  contentOf,
  idOf,
  isBookkeeping,
  isCompared,
  isDerived,
  isEvents,
  isSameContent,
  keyOfId,
  startsRollout,
} from "./objects.ts";
import { Refusals } from "./refusals.ts";
import { RepeatedErrors } from "./repeated-errors.ts";
import type { Call, Place } from "./requests.ts";
import { probeDelayUs } from "./rest.ts";
import { contentOfState, STATE } from "./service-content.ts";

/** A write of the operator that has changed an object, or a compared part of the state of other services. */
export interface RecordedWrite extends Write {
  readonly atUs: Micros;
  /** The ordinal of this request among those with the same verb and object since the user's last operation. */
  readonly nth: number;
  readonly isConditional: boolean;
  /** Whether the write has changed a field that is compared between runs. */
  readonly isVisible: boolean;
  /** Equal for writes that the same Go call stack has sent. Null if the stack is unknown. */
  readonly stackKey: string | null;
  /** Set if the write has created an object whose owner is gone, while a fault may have hidden that from the operator. */
  readonly isForStaleOwner?: true;
}

/** A call that another service has handled. It is visible if it has changed a compared part of the services' state. */
export type RecordedCall = RecordedWrite & Pick<ServiceCall, "isSafe" | "isOfPod">;

/** The time after a fault within which a cache has listed again. client-go first waits for up to 1.6 s. */
const RELIST_US = 5_000_000;

/** The outcome of a run from one time on. */
export interface Snapshot {
  readonly atUs: Micros;
  readonly outcome: Outcome;
}

/** A pod that a workload may delete. */
export interface ManagedPod {
  /** The namespace and name of the pod, with `*` for a generated part. */
  readonly key: string;
  /** Whether the key also matches pods of another role, as `web-*` matches `web-db-*`. */
  readonly isAmbiguous: boolean;
}

/** The times between which a Job or a pod has run. */
export interface Execution {
  readonly createdUs: Micros;
  readonly finishedUs: Micros;
}

/** An error that the operator has printed or received, or an exit of the operator. */
export interface RecordedError {
  readonly text: string;
  readonly atUs: Micros;
  /** The number of times the error has occurred since the user's last operation. */
  readonly count: number;
  readonly kind: "exit" | "reconcile" | "other";
}

/** How long after a replica has ended its requests may still arrive. */
const IN_FLIGHT_US = 100_000;
const GENERATED_KEYS_MAX = 5;

export class Recorder {
  readonly ledger: ClusterLedger;
  readonly observer: Observer<OperatorTypes>;
  readonly writes: RecordedWrite[] = [];
  /** The creations of Events, which are not among `writes`. */
  readonly events: RecordedWrite[] = [];
  /** All calls to other services. The visible ones are also among `writes`. */
  readonly calls: RecordedCall[] = [];
  /** The outcomes at the polls between the fault phase and the restart at rest, without repeats. */
  readonly history: Snapshot[] = [];
  /** The operator's most recent error for each distinct cause. */
  readonly errors = new Map<string, RecordedError>();
  /** The answers to the user's operations. */
  readonly answers = new Map<RequestId, KubectlResponse>();
  /**
   * The actual `namespace/name` keys of the most recent objects created with `generateName`, by the id that those
   * objects share, in which `*` replaces the random suffix.
   */
  readonly generatedKeys = new Map<string, readonly string[]>();
  readonly watched = new Set<ResourceName>();
  /** For each resource, the time by which all watches with a timeout have ended. */
  readonly watchEndsUs = new Map<ResourceName, Micros>();
  /** The time until which a fault may keep the operator's caches stale. */
  #staleUntilUs = 0;
  /** Since the user's last operation: the ids of new and deleted objects, and the resources with terminating ones. */
  readonly recent = { created: new Set<string>(), deleted: new Set<string>(), terminating: new Set<ResourceName>() };
  /** The time of the last progress by the user, the operator or a pod. */
  activeUs: Micros = 0;
  /** The time by which all pods with a long initial probe delay have been probed; 0 if there are no such pods. */
  probedUs: Micros = 0;
  /** The duration of the operator's leader election lease, or null if it uses no leader election. */
  leaseSeconds: number | null = null;
  panic: { readonly explanation: string; readonly evidence: Evidence } | null = null;
  /** The last lines that the operator has printed since the user's last operation. */
  lastPrinted: readonly string[] = [];
  /** The pods whose deletion has begun since the user's last operation. */
  lostPods: KubeObject[] = [];
  readonly denials: Denials;
  readonly refusals = new Refusals();
  hasNodeFailed = false;
  /** The id under which the most objects have been created, with their number. */
  mostCreated: readonly [id: string, count: number] = ["", 0];
  /** The outcome at the moment of the restart at rest, or null if there has been none. */
  beforeRestart: Snapshot | null = null;
  /** The Jobs and pods that have run to their end, by id. Those of built-in controllers are left out. */
  readonly finished = new Map<string, Execution>();
  /** The last contents of those Jobs and pods whose deletion began after they had finished, by id. */
  readonly deletedWhenFinished = new Map<string, readonly Content[]>();
  readonly repeatedErrors = new RepeatedErrors();
  readonly faultErrors = new FaultErrors();
  readonly #addedNodes: readonly string[];
  readonly #createdUs = new Map<string | undefined, Micros>();
  readonly #world: World<OperatorTypes>;
  readonly #ignored: IgnoreRules;
  readonly #created = new Map<string, number>();
  readonly #deleted = new Map<string, number>();
  /** The UIDs of the objects that were created since the user's last operation. */
  readonly #recentUids = new Set<string | undefined>();
  readonly #outdated = new Set<string>();
  readonly #rolledOut = new Set<string>();
  /** The UIDs of objects that were created for an owner that was gone. The garbage collector removes them. */
  readonly #strays = new Set<string | undefined>();
  readonly #requests = new Map<string, number>();
  readonly #contents = new WeakMap<KubeObject, Content>();
  readonly #restarts = new Map<string, number>();
  readonly #services: ServiceState;
  /** The last snapshot of the services' state, with its compared fields. */
  #state: { readonly snapshot: object; readonly content: Content };
  #outcome: Outcome | null = null;
  #endedUs: Micros = 0;
  #leadingUs: Micros = 0;

  /**
   * @param hasObjects whether the cluster begins with objects
   * @param addedNodes the nodes that the workload adds. It is no failure if they leave again
   */
  constructor(world: World<OperatorTypes>, ignored: IgnoreRules, hasObjects: boolean, addedNodes: readonly string[]) {
    this.#addedNodes = addedNodes;
    this.#world = world;
    this.#ignored = ignored;
    this.#services = answersOf(world.processes)!.state;
    this.#state = { snapshot: this.#services.snapshot, content: new Map() };
    const context = { processes: world.processes, now: () => world.now };
    this.ledger = clusterLedgerOf(context as unknown as MonitorContext<ClusterTypes>);
    this.denials = new Denials(readerOf(this.ledger), hasObjects);
    this.ledger.on("*", (change) => this.#onChange(change));
    const own: Observer<OperatorTypes> = {
      concerns: { changes: [PROGRAM_FIELD, SERVICES_FIELD], messages: ["data"] },
      onBoot: (process) => this.#onOutput(process),
      onStep: (process, before) => {
        this.#takeServiceState();
        if (process.state !== before) this.#onOutput(process);
      },
      onCrash: ({ id, state }) => {
        if (state.kind === "kubelet" || state.kind === "runtime") this.hasNodeFailed = true;
        if (!isProgram(state)) return;
        this.#restarts.delete(id);
        this.onInterruption();
      },
      onReply: ({ state }, id, response) => state.kind === "kubectl" && this.#onAnswer(id, response as KubectlResponse),
      onSend: ({ id, state }, to, message) => {
        if (!isPacket(message)) return;
        const { connection, text = "" } = message;
        if (isProgram(state)) this.refusals.onSent(`${id} ${connection}`, text);
        if (state.kind !== "apiServer") return;
        this.refusals.onReceived(`${to} ${connection}`, text, world.now);
        this.denials.onData(text, world.now);
        this.faultErrors.onData(text, world.now);
      },
    };
    this.observer = this.ledger.with(own as unknown as Observer<ClusterTypes>) as unknown as Observer<OperatorTypes>;
  }

  /** Whether a replica has become the active leader since the last one ended or was paused. */
  get isLeading(): boolean {
    return this.#leadingUs > this.#endedUs + IN_FLIGHT_US;
  }

  /** The outcome of the run so far. Returns the same object as long as nothing changes. */
  get outcome(): Outcome {
    if (this.#outcome !== null) return this.#outcome;
    const objects = new Map<string, Content[]>([[STATE_ID, [this.#state.content]]]);
    for (const resource of this.ledger.resources())
      for (const { object } of this.ledger.all(resource).values()) {
        if (!isCompared(resource, object, this.#ignored(resource, object.metadata.name))) continue;
        objects.getOrInsert(idOf(resource, object), []).push(this.#contentOf(resource, object));
      }
    this.#outcome = {
      objects,
      created: new Map(this.#created),
      deleted: new Map(this.#deleted),
      recentlyDeleted: new Set(this.recent.deleted),
      outdated: new Set(this.#outdated),
      rolledOut: new Set(this.#rolledOut),
    };
    return this.#outcome;
  }

  /** The outcome that the steps and faults have led to. A restart at rest does not change it. */
  get final(): Snapshot {
    return this.beforeRestart ?? { atUs: this.#world.now, outcome: this.outcome };
  }

  /**
   * Whether a pod is unschedulable because it needs a separate node: by anti-affinity, topology spread or a host port.
   */
  get lacksNodes(): boolean {
    return [...this.ledger.all<Pod>("pods").values()].some(({ object: { spec, status } }) =>
      status?.conditions?.some(
        ({ message = "" }) => !spec.nodeName && /anti-affinity|topology spread|free ports/.test(message),
      ),
    );
  }

  /**
   * The running pods that were created since the user's last operation, and whose loss the operator would
   * notice: it watches pods, or no built-in controller replaces them.
   */
  get managedPods(): readonly ManagedPod[] {
    const pods = [...this.ledger.all<Pod>("pods").values()].map(({ object }) => ({
      pod: object,
      id: idOf("pods", object),
    }));
    const isAmbiguous = (id: string) =>
      id.endsWith("*") && pods.some((other) => other.id !== id && other.id.startsWith(id.slice(0, -1)));
    return pods
      .filter(({ pod, id }) => pod.status?.phase === "Running" && this.recent.created.has(id))
      .filter(({ pod }) => this.watched.has("pods") || !isDerived("pods", pod))
      .map(({ id }) => ({ key: keyOfId(id), isAmbiguous: isAmbiguous(id) }));
  }

  onPoll(): void {
    const { outcome } = this;
    if (this.beforeRestart === null && this.history.at(-1)?.outcome !== outcome)
      this.history.push({ atUs: this.#world.now, outcome });
  }

  onOperation(): void {
    this.#outcome = null;
    this.lastPrinted = [];
    this.lostPods = [];
    this.activeUs = this.#world.now;
    for (const since of [this.#requests, this.errors, this.#recentUids, this.#outdated, ...Object.values(this.recent)])
      since.clear();
  }

  /** Records a fault that begins now. */
  onFault(lastsUs: Micros): void {
    this.repeatedErrors.onFault(this.#world.now + lastsUs);
    this.#staleUntilUs = Math.max(this.#staleUntilUs, this.#world.now + lastsUs + RELIST_US);
  }

  onInterruption(): void {
    this.#endedUs = this.#world.now;
  }

  /** Takes every request of the operator, with the request if it begins a watch. */
  onRequest(watch: ApiWatchRequest | null): void {
    const { now } = this.#world;
    if (this.leaseSeconds === null) this.#leadingUs = now;
    if (watch === null) return;
    const { resource, timeoutSeconds } = watch;
    const endUs = now + timeoutSeconds * 1_000_000;
    if (timeoutSeconds > 0) this.watchEndsUs.set(resource, Math.max(endUs, this.watchEndsUs.get(resource) ?? 0));
    if (this.watched.has(resource)) return;
    this.watched.add(resource);
    this.activeUs = now;
  }

  /** Records that a replica has acquired or renewed its leader election lock. */
  onLease(seconds: number): void {
    if (this.leaseSeconds === null) this.activeUs = this.#world.now;
    // Keep the longest duration, because a leader shortens its lease when it shuts down.
    this.leaseSeconds = Math.max(seconds, this.leaseSeconds ?? 0);
    this.#leadingUs = this.#world.now;
  }

  onWrite(write: Write, { request }: Call, stackKey: string | null): (response: ApiResponse) => void {
    const name = describeWrite(write);
    const nth = this.#count(write);
    const atUs = this.#world.now;
    const { revision } = this.ledger;
    const { resource } = request;
    if (isEvents(resource)) {
      this.events.push({ ...write, atUs, nth, isConditional: false, isVisible: false, stackKey });
      return () => {};
    }
    return (response) => {
      const failure = failureOf(response);
      if (failure !== null) {
        this.repeatedErrors.onRefusal(name, failure.message);
        if (failure.code !== 404 && failure.code !== 409)
          this.#onError(`${name} fails: ${failure.message}`, "reconcile");
        return;
      }
      const object = objectOf(response);
      const isChange = write.verb === "update" || write.verb === "patch";
      const isGone = object !== null && this.ledger.get(resource, write.key) === undefined;
      if (object !== null && !isGone && write.verb !== "create" && revisionOf(object) <= revision) return;
      const change =
        isChange && object !== null ? this.ledger.changeOf(resource, write.key, revisionOf(object)) : undefined;
      const isVisible = change === undefined || this.#isVisible(change);
      const isStray = write.verb === "create" && object !== null && this.#strays.has(object.metadata.uid);
      const excuse = isStray && atUs < this.#staleUntilUs && { isForStaleOwner: true as const };
      this.writes.push({ ...write, atUs, nth, isConditional: isConditional(request), isVisible, stackKey, ...excuse });
    };
  }

  /** The returned function must be called once the service has handled the call. */
  onCall(write: Write, { isSafe, isOfPod }: ServiceCall): () => void {
    const nth = this.#count(write);
    return () => {
      const isVisible = this.#takeServiceState();
      const recorded = { ...write, atUs: this.#world.now, nth, isConditional: false, isVisible, stackKey: null };
      this.calls.push({ ...recorded, isSafe, isOfPod });
      if (isVisible) this.writes.push(recorded);
    };
  }

  /** Returns the controller owner of the object that a write targets, or null if there is none. */
  ownerOf({ request }: Call): Place | null {
    const stored =
      "name" in request ? this.ledger.get(request.resource, keyFor(request.namespace, request.name)) : undefined;
    const object = stored?.object ?? ("object" in request ? request.object : null);
    const uid = object?.metadata === undefined ? undefined : controllerOf(object)?.uid;
    return uid === undefined ? null : (this.ledger.byUid(uid) ?? null);
  }

  /** Returns the ordinal of a request among the same ones since the user's last operation. */
  #count(write: Write): number {
    const name = describeWrite(write);
    const nth = (this.#requests.get(name) ?? 0) + 1;
    this.#requests.set(name, nth);
    return nth;
  }

  /** Records the present state of the other services, and returns whether a compared field has changed. */
  #takeServiceState(): boolean {
    const { snapshot, connections } = this.#services;
    const before = this.#state;
    if (snapshot === before.snapshot) return false;
    this.#state = { snapshot, content: contentOfState(snapshot, { ignores: this.#ignored(STATE, ""), connections }) };
    if (isSameContent(before.content, this.#state.content)) return false;
    this.#outcome = null;
    this.activeUs = this.#world.now;
    return true;
  }

  #onChange(change: Change): void {
    const { resource, before, after } = change;
    const object = (after ?? before)!;
    if (resource === "nodes" && before !== null && isReady(before))
      this.hasNodeFailed ||= after === null ? !this.#addedNodes.includes(object.metadata.name) : !isReady(after);
    if ((resource === "jobs" || resource === "pods") && !isDerived(resource, object)) this.#onExecution(change);
    if (before !== null && !isDeleting(before) && (after === null || isDeleting(after)))
      this.#onDeletion(resource, before);
    if (!this.#isVisible(change)) return;
    this.#outcome = null;
    this.activeUs = change.atUs;
    if (after !== null && isDeleting(after)) this.recent.terminating.add(resource);
    const delayUs =
      resource === "pods" && after !== null && !isDeleting(after) && !isReady(after) ? probeDelayUs(after as Pod) : 0;
    if (delayUs > 0) this.probedUs = Math.max(this.probedUs, change.atUs + delayUs);
    const id = idOf(resource, object);
    if (before !== null && after !== null) {
      if (startsRollout(before, after, this.#ignored(resource, object.metadata.name))) this.#rolledOut.add(id);
      return;
    }
    this.recent[before === null ? "created" : "deleted"].add(id);
    if (before === null) this.#recentUids.add(object.metadata.uid);
    else if (!this.#recentUids.has(object.metadata.uid)) this.#outdated.add(id);
    if (before === null && id.endsWith("*"))
      this.generatedKeys.set(id, [...(this.generatedKeys.get(id) ?? []), keyOf(object)].slice(-GENERATED_KEYS_MAX));
    if (before === null && this.#hasOnlyLostOwners(object)) this.#strays.add(object.metadata.uid);
    if (isDerived(resource, object) || this.#strays.has(object.metadata.uid)) return;
    const counts = before === null ? this.#created : this.#deleted;
    counts.set(id, (counts.get(id) ?? 0) + 1);
    if (before === null && counts.get(id)! > this.mostCreated[1]) this.mostCreated = [id, counts.get(id)!];
  }

  #onDeletion(resource: ResourceName, object: KubeObject): void {
    if (resource === "pods") this.lostPods.push(object);
    if ((resource !== "jobs" && resource !== "pods") || isDerived(resource, object) || !hasFinished(resource, object))
      return;
    const id = idOf(resource, object);
    this.deletedWhenFinished.set(id, [...(this.deletedWhenFinished.get(id) ?? []), this.#contentOf(resource, object)]);
  }

  #onExecution({ resource, before, after, atUs }: Change): void {
    if (after === null) return;
    if (before === null) this.#createdUs.set(after.metadata.uid, atUs);
    else if (hasFinished(resource, after) && !hasFinished(resource, before))
      this.finished.set(idOf(resource, after), {
        createdUs: this.#createdUs.get(after.metadata.uid)!,
        finishedUs: atUs,
      });
  }

  /**
   * Whether an object has owners and all of them are gone. That is not the operator's fault: any cache may show an
   * owner for a moment after its deletion.
   */
  #hasOnlyLostOwners({ metadata: { ownerReferences: owners = [] } }: KubeObject): boolean {
    return (
      owners.length > 0 && owners.every(({ uid }) => this.#strays.has(uid) || this.ledger.byUid(uid) === undefined)
    );
  }

  #isVisible({ resource, before, after }: Change): boolean {
    const object = (after ?? before)!;
    if (isBookkeeping(resource, object) || this.#ignored(resource, object.metadata.name)("")) return false;
    return (
      before === null ||
      after === null ||
      !isSameContent(this.#contentOf(resource, before), this.#contentOf(resource, after))
    );
  }

  #contentOf(resource: ResourceName, object: KubeObject): Content {
    const ignores = () => this.#ignored(resource, object.metadata.name);
    return this.#contents.getOrInsertComputed(object, () => contentOf(resource, object, ignores()));
  }

  #onOutput({ id, state }: ProcessView<OperatorTypes>): void {
    if (!isProgram(state)) return;
    const { printed, exitCode } = state;
    if (printed.length > 0) this.lastPrinted = printed;
    const panic = panicIn(printed, exitCode !== null);
    if (panic !== null) this.panic ??= { explanation: `${id}: ${panic}`, evidence: evidenceOfPanic(printed) };
    for (const { text, mayBeOfReconcile } of errorsIn(printed)) {
      this.#onError(text, mayBeOfReconcile ? "reconcile" : "other");
      if (mayBeOfReconcile) this.repeatedErrors.onLogged(text, this.#world.now);
    }
    // Record each exit only once: a program that has exited keeps its exit code, but loses its last lines at the next
    // input.
    if (exitCode === null || state.restarts === this.#restarts.get(id)) return;
    this.#restarts.set(id, state.restarts);
    this.onInterruption();
    this.#onError(`exits with code ${exitCode}${printed.length === 0 ? "" : `: ${exitMessageOf(printed)}`}`, "exit");
  }

  #onError(text: string, kind: RecordedError["kind"]): void {
    if (kind !== "other") this.denials.onFailure(text);
    const cause = kind === "exit" ? kind : normalizeMessage(text);
    this.errors.set(cause, { text, kind, atUs: this.#world.now, count: (this.errors.get(cause)?.count ?? 0) + 1 });
  }

  #onAnswer(id: RequestId, response: KubectlResponse): void {
    const { now } = this.#world;
    this.activeUs = now;
    if (id === FIRST_OBJECTS) this.denials.onInstalled(now);
    this.answers.set(id, response);
  }
}

function readerOf(ledger: ClusterLedger): ObjectReader {
  return {
    get: (resource, namespace, name) => ledger.get(resource, keyFor(namespace, name))?.object ?? null,
    list: (resource, namespace) =>
      Array.from(ledger.all(resource).values(), ({ object }) => object).filter(
        ({ metadata }) => namespace === "" || metadata.namespace === namespace,
      ),
  };
}

function hasFinished(resource: ResourceName, object: KubeObject): boolean {
  return resource === "jobs" ? isFinished(object as Job) : isPodTerminal(object as Pod);
}

function isReady(nodeOrPod: KubeObject): boolean {
  return isConditionTrue((nodeOrPod as Node).status?.conditions, "Ready");
}
