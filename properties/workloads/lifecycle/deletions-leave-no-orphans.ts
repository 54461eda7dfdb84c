import type { ApiRequest } from "../../../models/machinery/api.ts";
import { keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { CONTROLLER_NAMES } from "../../cluster/components.ts";
import { orphansByDefault } from "../../cluster/objects.ts";
import { eachSession } from "../../controllers/leaders.ts";
import { GARBAGE_COLLECTOR } from "./owners.ts";

/**
 * Checks that no controller orphans the dependents of an object that it deletes, because nothing would ever remove
 * them. Only a user may choose to keep dependents, so the finalizer `orphan` on the object is not the controller's
 * fault. The garbage collector passes that choice on, and `collection-follows-policy` checks its policies.
 */
export const deletionsLeaveNoOrphans: ClusterProperty = {
  id: "workloads/lifecycle/deletions-leave-no-orphans",
  kind: "always",
  components: CONTROLLER_NAMES,
  summary:
    "A controller never deletes an object with the propagation policy Orphan, whether it names that policy or gets it as the resource's default.",
  source: "kubernetes concepts, Garbage Collection: cascading deletion; kubernetes#71801",
  monitor: eachSession((session) => {
    for (const controller of session.controllerNames)
      if (controller !== GARBAGE_COLLECTOR)
        session.checkRequests(controller, (request) => orphaning(controller, request));
  }),
};

/** Describes how a request orphans dependents, or returns null if it does not. */
function orphaning(controller: string, request: ApiRequest): string | null {
  if (request.verb !== "delete" && request.verb !== "deletecollection") return null;
  const { resource } = request;
  const policy = request.options.propagationPolicy;
  if (policy === undefined ? !orphansByDefault(resource) : policy !== "Orphan") return null;
  const target = request.verb === "delete" ? `${resource} ${keyOfRequest(request)}` : `a collection of ${resource}`;
  const how = policy === undefined ? `no propagation policy, and the default for ${resource} is` : "the policy";
  return `orphans dependents: its ${controller} controller deletes ${target} with ${how} Orphan`;
}
