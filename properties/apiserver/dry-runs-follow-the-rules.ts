import type { ApiRequest, ApiResponse, CreateRequest, PatchRequest } from "../../models/machinery/api.ts";
import { resourceNamed } from "../../models/machinery/resources.ts";
import { describeMismatch } from "../../src/engine/checkers/mismatch.ts";
import { runsPlugins } from "../cluster/admission.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../cluster/calls.ts";
import type { ClusterContext, ClusterProperty } from "../cluster/cluster-property.ts";
import type { ClusterLedger } from "../cluster/ledger.ts";
import { namespaceOf, same } from "../cluster/objects.ts";
import { hasWebhooks } from "./admissions.ts";
import { cachedDefinitionOf, versionsSince } from "./history.ts";
import { differenceOf, merged } from "./kinds/evaluate.ts";
import { KINDS, resourceOfRules, type Verdict, verdictOfCreate, verdictOfPatch } from "./kinds/index.ts";
import { type KindRules, object, type Value } from "./kinds/shape.ts";
import { anything } from "./kinds/values.ts";
import { differenceFrom, isRecordedObject } from "./recorded/comparison.ts";
import {
  answerTo,
  defaultsOf,
  EXAMPLE_NAMESPACE,
  type RecordedKind,
  recordedKindOf,
  storedSubjectOf,
} from "./recorded/table.ts";

type DryRun = CreateRequest | PatchRequest;

/** The admission plugins that change new pods. Separate properties check those changes. */
const POD_PLUGINS = ["ServiceAccountToken", "RuntimeClass", "PodTopologyLabels"];
const RULES = new Map(KINDS.map((rules) => [resourceOfRules(rules).name, rules]));

/**
 * Checks the responses to dry runs. A dry run follows the path of a real write up to the store, and changes nothing, so
 * a run can send hundreds. The property checks the creates and merge patches of a scenario's kubectl: an example of the
 * recorded table by the answer of kube-apiserver, and any other request by the hand-written rules of its kind, if there
 * are any. By those rules, a refusal counts as wrong only if they cover all fields of the request.
 */
export const dryRunsFollowTheRules: ClusterProperty = {
  id: "apiserver/dry-runs-follow-the-rules",
  kind: "always",
  components: ["apiserver"],
  summary:
    "A dry run of a recorded example gets the answer of kube-apiserver: the same object with its defaults, or a refusal for the same fields and reasons. A dry run of a change of a live object is refused as invalid exactly if it breaks a rule of its kind.",
  source: "kubernetes api-concepts, Dry-run, Field validation; pkg/apis/*/validation; pkg/apis/*/v1/defaults.go",
  monitor(context) {
    const calls = callLedgerOf(context);
    /**
     * The dry runs of a kind in the table, with that kind. One of a custom resource counts only if its server had the
     * recorded CustomResourceDefinition in its cache when it was sent.
     */
    const recorded = new WeakMap<ApiCall, RecordedKind>();
    calls.listen({
      called(call) {
        const { request } = call;
        if (!isDryRun(request) || (request.namespace !== "" && request.namespace !== EXAMPLE_NAMESPACE)) return;
        const kind = recordedKindOf(request.resource);
        if (kind === undefined) return;
        const cached: Value = kind.definition && cachedDefinitionOf(context, call);
        if (same(cached?.spec.versions, kind.definition?.spec.versions)) recorded.set(call, kind);
      },
      answered(call, response) {
        const { request, server } = call;
        if (!isDryRun(request)) return;
        if (context.processes.find(({ id }) => id === call.from)?.config.kind !== "kubectl") return;
        const kind = recorded.get(call);
        // Webhooks and policies never see the objects that register them.
        if (kind?.needsCel ? !hasCel(context) : isChangedByOthers(context, request)) return;
        const compare = isGatedCreation(context, call) ? whyUnlikeGated : whyUnlikeRecorded;
        const reasons = storedObjectsOf(calls.ledger, call, request).map((stored) => {
          const byTable = kind && compare(kind, request, stored, response);
          return byTable === undefined ? whyAgainstRules(request, stored, response) : byTable;
        });
        if (reasons.length > 0 && !reasons.includes(null))
          context.violate(
            `${server} answers a dry run of a ${request.verb} of ${request.resource} ${keyOfRequest(request)} ${reasons[0]}`,
          );
      },
    });
    return calls.with();
  },
};

/** Whether a request is a dry run of a create, or of a merge patch of an object or its status. */
function isDryRun(request: ApiRequest): request is DryRun {
  if (request.verb === "create") return request.dryRun && request.subresource === "";
  return (
    request.verb === "patch" &&
    request.dryRun &&
    request.type === "merge" &&
    ["", "status"].includes(request.subresource)
  );
}

function hasCel({ processes }: ClusterContext): boolean {
  return processes.some(({ config }) => config.kind === "apiServer" && config.disableAdmissionPlugins !== undefined);
}

