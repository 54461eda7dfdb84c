import { NOT_READY_TAINT, UNREACHABLE_TAINT } from "../../../models/machinery/well-known.ts";
import { describeMismatch } from "../../../src/engine/checkers/mismatch.ts";
import type { ClusterProperty } from "../../cluster/cluster-property.ts";
import { same } from "../../cluster/objects.ts";
import { amountsOf } from "../admission-sets-defaults.ts";
import type { Value } from "../kinds/shape.ts";
import { absenceOf, type Check, checkedBy, type Known } from "./writes.ts";

const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];

export const RUNTIME_CLASSES: Check = {
  plugins: ["RuntimeClass"],
  resources: ["pods"],
  verb: "create",
  refusal: /pod rejected: |conflict: runtimeClass/,
  violationOf(write, known) {
    const { runtimeClassName, overhead = {}, nodeSelector = {} } = write.asked.spec;
    const chosen = classOf(runtimeClassName, known);
    if (chosen === undefined) return absenceOf(`its runtime class ${runtimeClassName}`, write, known);
    if (Object.keys(overhead).length > 0 && !same(amountsOf(overhead), amountsOf(chosen.overhead?.podFixed)))
      return "it states another overhead than its runtime class";
    const ofClass = chosen.scheduling?.nodeSelector ?? {};
    const key = Object.keys(nodeSelector).find((key) => key in ofClass && ofClass[key] !== nodeSelector[key]);
    return key === undefined ? null : `its node selector contradicts its runtime class in ${key}`;
  },
  differenceOf({ asked, admitted: { spec } }, known) {
    const chosen = classOf(asked.spec.runtimeClassName, known);
    const { overhead, scheduling = {} } = chosen;
    if (!same(amountsOf(spec.overhead), amountsOf(overhead?.podFixed)))
      return `it gets the wrong ${describeMismatch("overhead", overhead?.podFixed, spec.overhead)}`;
    const selector = { ...asked.spec.nodeSelector, ...scheduling.nodeSelector };
    if (!same(spec.nodeSelector ?? {}, selector))
      return `it gets the wrong ${describeMismatch("nodeSelector", selector, spec.nodeSelector)}`;
    const due = [...(asked.spec.tolerations ?? []), ...(scheduling.tolerations ?? [])];
    const given = spec.tolerations ?? [];
    const taint = taintsNear([...due, ...given]).find((one) => secondsOf(due, one) !== secondsOf(given, one));
    if (taint !== undefined)
      return `it tolerates ${JSON.stringify(taint)} ${secondsOf(due, taint) > secondsOf(given, taint) ? "less" : "more"} than is due`;
    const redundant = chosen.scheduling === undefined ? undefined : given.find(isRedundant);
    return redundant === undefined ? null : `it has the redundant toleration ${JSON.stringify(redundant)}`;
  },
};

export const podsFollowTheirRuntimeClasses: ClusterProperty = {
  id: "apiserver/admission/pods-follow-their-runtime-classes",
  summary:
    "A new pod is refused exactly if its runtime class is missing, or it contradicts the class's overhead or node selector. It gets both, and tolerates what it or its class tolerates, without a redundant toleration.",
  source: "kubernetes concepts, Runtime Class; Pod Overhead; plugin/pkg/admission/runtimeclass",
  ...checkedBy(RUNTIME_CLASSES),
};

/** Returns the RuntimeClass with this name. A pod that names no class is treated as having an empty one. */
function classOf(name: string | undefined, known: Known): Value {
  return name === undefined ? {} : known.get("runtimeclasses.node.k8s.io", name);
}

/**
 * Returns sample taints for comparing tolerations: for each toleration, taints with its key, each effect, and its own
 * or another value. The not-ready and unreachable taints are skipped, because another plugin adds tolerations for them.
 */
function taintsNear(tolerations: readonly Value[]): readonly Value[] {
  return tolerations
    .filter(({ key }) => key !== NOT_READY_TAINT && key !== UNREACHABLE_TAINT)
    .flatMap(({ key, value = "" }) =>
      EFFECTS.flatMap((effect) => [value, `${value}-other`].map((value) => ({ key: key || "any", value, effect }))),
    );
}

/**
 * Whether another toleration in the list tolerates the same taints for at least as long. A toleration without an
 * operator is never redundant, because upstream keeps it.
 */
function isRedundant(toleration: Value, at: number, all: readonly Value[]): boolean {
  const taints = taintsNear([toleration]);
  const includes = (other: Value) => taints.every((one) => secondsOf([other], one) >= secondsOf([toleration], one));
  return Boolean(toleration.operator) && taints.length > 0 && all.some((other, i) => i !== at && includes(other));
}

/** Returns the longest time for which any of the tolerations tolerates a taint, or negative infinity if none does. */
function secondsOf(tolerations: readonly Value[], taint: Value): number {
  const matching = tolerations.filter(
    ({ key, operator, value = "", effect }) =>
      (!key || key === taint.key) &&
      (!effect || effect === taint.effect) &&
      (operator === "Exists" || value === taint.value),
  );
  return Math.max(...matching.map(({ tolerationSeconds }) => tolerationSeconds ?? Number.POSITIVE_INFINITY));
}
