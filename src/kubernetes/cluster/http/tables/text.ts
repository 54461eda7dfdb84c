import type { Container, LabelSelector, Quantity, StringMap } from "../../../../../models/machinery/kinds/index.ts";
import { formatQuantity, milliValue } from "../../../../../models/machinery/quantity.ts";
import { compareText } from "../../../../engine/simulator/collections.ts";

/** Formats labels as `a=b,c=d`, sorted by key (apimachinery labels.FormatLabels). */
export function labelsText(labels: StringMap | undefined): string {
  const pairs = Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
  return pairs.toSorted().join(",") || "<none>";
}

/** A selector as the API server writes it (apimachinery labels.Requirement.String). */
export function selectorText(selector: LabelSelector | undefined): string {
  const equal = Object.entries(selector?.matchLabels ?? {}).map(([key, value]) => ({ key, text: `${key}=${value}` }));
  const others = (selector?.matchExpressions ?? []).map(({ key, operator, values = [] }) => {
    const set = `(${values.toSorted().join(",")})`;
    return {
      key,
      text: { In: `${key} in ${set}`, NotIn: `${key} notin ${set}`, Exists: key, DoesNotExist: `!${key}` }[operator],
    };
  });
  const sorted = [...equal, ...others].toSorted((a, b) => compareText(a.key, b.key));
  return sorted.map(({ text }) => text).join(",");
}

/** Names and images of containers, as the last columns of workloads have them. */
export function containerCells(containers: readonly Container[] = []): readonly [names: string, images: string] {
  return [containers.map(({ name }) => name).join(","), containers.map(({ image }) => image ?? "").join(",")];
}

/** A quantity in the notation in which the API server writes it: `1024Mi` is `1Gi`. */
export function quantityText(quantity: Quantity | undefined): string {
  return String(formatQuantity(milliValue(quantity), typeof quantity === "string" && quantity.endsWith("i")));
}

/** The first items of a list, and how many more there are. */
export function truncatedList(items: readonly string[], most: number, separator = ","): string {
  const text = items.slice(0, most).join(separator);
  return items.length > most ? `${text} + ${items.length - most} more...` : text;
}