/**
 * Whether the server may change the object in other ways than when the answers were recorded. Webhooks may change any
 * object, limit ranges and some plugins a new pod, and a default IngressClass a new Ingress.
 */
function isChangedByOthers(context: ClusterContext, { verb, resource, namespace }: DryRun): boolean {
  const { ledger } = callLedgerOf(context);
  if (hasWebhooks(ledger)) return true;
  if (verb !== "create") return false;
  if (resource === "ingresses.networking.k8s.io") return ledger.lastRevision("ingressclasses.networking.k8s.io") > 0;
  const hasRange = () => [...ledger.lastChanges("limitranges").keys()].some((key) => namespaceOf(key) === namespace);
  return resource === "pods" && (hasRange() || POD_PLUGINS.some((name) => runsPlugins(context, name)));
}

/**
 * Returns the stored objects to which a dry run may have been applied; the response must be right for one of them. For
 * a patch, these are the versions of the object since it was sent. For a create, the list has only null.
 */
function storedObjectsOf(ledger: ClusterLedger, { sentAt }: ApiCall, request: DryRun): readonly Value[] {
  if (request.verb === "create") return [null];
  const key = resourceNamed(request.resource).namespaced ? keyOfRequest(request) : request.name;
  return (versionsSince(ledger, request.resource, key, sentAt) ?? []).flatMap(({ object }) => object ?? []);
}

/** Returns how a response differs from the recorded one, null if it does not, or undefined if none is recorded. */
function whyUnlikeRecorded(
  kind: RecordedKind,
  request: DryRun,
  stored: Value,
  response: ApiResponse,
): string | null | undefined {
  if (request.verb === "create") {
    const answer = answerTo(kind, "create", request.object);
    return answer === undefined
      ? undefined
      : differenceFrom({ asked: request.object, defaults: defaultsOf(kind), answer }, response);
  }
  const answer = answerTo(kind, request.subresource === "" ? "patch" : "status", request.patch);
  if (answer === undefined || !isRecordedObject(storedSubjectOf(kind), stored)) return undefined;
  return differenceFrom({ asked: merged(stored, request.patch), answer }, response);
}

function isGatedCreation({ processes }: ClusterContext, { request, server }: ApiCall): boolean {
  if (request.verb !== "create" || request.resource !== "statefulsets") return false;
  const config = processes.find(({ id }) => id === server)?.config;
  return config?.kind === "apiServer" && config.featureGates?.includes("MaxUnavailableStatefulSet") === true;
}

/**
 * Like {@link whyUnlikeRecorded}, for a new StatefulSet with the feature gate MaxUnavailableStatefulSet, which was off
 * in the recording. The server then keeps `maxUnavailable`, whose default is 1 (apps/v1, SetDefaults_StatefulSet).
 */
function whyUnlikeGated(kind: RecordedKind, request: DryRun, stored: Value, response: ApiResponse) {
  const rollingOf = ({ object }: Value) => object?.spec?.updateStrategy?.rollingUpdate;
  if (response.kind !== "object" || !rollingOf(response)) return whyUnlikeRecorded(kind, request, stored, response);
  const given = rollingOf(response).maxUnavailable;
  const due = rollingOf(request)?.maxUnavailable ?? 1;
  if (given !== due) return `with the wrong ${describeMismatch("maxUnavailable", due, given)}`;
  const object = merged(response.object, { spec: { updateStrategy: { rollingUpdate: { maxUnavailable: null } } } });
  return whyUnlikeRecorded(kind, request, stored, { ...response, object });
}

/** Returns how a response contradicts the hand-written rules, or null. */
function whyAgainstRules(request: DryRun, stored: Value, response: ApiResponse): string | null {
  const rules = RULES.get(request.resource);
  if (rules === undefined) return null;
  if (request.verb === "create")
    return rules.isComplete ? whyWrong(rules, verdictOfCreate(rules, request.object), response) : null;
  const due = verdictOfPatch(rules, stored, request.patch, request.subresource === "status");
  return due && whyWrong(rules, due, response);
}

const ONLY_SPEC = object({ spec: anything });

function whyWrong({ shape }: KindRules, due: Verdict, response: ApiResponse): string | null {
  if (response.kind === "status") {
    const { code, message } = response.status;
    const isRefused = code === 400 || code === 422;
    return isRefused && due.kind === "valid" && due.isCertain
      ? `with a refusal, although it is valid: ${message}`
      : null;
  }
  if (response.kind !== "object") return null;
  if (due.kind === "invalid") return `with success, although ${due.error}`;
  if (due.object === null) return null;
  const difference =
    differenceOf(shape, due.object, response.object) ?? differenceOf(ONLY_SPEC, due.object, response.object);
  return difference === null ? null : `with the wrong ${difference}`;
}
