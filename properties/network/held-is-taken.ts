import type { Service } from "../../models/machinery/kinds/index.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isMarked, type Marked, markedIn, RANGES } from "./ranges.ts";

/**
 * Checks that a service's cluster IP and node ports stay marked as allocated, because otherwise another service could
 * get them. Neither a repair loop nor the deletion of another service may clear the mark.
 */
export const heldIsTaken: ClusterProperty = {
  id: "network/held-is-taken",
  kind: "always",
  components: "cluster",
  summary: "An address or a port is marked as taken for as long as a service has it.",
  source:
    "kubernetes pkg/registry/core/service/ipallocator/controller/repair.go, portallocator; kubernetes#37488, #54885, #64466",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const ranges = new Map<string, Marked>();
    const check = (key: string, service: Service, revision: number, isRangeNew: boolean) => {
      for (const [name, items] of heldBy(service)) {
        const range = ranges.get(name);
        const lost = range === undefined ? undefined : items.find((item) => isMarked(range, item) === false);
        if (lost !== undefined)
          context.violate(
            isRangeNew
              ? `the range ${name} is written with ${lost} as free, but service ${key} has it`
              : `service ${key} is written with ${lost}, but the range ${name} has it as free`,
            { revision },
          );
      }
    };
    ledger.onOther(RANGES, (key, value, revision) => {
      const name = key.slice(RANGES.length);
      if (value === null) return;
      ranges.set(name, markedIn(value));
      for (const { key: service, object } of ledger.all<Service>("services").values())
        check(service, object, revision, true);
    });
    ledger.on<Service>("services", ({ key, after, revision }) => {
      if (after !== null) check(key, after, revision, false);
    });
    return ledger.with();
  },
};

/** The addresses and ports that a service has from each range. */
export function heldBy({ spec }: Service): readonly (readonly [range: string, items: readonly string[]])[] {
  const { clusterIP = "", ports = [], healthCheckNodePort = 0, type } = spec;
  const numbers = [...ports.map(({ nodePort = 0 }) => nodePort), healthCheckNodePort].filter((port) => port !== 0);
  return [
    ["serviceips", clusterIP === "" || clusterIP === "None" || type === "ExternalName" ? [] : [clusterIP]],
    ["servicenodeports", [...new Set(numbers)].map(String)],
  ];
}
