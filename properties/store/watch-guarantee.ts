import type { WatchGuarantee } from "../../src/engine/checkers/watch.ts";
import type { StoreProperty } from "./store-property.ts";
import { watchLedgerOf } from "./watch-ledger.ts";

/**
 * Creates the property that checks one guarantee for all watches of a run. It checks each stream as its member sends
 * it, and the events that a client delivers to its application across all streams of a watch.
 */
export function watchGuarantee(id: string, guarantee: WatchGuarantee, summary: string, source: string): StoreProperty {
  return {
    id,
    kind: "always",
    summary,
    source,
    monitor(context) {
      const ledger = watchLedgerOf(context);
      ledger.report(guarantee, context);
      return ledger.feed.with();
    },
  };
}
