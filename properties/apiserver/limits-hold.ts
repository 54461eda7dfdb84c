import type { Micros } from "../../models/kernel/index.ts";
import type { Container, LimitRange, LimitRangeItem, Pod } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { namespaceOf, quantityOf } from "../cluster/objects.ts";
import { isUnknownToAServer } from "./history.ts";

/** How long a pod may be on its way to the store that was admitted without a new LimitRange. */
const KNOWN_US: Micros = 15_000_000;

export const limitsHold: ClusterProperty = {
  id: "apiserver/limits-hold",
  kind: "always",
  summary:
    "Each container of a new pod has the requests and limits that its namespace gives, and keeps within its bounds.",
  source: "kubernetes concepts, Limit Ranges; plugin/pkg/admission/limitranger/admission.go",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    ledger.on<Pod>("pods", ({ key, before, after, atUs }) => {
      if (before !== null || after === null) return;
      const { containers, initContainers = [] } = after.spec;
      for (const { key: range, object, revision, atUs: sinceUs } of ledger.all<LimitRange>("limitranges").values()) {
        if (namespaceOf(range) !== namespaceOf(key) || atUs - sinceUs < KNOWN_US) continue;
        if (isUnknownToAServer(context, revision)) continue;
        for (const item of object.spec?.limits ?? [])
          for (const container of item.type === "Container" ? [...containers, ...initContainers] : []) {
            const excess = limitViolationOf(container, item);
            if (excess !== null)
              context.violate(
                `container ${container.name} of the new pod ${key} ${excess}, against LimitRange ${range}`,
              );
          }
      }
    });
    return ledger.with();
  },
};

function limitViolationOf(
  { resources }: Container,
  { defaultRequest, default: limits, min, max }: LimitRangeItem,
): string | null {
  const given = { request: resources?.requests ?? {}, limit: resources?.limits ?? {} };
  for (const [kind, wanted] of [
    ["request", { ...defaultRequest, ...min }],
    ["limit", { ...limits, ...max }],
  ] as const)
    for (const name of Object.keys(wanted)) if (given[kind][name] === undefined) return `has no ${kind} for ${name}`;
  for (const [name, least] of Object.entries(min ?? {}))
    if (quantityOf(given.request[name]) < quantityOf(least)) return `requests less ${name} than ${least}`;
  for (const [name, most] of Object.entries(max ?? {}))
    if (quantityOf(given.limit[name]) > quantityOf(most)) return `may use more ${name} than ${most}`;
  return null;
}
