/**
 * Checks the responses to kubectl's creates and merge patches against the objects that the API server could have known.
 */

import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { ApiResponse, CreateRequest, PatchRequest, ResourceName } from "../../../models/machinery/api.ts";
import { resourceNamed } from "../../../models/machinery/resources.ts";
import { isAlreadyExists } from "../../../models/machinery/status.ts";
import { type UserInfo, userInfoOf } from "../../../models/machinery/users.ts";
import type { Revision } from "../../../models/store/types.ts";
import type { Monitor } from "../../../src/engine/checkers/property.ts";
import { blindSpot } from "../../../src/engine/narration/text.ts";
import { runsPlugins } from "../../cluster/admission.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterContext, ClusterProperty } from "../../cluster/cluster-property.ts";
import { type ClusterLedger, objectsAt } from "../../cluster/ledger.ts";
import { cachedRevisionOf, versionsSince } from "../history.ts";
import { merged } from "../kinds/evaluate.ts";
import type { Value } from "../kinds/shape.ts";

/**
 * A create or patch request with its response, paired with one version of the object to which the API server may have
 * applied it. The admission properties judge the response from this.
 */
export interface Write {
  readonly request: CreateRequest | PatchRequest;
  readonly user: UserInfo;
  /** The stored version to which the request is applied, or null if the object is new. */
  readonly old: Value;
  /** The object of a create, or the result of a patch, before defaults and admission. */
  readonly asked: Value;
  /** The object in the response. Null if the request was refused, or the object's name is taken. */
  readonly admitted: Value;
  readonly warnings: readonly string[];
}

/** The objects of the store at one revision. */
export interface Known {
  /**
   * False if the store had already passed this revision when the request was sent, so that the server could only have
   * seen it in a stale cache.
   */
  readonly isCurrent: boolean;
  /** Returns the object with this key, or undefined if there is none. */
  get(resource: ResourceName, key: string): Value;
  /** Returns the objects of a resource in a namespace, or in all namespaces if none is given. */
  list(resource: ResourceName, namespace?: string): readonly Value[];
}

/**
 * An independent implementation of one authorization or admission check, against which the API server's responses are
 * compared.
 */
export interface Check {
  /**
   * The admission plugins that the check needs: it then runs only in clusters with the default plugins, and only if
   * none of the listed ones is disabled. If omitted, the check always runs.
   */
  readonly plugins?: readonly string[];
  /** The resources that the check applies to. Defaults to all resources. */
  readonly resources?: readonly ResourceName[];
  /** The verb that the check applies to. Defaults to both creates and patches. */
  readonly verb?: "create" | "patch";
  /** Whether the check applies to the requests of all clients. By default, only kubectl's requests are checked. */
  readonly isForAllClients?: boolean;
  /** Whether the check applies to a request. Defaults to true for all requests. */
  isAbout?(request: Write["request"]): boolean;
  /** Matches the messages with which this check refuses a request. Omitted if the check never refuses one. */
  readonly refusal?: RegExp;
  /** Returns why the server must refuse a write, null if it must not refuse it, or undefined if that is unknown. */
  violationOf?(write: Write, known: Known): string | null | undefined;
  /** Describes what is wrong with a response that admits the write, or returns null if it is correct. */
  differenceOf?(write: Write, known: Known): string | null;
}

const SKIPPED = blindSpot("the admission of some writes");

/** Returns the fields that make a check an invariant of the API server. */
export function checkedBy(check: Check): Pick<ClusterProperty, "kind" | "components" | "monitor" | "blindSpot"> {
  return { kind: "always", components: ["apiserver"], monitor: monitorOf(check), blindSpot: SKIPPED };
}

/**
 * Returns the monitor that compares the API server's responses with a check. A server decides in one step, from its
 * caches or from a read of the store. So a response is correct if it fits any revision between that of the server's
 * caches when the request was sent and the store's current one. A patch may have been applied to any version of its
 * object in that range.
 */
function monitorOf(check: Check): (context: ClusterContext) => Monitor<ClusterTypes> {
  return (context) => {
    const calls = callLedgerOf(context);
    const knownFrom = new WeakMap<ApiCall, Revision>();
    let hasSkipped = false;
    calls.listen({
      ...(check.resources && { resources: check.resources }),
      called(call, { config }) {
        if ((config.kind !== "kubectl" && !check.isForAllClients) || !isChecked(check, call)) return;
        if (check.plugins === undefined || runsPlugins(context, ...check.plugins))
          knownFrom.set(call, Math.max(1, cachedRevisionOf(context, call.server)));
      },
      answered(call, response) {
        const from = knownFrom.get(call);
        if (from === undefined) return;
        const refusal = refusalOf(response);
        if (refusal !== null && check.refusal?.test(refusal) !== true) return;
        const why = whyWrong(check, calls.ledger, call, response, from);
        if (why === undefined) hasSkipped = true;
        else if (why !== null)
          context.violate(`${call.server} ${refusal === null ? "admits" : "refuses"} ${describe(call)}${why}`);
      },
    });
    return calls.with({ remarks: () => (hasSkipped ? [SKIPPED] : []) });
  };
}

/**
 * Returns the message with which a request was refused, or null if it passed all checks. AlreadyExists counts as
 * passed, because the store reports it only after the checks.
 */
function refusalOf(response: ApiResponse): string | null {
  return response.kind === "status" && !isAlreadyExists(response) ? response.status.message : null;
}

