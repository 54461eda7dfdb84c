import { DEFINITIONS } from "../../../models/machinery/resources.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { same } from "../../cluster/objects.ts";
import type { Value } from "../kinds/shape.ts";
import { RULES } from "./expressions.ts";
import { checkedBy, type Write } from "./writes.ts";

/** The name of the custom resource on whose spec and status generated runs test CEL validation rules. */
const GAUGES = "gauges.example.com";

/**
 * Checks that the CEL validation rules of a custom resource are enforced. The property only covers the rules of
 * generated runs; `upstream/custom-resources` compares other rules with a real server.
 */
export const validationRulesAreEnforced: ClusterProperty = {
  id: "apiserver/admission/validation-rules-are-enforced",
  summary:
    "A custom resource is refused exactly if a rule in CEL cannot be evaluated, or is false for a value that is new or has changed. A transition rule applies to every update.",
  source:
    "kubernetes tasks, CustomResourceDefinitions: Validation rules, Validation ratcheting; apiextensions-apiserver schema/cel/validation.go",
  ...checkedBy({
    plugins: [],
    resources: [GAUGES],
    refusal: /(failed|evaluating) rule: /,
    violationOf(write, known) {
      const [version, another] = known.get(DEFINITIONS, GAUGES)?.spec.versions ?? [];
      if (version?.subresources?.status === undefined || another !== undefined) return undefined;
      const { properties = {} } = version.schema.openAPIV3Schema;
      const errors = ["spec", "status"].flatMap((part) =>
        (properties[part]?.["x-kubernetes-validations"] ?? []).map(({ rule }: Value) => violationOf(rule, part, write)),
      );
      // The rules must all be known here, and be on those two parts.
      const count = JSON.stringify(version.schema).split('"rule":').length - 1;
      return errors.includes(undefined) || errors.length < count ? undefined : (errors.find(Boolean) ?? null);
    },
  }),
};

function violationOf(rule: string, part: string, { request, old, asked }: Write): string | null | undefined {
  const holds = RULES.get(rule);
  if (holds === undefined) return undefined;
  // The subresource writes only the status, and any other request only the rest. All rules run for either.
  const isWritten = (part === "status") === (request.subresource === "status");
  const self = (isWritten ? asked : old)?.[part];
  const oldSelf = old?.[part];
  const isTransition = rule.includes("oldSelf");
  if (self === undefined || (isTransition && oldSelf === undefined)) return null;
  const result = holds({ self, oldSelf });
  if (result === null) return `the rule ${rule} cannot be evaluated for its ${part}`;
  return result || (!isTransition && same(self, oldSelf)) ? null : `its ${part} breaks the rule ${rule}`;
}
