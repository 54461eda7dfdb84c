import type { ObjectName } from "../../../../models/kubectl/types.ts";
import { findCondition } from "../../../../models/machinery/conditions.ts";
import type {
  ControllerRevision,
  DaemonSet,
  Deployment,
  KubeObject,
  ReplicaSet,
  StatefulSet,
} from "../../../../models/machinery/kinds/index.ts";
import { isControlledBy } from "../../../../models/machinery/meta.ts";
import { CHANGE_CAUSE_ANNOTATION } from "../../../../models/machinery/well-known.ts";
import type { KubectlCommand } from "../system/requests.ts";
import { alignColumns } from "./align.ts";
import { revisionOf } from "./describe/workloads.ts";
import { kindName, nameOf, selectObject } from "./resources.ts";
import { CommandError, type CommandResult, type OutputStream, type ParsedCommand } from "./types.ts";

const KINDS = ["Deployment", "StatefulSet", "DaemonSet"];
/** The subcommands, each with the word that reports its success. */
const VERBS = {
  status: "",
  history: "",
  restart: "restarted",
  undo: "rolled back",
  pause: "paused",
  resume: "resumed",
};

/** kubectl rollout status, history, restart, undo, pause and resume. */
export function kubectlRollout(given: ParsedCommand): CommandResult {
  const [what = "", ...words] = given.words;
  if (!Object.hasOwn(VERBS, what)) throw new CommandError(`error: expected rollout ${Object.keys(VERBS).join(", ")}`);
  const { resource, object } = selectObject(given, words);
  if (!KINDS.includes(object.kind))
    throw new CommandError(`error: no rollout has been implemented for "${kindName(resource)}"`);
  const about = nameOf(resource, object);
  if (what === "status") return { kind: "follows", following: statusOf(about) };
  if (what === "history") return { kind: "printed", text: historyOf(given, object) };
  const toRevision = given.flags.whole("to-revision") ?? 0;
  const command: KubectlCommand =
    what === "restart"
      ? { kind: "rolloutRestart", ...about }
      : what === "undo"
        ? { kind: "rolloutUndo", ...about, toRevision }
        : { kind: "rolloutPause", ...about, paused: what === "pause" };
  const says = () => `${kindName(resource)}/${about.name} ${VERBS[what as keyof typeof VERBS]}`;
  return { kind: "steps", text: "", steps: [{ command, about, says }] };
}

/**
 * Implements `kubectl rollout status`: reports the rollout's progress until it has finished (kubectl
 * pkg/polymorphichelpers/rollout_status.go).
 */
function statusOf({ resource, namespace, name }: ObjectName): OutputStream {
  let last = "";
  return {
    look(view) {
      const object = view
        .objects(resource)
        .find(({ metadata }) => metadata.name === name && (metadata.namespace ?? "default") === namespace);
      if (object === undefined) return { text: `error: ${resource} "${name}" is gone`, hasEnded: true };
      const { text, hasEnded } = progressOf(object);
      const isNew = text !== last;
      last = text;
      return { text: isNew ? text : "", hasEnded };
    },
  };
}

const goesOn = (text: string) => ({ text, hasEnded: false });
const ends = (text: string) => ({ text, hasEnded: true });

function progressOf(object: KubeObject) {
  if (object.kind === "Deployment") return progressOfDeployment(object as Deployment);
  if (object.kind === "DaemonSet") return progressOfDaemonSet(object as DaemonSet);
  return progressOfStatefulSet(object as StatefulSet);
}

function progressOfDeployment({ metadata: { name, generation = 0 }, spec, status }: Deployment) {
  if (generation > (status?.observedGeneration ?? 0))
    return goesOn("Waiting for deployment spec update to be observed...");
  if (findCondition(status?.conditions, "Progressing")?.reason === "ProgressDeadlineExceeded")
    return ends(`error: deployment "${name}" exceeded its progress deadline`);
  const { updatedReplicas = 0, replicas = 0, availableReplicas = 0 } = status ?? {};
  const waiting = `Waiting for deployment "${name}" rollout to finish:`;
  const wanted = spec.replicas ?? 1;
  if (updatedReplicas < wanted)
    return goesOn(`${waiting} ${updatedReplicas} out of ${wanted} new replicas have been updated...`);
  if (replicas > updatedReplicas)
    return goesOn(`${waiting} ${replicas - updatedReplicas} old replicas are pending termination...`);
  if (availableReplicas < updatedReplicas)
    return goesOn(`${waiting} ${availableReplicas} of ${updatedReplicas} updated replicas are available...`);
  return ends(`deployment "${name}" successfully rolled out`);
}

function progressOfDaemonSet({ metadata: { name, generation = 0 }, status }: DaemonSet) {
  if (generation > (status?.observedGeneration ?? 0))
    return goesOn("Waiting for daemon set spec update to be observed...");
  const { updatedNumberScheduled = 0, desiredNumberScheduled: wanted = 0, numberAvailable = 0 } = status ?? {};
  const waiting = `Waiting for daemon set "${name}" rollout to finish:`;
  if (updatedNumberScheduled < wanted)
    return goesOn(`${waiting} ${updatedNumberScheduled} out of ${wanted} new pods have been updated...`);
  if (numberAvailable < wanted)
    return goesOn(`${waiting} ${numberAvailable} of ${wanted} updated pods are available...`);
  return ends(`daemon set "${name}" successfully rolled out`);
}

function progressOfStatefulSet({ metadata: { generation = 0 }, spec, status }: StatefulSet) {
  if (generation > (status?.observedGeneration ?? 0))
    return goesOn("Waiting for statefulset spec update to be observed...");
  const { readyReplicas = 0, updatedReplicas = 0, updateRevision, currentRevision, currentReplicas = 0 } = status ?? {};
  const wanted = spec.replicas ?? 1;
  if (readyReplicas < wanted) return goesOn(`Waiting for ${wanted - readyReplicas} pods to be ready...`);
  if (updateRevision !== currentRevision)
    return goesOn(
      `waiting for statefulset rolling update to complete ${updatedReplicas} pods at revision ${updateRevision}...`,
    );
  return ends(`statefulset rolling update complete ${currentReplicas} pods at revision ${currentRevision}...`);
}

function historyOf({ view }: ParsedCommand, object: KubeObject): string {
  const revisions =
    object.kind === "Deployment"
      ? view
          .objects<ReplicaSet>("replicasets")
          .filter((set) => isControlledBy(set, object))
          .map((set) => ({ number: revisionOf(set), metadata: set.metadata }))
      : view
          .objects<ControllerRevision>("controllerrevisions")
          .filter((one) => isControlledBy(one, object))
          .map(({ revision, metadata }) => ({ number: revision, metadata }));
  const rows = revisions
    .toSorted((a, b) => a.number - b.number)
    .map(({ number, metadata }) => `${number}\t${metadata.annotations?.[CHANGE_CAUSE_ANNOTATION] ?? "<none>"}`);
  const title = `${kindName({ kind: object.kind, group: "apps" })}/${object.metadata.name} `;
  return `${title}\n${alignColumns(["REVISION\tCHANGE-CAUSE", ...rows], { cellMin: 0, padding: 2 })}`;
}
