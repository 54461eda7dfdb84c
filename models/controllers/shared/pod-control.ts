import type { ApiRequest } from "../../machinery/api.ts";
import { createRequest, deleteRequest } from "../../machinery/client/requests.ts";
import type { KubeObject, Pod, PodTemplateSpec } from "../../machinery/kinds/index.ts";
import { controllerReference } from "../../machinery/meta.ts";

/**
 * Creates a pod from a template, with the owner as its controller (kubernetes pkg/controller/controller_utils.go,
 * GetPodFromTemplate).
 */
export function podFromTemplate(template: PodTemplateSpec, owner: KubeObject): Pod {
  const { labels, annotations, finalizers } = template.metadata ?? {};
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name: "",
      generateName: podPrefix(owner.metadata.name),
      ...namespaceOf(owner),
      ...(labels === undefined ? {} : { labels }),
      ...(annotations === undefined ? {} : { annotations }),
      ...(finalizers === undefined ? {} : { finalizers }),
      ownerReferences: [controllerReference(owner)],
    },
    spec: template.spec,
  };
}

/**
 * Returns the generateName prefix for an owner's pods: its name plus a dash, or the name alone if the dash would make
 * it too long (controller_utils.go, getPodsPrefix).
 */
function podPrefix(name: string): string {
  const prefix = `${name}-`;
  return prefix.length > 253 ? name : prefix;
}

export function namespaceOf(object: KubeObject): { readonly namespace?: string } {
  const { namespace } = object.metadata;
  return namespace === undefined ? {} : { namespace };
}

export function createPod(pod: Pod): ApiRequest {
  return createRequest(pod, pod.metadata.namespace ?? "");
}

/**
 * Deletes a pod by its name alone, without a precondition on its UID (controller_utils.go, RealPodControl.DeletePod:
 * "DeletePod deletes the pod identified by podID").
 */
export function deletePod(pod: Pod): ApiRequest {
  return deleteRequest("pods", pod.metadata.namespace ?? "", pod.metadata.name);
}
