import { deepEqual } from "../../kernel/equality.ts";
import { memoized } from "../../kernel/index.ts";
import type { KubeObject, PodTemplateSpec } from "../../machinery/kinds/index.ts";
import { podTemplateDefaults as withDefaults } from "./pod-defaults.ts";
import { canonical, encoded } from "./stored/forms.ts";

/**
 * Returns the pod template of a workload as it is stored: with its defaults, and in canonical form, whoever has written
 * it. Controllers compare templates, and `cpu: 1000m` must not differ from `cpu: 1` in such a comparison.
 */
export const podTemplateDefaults: (template: PodTemplateSpec) => PodTemplateSpec = memoized((template) => {
  const complete = withDefaults(template);
  const holder = { apiVersion: "v1", kind: "PodTemplate", metadata: { name: "" }, template: complete };
  const { object, unknown, unparsed } = canonical(holder as KubeObject);
  // Validation reports the fields that cannot be decoded.
  if (unknown.length + unparsed.length > 0) return complete;
  // Go adds an empty object for each struct that is left out, and a client that copies the template sends those back.
  const stored = (canonical(encoded(object)).object as typeof holder).template;
  return deepEqual(stored, complete) ? complete : stored;
});
