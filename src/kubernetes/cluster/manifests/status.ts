import type { FieldError } from "../../../../models/apiserver/strategy.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { quantityError } from "../../../../models/machinery/quantity.ts";

const LISTS = ["capacity", "allocatable"];

/**
 * Returns errors for invalid quantities in the status of a node or claim. No API server returns such quantities, but
 * users edit files by hand.
 */
export function statusErrors(object: KubeObject): readonly FieldError[] {
  const { status } = object as KubeObject & { readonly status?: unknown };
  if (!isObject(status)) return [];
  return LISTS.flatMap((list) => {
    const amounts = status[list];
    if (!isObject(amounts)) return [];
    return Object.keys(amounts).flatMap((name) => quantityErrorAt(`status.${list}[${name}]`, amounts[name]));
  });
}

function quantityErrorAt(field: string, quantity: unknown): readonly FieldError[] {
  const message = quantityError(quantity);
  if (message === null) return [];
  return [{ field, reason: "FieldValueInvalid", message: `Invalid value: ${JSON.stringify(quantity)}: ${message}` }];
}
