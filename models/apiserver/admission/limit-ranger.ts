/**
 * Applies the LimitRanges of a namespace, which give containers default requests and limits (kubernetes
 * plugin/pkg/admission/limitranger/admission.go).
 */
import type {
  Container,
  KubeObject,
  LimitRange,
  LimitRangeItem,
  PersistentVolumeClaim,
  Pod,
  Quantity,
  ResourceList,
} from "../../machinery/kinds/index.ts";
import { withMeta } from "../../machinery/meta.ts";
import { podRequests, requestOf } from "../../machinery/pods.ts";
import { compareQuantities, milliValue } from "../../machinery/quantity.ts";
import { limitsAsRequests, quantityOf } from "../../machinery/quota.ts";
import { allContainers } from "../../machinery/restarts.ts";
import { forbidden } from "../../machinery/status.ts";
import { LIMIT_RANGER_ANNOTATION as ANNOTATION } from "../../machinery/well-known.ts";
import type { AdmissionContext, AdmissionPlugin } from "../strategy.ts";
import { isCreateOf } from "./creates.ts";

export const limitRanger: AdmissionPlugin = {
  name: "LimitRanger",
  admit(context, request, object) {
    if (object === null || !isCreateOf("pods", request)) return object;
    return rangesOf(context, object).reduce((pod, range) => withDefaults(pod, range), object as Pod);
  },
  validate(context, request, object) {
    if (object === null) return null;
    const isClaim = request.resource === "persistentvolumeclaims" && request.verb !== "delete";
    if (!isCreateOf("pods", request) && !(isClaim && "subresource" in request && request.subresource === ""))
      return null;
    for (const range of rangesOf(context, object)) {
      const errors = (range.spec?.limits ?? []).flatMap((item) => errorsOf(item, object));
      if (errors.length === 0) continue;
      const all = errors.length === 1 ? errors[0]! : `[${[...new Set(errors)].join(", ")}]`;
      return forbidden(request.resource, object.metadata.name, all);
    }
    return null;
  },
};

function rangesOf(context: AdmissionContext, { metadata }: KubeObject): readonly LimitRange[] {
  return context.list("limitranges", metadata.namespace ?? "") as readonly LimitRange[];
}

/**
 * Gives a pod's containers the default requests and limits of a LimitRange where they lack their own, and records the
 * additions in an annotation (mergePodResourceRequirements).
 */
function withDefaults(pod: Pod, { spec }: LimitRange): Pod {
  const [item] = (spec?.limits ?? []).filter(({ type }) => type === "Container");
  if (item === undefined) return pod;
  const said: string[] = [];
  const complete = (container: Container, what: string): Container => {
    const { requests = {}, limits = {} } = container.resources ?? {};
    const added = (defaults: ResourceList | undefined, given: ResourceList, kind: string) => {
      const names = Object.keys(defaults ?? {}).filter((name) => given[name] === undefined);
      if (names.length > 0) said.push(`${names.sort().join(", ")} ${kind} for ${what} ${container.name}`);
      return names.length > 0;
    };
    const some = [added(item.defaultRequest, requests, "request"), added(item.default, limits, "limit")];
    if (!some.includes(true)) return container;
    const resources = {
      ...container.resources,
      requests: { ...item.defaultRequest, ...requests },
      limits: { ...item.default, ...limits },
    };
    return { ...container, resources };
  };
  const containers = pod.spec.containers.map((container) => complete(container, "container"));
  const initContainers = pod.spec.initContainers?.map((container) => complete(container, "init container"));
  if (said.length === 0) return pod;
  const annotations = { ...pod.metadata.annotations, [ANNOTATION]: `LimitRanger plugin set: ${said.join("; ")}` };
  const made = { ...pod.spec, containers, ...(initContainers === undefined ? {} : { initContainers }) };
  return withMeta({ ...pod, spec: made } as Pod, { annotations });
}

/**
 * The amounts that a LimitRange item is checked against. `limits` is null for a PersistentVolumeClaim, which has only
 * requests.
 */
interface Amounts {
  readonly requests: ResourceList;
  readonly limits: ResourceList | null;
}

