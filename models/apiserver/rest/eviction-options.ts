/** The options in an eviction that a client has sent (registry/core/pod/storage/eviction.go). */
import type { CreateRequest, Status } from "../../machinery/api.ts";
import { invalid as invalidObject } from "../../machinery/status.ts";
import { invalid } from "../kinds/fields.ts";
import { Place, top } from "../kinds/place.ts";
import type { FieldError } from "../strategy.ts";
import { plainFailure } from "./answers.ts";

const UNSAFE = "ignoreStoreReadErrorWithClusterBreakingPotential";

function dryRunIn({ object }: CreateRequest): readonly string[] {
  return top(object).at("deleteOptions").at("dryRun").texts;
}

/**
 * Checks an eviction's options before its pod is read. Returns an error status if they ask for an unsafe deletion, or
 * if the dry-run options of the request and its body disagree. Otherwise returns null (Create, propagateDryRun).
 */
export function evictionError(request: CreateRequest): Status | null {
  if (top(request.object).at("deleteOptions").at(UNSAFE).value === true) {
    const why = "can not be set for pod eviction, try after removing the option";
    return invalidObject("evictions.policy", "Eviction", request.name, [invalid(`deleteOptions.${UNSAFE}`, true, why)]);
  }
  const inBody = dryRunIn(request).join(" ");
  if (!request.dryRun || inBody === "" || inBody === "All") return null;
  return plainFailure(`Non-matching dry-run options in request and content: [All] and [${inBody}]`);
}

/**
 * Whether an eviction is a dry run, either by the request or by the `deleteOptions` in its body, which `kubectl drain
 * --dry-run=server` uses.
 */
export function isDryEviction(request: CreateRequest): boolean {
  return request.dryRun || dryRunIn(request).length > 0;
}

/**
 * Validates the `deleteOptions` in an eviction, such as its propagation policy. Returns an error status, or null if
 * they are valid (meta/v1/validation, ValidateDeleteOptions).
 */
export function deleteOptionsError(request: CreateRequest): Status | null {
  const errors: FieldError[] = [];
  const options = top(request.object).at("deleteOptions");
  const policy = new Place(options.at("propagationPolicy").value, "propagationPolicy", errors);
  if (policy.isSet && options.at("orphanDependents").isSet)
    policy.invalid("orphanDependents and deletionPropagation cannot be both set");
  const policies = ["Foreground", "Background", "Orphan"];
  if (policy.isSet && !policies.includes(policy.text)) policy.unsupported([...policies, "nil"]);
  const dryRun = dryRunIn(request);
  if (dryRun.some((value) => value !== "All")) new Place(dryRun, "dryRun", errors).unsupported(["All"]);
  return errors.length === 0 ? null : invalidObject("", "DeleteOptions.meta.k8s.io", "", errors);
}
