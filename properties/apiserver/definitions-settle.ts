import type { Condition, KubeObject } from "../../models/machinery/kinds/index.ts";
import { DEFINITIONS } from "../../models/machinery/resources.ts";
import type { ClusterProperty } from "../cluster/cluster-property.ts";
import { clusterLedgerOf } from "../cluster/ledger.ts";
import { isDeleting, same } from "../cluster/objects.ts";
import { CLEANUP } from "./definitions-outlive-their-objects.ts";

type Names = Readonly<Record<string, string | readonly string[]>>;

interface Definition extends KubeObject {
  readonly spec: { readonly group: string; readonly names: Names; readonly conversion?: { readonly webhook?: object } };
  readonly status?: { readonly acceptedNames?: Names; readonly conditions?: readonly Condition[] };
}

export const definitionsSettle: ClusterProperty = {
  id: "apiserver/definitions-settle",
  kind: "eventually",
  components: "cluster",
  summary:
    "A CustomResourceDefinition whose names are free is established with them. A deleted one has its objects deleted, and then goes.",
  source: "kubernetes apiextensions-apiserver pkg/controller: status/naming_controller.go, establish, finalizer",
  monitor(context) {
    const ledger = clusterLedgerOf(context);
    const whyUnsettled = (definition: Definition, all: readonly Definition[]) => {
      const { metadata, spec, status } = definition;
      if (isDeleting(definition)) {
        if (!metadata.finalizers?.includes(CLEANUP)) return null;
        const objects = [...ledger.all(metadata.name).values()];
        const kept = objects.find(({ object }) => !isDeleting(object));
        if (kept !== undefined) return `is deleted, but not its object ${kept.key}`;
        return objects.length === 0 ? "is deleted and has no objects, but stays" : null;
      }
      const others = all.filter((other) => other !== definition && other.spec.group === spec.group);
      const taken = others.flatMap((other) => namesIn(other.status?.acceptedNames));
      if (namesIn(spec.names).some((name) => taken.includes(name))) return null;
      if (!same(spec.names, status?.acceptedNames)) return "does not get its names, although they are free";
      const isEstablished = status?.conditions?.some((one) => one.type === "Established" && one.status === "True");
      // The certificates of a webhook may keep it from being established.
      return isEstablished || spec.conversion?.webhook !== undefined ? null : "has its names, but is not established";
    };
    return ledger.with({
      pending() {
        const all = ledger.objects<Definition>(DEFINITIONS);
        for (const definition of all) {
          const why = whyUnsettled(definition, all);
          if (why !== null) return `definition ${definition.metadata.name} ${why}`;
        }
        return null;
      },
    });
  },
};

/**
 * Returns the names of a CustomResourceDefinition that must be unique. Categories are omitted, because definitions may
 * share them.
 */
function namesIn({ categories: _, ...names }: Names = {}): readonly string[] {
  return Object.values(names).flat();
}
