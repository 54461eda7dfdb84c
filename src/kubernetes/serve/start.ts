import type { Micros } from "../../../models/kernel/index.ts";
import type { KubeObject, Node } from "../../../models/machinery/kinds/index.ts";
import { resourceAmong } from "../../../models/machinery/resources.ts";
import { wallOf } from "../../../models/machinery/time.ts";
import { NOT_READY_TAINT } from "../../../models/machinery/well-known.ts";
import { displayNameOf } from "../cluster/driver/names.ts";
import { isNodeReady } from "../cluster/driver/nodes.ts";
import { prerequisitesOf, storageClass } from "../cluster/manifests/index.ts";
import { inInstallOrder } from "../cluster/scenario/user-manifests.ts";
import { ServedCluster } from "./cluster.ts";
import { controlCrds } from "./control/definitions.ts";
import type { ServedEvent, ServedScenario } from "./suite.ts";

const STEP_US = 100_000;

/**
 * Starts a cluster, waits until its nodes are ready, and creates the objects in it. The result's `refusals` lists the
 * objects that the API server rejected.
 *
 * @param time the wall-clock time at which the cluster starts
 * @param addsStorageClass whether to add a default StorageClass if the objects have none
 */
export function startServedCluster(
  scenario: ServedScenario,
  record: (event: ServedEvent) => void,
  clockUs: () => Micros,
  time: string,
  objects: readonly KubeObject[],
  addsStorageClass = true,
): ServedCluster & { readonly refusals: readonly string[] } {
  const cluster = new ServedCluster(scenario, record, clockUs);
  const offsetUs = wallOf(time) - clockUs();
  cluster.clientsWallUs = () => clockUs() + offsetUs;
  cluster.applyEvent({ kind: "clock", time });
  // The start takes some seconds of virtual time.
  cluster.holdCalendar(true);
  while (!isReady(cluster, scenario.system)) cluster.pass(cluster.world.now + STEP_US);
  const needsClass = addsStorageClass && !objects.some(({ kind }) => kind === "StorageClass");
  const surroundings = [...prerequisitesOf(objects), ...(needsClass ? [storageClass("standard", true)] : [])];
  const unique = new Map([...surroundings, ...objects].map((object) => [identityOf(object), object]));
  cluster.hasEvents = true;
  for (const definition of controlCrds()) createObject(cluster, definition);
  const refusals = inInstallOrder([...unique.values()]).flatMap((object) => createObject(cluster, object, objects));
  return Object.assign(cluster, { refusals });
}

/** Returns whether all nodes are ready, and the API servers have created the objects that every cluster has. */
function isReady(cluster: ServedCluster, { nodes: nodesWanted, config }: ServedScenario["system"]): boolean {
  const nodes = cluster.objects<Node>("nodes");
  return (
    cluster.isReachable &&
    nodes.length >= nodesWanted &&
    // The controllers take this taint away, so they run as well.
    nodes.every((node) => isNodeReady(node) && !node.spec?.taints?.some(({ key }) => key === NOT_READY_TAINT)) &&
    cluster.objects("namespaces").some(({ metadata }) => metadata.name === "default") &&
    (config.apiServer.defaultObjects === undefined || cluster.objects("services").length > 0)
  );
}

function identityOf({ apiVersion, kind, metadata: { namespace = "", name } }: KubeObject): string {
  return `${apiVersion} ${kind} ${namespace}/${name}`;
}

/**
 * Creates an object, whose CustomResourceDefinition may be among `others`. Returns the reason if the API server rejects
 * it, and otherwise an empty list.
 */
function createObject(
  cluster: ServedCluster,
  object: KubeObject,
  others: readonly KubeObject[] = [],
): readonly string[] {
  const { namespace = "" } = object.metadata;
  const at = { resource: resourceAmong(object, others), namespace, name: "", subresource: "", dryRun: false } as const;
  const answer = cluster.ask({ verb: "create", ...at, object });
  if (answer.kind !== "status" || answer.status.reason === "AlreadyExists") return [];
  return [`${displayNameOf(object)}: ${answer.status.message}`];
}
