/**
 * Checks that the copies of a random value agree, such as a password in a Secret and in a database. The comparison of
 * outcomes cannot see that, because it allows any random value in each place.
 */
import { isObject } from "../../../models/kernel/index.ts";
import type { IgnoreRules } from "../operators/campaign/ignore.ts";
import { idOf, isCompared, MASKED_TIME, masked } from "../operators/campaign/objects.ts";
import { STATE } from "../operators/campaign/service-content.ts";
import { STATE_ID } from "../operators/cluster/pods/service-state.ts";
import { type Compared, objectsIn } from "./outcome.ts";

/** A shorter text may equal another one by chance. */
const LENGTH_MIN = 6;

/** The texts of a state, by their places. A value of a Secret is there both as it is stored and decoded. */
type Texts = ReadonlyMap<string, string>;

const DECODED = " (decoded)";

/**
 * Describes two places that have different values, although they share a random one in all references.
 *
 * @param references the second one differs from the first only in its random values
 */
export function mismatchOfCopies(own: Texts, references: readonly Texts[]): string | null {
  const [first, twin, ...others] = references;
  if (twin === undefined) return null;
  const random = [...first!].filter(([place, text]) => twin.has(place) && twin.get(place) !== text);
  for (const [one, ...copies] of Map.groupBy(random, ([, text]) => text).values())
    for (const [place] of copies) {
      const differs = (texts: Texts) =>
        texts.has(place) && texts.has(one![0]) && texts.get(place) !== texts.get(one![0]);
      if (differs(own) && ![twin, ...others].some(differs))
        return `${one![0]} differs from ${place}, but equals it without faults`.replaceAll(DECODED, "");
    }
  return null;
}

export function textsOf({ store, services }: Compared, ignored: IgnoreRules): Texts {
  const texts = new Map<string, string>();
  for (const [resource, object] of objectsIn(store)) {
    const ignores = ignored(resource, object.metadata.name);
    if (!isCompared(resource, object, ignores) || object.metadata.generateName) continue;
    const fields = {
      ...object,
      metadata: { labels: object.metadata.labels, annotations: object.metadata.annotations },
    };
    for (const [path, text] of leavesOf(fields, "", ignores)) {
      const place = `${path} of ${idOf(resource, object)}`;
      texts.set(place, text);
      if (resource === "secrets" && path.startsWith("data.")) texts.set(place + DECODED, atob(text));
    }
  }
  for (const [path, text] of leavesOf(services, "", ignored(STATE, ""))) texts.set(`${path} in the ${STATE_ID}`, text);
  return texts;
}

/** Returns the texts that are no times. Lists with several items are left out, because their order may vary. */
function leavesOf(value: unknown, path: string, ignores: (path: string) => boolean): (readonly [string, string])[] {
  if (ignores(path)) return [];
  if (Array.isArray(value)) return value.length === 1 ? leavesOf(value[0], path, ignores) : [];
  if (isObject(value))
    return Object.entries(value).flatMap(([key, part]) =>
      leavesOf(part, path === "" ? key : `${path}.${key}`, ignores),
    );
  if (typeof value !== "string" || value.length < LENGTH_MIN) return [];
  return /^[\d.]+$/.test(value) || masked(value).includes(MASKED_TIME) ? [] : [[path, value]];
}
