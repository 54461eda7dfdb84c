import type { Container, LimitRange, LimitRangeItem, Pod } from "../../models/machinery/kinds/index.ts";
import { callLedgerOf } from "../cluster/calls.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { namespaceOf, quantityOf } from "../cluster/objects.ts";
import { admittedFromOf } from "./admissions.ts";

/**
 * Checks that new pods get the defaults of their namespace's limit ranges, and stay within their bounds. A limit range
 * is considered only if the server must have known its current version.
 */
export const limitsHold: ClusterProperty = {
  id: "apiserver/limits-hold",
  kind: "always",
  components: ["apiserver"],
  summary:
    "Each container of a new pod has the requests and limits that its namespace gives, and keeps within its bounds.",
  source: "kubernetes concepts, Limit Ranges; plugin/pkg/admission/limitranger/admission.go",
  monitor(context) {
    const calls = callLedgerOf(context);
    const { ledger } = calls;
    const admittedFrom = admittedFromOf(context);
    ledger.on<Pod>("pods", ({ key, before, after }) => {
      if (before !== null || after === null) return;
      const { containers, initContainers = [] } = after.spec;
      for (const { key: range, object, revision } of ledger.all<LimitRange>("limitranges").values()) {
        if (namespaceOf(range) !== namespaceOf(key) || admittedFrom(after) < revision) continue;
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
    return calls.with();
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
