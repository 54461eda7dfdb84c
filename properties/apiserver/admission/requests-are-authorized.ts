import { resourceNamed } from "../../../models/machinery/resources.ts";
import { impersonatedUserOf } from "../../../models/machinery/users.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { isForNodes, lackOf } from "./rbac.ts";
import { type Check, checkedBy } from "./writes.ts";

export const AUTHORIZATION: Check = {
  refusal: /User "[^"]*" cannot \w+ resource/,
  violationOf({ request, user }, known) {
    // Roles say nothing about kubectl's own user.
    if (impersonatedUserOf(request) === undefined) return undefined;
    const { verb, subresource, name } = request;
    const { group, namespaced } = resourceNamed(request.resource);
    const resource = request.resource.replace(/\..*/, "") + (subresource && `/${subresource}`);
    // The node authoriser limits most rules of a node to the objects of its pods, but not those for events.
    if (user.groups.includes("system:nodes") && isForNodes(known, { verb, group, resource, name }))
      return resource === "events" ? null : undefined;
    // The name of a new object is not known when its request is authorised.
    if (verb === "create") return lackOf(known, user, namespaced ? request.namespace : "", { verb, group, resource });
    const namespace = namespaced ? request.namespace : request.resource === "namespaces" ? name : "";
    return lackOf(known, user, namespace, { verb, group, resource, name });
  },
};

export const requestsAreAuthorized: ClusterProperty = {
  id: "apiserver/admission/requests-are-authorized",
  summary:
    "A request of `kubectl --as` is forbidden exactly if no role that is bound to its user, in its namespace or in the cluster, allows it. A node may also write the events that `system:node` allows.",
  source: "kubernetes reference, Using RBAC Authorization; pkg/apis/rbac/v1/evaluation_helpers.go",
  ...checkedBy({ ...AUTHORIZATION, isAbout: (request) => impersonatedUserOf(request) !== undefined }),
};
