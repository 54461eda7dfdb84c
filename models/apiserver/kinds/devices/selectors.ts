/**
 * Validates the CEL expressions that select devices (pkg/apis/resource/validation, validateCELSelector). The models do
 * not implement CEL, so a compiler is passed in.
 */
import { utf8Length } from "../../../machinery/base64.ts";
import type { KubeObject } from "../../../machinery/kinds/index.ts";
import type { FieldError, Strategy } from "../../strategy.ts";
import { type Place, top } from "../place.ts";

/** Compiles a CEL device selector. Returns its maximum cost, or the compilation error. */
export type SelectorCompiler = (expression: string) => { readonly cost: number } | string;

export const SELECTOR_BYTES_MAX = 10 * 1024;
const COST_MAX = 1_000_000;

/**
 * Returns validation cursors for the parts of an object that can have CEL device selectors: the spec of a DeviceClass,
 * or the requests and subrequests of a ResourceClaim or its template.
 */
function selectingParts(object: KubeObject, errors: FieldError[]): readonly Place[] {
  const spec = top(object, errors).at("spec");
  if (object.kind === "DeviceClass") return [spec];
  const claim = object.kind === "ResourceClaimTemplate" ? spec.at("spec") : spec;
  const requests = claim.at("devices").at("requests").items;
  return requests.flatMap((request) => [request.at("exactly"), ...request.at("firstAvailable").items]);
}

/** Extends the strategy of a resource.k8s.io kind, so that it also compiles the CEL selectors that clients send. */
export function withCompiledSelectors(strategy: Strategy, compile: SelectorCompiler): Strategy {
  return {
    ...strategy,
    validateSent(object, old, sent) {
      const errors = [...(strategy.validateSent?.(object, old, sent) ?? [])];
      if (sent.subresource !== "") return errors;
      for (const selector of selectingParts(object, errors).flatMap((part) => part.at("selectors").items)) {
        const expression = selector.at("cel").at("expression");
        // The kind's own rules refuse these.
        if (expression.isEmpty || utf8Length(expression.text) > SELECTOR_BYTES_MAX) continue;
        const compiled = compile(expression.text);
        if (typeof compiled === "string") expression.invalid(compiled);
        else if (compiled.cost > COST_MAX) expression.forbid("too complex, exceeds cost limit");
      }
      return errors;
    },
  };
}
