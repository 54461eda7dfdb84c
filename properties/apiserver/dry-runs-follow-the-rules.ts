import type { ApiResponse, CreateRequest, PatchRequest } from "../../models/machinery/api.ts";
import { runsPlugins } from "../cluster/admission.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { namespaceOf, same } from "../cluster/objects.ts";
import { hasWebhooks } from "./admissions.ts";
import { cachedDefinitionOf, versionsSince } from "./history.ts";
import { namesErrorPath } from "./kinds/causes.ts";
import { differenceOf } from "./kinds/evaluate.ts";
import { firstStatusErrorOf } from "./kinds/first-status.ts";
import {
  KINDS,
  manifestsOfRules,
  patchesOf,
  resourceOfRules,
  type Verdict,
  verdictOfCreate,
  verdictOfPatch,
} from "./kinds/index.ts";
import type { KindRules, Value } from "./kinds/shape.ts";

/** The admission plugins that change new pods. Separate properties check those changes. */
const POD_PLUGINS = ["ServiceAccountToken", "RuntimeClass", "PodTopologyLabels"];
const RULES = new Map(KINDS.map((rules) => [resourceOfRules(rules).name, rules]));

/**
 * Checks the responses to dry runs against the validation and defaulting rules of their kind. A dry run follows the
 * path of a real write up to the store, and changes nothing, so a run can send hundreds. The property checks the
 * creates and merge patches of a scenario's kubectl. A refusal counts as wrong only if the rules cover all fields of
 * the request. The refusal of one of the rules' examples of a new object must also name the invalid field.
 */
export const dryRunsFollowTheRules: ClusterProperty = {
  id: "apiserver/dry-runs-follow-the-rules",
  kind: "always",
  summary:
    "A dry run is refused as invalid if its object or change breaks a rule of its kind, and only then. Otherwise it shows the object with its defaults, and a new one with its first status.",
  source: "kubernetes api-concepts, Dry-run, Field validation; pkg/apis/*/validation; pkg/apis/*/v1/defaults.go",
  monitor(context) {
    const calls = callLedgerOf(context);
    /**
     * The API calls for a custom resource that were sent when their server already had the expected
     * CustomResourceDefinition in its cache. Only for these can the response to a dry run be predicted.
     */
    const defined = new WeakSet<ApiCall>();
    calls.listen({
      resources: [...RULES].filter(([, rules]) => rules.definition !== undefined).map(([resource]) => resource),
      called(call) {
        const definition: Value = cachedDefinitionOf(context, call);
        const { versions } = RULES.get(call.request.resource)!.definition.spec;
        if (definition !== undefined && same(definition.spec.versions, versions)) defined.add(call);
      },
    });
    calls.listen({
      resources: [...RULES.keys()],
      answered(call, response) {
        const { request, server } = call;
        if ((request.verb !== "create" && request.verb !== "patch") || !request.dryRun) return;
        if (context.processes.find(({ id }) => id === call.from)?.config.kind !== "kubectl") return;
        const rules = RULES.get(request.resource)!;
        if (rules.definition !== undefined && !defined.has(call)) return;
        // Webhooks and policies never see the objects that register them.
        if (rules.needsCel ? !hasCel(context) : isChangedByOthers(context, request)) return;
        const reasons = verdictsOf(calls.ledger, rules, call, request).map(
          (due) => due && whyWrong(rules, due, request, response),
        );
        if (reasons.length > 0 && !reasons.includes(null) && (!rules.isPartial || isExample(rules, request)))
          context.violate(
            `${server} answers a dry run of a ${request.verb} of ${request.resource} ${keyOfRequest(request)} ${reasons[0]}`,
          );
      },
    });
    return calls.with();
  },
};

function hasCel({ processes }: ClusterContext): boolean {
  return processes.some(({ config }) => config.kind === "apiServer" && config.disableAdmissionPlugins !== undefined);
}

/**
 * Whether admission may change the object in ways that the rules do not model. Webhooks may change any object, limit
 * ranges and some plugins may change a new pod, and a default IngressClass may change a new Ingress.
 */
function isChangedByOthers(
  context: ClusterContext,
  { verb, resource, namespace }: CreateRequest | PatchRequest,
): boolean {
  const { ledger } = callLedgerOf(context);
  if (hasWebhooks(ledger)) return true;
  if (verb !== "create") return false;
  if (resource === "ingresses.networking.k8s.io") return ledger.lastRevision("ingressclasses.networking.k8s.io") > 0;
  const hasRange = () => [...ledger.lastChanges("limitranges").keys()].some((key) => namespaceOf(key) === namespace);
  return resource === "pods" && (hasRange() || POD_PLUGINS.some((name) => runsPlugins(context, name)));
}

/**
 * Returns the results, valid or invalid, that the validation rules predict for a dry run; the response must match one
 * of them. A patch has one for each version of the object since it was sent, because it may have been applied to any of
 * them.
 */
function verdictsOf(
  ledger: ClusterLedger,
  rules: KindRules,
  { sentAt }: ApiCall,
  request: CreateRequest | PatchRequest,
): readonly (Verdict | null)[] {
  if (request.verb === "create") return request.subresource === "" ? [verdictOfCreate(rules, request.object)] : [];
  const { type, subresource, resource, patch } = request;
  if (type !== "merge" || (subresource !== "" && subresource !== "status")) return [];
  const key = resourceOfRules(rules).namespaced ? keyOfRequest(request) : request.name;
  return (versionsSince(ledger, resource, key, sentAt) ?? []).flatMap(({ object }) =>
    object === null ? [] : [verdictOfPatch(rules, object, patch, subresource === "status")],
  );
}

function isExample(rules: KindRules, request: CreateRequest | PatchRequest): boolean {
  return request.verb === "create"
    ? manifestsOfRules(rules, request.namespace).some((one) => same(one, request.object))
    : patchesOf(rules).some(({ patch }) => same(patch, request.patch));
}

function whyWrong(
  rules: KindRules,
  due: Verdict,
  request: CreateRequest | PatchRequest,
  response: ApiResponse,
): string | null {
  if (response.kind === "status") {
    const { code, message, details } = response.status;
    // Upstream's paths have many exceptions, and only those of the examples are known.
    if (code === 422 && request.verb === "create" && due.kind === "invalid" && due.path !== undefined) {
      const fields = details?.causes?.map(({ field = "" }) => field) ?? [];
      if (namesErrorPath(fields, due.path) || !isExample(rules, request)) return null;
      return `with a refusal for the fields [${fields.join(", ")}], although ${due.error}`;
    }
    const isRefused = code === 400 || code === 422;
    return isRefused && due.kind === "valid" && due.isCertain
      ? `with a refusal, although it is valid: ${message}`
      : null;
  }
  if (response.kind !== "object") return null;
  if (due.kind === "invalid") return `with success, although ${due.error}`;
  if (due.object === null) return null;
  const difference =
    differenceOf(rules.shape, due.object, response.object) ??
    (request.verb === "create" ? firstStatusErrorOf(response.object) : null);
  return difference === null ? null : `with an object in which ${difference}`;
}
