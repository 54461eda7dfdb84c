/** The small worlds of the controllers of Services and of node addresses. */
import type { Node, Service } from "../../../../../models/machinery/kinds/index.ts";
import { valueAt } from "../../../../../models/machinery/meta.ts";
import type { WorldSpec } from "../types.ts";
import {
  COLLECTOR,
  create,
  creation,
  DELETE_POD,
  deletion,
  edit,
  LABELS,
  manifest,
  patch,
  pod,
  RELABEL_POD,
  remove,
  replacement,
  UNREADY_POD,
} from "./objects.ts";

const ports = [{ port: 80 }];
const service = manifest("v1", "Service", "web", { spec: { selector: LABELS, ports } });
const balanced = manifest("v1", "Service", "web", { spec: { type: "LoadBalancer", selector: LABELS, ports } });
const subsetsWith = (ip: string) => ({ subsets: [{ addresses: [{ ip }], ports }] });
const endpoints = manifest("v1", "Endpoints", "web", subsetsWith("192.0.2.1"));
const DELETE_SLICE = edit("deletes a slice", remove(["endpointslices", "*"]));
const spare = (name: string) => manifest("v1", "Node", name);

export const SERVICE_WORLDS: readonly WorldSpec[] = [
  {
    name: "endpointslice",
    controllers: ["endpointslice", COLLECTOR],
    settings: { endpointslice: { sliceChangeDelayUs: 0 } },
    properties: ["workloads/endpoints-follow-pods"],
    setup: [create(pod("a"))],
    first: [create(service)],
    edits: [DELETE_SLICE, DELETE_POD, UNREADY_POD, replacement(service)],
    searches: [
      { disturbances: 1, size: 180, findings: ["kubernetes-141592"] },
      { disturbances: 2, size: 2100, findings: ["kubernetes-141592", "slice-deleted-under-a-new-leader"] },
    ],
  },
  {
    name: "endpoints",
    controllers: ["endpoints"],
    properties: ["workloads/endpoints-objects-follow-pods"],
    related: ["network/endpoints-match-the-view"],
    setup: [create(pod("a"))],
    first: [create(service)],
    edits: [deletion(endpoints), RELABEL_POD, UNREADY_POD, deletion(service)],
    searches: [
      { disturbances: 1, size: 93 },
      { disturbances: 2, size: 440, findings: ["endpoints-gone-before-they-were-seen"] },
    ],
  },
  {
    name: "endpointslice-mirroring",
    controllers: ["endpointslice-mirroring"],
    settings: { "endpointslice-mirroring": { sliceChangeDelayUs: 0 } },
    properties: ["workloads/endpoints-are-mirrored"],
    setup: [create(manifest("v1", "Service", "web", { spec: { ports } }))],
    first: [create(endpoints)],
    edits: [DELETE_SLICE, edit("changes the address", patch(endpoints, subsetsWith("192.0.2.2"))), deletion(endpoints)],
    searches: [
      { disturbances: 1, size: 69, findings: ["kubernetes-141592"] },
      { disturbances: 2, size: 570, findings: ["kubernetes-141592"] },
    ],
  },
  {
    name: "load-balancer",
    controllers: ["service-lb-controller"],
    properties: ["workloads/deleted-objects-go"],
    related: ["network/load-balancers-follow-services"],
    first: [create(balanced)],
    edits: [deletion(balanced), edit("changes the type", patch(balanced, { spec: { type: "NodePort" } }))],
    goal(objects) {
      for (const one of objects<Service>("services")) {
        const { metadata, spec } = one;
        const isWanted = spec.type === "LoadBalancer" && metadata.deletionTimestamp === undefined;
        const traces = [
          (valueAt(one, ".status.loadBalancer.ingress") ?? []) as readonly unknown[],
          metadata.finalizers ?? [],
        ];
        if (traces.some(({ length }) => length > 0 !== isWanted))
          return `Service ${metadata.name} should have ${isWanted ? "a" : "no"} load balancer and finalizer`;
      }
      return null;
    },
    searches: [
      { disturbances: 1, size: 91 },
      { disturbances: 3, size: 1200 },
    ],
  },
  {
    name: "node-ipam",
    controllers: ["node-ipam"],
    related: ["network/node-blocks-are-disjoint"],
    first: [create(spare("spare-b"))],
    edits: [creation(spare("spare-a")), deletion(spare("spare-b"))],
    goal(objects) {
      const blocks = objects<Node>("nodes").map(({ spec }) => spec?.podCIDR);
      if (blocks.includes(undefined)) return "a node has no block of addresses";
      return new Set(blocks).size < blocks.length ? "two nodes have the same block of addresses" : null;
    },
    searches: [
      { disturbances: 1, size: 570 },
      { disturbances: 2, size: 5700 },
    ],
  },
];
