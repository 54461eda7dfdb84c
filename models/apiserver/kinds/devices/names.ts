/** Validation helpers that the kinds of resource.k8s.io share (kubernetes pkg/apis/resource/validation). */
import { validateDriverName } from "../common.ts";
import { dnsSubdomain, matching, qualifiedName } from "../names.ts";
import type { Place } from "../place.ts";

/**
 * Checks that a list has at most `most` items and, if `key` is given, that their keys are unique. Returns the items, or
 * none if the list is too long (validateSlice, validateSet).
 */
export function limited(list: Place, most: number, key?: (item: Place) => string): readonly Place[] {
  if (!list.maxItems(most)) return [];
  const seen = new Set<string>();
  if (key !== undefined) for (const item of list.items) item.addTo(seen, key(item));
  return list.items;
}

export const byName = (item: Place): string => item.at("name").text;
export const byText = (item: Place): string => item.text;

/** Checks that a pool name consists of DNS subdomains separated by slashes (validatePoolName). */
export function validatePoolName(name: Place): void {
  name.requireValid((text) => text.split("/").flatMap(dnsSubdomain));
  name.maxBytes(253);
}

const identifier = matching(
  "[A-Za-z_][A-Za-z0-9_]*",
  "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_'",
  ["my_name", "MY_NAME", "MyName"],
);

/**
 * Checks that the name of an attribute or a capacity is an identifier with an optional domain prefix
 * (validateQualifiedName).
 */
export function validateAttributeName(name: Place): void {
  const parts = name.text.split("/").map((part) => name.holding(part));
  if (parts.length > 2) return;
  const [id, domain] = parts.toReversed() as [Place, Place?];
  if (domain?.isEmpty) domain.invalid("the domain must not be empty");
  else if (domain !== undefined) validateDriverName(domain);
  if (domain !== undefined && id.isEmpty) id.invalid("the name must not be empty");
  else id.check(identifier);
  id.maxBytes(32);
}

/**
 * Checks that `bindingConditions` and `bindingFailureConditions` are either both set or both empty, and do not overlap
 * (validateDeviceBindingParameters).
 */
export function validateBindingConditions(owner: Place): void {
  const good = owner.at("bindingConditions");
  const bad = owner.at("bindingFailureConditions");
  for (const condition of [...limited(good, 4, byText), ...limited(bad, 4, byText)]) condition.check(qualifiedName);
  for (const condition of bad.items)
    if (good.texts.includes(condition.text))
      condition.invalid("bindingFailureConditions must not overlap with bindingConditions");
  if (good.isEmpty && !bad.isEmpty)
    good.invalid("bindingConditions are required to use bindingFailureConditions", null);
  if (bad.isEmpty && !good.isEmpty) bad.invalid("bindingFailureConditions are required to use bindingConditions", null);
}

export const EFFECTS = ["NoExecute", "NoSchedule", "None"];
