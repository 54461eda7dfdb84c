/** Values that the API accepts although no controller or kubelet writes them. */
import type { Pod } from "../../../../models/machinery/kinds/index.ts";
import { weighted } from "../../../engine/generators/arbitrary.ts";
import { type Arbitrary, fc } from "../../../engine/harness/suite/fast-check.ts";
import type { ManifestSpec } from "../../cluster/scenario/schema.ts";
import { asKubeObject } from "../../cluster/system/requests.ts";
import { overlay } from "../shared/overlay.ts";

type Objects = Arbitrary<readonly ManifestSpec[]>;

/** In a tenth of the lists, edits all objects or every second one. */
function withEdit(objects: Objects, edits: Arbitrary<(object: ManifestSpec) => ManifestSpec>): Objects {
  const parities = weighted<readonly number[]>([36, []], [2, [0, 1]], [1, [0]], [1, [1]]);
  return fc
    .tuple(objects, parities, edits)
    .map(([all, edited, edit]) => all.map((one, i) => (edited.includes(i % 2) ? edit(one) : one)));
}

/** Half of these texts are the first number beyond 32 bits, so that a campaign meets that boundary. */
const INVALID_COUNTS = ["", "many", "-1", "1.5", "0x1"].flatMap((text) => [text, "2147483648"]);

/** Sometimes replaces the number in one of these annotations by a text that is not a count of 32 bits. */
export function withMalformedCounts(objects: Objects, ...annotations: readonly string[]): Objects {
  const edits = fc
    .tuple(fc.constantFrom(...annotations), fc.constantFrom(...INVALID_COUNTS))
    .map(([key, text]) => (one: ManifestSpec) => {
      const hasKey = asKubeObject(one).metadata.annotations?.[key] !== undefined;
      return hasKey ? overlay(one, { metadata: { annotations: { [key]: text } } }) : one;
    });
  return withEdit(objects, edits);
}

/** Sometimes removes the times from the conditions of pods. */
export function withUntimedConditions(objects: Objects): Objects {
  const edit = (one: ManifestSpec) => {
    const { kind, status } = asKubeObject(one) as Pod;
    if (kind !== "Pod" || status?.conditions === undefined) return one;
    const conditions = status.conditions.map(({ lastTransitionTime: _, ...condition }) => condition);
    return { ...one, status: { ...status, conditions } };
  };
  return withEdit(objects, fc.constant(edit));
}
