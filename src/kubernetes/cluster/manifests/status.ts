import { invalid } from "../../../../models/apiserver/kinds/fields.ts";
import type { FieldError } from "../../../../models/apiserver/strategy.ts";
import { isObject } from "../../../../models/kernel/index.ts";
import type { KubeObject } from "../../../../models/machinery/kinds/index.ts";
import { valueAt } from "../../../../models/machinery/meta.ts";
import { quantityError } from "../../../../models/machinery/quantity.ts";

const LISTS = ["capacity", "allocatable"];

/**
 * Returns errors for invalid quantities in the status of a node or claim. No API server returns such quantities, but
 * users edit files by hand.
 */
export function statusErrors(object: KubeObject): readonly FieldError[] {
  return LISTS.flatMap((list) => {
    const amounts = valueAt(object, `.status.${list}`);
    return Object.entries(isObject(amounts) ? amounts : {}).flatMap(([name, quantity]) => {
      const message = quantityError(quantity);
      return message === null ? [] : invalid(`status.${list}[${name}]`, quantity, message);
    });
  });
}