function isChecked({ verb, isAbout = () => true }: Check, { request }: ApiCall): boolean {
  if (verb !== undefined && request.verb !== verb) return false;
  if (request.verb === "create") return request.subresource === "" && isAbout(request);
  return request.verb === "patch" && request.type === "merge" && isAbout(request);
}

function describe({ request, user }: ApiCall): string {
  const { verb, resource, subresource } = request as Write["request"];
  const { username } = userInfoOf(user, request);
  return `a ${verb} of ${resource}${subresource && `/${subresource}`} ${keyOfRequest(request)} by ${username}`;
}

/**
 * Returns why the API server's response disagrees with `check` at every store revision since `from`, or null if it
 * agrees at some revision. Returns undefined if the check cannot decide, or the recorded history of the store (the
 * ledger) lacks the information.
 */
function whyWrong(check: Check, ledger: ClusterLedger, call: ApiCall, response: ApiResponse, from: Revision) {
  const writes = writesOf(ledger, call, response, from);
  if (writes === null || from < ledger.knownFrom - 1 || mayBeMutated(ledger, call.request.resource)) return undefined;
  let why: string | null = null;
  for (let revision = ledger.revision; revision >= from; revision--) {
    const known = new Snapshot(ledger, revision, revision >= call.sentAt);
    for (const write of writes) {
      const mistake = mistakeOf(check, write, known, response);
      if (mistake === undefined || known.isForgotten) return undefined;
      if (mistake === null) return null;
      why ??= mistake;
    }
  }
  return why;
}

function mistakeOf(check: Check, write: Write, known: Known, response: ApiResponse): string | null | undefined {
  const violation = check.violationOf === undefined ? null : check.violationOf(write, known);
  if (violation === undefined) return undefined;
  const refusal = refusalOf(response);
  if (refusal !== null) return violation === null ? ` without a reason: ${refusal}` : null;
  const difference = violation ?? (write.admitted && check.differenceOf?.(write, known)) ?? null;
  return difference === null ? null : `, although ${difference}`;
}

/**
 * Pairs a request and its response with each version of the object, since revision `from`, to which the request may
 * have been applied. Returns null if the recorded history of the store (the ledger) has discarded some of those
 * versions.
 */
function writesOf(ledger: ClusterLedger, call: ApiCall, response: ApiResponse, from: Revision): Write[] | null {
  const request = call.request as Write["request"];
  const answer =
    response.kind === "object"
      ? { admitted: response.object, warnings: response.warnings }
      : { admitted: null, warnings: [] };
  const common = { request, user: userInfoOf(call.user, request), ...answer };
  if (request.verb === "create") return [{ ...common, old: null, asked: request.object }];
  const key = resourceNamed(request.resource).namespaced ? keyOfRequest(request) : request.name;
  const versions = versionsSince(ledger, request.resource, key, from)?.flatMap(({ object }) => object ?? []);
  if (versions === undefined) return null;
  // A request is authorised before its object is read.
  const olds = versions.length > 0 ? versions : [{ metadata: { name: request.name } }];
  return olds.map((old) => ({ ...common, old, asked: merged(old, request.patch) }));
}

export const registered = (plural: string): ResourceName => `${plural}.admissionregistration.k8s.io`;

/**
 * Whether a mutating webhook or policy may have changed an object of this resource. Policies for ConfigMaps do not
 * count, because the policy properties model them.
 */
function mayBeMutated(ledger: ClusterLedger, resource: ResourceName): boolean {
  if (ledger.lastRevision(registered("mutatingwebhookconfigurations")) > 0) return true;
  if (resource === "configmaps") return false;
  return ledger
    .changesBetween(registered("mutatingadmissionpolicies"), 0, ledger.revision)
    .flatMap(({ after }: Value) => after?.spec.matchConstraints?.resourceRules ?? [])
    .some(({ resources = [] }) => resources.some((name: string) => name !== "configmaps"));
}

class Snapshot implements Known {
  readonly isCurrent: boolean;
  /**
   * Whether a lookup in this view of the store at one revision needed history that is no longer recorded, so that its
   * result is unreliable.
   */
  isForgotten = false;
  readonly #ledger: ClusterLedger;
  readonly #revision: Revision;

  constructor(ledger: ClusterLedger, revision: Revision, isCurrent: boolean) {
    this.#ledger = ledger;
    this.#revision = revision;
    this.isCurrent = isCurrent;
  }

  get(resource: ResourceName, key: string): Value {
    const change = this.#ledger.changeUpTo(resource, key, this.#revision);
    this.isForgotten ||= change === undefined;
    return change?.after ?? undefined;
  }

  list(resource: ResourceName, namespace?: string): readonly Value[] {
    const objects = objectsAt(this.#ledger, resource, this.#revision);
    this.isForgotten ||= objects === null;
    return [...(objects?.values() ?? [])]
      .map(({ object }) => object)
      .filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace);
  }
}

/**
 * Returns the reason why the server must refuse a write that refers to the missing object `what`. Returns null if the
 * write was refused and the object was missing only at a revision from before the request: the server must confirm the
 * absence in the store, so a stale cache does not justify a refusal.
 */
export function absenceOf(what: string, { admitted }: Write, { isCurrent }: Known): string | null {
  return isCurrent || admitted !== null ? `${what} does not exist` : null;
}
