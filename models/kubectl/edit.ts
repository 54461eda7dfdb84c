import { unreachable } from "../kernel/index.ts";
import type { ApiRequest } from "../machinery/api.ts";
import { deleteRequest, getRequest, patchRequest, updateRequest } from "../machinery/client/requests.ts";
import { deepEqual } from "../machinery/equality.ts";
import type { Container, Deployment, Json, KubeObject, Node, Taint } from "../machinery/kinds/index.ts";
import { withMeta } from "../machinery/meta.ts";
import { resourceOfKind } from "../machinery/resources.ts";
import { failureOf, isConflict, isNotFound, objectOf } from "../machinery/status.ts";
import { timeOf } from "../machinery/time.ts";
import { impersonating } from "../machinery/users.ts";
import { RESTARTED_AT_ANNOTATION } from "../machinery/well-known.ts";
import { inNamespace } from "./apply.ts";
import { cordonRequest } from "./drain.ts";
import { note } from "./notes.ts";
import { ask, type CommandRules, DONE, finished, type Outcome } from "./outcome.ts";
import type { KubectlTurn } from "./turn.ts";
import type { Command, ObjectName } from "./types.ts";

type Of<K extends Command["kind"]> = Extract<Command, { readonly kind: K }>;

/** Commands that need a single request. */
type Single = Of<"scale" | "rolloutRestart" | "rolloutPause" | "cordon" | "label" | "annotate" | "patch">;

export const single: CommandRules<Single> = {
  begin: (command, turn) => ask(singleRequest(command, turn), { kind: "writing" }),
  // A patch without a resourceVersion conflicts only if others write all the time (apiserver handlers/patch.go).
  answered: (_, __, response) => (isConflict(response) ? { kind: "again", note: note.conflict } : finished(response)),
};

function singleRequest(command: Single, { wall }: KubectlTurn): ApiRequest {
  switch (command.kind) {
    case "scale": {
      const { resource, namespace, name, replicas } = command;
      // Like kubectl pkg/scale/scale.go, ScaleSimple without preconditions.
      return patchRequest(resource, namespace, name, { spec: { replicas } }, { subresource: "scale" });
    }
    case "rolloutRestart":
      return strategic(command, {
        spec: { template: { metadata: { annotations: { [RESTARTED_AT_ANNOTATION]: timeOf(wall) } } } },
      });
    case "rolloutPause":
      return strategic(command, { spec: { paused: command.paused ? true : null } });
    case "cordon":
      return cordonRequest(command.node, command.unschedulable);
    case "label":
      return strategic(command, { metadata: { labels: command.values } });
    case "annotate":
      return strategic(command, { metadata: { annotations: command.values } });
    case "patch": {
      const { resource, namespace, name, patch, type, subresource = "", dryRun = false } = command;
      return impersonating(command.as, {
        ...patchRequest(resource, namespace, name, patch, { type, subresource }),
        dryRun,
      });
    }
    default:
      return unreachable(command);
  }
}

/** Commands that read the object and write it back. */
type ReadWrite = Of<"setImage" | "taint" | "replace" | "rewrite">;

export const readWrite: CommandRules<ReadWrite> = {
  begin: read,
  answered(command, { stage }, response, turn) {
    if (stage.kind === "reading") {
      const object = objectOf<KubeObject>(response);
      if (object === null) return finished(response);
      const request = writeRequest(command, object);
      return request === null ? DONE : ask(request, { kind: "writing" });
    }
    if (!isConflict(response)) return finished(response);
    turn.note(note.conflict);
    return read(command);
  },
};

function read(command: ReadWrite): Outcome {
  switch (command.kind) {
    case "taint":
      return ask(getRequest("nodes", "", command.node), { kind: "reading" });
    case "replace": {
      const { apiVersion, kind, metadata } = inNamespace(command.object);
      const { name: resource } = resourceOfKind(apiVersion, kind);
      return ask(getRequest(resource, metadata.namespace ?? "", metadata.name), { kind: "reading" });
    }
    default:
      return ask(getRequest(command.resource, command.namespace, command.name), { kind: "reading" });
  }
}

/** Returns the request that changes the object, or null if there is nothing to change. */
function writeRequest(command: ReadWrite, object: KubeObject): ApiRequest | null {
  const { resourceVersion = "" } = object.metadata;
  switch (command.kind) {
    case "setImage": {
      const containers = imagesOf(object, command.container, command.image);
      if (containers.length === 0) return null;
      const pod = { containers };
      return strategic(command, { spec: command.resource === "pods" ? pod : { template: { spec: pod } } });
    }
    case "taint": {
      const before = (object as Node).spec?.taints ?? [];
      const taints = withTaints(before, command);
      if (deepEqual(before, taints)) return null;
      // kubectl sends no resourceVersion here, and may overwrite changes of others.
      return patchRequest("nodes", "", command.node, {
        metadata: { resourceVersion },
        spec: { taints: taints as unknown as Json },
      });
    }
    case "replace":
      return updateRequest(withMeta(inNamespace(command.object), { resourceVersion }));
    case "rewrite": {
      const annotations = { ...object.metadata.annotations, ...command.annotations };
      return updateRequest(withMeta(object, { annotations }));
    }
    default:
      return unreachable(command);
  }
}

function imagesOf(object: KubeObject, container: string, image: string): { name: string; image: string }[] {
  const spec = (object as Deployment).spec as unknown as {
    readonly containers?: readonly Container[];
    readonly template?: Deployment["spec"]["template"];
  };
  const containers = spec.containers ?? spec.template?.spec.containers ?? [];
  return containers.filter(({ name }) => container === "*" || name === container).map(({ name }) => ({ name, image }));
}

/**
 * Returns a node's taints after the command has added and removed its taints. A new taint replaces the one with the
 * same key and effect (kubectl pkg/cmd/taint/utils.go).
 */
function withTaints(before: readonly Taint[], { add, remove }: Of<"taint">): readonly Taint[] {
  const kept = before.filter(
    ({ key, effect }) =>
      !remove.some((gone) => gone.key === key && (gone.effect === "" || gone.effect === effect)) &&
      !add.some((taint) => taint.key === key && taint.effect === effect),
  );
  return [...kept, ...add];
}

/** `kubectl delete`. With `wait`, it polls until the object with that UID is gone. */
export const remove: CommandRules<Of<"delete">> = {
  begin({ resource, namespace, name, options }) {
    // The server would leave the pods of these two kinds. For all others, its default is that of kubectl.
    const orphansByDefault = resource === "jobs" || resource === "replicationcontrollers";
    const sent = orphansByDefault ? { propagationPolicy: "Background" as const, ...options } : options;
    return ask(deleteRequest(resource, namespace, name, sent), { kind: "writing" });
  },
  answered(command, { stage }, response, turn) {
    if (isNotFound(response)) return gone(turn);
    if (failureOf(response) !== null) return finished(response);
    const object = objectOf<KubeObject>(response);
    if (!command.wait || object === null) return DONE;
    const uid = object.metadata.uid ?? "";
    if (stage.kind === "gone" && uid !== stage.uid) return gone(turn);
    const { resource, namespace, name } = command;
    return ask(getRequest(resource, namespace, name), { kind: "gone", uid }, turn.config.drainPollUs);
  },
};

function gone(turn: KubectlTurn): Outcome {
  turn.note(note.deleted);
  return DONE;
}

function strategic({ resource, namespace, name }: ObjectName, patch: Json): ApiRequest {
  return patchRequest(resource, namespace, name, patch, { type: "strategic" });
}
