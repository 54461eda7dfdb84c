/**
 * Checks that a user who refers to parameters in a policy or a binding may read them, because a policy can reveal its
 * parameters in messages (kubernetes pkg/registry/admissionregistration/…/authz.go).
 */
import type { Status } from "../../../machinery/api.ts";
import { deepEqual } from "../../../machinery/equality.ts";
import { parseApiVersion } from "../../../machinery/resources.ts";
import { invalid } from "../../../machinery/status.ts";
import { userInfoOf } from "../../../machinery/users.ts";
import { decideAccess } from "../../authorization/authorizer.ts";
import { forbidden } from "../../kinds/fields.ts";
import type { AdmissionContext } from "../../strategy.ts";
import { paramResourceOf } from "./bindings.ts";
import { type Change, type Policy, type PolicyBinding, REGISTERED } from "./types.ts";

/**
 * Returns an error status if the user writes an admission policy or a binding that refers to parameter objects which
 * the user may not read. Otherwise returns null.
 */
export function paramRefusal(context: AdmissionContext, { request, object, old }: Change): Status | null {
  const [spec, before] = [object, old].map((one) => (one as (Policy & PolicyBinding) | null)?.spec);
  if (object === null || spec === undefined) return null;
  const { paramKind, paramRef, policyName } = spec;
  const isSame = deepEqual(
    [paramKind, paramRef, policyName],
    [before?.paramKind, before?.paramRef, before?.policyName],
  );
  if (isSame || (paramKind ?? paramRef) === undefined) return null;
  const { policies } = REGISTERED[request.resource.startsWith("mutating") ? "mutating" : "validating"];
  const policy = (paramRef === undefined ? object : context.get(policies, "", policyName)) as Policy | null;
  const kind = policy?.spec.paramKind;
  // If the resource is not known, the user must be able to read all that it may turn out to be.
  const group = kind === undefined ? "*" : parseApiVersion(kind.apiVersion).group;
  const resource = (policy && paramResourceOf(context, policy))?.name.split(".")[0] ?? "*";
  const { name = "", namespace = "" } = paramRef ?? { name: "*", namespace: "*" };
  const verb = name === "" ? "list" : "get";
  const user = userInfoOf(context.user, request);
  if (decideAccess(context, user, { verb, group, resource, namespace, name }).allowed) return null;
  const all = `all objects of the referenced paramKind (kind=${kind?.kind}, apiVersion=${kind?.apiVersion})`;
  const error =
    paramRef === undefined
      ? forbidden("spec.paramKind", `user ${user.username} must have "get" permission on ${all}`)
      : forbidden(
          "spec.paramRef",
          `user ${user.username} does not have "${verb}" permission on the object referenced by paramRef`,
        );
  return invalid(request.resource, object.kind, object.metadata.name, [error]);
}
