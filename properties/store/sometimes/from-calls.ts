import type { StoreWorldTypes } from "../../../models/client/types.ts";
import type { Monitor } from "../../../src/engine/checkers/property.ts";
import { type LedgerListener, type StoreLedger, storeLedgerOf } from "../ledger.ts";
import type { StoreContext, StoreProperty } from "../store-property.ts";

/**
 * Creates a `sometimes` property for a situation that is detected in clients' calls and applied commands, or by
 * additional monitor hooks (`own`).
 */
export function callSituation(
  name: string,
  source: string,
  listen: (context: StoreContext, ledger: StoreLedger) => LedgerListener & { readonly own?: Monitor<StoreWorldTypes> },
): StoreProperty {
  return {
    id: `store/sometimes/${name}`,
    kind: "sometimes",
    source,
    monitor(context) {
      const ledger = storeLedgerOf(context);
      const { own, ...listener } = listen(context, ledger);
      return ledger.monitor(listener, own);
    },
  };
}
