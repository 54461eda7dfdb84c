/** Taints new nodes, and limits what kubelets may change. */
import type { ApiRequest } from "../../machinery/api.ts";
import { deepEqual } from "../../machinery/equality.ts";
import type { Node, Pod } from "../../machinery/kinds/index.ts";
import { annotationOf } from "../../machinery/meta.ts";
import { forbidden } from "../../machinery/status.ts";
import { MIRROR_POD_ANNOTATION, NOT_READY_TAINT as NOT_READY } from "../../machinery/well-known.ts";
import type { AdmissionPlugin } from "../strategy.ts";
import { nodeOf } from "./authorize.ts";

/**
 * Adds the not-ready taint to a new node, so that it gets no pods until it is ready (kubernetes
 * plugin/pkg/admission/nodetaint/admission.go).
 */
export const taintNodesByCondition: AdmissionPlugin = {
  name: "TaintNodesByCondition",
  admit(_context, request, object) {
    if (request.verb !== "create" || request.resource !== "nodes" || object === null) return object;
    const node = object as Node;
    const taints = node.spec?.taints ?? [];
    if (taints.some(({ key, effect }) => key === NOT_READY && effect === "NoSchedule")) return object;
    return { ...node, spec: { ...node.spec, taints: [...taints, { key: NOT_READY, effect: "NoSchedule" }] } } as Node;
  },
};

/**
 * A kubelet may change only its own node, its own lease and the pods on its node (kubernetes
 * plugin/pkg/admission/noderestriction/admission.go).
 */
export const nodeRestriction: AdmissionPlugin = {
  name: "NodeRestriction",
  validate(context, request, object, old) {
    const node = nodeOf(context.user);
    if (node === null || request.verb === "get" || request.verb === "list") return null;
    const name = ("name" in request ? request.name : "") || (object?.metadata?.name ?? "");
    let why: string | null = null;
    if (request.resource === "pods") why = podRefusal(node, request, object as Pod | null, old as Pod | null);
    if (request.resource === "nodes") why = nodeRefusal(node, name, request, object as Node | null, old as Node | null);
    if (request.resource === "leases") why = leaseRefusal(node, name, request);
    return why === null ? null : forbidden(request.resource, name, why);
  },
};

/**
 * Returns the reason why NodeRestriction rejects a pod request from the kubelet of `node`, or null. A kubelet may only
 * create mirror pods for its node, and delete, evict or update the status of the pods on it (admitPod, admitPodCreate,
 * admitPodStatus).
 */
function podRefusal(node: string, request: ApiRequest, object: Pod | null, old: Pod | null): string | null {
  if (request.verb === "create" && request.subresource === "eviction")
    return isOn(old, node) ? null : `node "${node}" can only evict pods with spec.nodeName set to itself`;
  if (request.verb === "create") {
    if (object === null || annotationOf(object, MIRROR_POD_ANNOTATION) === null)
      return `pod does not have "${MIRROR_POD_ANNOTATION}" annotation, node "${node}" can only create mirror pods`;
    return isOn(object, node) ? null : `node "${node}" can only create pods with spec.nodeName set to itself`;
  }
  if (request.verb === "delete")
    return isOn(old, node) ? null : `node "${node}" can only delete pods with spec.nodeName set to itself`;
  if ((request.verb === "update" || request.verb === "patch") && request.subresource === "status")
    return isOn(old, node)
      ? null
      : `node "${node}" can only update pod status for pods with spec.nodeName set to itself`;
  return `unexpected operation "${request.verb.toUpperCase()}", node "${node}" can only create and delete mirror pods`;
}

/**
 * Whether a pod is bound to `node`. Also true for an unknown pod (null), because the request then fails for another
 * reason.
 */
function isOn(pod: Pod | null, node: string): boolean {
  return pod === null || pod.spec?.nodeName === node;
}

/**
 * Returns the reason why NodeRestriction rejects a Node request from the kubelet of `node`, or null. A kubelet may
 * change its own node, but not the taints of an existing one (admitNode).
 */
function nodeRefusal(node: string, name: string, request: ApiRequest, object: Node | null, old: Node | null) {
  if (name !== node) return `node "${node}" is not allowed to modify node "${name}"`;
  if (request.verb === "create" || object === null || old === null) return null;
  if (!deepEqual(object.spec?.taints ?? [], old.spec?.taints ?? []))
    return `node "${node}" is not allowed to modify taints`;
  return null;
}

/**
 * Returns the reason why NodeRestriction rejects a Lease request from the kubelet of `node`, or null. A kubelet may
 * access only the lease in `kube-node-lease` that has its node's name (admitLease).
 */
function leaseRefusal(node: string, name: string, request: ApiRequest): string | null {
  if (request.namespace !== "kube-node-lease")
    return 'can only access leases in the "kube-node-lease" system namespace';
  return name === node ? null : "can only access node lease with the same name as the requesting node";
}
