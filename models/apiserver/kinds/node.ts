import { deepEqual } from "../../machinery/equality.ts";
import type { Node, NodeSpec, Taint } from "../../machinery/kinds/index.ts";
import { legacyCidrErrors } from "../../machinery/net/index.ts";
import type { KindRules } from "./base.ts";
import { validateAmount, validateChoice } from "./common.ts";
import { duplicate, type Errors, forbidden, invalid, invalidAll } from "./fields.ts";
import { mapped } from "./fill.ts";
import { labelValue, qualifiedName } from "./names.ts";
import { top } from "./place.ts";

export const NODE: KindRules<Node> = {
  // A kubelet sends the status when it registers its node.
  createsStatus: true,
  defaults: (node) =>
    // `allocatable` defaults to the node's whole capacity (core/v1 SetDefaults_NodeStatus).
    mapped(node, "status", (status) =>
      status.allocatable === undefined && status.capacity !== undefined
        ? { ...status, allocatable: status.capacity }
        : status,
    ),
  validate: (node, errors) => {
    validateTaints(node.spec?.taints ?? [], "metadata.taints", errors);
    validateBlocks(node.spec, errors);
  },
  validateCreate: validateNodeStatus,
  validateUpdate: validateNodeUpdate,
  validateSentStatus(node, _old, errors) {
    validateNodeStatus(node, errors);
    const seen = new Set<string>();
    for (const one of top(node, errors).at("status").at("addresses").items)
      one.addTo(seen, `${one.at("type").text}/${one.at("address").text}`, one.value);
  },
  warnings: (node) =>
    top(node).at("spec").at("externalID").isSet
      ? ["spec.externalID: this field is deprecated, and is unused by Kubernetes"]
      : [],
  fields: ({ spec }) => ({ "spec.unschedulable": String(spec?.unschedulable ?? false) }),
};

/**
 * Validates a node's status: its capacity, its allocatable resources, and its `declaredFeatures`, which must be sorted
 * (core/validation ValidateNodeResources, validateNodeDeclaredFeatures).
 */
function validateNodeStatus(node: Node, errors: Errors): void {
  for (const list of ["capacity", "allocatable"] as const)
    for (const [name, quantity] of Object.entries(node.status?.[list] ?? {}))
      validateAmount(name, quantity, `status.${list}.${name}`, errors);
  const status = top(node, errors).at("status");
  const swap = status.at("nodeInfo").at("swap").at("capacity");
  if (swap.isSet) swap.shownAt("metadata.nodeSwapStatus.capacity").positive();
  const features = status.at("declaredFeatures");
  features.unique();
  features.items.forEach((feature, index) => {
    if (!/^[A-Z][a-zA-Z0-9]*(\/[a-zA-Z][a-zA-Z0-9]*)*$/.test(feature.text))
      feature.invalid(
        `invalid feature name ${JSON.stringify(feature.text)}: must start with an UpperCamelCase segment`,
      );
    if (feature.text < (features.texts[index - 1] ?? "")) feature.invalid("list must be sorted alphabetically");
  });
}

/**
 * Validates a node's pod CIDRs, of which it has at most one per IP family. `podCIDR` is used only if `podCIDRs` is
 * empty (core/validation ValidateNode; core/v1 conversion).
 */
function validateBlocks(spec: NodeSpec | undefined, errors: Errors): void {
  const listed = spec?.podCIDRs ?? [];
  const blocks = listed.length > 0 || !spec?.podCIDR ? listed : [spec.podCIDR];
  blocks.forEach((block, index) => {
    invalidAll(errors, `spec.podCIDRs[${index}]`, block, legacyCidrErrors(block));
  });
  const families = new Set(blocks.map((block) => block.includes(":")));
  if (blocks.length > families.size)
    errors.push(invalid("spec.podCIDRs", blocks, "may specify no more than one CIDR for each IP family"));
}

const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];

/** Checks the names and effects of taints, which must be unique (core/validation validateNodeTaints). */
function validateTaints(taints: readonly Taint[], field: string, errors: Errors): void {
  const seen = new Set<string>();
  taints.forEach((taint, index) => {
    const at = `${field}[${index}]`;
    invalidAll(errors, `${at}.key`, taint.key ?? "", qualifiedName(taint.key ?? ""));
    const value = labelValue(taint.value ?? "");
    if (value.length > 0) errors.push(invalid(`${at}.value`, taint.value, value.join(";")));
    validateChoice(taint.effect, EFFECTS, `${at}.effect`, errors);
    const identity = `${taint.key}:${taint.effect}`;
    if (seen.has(identity)) {
      const repeated = duplicate(at, taint);
      errors.push({ ...repeated, message: `${repeated.message}: taints must be unique by key and effect pair` });
    }
    seen.add(identity);
  });
}

/**
 * Checks that an update does not change a node's pod CIDRs or provider ID once they are set (core/validation
 * ValidateNodeUpdate).
 */
function validateNodeUpdate(node: Node, old: Node, errors: Errors): void {
  const before = old.spec ?? {};
  const after = node.spec ?? {};
  const isMoved =
    before.podCIDRs !== undefined && after.podCIDRs !== undefined && !deepEqual(after.podCIDRs, before.podCIDRs);
  if (before.podCIDR && (after.podCIDR !== before.podCIDR || isMoved))
    errors.push(forbidden("spec.podCIDRs", 'node updates may not change podCIDR except from "" to valid'));
  if (before.providerID && after.providerID !== before.providerID)
    errors.push(forbidden("spec.providerID", 'node updates may not change providerID except from "" to valid'));
  if (top(after).at("externalID").text !== top(before).at("externalID").text)
    errors.push(forbidden("spec.externalID", "may not be updated"));
}
