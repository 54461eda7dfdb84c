/** Judges the answers to kubectl's creates and merge patches by the objects that the server could know. */
import type { ClusterTypes } from "../../../models/cluster/types.ts";
import type { ApiResponse, CreateRequest, PatchRequest, ResourceName } from "../../../models/machinery/api.ts";
import { resourceNamed } from "../../../models/machinery/resources.ts";
import { isAlreadyExists } from "../../../models/machinery/status.ts";
import { type UserInfo, userInfoOf } from "../../../models/machinery/users.ts";
import type { Revision } from "../../../models/store/types.ts";
import type { Monitor } from "../../../src/engine/checkers/property.ts";
import { runsPlugins } from "../../cluster/admission.ts";
import { type ApiCall, callLedgerOf, keyOfRequest } from "../../cluster/calls.ts";
import type { ClusterContext } from "../../cluster/cluster-property.ts";
import { type ClusterLedger, objectsAt } from "../../cluster/ledger.ts";
import { cachedRevisionOf, versionsSince } from "../history.ts";
import { merged } from "../kinds/judge.ts";
import type { Value } from "../kinds/shape.ts";

/** A request with its answer, applied to one version of its object. */
export interface Write {
  readonly request: CreateRequest | PatchRequest;
  readonly user: UserInfo;
  /** Null: the object is new. */
  readonly old: Value;
  /** The object of a create, or the result of a patch, before defaults and admission. */
  readonly asked: Value;
  /** The object in the answer; null: the request was refused, or its name is taken. */
  readonly admitted: Value;
  readonly warnings: readonly string[];
}

/** The objects of the store at one revision. */
export interface Known {
  /** False: the store had moved on before the request was sent, so only a cache can show this. */
  readonly isCurrent: boolean;
  /** Undefined: there is none. */
  get(resource: ResourceName, key: string): Value;
  /** Without a namespace: in all. */
  list(resource: ResourceName, namespace?: string): readonly Value[];
}

/** One check of an API server, stated a second time. */
export interface Check {
  /** It runs only with the default plugins, and only if none of these is disabled. Left out: it always runs. */
  readonly plugins?: readonly string[];
  /** Left out: all. */
  readonly resources?: readonly ResourceName[];
  /** Left out: creates and patches. */
  readonly verb?: "create" | "patch";
  /** Left out: it judges only the requests of kubectl. */
  readonly isForAllClients?: boolean;
  /** Whether its property says anything about a request. Left out: about all. */
  isAbout?(request: Write["request"]): boolean;
  /** Recognises its refusals by their message. Left out: it refuses nothing. */
  readonly refusal?: RegExp;
  /** Why it must refuse a write; null: it must not; undefined: that is not known. */
  flawOf?(write: Write, known: Known): string | null | undefined;
  /** What is wrong with an answer that admits the write, or null. */
  differenceOf?(write: Write, known: Known): string | null;
}

const SKIPPED = "the properties of admission could not judge some writes";

/**
 * The monitor of a check. A server decides in one step, by its caches or by a read of the store. So an answer is right
 * if some revision explains it, from that of the caches when the request was sent to that of the store now. A patch may
 * have met any version of its object in that span.
 */
export function monitorOf(check: Check): (context: ClusterContext) => Monitor<ClusterTypes> {
  return (context) => {
    const calls = callLedgerOf(context);
    const knownFrom = new WeakMap<ApiCall, Revision>();
    let hasSkipped = false;
    calls.listen({
      ...(check.resources && { resources: check.resources }),
      called(call, { config }) {
        if ((config.kind !== "kubectl" && !check.isForAllClients) || !isJudged(check, call)) return;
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

/** Null: the request has passed all checks. A taken name shows only after them, in the store. */
function refusalOf(response: ApiResponse): string | null {
  return response.kind === "status" && !isAlreadyExists(response) ? response.status.message : null;
}

function isJudged({ verb, isAbout = () => true }: Check, { request }: ApiCall): boolean {
  if (verb !== undefined && request.verb !== verb) return false;
  if (request.verb === "create") return request.subresource === "" && isAbout(request);
  return request.verb === "patch" && request.type === "merge" && isAbout(request);
}

function describe({ request, user }: ApiCall): string {
  const { verb, resource, subresource } = request as Write["request"];
  const { username } = userInfoOf(user, request);
  return `a ${verb} of ${resource}${subresource && `/${subresource}`} ${keyOfRequest(request)} by ${username}`;
}

/** Null: some revision explains the answer. Undefined: one may, but the ledger or the check does not know. */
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
  const flaw = check.flawOf === undefined ? null : check.flawOf(write, known);
  if (flaw === undefined) return undefined;
  const refusal = refusalOf(response);
  if (refusal !== null) return flaw === null ? ` without a reason: ${refusal}` : null;
  const difference = flaw ?? (write.admitted && check.differenceOf?.(write, known)) ?? null;
  return difference === null ? null : `, although ${difference}`;
}

/** One for each version that the request may have met. Null: some are forgotten. */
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

/** Whether a webhook or a policy may have changed the object. The properties of policies know those of ConfigMaps. */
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
  /** Whether it was asked for something that the ledger no longer has. */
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

/** The flaw of a write that names a missing object. The server has to ask the store, so a stale cache is no reason. */
export function absenceOf(what: string, { admitted }: Write, { isCurrent }: Known): string | null {
  return isCurrent || admitted !== null ? `${what} does not exist` : null;
}
