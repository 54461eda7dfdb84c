/** Workloads that change Nodes, for an operator that watches them. */
import { isObject } from "../../../../../models/kernel/index.ts";
import type { ClusterOperation } from "../../../cluster/scenario/operations.ts";
import type { ManifestSpec } from "../../../cluster/scenario/schema.ts";
import { isCommand, type Step } from "../scenario.ts";
import type { ResourceWorkload } from "./index.ts";
import { AT_ONCE } from "./steps.ts";

/** The node that joins. Its name has the form of the others, because comparisons mask such names in values. */
const NEW_NODE = "node-99";
const OWN_KEY = "example.com/maintenance";
/** A condition of the node problem detector. The kubelet would overwrite one of its own. */
const DEFAULT_CONDITION = "KernelDeadlock";
const KUBELET_CONDITION = /^(Ready|(Memory|Disk|PID)Pressure)$/;

/**
 * Returns two workloads. In one, a node joins and leaves. In the other, a node gets a taint that the operator must keep,
 * a condition and a label. The condition and the label are those that the created objects name, if they name any.
 *
 * @param creations a workload that only creates objects
 * @param node a node that exists from the start
 */
export function nodeWorkloads({ name, steps }: ResourceWorkload, node: string): readonly ResourceWorkload[] {
  const specs = steps
    .filter(isCommand)
    .flatMap((step) => ("objects" in step ? step.objects.map(({ spec }) => spec) : []));
  const type =
    specs
      .flatMap((spec) => valuesUnder(spec, /conditions?$/i))
      .flatMap((conditions) => valuesUnder(conditions, /^type$/))
      .find((one): one is string => typeof one === "string" && !KUBELET_CONDITION.test(one)) ?? DEFAULT_CONDITION;
  const [key, value] = specs.flatMap((spec) => valuesUnder(spec, /nodeSelector$/i)).flatMap(labelsIn)[0] ?? [
    OWN_KEY,
    "true",
  ];
  const target = { ...AT_ONCE, resource: "nodes", namespace: "" };
  const patch = (fields: ManifestSpec) =>
    ({ kind: "patch", ...target, name: node, type: "strategic", patch: fields }) as const;
  const taint: ClusterOperation = {
    kind: "taint",
    ...AT_ONCE,
    node,
    key: OWN_KEY,
    value: "",
    effect: "PreferNoSchedule",
    remove: false,
  };
  const condition: Step = { ...patch({ status: { conditions: [{ type, status: "True" }] } }), subresource: "status" };
  const lastCreation = Math.max(
    0,
    steps.findLastIndex(({ kind }) => kind === "apply"),
  );
  const start = name && `${name}, `;
  return [
    {
      name: `${start}a node joins and leaves`,
      steps: [
        ...steps,
        { kind: "addNode", atMs: 0, node: NEW_NODE },
        { kind: "delete", ...target, name: NEW_NODE, wait: true },
      ],
    },
    {
      name: `${start}${node} has a taint, gets the condition ${type} and the label ${key}`,
      steps: [...steps.toSpliced(lastCreation, 0, taint), condition, patch({ metadata: { labels: { [key]: value } } })],
    },
  ];
}

/** Whether a step adds, changes or removes a Node. */
export function changesNode(step: Step): boolean {
  return "node" in step || ("resource" in step && step.resource === "nodes");
}

/** Returns the values of all fields with a matching name, at any depth. */
function valuesUnder(value: unknown, name: RegExp): readonly unknown[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) => (name.test(key) ? [child] : valuesUnder(child, name)));
}

/** Returns the labels that a label selector or a map of labels names, without those that every node has. */
function labelsIn(selector: unknown): readonly (readonly [key: string, value: string])[] {
  if (!isObject(selector)) return [];
  const { matchLabels, matchExpressions = [], ...plain } = selector;
  const ofExpressions = [matchExpressions]
    .flat()
    .filter(isObject)
    .map(({ key, values }) => [key, [values].flat()[0] ?? "true"]);
  return [...Object.entries(isObject(matchLabels) ? matchLabels : plain), ...ofExpressions].flatMap(([key, value]) =>
    typeof key === "string" && typeof value === "string" && !/^(beta\.)?kubernetes\.io\//.test(key)
      ? [[key, value] as const]
      : [],
  );
}
