/** The rules for a pod status that a client writes (core/pod/strategy.go; core/validation, ValidatePodStatusUpdate). */
import type { Pod } from "../../machinery/kinds/index.ts";
import type { Errors } from "./fields.ts";
import { mapped, mappedList } from "./fill.ts";
import { dnsSubdomain, ipAddress, qualifiedName } from "./names.ts";
import { type Place, top } from "./place.ts";

/**
 * Returns the updated pod with the old QoS class and observed generations wherever its new status omits them
 * (preserveOldObservedGeneration).
 */
export function withKeptStatus(pod: Pod, old: Pod): Pod {
  if (pod.status === old.status) return pod;
  const kept = <T extends object>(now: T, before: object | undefined, name: string): T => {
    const { value } = top(before ?? {}).at(name);
    return value === undefined || name in now ? now : { ...now, [name]: value };
  };
  const status = kept(kept(pod.status ?? {}, old.status, "qosClass"), old.status, "observedGeneration");
  const oldOf = (type: string) => old.status?.conditions?.find((one) => one.type === type);
  return {
    ...pod,
    status: mapped(status, "conditions", (all) =>
      mappedList(all, (one) => kept(one, oldOf(one.type), "observedGeneration")),
    ),
  };
}

const NOT_NEGATIVE = "must be a non-negative integer";

export function validateSentPodStatus(pod: Pod, old: Pod, errors: Errors): void {
  const status = top(pod, errors).at("status");
  const before = top(old).at("status");
  for (const condition of status.at("conditions").items) {
    condition.at("observedGeneration").atLeast(0, NOT_NEGATIVE);
    condition.at("type", "Type").check(qualifiedName);
  }
  const nominated = status.at("nominatedNodeName");
  if (!nominated.isEmpty && nominated.text !== before.at("nominatedNodeName").text) {
    nominated.check(dnsSubdomain);
    if (old.spec.nodeName) nominated.forbid("may not be set on pods that are already bound to a node");
  }
  status.at("observedGeneration").atLeast(0, NOT_NEGATIVE);
  status.at("qosClass").immutable(before.at("qosClass"));
  validateAddresses(status.at("podIPs"));
  validateAddresses(status.at("hostIPs"));
  const first = status.at("hostIPs").items[0]?.at("ip");
  if (first !== undefined && first.text !== status.at("hostIP").text) first.invalid("must be equal to `hostIP`");
  const claims = top(pod.spec)
    .at("resourceClaims")
    .items.map((claim) => claim.at("name").text);
  status.at("resourceClaimStatuses").unique("name");
  for (const claim of status.at("resourceClaimStatuses").items) {
    if (!claims.includes(claim.at("name").text))
      claim.at("name").invalid("must match the name of an entry in `spec.resourceClaims`");
    claim.at("resourceClaimName").checkIfSet(dnsSubdomain);
  }
}

/**
 * Validates a pod's `podIPs` or `hostIPs`, which may have at most one address per IP family (validatePodIPs,
 * validateHostIPs).
 */
function validateAddresses(list: Place): void {
  const addresses = list.items.map((item) => item.at("ip").shownAt(item.path));
  for (const address of addresses) address.check(ipAddress);
  if (new Set(addresses.map(({ text }) => text.includes(":"))).size < addresses.length)
    list.invalid("may specify no more than one IP for each IP family");
}
