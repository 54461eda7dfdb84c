import { createRequest } from "../../../models/machinery/client/requests.ts";
import { failureOf } from "../../../models/machinery/status.ts";
import {
  ARCH_LABEL,
  DEFAULT_STORAGE_CLASS_ANNOTATION,
  HOSTNAME_LABEL,
  OS_LABEL,
  ZONE_LABEL,
} from "../../../models/machinery/well-known.ts";
import { printable } from "../../engine/narration/text.ts";
import { objectsOf, type Store, write } from "../suites/small-worlds/api.ts";
import { registeredNode } from "../suites/small-worlds/nodes.ts";
import type { ApiServer } from "./api-server.ts";
import { creationOf } from "./client.ts";
import { recountQuotas } from "./quotas.ts";
import type { Resources } from "./resources.ts";
import type { Manifest, ReconcilerSimulation } from "./types.ts";

const ZONES = 3;

const DEFAULT_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "standard", annotations: { [DEFAULT_STORAGE_CLASS_ANNOTATION]: "true" } },
  provisioner: "csi.example.com",
  allowVolumeExpansion: true,
};

/** Adds the labels that a kubelet and a cloud provider give a node. */
function withNodeLabels<T extends Manifest>(node: T, zone: number): T {
  const labels = {
    [HOSTNAME_LABEL]: node.metadata.name!,
    [OS_LABEL]: "linux",
    [ARCH_LABEL]: "amd64",
    [ZONE_LABEL]: `zone-${1 + (zone % ZONES)}`,
  };
  return { ...node, metadata: { ...node.metadata, labels: { ...labels, ...node.metadata.labels } } };
}

/** The kinds that other objects need, in the order of their creation. */
const FIRST_KINDS = ["CustomResourceDefinition", "Namespace"];

/**
 * Returns the store with the nodes, the objects and the samples. It also has their namespaces, and a default storage
 * class unless they bring a class.
 *
 * @throws Error if the API server refuses an object
 */
export function initialStore(api: ApiServer, resources: Resources, simulation: ReconcilerSimulation): Store {
  const { objects = [], samples, nodes = 1 } = simulation;
  const given = [
    ...objects.map((object, i) => ({ object: object as Manifest, path: `objects[${i}]` })),
    ...samples.map((object, i) => ({ object: object as Manifest, path: `samples[${i}]` })),
  ];
  const has = (kind: string, name?: string) =>
    given.some(({ object }) => object.kind === kind && (name ?? object.metadata.name) === object.metadata.name);
  let store = api.direct.initial;
  for (let i = 1; i <= nodes; i++)
    if (!has("Node", `node-${i}`)) store = api.share(write(store, withNodeLabels(registeredNode(`node-${i}`), i - 1)));
  if (!has("StorageClass")) store = api.serve(store, creationOf(resources, DEFAULT_CLASS), 0).store;
  for (const name of new Set(given.flatMap(({ object }) => object.metadata.namespace ?? [])))
    if (!has("Namespace", name))
      store = api.serve(store, createRequest({ apiVersion: "v1", kind: "Namespace", metadata: { name } }), 0).store;
  const rankOf = ({ kind }: Manifest) => (FIRST_KINDS.includes(kind) ? FIRST_KINDS.indexOf(kind) : FIRST_KINDS.length);
  for (const { object, path } of given.toSorted((a, b) => rankOf(a.object) - rankOf(b.object))) {
    try {
      const complete = object.kind === "Node" ? withNodeLabels(object, objectsOf(store, "nodes").length) : object;
      const served = api.serve(store, JSON.parse(JSON.stringify(creationOf(resources, complete))), 0);
      const failure = failureOf(served.response);
      if (failure !== null) throw new Error(`the API server refuses it: ${failure.message}`);
      // The controller of quotas has long been running, so a quota limits the objects that follow it.
      store = (recountQuotas(api, served.store, 0) ?? served).store;
    } catch (error) {
      throw new Error(printable(`${path}: ${(error as Error).message}`));
    }
  }
  return store;
}
