import type { ClusterTypes } from "../../../../models/cluster/types.ts";
import { unreachable } from "../../../../models/kernel/index.ts";
import type { Command } from "../../../../models/kubectl/index.ts";
import type { ApiRequest, ApiWatchRequest } from "../../../../models/machinery/api.ts";
import type { DeleteOptions, Json, KubeObject, Taint } from "../../../../models/machinery/kinds/index.ts";
import { requestId } from "../../../engine/harness/run/run.ts";
import type { World } from "../../../engine/simulator/world.ts";
import { msToUs } from "../../../raft-suites/members/raft-config.ts";
import type { ClusterOperation, OperationSchema } from "../scenario/operations.ts";
import type { ManifestSpec } from "../scenario/schema.ts";
import { resolveLookups } from "./lookups.ts";
import { KUBECTL } from "./process-ids.ts";

/** A command for kubectl: an operation of a scenario, such as `{ kind: "scale", … }`, without its time. */
export type KubectlCommand = Timeless<typeof OperationSchema.Encoded>;

type Timeless<Operation> = Operation extends unknown ? Omit<Operation, "atMs" | "on"> : never;

/**
 * Carries out one operation of a scenario by sending the corresponding command to the simulated kubectl. `index` is the
 * operation's position in the scenario's workload.
 */
export function performOperation(world: World<ClusterTypes>, operation: ClusterOperation, index: number): void {
  const { session } = operation;
  const command = commandOf(resolveLookups(operation, world.processes));
  world.request(KUBECTL, requestId(index, 0), { session, command });
  if (operation.kind !== "rewrite") return;
  for (let number = 1; number < operation.count; number++)
    world.schedule(world.now + msToUs(number * operation.everyMs), () =>
      world.request(KUBECTL, requestId(index, number), {
        session,
        command: { ...command, ...rewriteMark(index, number) } as Command,
      }),
    );
}

/** The kubectl command for an operation. */
export function commandOf(operation: ClusterOperation): Command {
  switch (operation.kind) {
    case "apply":
      return { kind: "apply", objects: operation.objects.map(asKubeObject) };
    case "create":
      return {
        kind: "create",
        objects: operation.objects.map(asKubeObject),
        ...(operation.dryRun && { dryRun: true }),
        ...(operation.as && { as: operation.as }),
      };
    case "replace":
      return { kind: "replace", object: asKubeObject(operation.object) };
    case "scale":
      return { kind: "scale", ...nameOf(operation), replicas: operation.replicas };
    case "setImage":
      return { kind: "setImage", ...nameOf(operation), container: operation.container, image: operation.image };
    case "rolloutUndo":
      return { kind: "rolloutUndo", ...nameOf(operation), toRevision: operation.toRevision };
    case "rolloutRestart":
      return { kind: "rolloutRestart", ...nameOf(operation) };
    case "rolloutPause":
      return { kind: "rolloutPause", ...nameOf(operation), paused: operation.paused };
    case "delete":
      return { kind: "delete", ...nameOf(operation), options: deleteOptionsOf(operation), wait: operation.wait };
    case "cordon":
    case "uncordon":
      return { kind: "cordon", node: operation.node, unschedulable: operation.kind === "cordon" };
    case "drain": {
      const { node, gracePeriodSeconds, timeoutMs } = operation;
      return { kind: "drain", node, gracePeriodSeconds, timeoutUs: msToUs(timeoutMs) };
    }
    case "taint":
      return taintOf(operation);
    case "label":
    case "annotate":
      return { kind: operation.kind, ...nameOf(operation), values: operation.values };
    case "patch": {
      const { type, patch, subresource, dryRun, as } = operation;
      const options = { ...(subresource && { subresource }), ...(dryRun && { dryRun }), ...(as && { as }) };
      return { kind: "patch", ...nameOf(operation), type, patch: patch as Json, ...options };
    }
    case "get": {
      const { resource, namespace, labelSelector, fieldSelector, chunkSize } = operation;
      return { kind: "get", resource, namespace, labelSelector, fieldSelector, chunkSize };
    }
    case "raw":
      return { kind: "raw", request: requestOf(operation) };
    case "rewrite":
      return { kind: "rewrite", ...nameOf(operation), ...rewriteMark(0, 0) };
    default:
      return unreachable(operation);
  }
}

const SELECTION = { labelSelector: "", fieldSelector: "" };
const WRITE = { name: "", subresource: "", dryRun: false };

/** The parameters of each verb that an operation may leave out. */
const REQUEST_DEFAULTS = {
  get: { name: "", subresource: "", resourceVersion: "" },
  list: { ...SELECTION, resourceVersion: "", resourceVersionMatch: "", limit: 0, continue: "" },
  watch: { ...SELECTION, resourceVersion: "", allowWatchBookmarks: false, timeoutSeconds: 0 },
  create: WRITE,
  update: WRITE,
  patch: { ...WRITE, type: "merge", patch: {} },
  delete: { name: "", options: {} },
  deletecollection: { ...SELECTION, options: {} },
};

export function requestOf(operation: Extract<ClusterOperation, { kind: "raw" }>): ApiRequest | ApiWatchRequest {
  const { kind: _kind, atMs: _atMs, on: _on, session: _session, ...given } = operation;
  return { ...REQUEST_DEFAULTS[given.verb], ...given } as ApiRequest | ApiWatchRequest;
}

function nameOf({ resource, namespace, name }: { resource: string; namespace: string; name: string }) {
  return { resource, namespace, name };
}

function rewriteMark(index: number, number: number) {
  return { annotations: { "seatrial.io/rewrite": `${index}.${number}` } };
}

function deleteOptionsOf({
  propagation,
  gracePeriodSeconds,
}: Extract<ClusterOperation, { kind: "delete" }>): DeleteOptions {
  return {
    ...(propagation === undefined ? {} : { propagationPolicy: propagation }),
    ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
  };
}

function taintOf({ node, key, value, effect, remove }: Extract<ClusterOperation, { kind: "taint" }>): Command {
  if (remove) return { kind: "taint", node, add: [], remove: [{ key, effect }] };
  const taint: Taint = value === "" ? { key, effect } : { key, value, effect };
  return { kind: "taint", node, add: [taint], remove: [] };
}

/**
 * Casts a manifest to a KubeObject. The cast is safe because manifests are validated when a scenario is loaded or
 * generated.
 */
export function asKubeObject(manifest: ManifestSpec): KubeObject {
  return manifest as unknown as KubeObject;
}
