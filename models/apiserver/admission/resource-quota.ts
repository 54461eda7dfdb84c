/**
 * Rejects requests that would exceed a ResourceQuota (kubernetes apiserver
 * pkg/admission/plugin/resourcequota/controller.go, CheckRequest).
 */
import type { ApiRequest, ResourceName } from "../../machinery/api.ts";
import type { KubeObject, Pod, ResourceList, ResourceQuota } from "../../machinery/kinds/index.ts";
import { type Amounts, amountOf, counts, isInScope, quantityOf, usageOf } from "../../machinery/quota.ts";
import { allContainers } from "../../machinery/restarts.ts";
import { forbidden } from "../../machinery/status.ts";
import type { AdmissionPlugin } from "../strategy.ts";

export const resourceQuota: AdmissionPlugin = {
  name: "ResourceQuota",
  validate(context, request, object, old) {
    if (object === null || !(isCounted(request) || changesPodUsage(request, object, old))) return null;
    for (const quota of context.list("resourcequotas", object.metadata.namespace ?? "") as readonly ResourceQuota[]) {
      const charge = chargeOf(quota, request.resource, object, old);
      if (typeof charge === "string") return forbidden(request.resource, object.metadata.name, charge);
    }
    return null;
  },
};

/**
 * Whether a request is charged against quotas. Creates are, and so are updates of services and claims, whose type or
 * size can change (Handles).
 */
function isCounted(request: ApiRequest): boolean {
  if (!("subresource" in request) || request.subresource !== "" || request.resource === "events") return false;
  if (request.verb === "create") return true;
  const isUpdate = request.verb === "update" || request.verb === "patch";
  return isUpdate && (request.resource === "services" || request.resource === "persistentvolumeclaims");
}

/**
 * Whether a pod update must be charged against quotas again. That is the case if the pod is resized, or if setting
 * `activeDeadlineSeconds` moves it into the scope Terminating (pods.go, Handles).
 */
function changesPodUsage(request: ApiRequest, object: KubeObject, old: KubeObject | null): boolean {
  if (request.resource !== "pods" || old === null || !("subresource" in request)) return false;
  const hasDeadline = (pod: KubeObject) => (pod as Pod).spec.activeDeadlineSeconds !== undefined;
  return request.subresource === "resize" || (request.subresource === "" && hasDeadline(object) !== hasDeadline(old));
}

/**
 * Returns the usage of a quota once the object is stored. Returns null if the object does not count against the quota,
 * or an error message if the quota does not allow the object. A quota without a status limits nothing yet.
 */
export function chargeOf(
  quota: ResourceQuota,
  resource: ResourceName,
  object: KubeObject,
  old: KubeObject | null,
): ResourceList | string | null {
  const { hard = {}, used = {} } = quota.status ?? {};
  const names = Object.keys(hard)
    .filter((name) => counts(resource, name))
    .sort();
  if (names.length === 0 || !isInScope(quota, resource, object)) return null;
  const { name: quotaName } = quota.metadata;
  const missing = resource === "pods" ? missingIn(object as Pod, names) : "";
  if (missing !== "") return `failed quota: ${quotaName}: must specify ${missing}`;
  if (names.some((name) => used[name] === undefined))
    return `status unknown for quota: ${quotaName}, resources: ${names.join(",")}`;
  const usage = usageOf(resource, object, 0);
  const before: Amounts = old === null || !isInScope(quota, resource, old) ? {} : usageOf(resource, old, 0);
  const added = (name: string) => Math.max(0, (usage[name] ?? 0) - (before[name] ?? 0));
  const asked = names.filter((name) => added(name) > 0);
  if (asked.length === 0) return null;
  const sum = (name: string) => amountOf(name, used[name]!) + added(name);
  const exceeded = asked.filter((name) => sum(name) > amountOf(name, hard[name]!));
  if (exceeded.length > 0) {
    const list = (amount: (name: string) => number) =>
      exceeded.map((name) => `${name}=${quantityOf(name, amount(name))}`).join(",");
    const requested = list(added);
    const inUse = list((name) => amountOf(name, used[name]!));
    const limited = list((name) => amountOf(name, hard[name]!));
    return `exceeded quota: ${quotaName}, requested: ${requested}, used: ${inUse}, limited: ${limited}`;
  }
  return { ...used, ...Object.fromEntries(asked.map((name) => [name, quantityOf(name, sum(name))])) };
}

const MUST_BE_STATED = /^(requests\.|limits\.)?(cpu|memory)$/;

/**
 * Returns a message that lists the containers which lack a required request or limit, or "" if none does. If a quota
 * limits CPU or memory, each container must specify that amount (evaluator/core/pods.go, Constraints).
 */
function missingIn({ spec }: Pod, names: readonly string[]): string {
  if (Object.keys({ ...spec.resources?.requests, ...spec.resources?.limits }).length > 0) return "";
  const missing = names.flatMap((name) => {
    if (!MUST_BE_STATED.test(name)) return [];
    const kind = name.startsWith("limits.") ? "limits" : "requests";
    const plain = name.replace(/^.*\./, "");
    const without = allContainers(spec).filter(({ resources }) => resources?.[kind]?.[plain] === undefined);
    const containers = without.map((container) => container.name).sort();
    return containers.length === 0 ? [] : [`${name} for: ${containers.join(",")}`];
  });
  return missing.join("; ");
}
