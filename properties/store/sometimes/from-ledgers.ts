import { type LeaseListener, leaseLedgerOf } from "../lease-ledger.ts";
import type { StoreProperty } from "../store-property.ts";
import { type WatchLedger, type WatchListener, watchLedgerOf } from "../watch-ledger.ts";

/** Creates a `sometimes` property for a situation that is detected in watch responses. */
export function watchSituation(
  name: string,
  source: string,
  listener: (reach: () => void, ledger: WatchLedger) => WatchListener,
) {
  return {
    id: `store/sometimes/${name}`,
    kind: "sometimes",
    source,
    monitor(context) {
      const ledger = watchLedgerOf(context);
      ledger.listen(listener(() => context.reach(), ledger));
      return ledger.feed.with();
    },
  } satisfies StoreProperty;
}

/** Creates a `sometimes` property for a situation that is detected in the history of leases. */
export function leaseSituation(name: string, source: string, listener: (reach: () => void) => LeaseListener) {
  return {
    id: `store/sometimes/${name}`,
    kind: "sometimes",
    source,
    monitor(context) {
      const ledger = leaseLedgerOf(context);
      ledger.listen(listener(() => context.reach()));
      return ledger.feed.with();
    },
  } satisfies StoreProperty;
}
