import { mapGet, type RequestId } from "../../models/kernel/index.ts";
import type { Key } from "../../models/store/types.ts";
import { finalContent, liveVersion } from "./content.ts";
import { storeLedgerOf } from "./ledger.ts";
import { OtherWrites } from "./other-writes.ts";
import type { StoreProperty } from "./store-property.ts";

interface Counter {
  acknowledged: number;
  /** Increments that may have happened, including the acknowledged ones. */
  possible: number;
  /** The increment that returned each number. */
  readonly numbers: Map<number, RequestId>;
}

/**
 * Checks that no increment is lost or counted twice: no two increments may return the same number, and the final value
 * must be consistent with the number of increments.
 */
export const counterExact: StoreProperty = {
  id: "store/counter-exact",
  kind: "always",
  summary: "No increment is lost, and none counts twice.",
  source: "Jepsen, counter workload: the value is between the acknowledged and the attempted increments",
  monitor(context) {
    const ledger = storeLedgerOf(context);
    const counters = new Map<Key, Counter>();
    const open = new Map<RequestId, Key>();
    const others = new OtherWrites("increment");

    function counterOf(key: Key): Counter {
      return counters.getOrInsertComputed(key, () => ({ acknowledged: 0, possible: 0, numbers: new Map() }));
    }

    function isCountedOnly(key: Key): boolean {
      return !others.touch({ key, rangeEnd: "" });
    }

    return ledger.feed.with({
      onRequest(_process, id, body) {
        if (!("session" in body)) return;
        others.take(body);
        if (body.kind !== "increment") return;
        counterOf(body.key).possible++;
        open.set(id, body.key);
      },
      onReply({ id: client }, id, response) {
        const key = open.get(id);
        if (key === undefined || response.kind !== "done") return;
        open.delete(id);
        const counter = counterOf(key);
        if (response.outcome === "failed") counter.possible--;
        if (response.outcome !== "ok") return;
        counter.acknowledged++;
        const number = Number(response.result);
        const other = counter.numbers.get(number);
        counter.numbers.set(number, id);
        if (other !== undefined && isCountedOnly(key))
          context.violate(`increments ${other} and ${id} (by ${client}) of ${key} both come to ${number}`, {
            key,
            number,
            increments: [other, id],
          });
      },
      atEnd() {
        const final = finalContent(context, ledger);
        if (final === null) return;
        for (const [key, { acknowledged, possible }] of counters) {
          const value = Number(liveVersion(mapGet(final.content.keys, key))?.value ?? 0);
          if ((value >= acknowledged && value <= possible) || !isCountedOnly(key)) continue;
          context.violate(
            `${key} is ${value} at the end at ${final.member}, after ${acknowledged} acknowledged increments of ${possible} that may have happened`,
            { key, value, acknowledged, possible, member: final.member },
          );
        }
      },
    });
  },
};