function errorsOf(item: LimitRangeItem, object: KubeObject): readonly string[] {
  return amountsOf(item, object).flatMap((amounts) =>
    [
      Object.entries(item.min ?? {}).map(([name, least]) => tooLittle(item.type, name, least, amounts)),
      Object.entries(item.max ?? {}).map(([name, most]) => tooMuch(item.type, name, most, amounts)),
      Object.entries(item.maxLimitRequestRatio ?? {}).map(([name, most]) => tooFar(item.type, name, most, amounts)),
    ]
      .flat()
      .filter((error) => error !== null),
  );
}

function amountsOf({ type, min, max, maxLimitRequestRatio }: LimitRangeItem, object: KubeObject): readonly Amounts[] {
  if (object.kind === "PersistentVolumeClaim")
    return type === object.kind
      ? [{ requests: (object as PersistentVolumeClaim).spec?.resources?.requests ?? {}, limits: null }]
      : [];
  const pod = object as Pod;
  const all = allContainers(pod.spec);
  if (type === "Container")
    return all.map(({ resources }) => ({ requests: resources?.requests ?? {}, limits: resources?.limits ?? {} }));
  if (type !== "Pod") return [];
  const names = Object.keys({ ...min, ...max, ...maxLimitRequestRatio });
  const sums = (of: Pod, kind: "requests" | "limits"): ResourceList => {
    // A limit range judges the spec, whatever the pod holds during a resize.
    const amounts = podRequests({ ...of, status: {} });
    const given = names.filter((name) => all.some(({ resources }) => resources?.[kind]?.[name] !== undefined));
    return Object.fromEntries(given.map((name) => [name, quantityOf(name, requestOf(amounts, name))]));
  };
  return [{ requests: sums(pod, "requests"), limits: sums(limitsAsRequests(pod), "limits") }];
}

/**
 * Returns an error message if the request is missing, or if the request or the limit is below the minimum of a
 * LimitRange. Otherwise returns null (minConstraint).
 */
function tooLittle(type: string, name: string, least: Quantity, { requests, limits }: Amounts): string | null {
  const rule = `minimum ${name} usage per ${type} is ${least}`;
  const request = requests[name];
  const limit = limits?.[name];
  if (request === undefined) return `${rule}.  No request is specified`;
  if (compareQuantities(request, least) < 0) return `${rule}, but request is ${request}`;
  return limit !== undefined && compareQuantities(limit, least) < 0 ? `${rule}, but limit is ${limit}` : null;
}

/**
 * Returns an error message if the amounts violate the maximum of a LimitRange, or null (maxConstraint; for claims,
 * maxRequestConstraint).
 */
function tooMuch(type: string, name: string, most: Quantity, { requests, limits }: Amounts): string | null {
  const rule = `maximum ${name} usage per ${type} is ${most}`;
  const request = requests[name];
  const limit = limits?.[name];
  if (limits === null && request === undefined) return `${rule}.  No request is specified`;
  if (limits !== null && limit === undefined) return `${rule}.  No limit is specified`;
  if (limit !== undefined && compareQuantities(limit, most) > 0) return `${rule}, but limit is ${limit}`;
  return request !== undefined && compareQuantities(request, most) > 0 ? `${rule}, but request is ${request}` : null;
}

/**
 * Returns an error message if the ratio of limit to request exceeds the maximum of a LimitRange, or if either is
 * missing or 0. Otherwise returns null (limitRequestRatioConstraint).
 */
function tooFar(type: string, name: string, most: Quantity, { requests, limits }: Amounts): string | null {
  const rule = `${name} max limit to request ratio per ${type} is ${most}`;
  const request = milliValue(requests[name]);
  const limit = milliValue(limits?.[name]);
  if (request === 0) return `${rule}, but no request is specified or request is 0`;
  if (limit === 0) return `${rule}, but no limit is specified or limit is 0`;
  return (limit / request) * 1000 > milliValue(most)
    ? `${rule}, but provided ratio is ${(limit / request).toFixed(6)}`
    : null;
}
