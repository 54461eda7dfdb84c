import type { Namespace } from "../../machinery/kinds/index.ts";
import { isDeleting } from "../../machinery/meta.ts";
import { forbidden, notFound } from "../../machinery/status.ts";
import type { AdmissionPlugin } from "../strategy.ts";

const IMMORTAL = ["default", "kube-system", "kube-public"];

/**
 * Refuses to create an object in a namespace that does not exist or is being deleted, and to delete a system namespace
 * (apiserver pkg/admission/plugin/namespace/lifecycle/admission.go).
 *
 * The real plugin reads a namespace from the store if its cache does not have it. In this model, the server does that
 * read before it runs admission.
 */
export const namespaceLifecycle: AdmissionPlugin = {
  name: "NamespaceLifecycle",
  validate(context, request, object) {
    if (request.verb === "delete" && request.resource === "namespaces")
      return IMMORTAL.includes(request.name)
        ? forbidden("namespaces", request.name, "this namespace may not be deleted")
        : null;
    if (request.verb !== "create" || request.namespace === "" || request.resource === "namespaces") return null;
    const name = request.namespace;
    const namespace = context.get("namespaces", "", name) as Namespace | null;
    if (namespace === null) return notFound("namespaces", name);
    if (!isDeleting(namespace) && namespace.status?.phase !== "Terminating") return null;
    return forbidden(
      request.resource,
      object?.metadata?.name ?? request.name,
      `unable to create new content in namespace ${name} because it is being terminated`,
      [
        {
          reason: "NamespaceTerminating",
          message: `namespace ${name} is being terminated`,
          field: "metadata.namespace",
        },
      ],
    );
  },
};
