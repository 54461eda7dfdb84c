import { invalid, notSupported } from "../../../../models/apiserver/kinds/fields.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { DeleteOptions } from "../../../../models/machinery/kinds/index.ts";
import { badRequest } from "../../../../models/machinery/status.ts";
import { integerParameter, invalidOption, isDryRun, StatusError } from "./status-errors.ts";

export interface DeleteRequest {
  readonly options: DeleteOptions;
  readonly isDry: boolean;
  /** Whether the request has the legacy option `orphanDependents: false`. */
  readonly cascades: boolean;
}

/**
 * Parses the options of a deletion from the body or the query. The body takes precedence (apiserver
 * endpoints/handlers/delete.go).
 */
export function parseDeleteOptions(body: unknown, query: URLSearchParams): DeleteRequest {
  if (!isObject(body)) throw new StatusError(badRequest("the body of a deletion has to be DeleteOptions"));
  const { gracePeriodSeconds, propagationPolicy, preconditions, orphanDependents, dryRun } = body;
  const seconds = gracePeriodSeconds ?? query.get("gracePeriodSeconds");
  const orphans = orphanDependents ?? query.get("orphanDependents");
  const named = propagationPolicy ?? query.get("propagationPolicy");
  const isTwice = [orphanDependents, propagationPolicy].every((option) => option !== undefined && option !== null);
  if (isTwice || (query.has("orphanDependents") && query.has("propagationPolicy"))) {
    const detail = "orphanDependents and deletionPropagation cannot be both set";
    throw invalidOption("DeleteOptions", invalid("propagationPolicy", named, detail));
  }
  const policy = named ?? (orphans === null ? null : policyOf(orphans));
  return {
    options: {
      ...(seconds === null ? {} : { gracePeriodSeconds: integerParameter(String(seconds)) }),
      ...(policy === null ? {} : { propagationPolicy: propagation(policy) }),
      ...(isObject(preconditions) ? { preconditions } : {}),
    },
    isDry: Array.isArray(dryRun) && isDryRun(dryRun.map(String)),
    cascades: String(orphans) === "false",
  };
}

type Propagation = NonNullable<DeleteOptions["propagationPolicy"]>;

function policyOf(orphans: unknown): Propagation {
  return String(orphans) === "true" ? "Orphan" : "Background";
}

function propagation(policy: unknown): Propagation {
  if (policy === "Orphan" || policy === "Background" || policy === "Foreground") return policy;
  const supported = ["Foreground", "Background", "Orphan", "nil"];
  throw invalidOption("DeleteOptions", notSupported("propagationPolicy", policy, supported));
}
